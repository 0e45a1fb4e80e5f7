import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/scaling.md', { hosts: 1 })

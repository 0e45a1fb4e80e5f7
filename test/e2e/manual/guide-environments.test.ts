import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/environments.md', { hosts: 1 })

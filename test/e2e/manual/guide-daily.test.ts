import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/daily.md', { hosts: 1 })

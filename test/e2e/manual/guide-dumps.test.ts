import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/dumps.md', { hosts: 1 })

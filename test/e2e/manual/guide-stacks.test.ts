import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/stacks.md', { hosts: 1 })

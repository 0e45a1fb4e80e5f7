import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/host-size.md', { hosts: 1 })

import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/move-hosts.md', { hosts: 3, joined: 2 })

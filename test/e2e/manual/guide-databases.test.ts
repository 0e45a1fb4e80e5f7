import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/databases.md', { hosts: 2 })

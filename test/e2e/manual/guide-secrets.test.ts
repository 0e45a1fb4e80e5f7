import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/secrets.md', { hosts: 1 })

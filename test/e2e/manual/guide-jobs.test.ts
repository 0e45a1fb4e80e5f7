import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/jobs.md', { hosts: 1 })

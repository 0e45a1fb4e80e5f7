import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/backups.md')

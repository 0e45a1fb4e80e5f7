import { describeGuide } from './describe-guide.js'

describeGuide('docs/guides/undo.md', { hosts: 1 })

import { describeGuide } from './describe-guide.js'

// The page has to restore by id, because the nightly backup may run between its mistake and its restore.
describeGuide('docs/guides/backups.md', { hosts: 2 })

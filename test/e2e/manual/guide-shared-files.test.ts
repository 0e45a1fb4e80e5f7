import { describeGuide } from './describe-guide.js'

// The lab's kernel may lack NFS, so a hidden step of the page binds a directory that all hosts see instead.
describeGuide('docs/guides/shared-files.md', { hosts: 2 })

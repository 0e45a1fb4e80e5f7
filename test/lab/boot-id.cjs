// Lab hosts share one kernel. With this module, a daemon reads the id of its boot from the file `boot_id` in its host's
// folder, if there is one.
const fs = require('node:fs')

const own = `${process.cwd()}/boot_id`
const { readFileSync } = fs
fs.readFileSync = (path, ...rest) =>
  readFileSync(path === '/proc/sys/kernel/random/boot_id' && fs.existsSync(own) ? own : path, ...rest)

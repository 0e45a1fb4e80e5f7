import { noun } from '../../command.js'
import { attach } from './attach.js'
import { cp } from './cp.js'
import { create } from './create.js'
import { exec } from './exec.js'
import { commit, exportVerb } from './export.js'
import { kill, pause, rename, restart, rm, stop, unpause, wait, prune } from './lifecycle.js'
import { ls } from './ls.js'
import { logs } from './logs.js'
import { inspect, diff, port, top } from './observe.js'
import { run } from './run.js'
import { start } from './start.js'
import { stats } from './stats.js'
import { update } from './update.js'

export const container = noun('container', 'Run and examine single containers on one host', [
  attach,
  commit,
  cp,
  create,
  diff,
  exec,
  exportVerb,
  inspect,
  kill,
  logs,
  ls,
  pause,
  port,
  prune,
  rename,
  restart,
  rm,
  run,
  start,
  stats,
  stop,
  top,
  unpause,
  update,
  wait,
])

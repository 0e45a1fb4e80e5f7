import { verb } from '../../command.js'
import { execFlags, runExec } from '../container/exec.js'
import { pickTask } from './running-task.js'

export const exec = verb({
  name: 'exec',
  summary: 'Execute a command in a running task of a service, on any node',
  usage: 'SERVICE[.SLOT] COMMAND [ARG...]',
  minArgs: 2,
  maxArgs: Infinity,
  interspersed: false,
  flags: execFlags,
  run: async ({ context, args: [ref = '', ...command], flags }) =>
    runExec(context, await pickTask(context, ref), command, flags),
})

import { kindOf } from '#base/errors.js'
import { noun, verb } from '../../command.js'
import { forEachArgument } from '../../each.js'
import { ExitError } from '../../errors.js'
import { listTasks, taskFlags } from '../../task-table.js'
import { usageVerb } from '../../usage/usage-verb.js'
import { create } from './create.js'
import { exec } from './exec.js'
import { inspect } from './inspect.js'
import { logs } from './logs.js'
import { ls } from './ls.js'
import { scale } from './scale.js'
import { rollback, update } from './update.js'

const ps = verb({
  name: 'ps',
  summary: 'List the tasks of one or more services',
  usage: 'SERVICE [SERVICE...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: taskFlags,
  async run({ context, args, flags }) {
    const found: string[] = []
    const missing: string[] = []
    for (const ref of args) {
      try {
        found.push((await context.api.services.inspect(ref)).ID ?? ref)
      } catch (thrown) {
        if (kindOf(thrown) !== 'notFound') throw thrown
        missing.push(`no such service: ${ref}`)
      }
    }
    if (found.length > 0) await listTasks(context, flags, { service: found })
    if (missing.length > 0) throw new ExitError(1, missing.join('\n'))
  },
})

const rm = verb({
  name: 'rm',
  aliases: ['remove'],
  summary: 'Remove one or more services',
  usage: 'SERVICE [SERVICE...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: {},
  run: ({ context, args }) =>
    forEachArgument(context, args, async (ref) => {
      await context.api.services.remove(ref)
      return ref
    }),
})

export const service = noun('service', 'Manage Swarm services', [
  create,
  exec,
  inspect,
  logs,
  ls,
  ps,
  rm,
  rollback,
  scale,
  usageVerb('service'),
  update,
])

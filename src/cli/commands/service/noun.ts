import { kindOf } from '#base/errors.js'
import { describeMove, latestMoves, moveHasEnded } from '#model/data/volume-move-json.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { create } from './create.js'
import { decisionLines } from './decisions.js'
import { exec } from './exec.js'
import { inspect } from './inspect.js'
import { logs } from './logs.js'
import { ls } from './ls.js'
import { proceed } from './proceed.js'
import { promote } from './promote.js'
import { restart } from './restart.js'
import { run } from './run.js'
import { runs } from './runs.js'
import { scale } from './scale.js'
import { rollback, update } from './update.js'
import { noun, verb } from '../../command.js'
import type { Context } from '../../context.js'
import { forEachArgument } from '../../each.js'
import { ExitError } from '../../errors.js'
import { describeStopWait } from '../../progress/waiting-reasons.js'
import { listTasks, taskFlags } from '../../task-table.js'
import { usageVerb } from '../../usage/usage-verb.js'

const ps = verb({
  name: 'ps',
  summary: 'Show where the tasks of services run, and why earlier ones ended',
  usage: 'SERVICE [SERVICE...]',
  minArgs: 1,
  maxArgs: Infinity,
  flags: taskFlags,
  async run({ context, args, flags }) {
    const found: SwarmService[] = []
    const missing: string[] = []
    for (const ref of args) {
      try {
        found.push(await context.api.services.inspect(ref))
      } catch (thrown) {
        if (kindOf(thrown) !== 'notFound') throw thrown
        missing.push(`no such service: ${ref}`)
      }
    }
    if (found.length > 0) await listTasks(context, flags, { service: found.map(({ ID = '' }) => ID) })
    if (!flags.quiet) {
      printDecisions(context, found)
      for (const wait of found.flatMap((one) => describeStopWait(one) ?? [])) context.stderr.write(`${wait}\n`)
      await printMoves(context, found)
    }
    if (missing.length > 0) throw new ExitError(1, missing.join('\n'))
  },
})

const decisionsShownMax = 3

/** On stderr, so that scripts read the table as they do Docker's. */
function printDecisions({ clock, stderr }: Context, services: readonly SwarmService[]): void {
  for (const service of services)
    for (const line of decisionLines(service, clock.nowMs()).slice(-decisionsShownMax))
      stderr.write(`${service.Spec?.Name ?? ''}, ${line}\n`)
}

/** While a volume is being copied, and after that has failed, its task runs as ever and shows nothing of it. */
async function printMoves({ api, stderr }: Context, services: readonly SwarmService[]): Promise<void> {
  const hasVolume = ({ Spec }: SwarmService): boolean =>
    Spec?.TaskTemplate?.ContainerSpec?.Mounts?.some(({ Type = 'volume' }) => Type === 'volume') === true
  const names = services.filter(hasVolume).map(({ Spec }) => Spec?.Name)
  if (names.length === 0) return
  // Docker's engine has no moves.
  for (const move of latestMoves(await api.volumes.moves.list().catch(() => [])))
    if ((!moveHasEnded(move) || move.Phase === 'failed') && move.Services.some((name) => names.includes(name)))
      stderr.write(`${describeMove(move)}\n`)
}

const rm = verb({
  name: 'rm',
  aliases: ['remove'],
  summary: 'Delete services and stop their tasks',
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

export const service = noun('service', 'Run, scale, update and examine services', [
  create,
  exec,
  inspect,
  logs,
  ls,
  proceed,
  promote,
  ps,
  restart,
  rm,
  rollback,
  run,
  runs,
  scale,
  usageVerb('service'),
  update,
])

import { delay } from '#base/clock.js'
import { invalid, kindOf } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { TaskMoveDecision, type RebalancePlanJson, type RebalanceProgressJson } from '#model/services/rebalance.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { escapeInLines } from '../../terminal-text.js'

const pollMs = 1_000
/** The longest time without a leader before the command stops following the moves. */
const outageMaxMs = 60_000

export const rebalance = verb({
  name: 'rebalance',
  summary: 'Spread tasks evenly across nodes, moving one at a time',
  flags: {
    detach: flag.bool('Return at once, while the tasks move in the background', { short: 'd' }),
    plan: flag.bool('Only show which tasks would move'),
  },
  async run({ context, flags }) {
    const { api } = context
    if (flags.plan && flags.detach) throw invalid('--plan moves nothing, so it cannot be used with --detach')
    if (flags.plan) {
      print(context, describePlan(await api.rebalance.plan()))
      return 0
    }
    await api.rebalance.start()
    if (flags.detach) return 0
    const kinds = await followMoves(context)
    const movedCount = kinds.filter((kind) => kind === TaskMoveDecision.completed).length
    const { Skipped: skipped } = await api.rebalance.plan()
    print(context, [...skipped.map(describeSkipped), `Moved ${movedCount} ${movedCount === 1 ? 'task' : 'tasks'}.`])
    return kinds.includes(TaskMoveDecision.failed) ? 1 : 0
  },
})

function describePlan({ Moves: moves, Skipped: skipped, Partial: isPartial }: RebalancePlanJson): string[] {
  return [
    ...moves.map(({ Task, From, To, Reason }) => `Move ${Task} from ${From} to ${To}: ${Reason}.`),
    ...(isPartial ? [`These are the first ${moves.length} moves. More may follow.`] : []),
    ...skipped.map(describeSkipped),
    ...(moves.length === 0 ? ['No task would move.'] : []),
  ]
}

function describeSkipped({ Service, Reason }: RebalancePlanJson['Skipped'][number]): string {
  return `${Service} stays: ${Reason}.`
}

/** Prints each step until the request has ended. Returns their kinds. */
export async function followMoves(context: Context): Promise<string[]> {
  const seen = new Map<string, string>()
  for (;;) {
    const { Running: isRunning, Steps: steps } = await readProgress(context)
    for (const { Time, Kind, Reason } of steps) {
      if (!seen.has(Time + Reason)) print(context, [Reason])
      seen.set(Time + Reason, Kind)
    }
    if (!isRunning) return [...seen.values()]
    await delay(context.clock, pollMs, context.signal)
  }
}

/** Waits for an election, after which the moves go on. */
async function readProgress({ api, clock, signal }: Context): Promise<RebalanceProgressJson> {
  const untilMs = clock.monotonicMs() + outageMaxMs
  for (;;) {
    try {
      return await api.rebalance.progress()
    } catch (thrown) {
      if (kindOf(thrown) !== 'unavailable' || clock.monotonicMs() >= untilMs) throw thrown
    }
    await delay(clock, pollMs, signal)
  }
}

function print({ stdout }: Context, lines: readonly string[]): void {
  stdout.write(escapeInLines(lines.map((line) => `${line}\n`).join('')))
}

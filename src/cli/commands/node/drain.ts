import { delay } from '#base/clock.js'
import { errorCodeOf, messageOf } from '#base/errors.js'
import { describeLeftData, withoutVolumes } from '#model/data/node-data-json.js'
import {
  describeMove,
  describePlannedMove,
  describePlannedTasks,
  isImpossibleMove,
  moveHasEnded,
} from '#model/data/volume-move-json.js'
import { proceedRemedy } from '#model/hosts/node-members.js'
import type { Context } from '../../context.js'
import { readNodeMembers } from '../../hosts/node-members.js'
import { followMoves, memberWaitMaxMs } from '../../progress/volume-moves.js'
import { escapeInLines } from '../../terminal-text.js'

const pollMs = 1_000

/** Prints the volumes that a drain would move, the tasks that would wait and the data that would stay. Returns 1 if a volume or a task cannot move. */
export async function printDrainPlan({ api, stdout }: Context, ref: string): Promise<number> {
  const { ID: id = ref } = await api.nodes.inspect(ref)
  const { Moves: moves, Tasks: tasks, Left: left, Warnings: warnings = [] } = await api.volumes.moves.planDrain(id)
  const lines = moves.length > 0 ? moves.map(describePlannedMove) : [`A drain of ${ref} moves no volume.`]
  lines.push(...tasks.filter(({ Outcome }) => Outcome === 'wait' || Outcome === 'stay').map(describePlannedTasks))
  lines.push(...describeLeftData(left, ref))
  lines.push(...warnings.map((warning) => `WARNING: ${warning}`))
  stdout.write(escapeInLines(`${lines.join('\n')}\n`))
  return moves.some(isImpossibleMove) || tasks.some(({ Outcome }) => Outcome === 'stay') ? 1 : 0
}

/** Says, before the drain begins, which members of clusters will be away, share a host or wait. */
export async function warnOfMembers({ api, stderr }: Context, ref: string): Promise<void> {
  for (const warning of (await readNodeMembers(api, ref)).DrainWarnings)
    stderr.write(escapeInLines(`WARNING: ${warning}\n`))
}

/** The ids of the moves that have ended. Undefined for Docker's engine, which moves no volumes. */
export async function listEndedMoves({ api }: Context): Promise<Set<string> | undefined> {
  try {
    return new Set((await api.volumes.moves.list()).filter(moveHasEnded).map(({ ID }) => ID))
  } catch (thrown) {
    if (errorCodeOf(thrown) !== 'no-route') throw thrown
    return undefined
  }
}

/**
 * Follows the moves away from a drained node, on standard error, because scripts read the node's name from standard
 * output. Returns the exit code: 1 if a move broke off, or a member of a cluster or a task with its paths still runs
 * there. A volume that no node can take is only a warning.
 */
export async function followDrain(context: Context, nodeId: string, endedBefore: ReadonlySet<string>): Promise<number> {
  const outcomes = await followMoves(
    context,
    ({ ID, SourceID, TargetID }) => SourceID === nodeId && TargetID !== '' && !endedBefore.has(ID),
    context.stderr,
  )
  for (const { text } of outcomes) context.stderr.write(escapeInLines(`${text}\n`))
  // The node's warnings name these tasks.
  if ((await readNodeMembers(context.api, nodeId)).Held) return 1
  const haveMoved = outcomes.every(({ succeeded }) => succeeded)
  return (await followMembers(context, nodeId, haveMoved ? memberWaitMaxMs : 0)) && haveMoved ? 0 : 1
}

/** Waits until the members without a volume to move have been stopped. False if nothing changes for `waitMaxMs`. */
async function followMembers(context: Context, nodeId: string, waitMaxMs: number): Promise<boolean> {
  const { api, clock, signal, stderr } = context
  let last = { text: '', sinceMs: 0, isShown: false }
  for (;;) {
    const text = (await readNodeMembers(api, nodeId)).Undrained.map((line) => `${line}.\n`).join('')
    if (text === '') return true
    const isSame = text === last.text
    if (!isSame) last = { text, sinceMs: clock.monotonicMs(), isShown: false }
    const isOver = clock.monotonicMs() - last.sinceMs >= waitMaxMs
    // Most members are stopped before the second look.
    if ((isSame || isOver) && !last.isShown) stderr.write(escapeInLines(text))
    last.isShown = isSame
    if ((await api.nodes.inspect(nodeId)).Spec?.Availability !== 'drain') return false
    if (isOver) {
      stderr.write(`The drain continues once the other members are back, and ${proceedRemedy('SERVICE')}.\n`)
      return false
    }
    await delay(clock, pollMs, signal)
  }
}

/**
 * Warns of moves that are still under way, and of volumes that no node can take unless an earlier warning names them: a
 * service without replicas has no task that waits.
 */
export async function warnOfRemainingVolumes(
  { api, stderr }: Context,
  nodeId: string,
  endedBefore: ReadonlySet<string>,
  warnings: readonly string[],
): Promise<void> {
  const isNamed = (volume: string): boolean => warnings.some((warning) => warning.includes(`volume ${volume},`))
  for (const move of await api.volumes.moves.list().catch(() => [])) {
    if (move.SourceID !== nodeId || endedBefore.has(move.ID)) continue
    if (!moveHasEnded(move) || (move.Phase === 'failed' && move.TargetID === '' && !move.Volumes.some(isNamed)))
      stderr.write(escapeInLines(`WARNING: ${describeMove(move)}\n`))
  }
}

/** Sentences about the data on the node, without the `leaving` volumes. Empty for Docker's engine. */
export async function listLeftData(
  { api }: Context,
  id: string,
  ref: string,
  leaving: readonly string[] = [],
): Promise<string[]> {
  try {
    return describeLeftData(withoutVolumes(await api.nodes.data(id), leaving), ref)
  } catch (thrown) {
    return errorCodeOf(thrown) === 'no-route' ? [] : [`cannot list the data that stays on ${ref}: ${messageOf(thrown)}`]
  }
}

/** Warns of the data that a drain has neither moved nor begun to move. */
export async function warnOfLeftData(
  context: Context,
  id: string,
  ref: string,
  endedBefore: ReadonlySet<string>,
): Promise<void> {
  const leaving = (await context.api.volumes.moves.list().catch(() => []))
    .filter(
      (move) => move.SourceID === id && !endedBefore.has(move.ID) && (move.Phase === 'done' || !moveHasEnded(move)),
    )
    .flatMap(({ Volumes }) => Volumes)
  for (const line of await listLeftData(context, id, ref, leaving))
    context.stderr.write(escapeInLines(`WARNING: ${line}\n`))
}

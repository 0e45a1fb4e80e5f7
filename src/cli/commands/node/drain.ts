import { humanSize } from '#base/byte-size.js'
import { kindOf } from '#base/errors.js'
import { shortDuration } from '#base/human-duration.js'
import { describeMove, moveHasEnded, type PlannedMoveJson } from '#model/volume-move-json.js'
import type { Context } from '../../context.js'
import { followMoves } from '../../progress/volume-moves.js'
import { escapeInLines } from '../../terminal-text.js'

/** Prints what a drain of the node would do with its local volumes. Returns the exit code: 1 if one cannot move. */
export async function printDrainPlan({ api, stdout }: Context, ref: string): Promise<number> {
  const { ID: id = ref } = await api.nodes.inspect(ref)
  const { Moves: moves } = await api.volumes.moves.planDrain(id)
  const lines = moves.length > 0 ? moves.map(planLine) : [`A drain of ${ref} moves no volume.`]
  stdout.write(escapeInLines(`${lines.join('\n')}\n`))
  return moves.some(({ Problem }) => Problem !== '') ? 1 : 0
}

function planLine({
  Volumes,
  Services,
  TargetName,
  Problem,
  TotalBytes = 0,
  LikelyPauseSeconds = 0,
}: PlannedMoveJson): string {
  const volumes = Volumes.join(', ')
  if (Problem !== '') return `${volumes}: cannot move: ${Problem}`
  const pause = `; ${Services.join(', ')} pauses for about ${shortDuration(LikelyPauseSeconds * 1e9)}, plus its time to stop and start`
  return `${volumes}: moves ${humanSize(TotalBytes, 3)} to ${TargetName}${Services.length > 0 ? pause : ''}`
}

/** The ids of the moves that have ended. Undefined if the daemon or the leader is too old to move volumes. */
export async function listEndedMoves({ api }: Context): Promise<Set<string> | undefined> {
  try {
    return new Set((await api.volumes.moves.list()).filter(moveHasEnded).map(({ ID }) => ID))
  } catch (thrown) {
    if (kindOf(thrown) !== 'notFound' && kindOf(thrown) !== 'unsupported') throw thrown
    return undefined
  }
}

/**
 * Follows the moves away from a drained node, on standard error, because scripts read the node's name from standard
 * output. Returns the exit code: 1 if a move broke off. A volume that no node can take is only a warning.
 */
export async function followDrain(context: Context, nodeId: string, endedBefore: ReadonlySet<string>): Promise<number> {
  const outcomes = await followMoves(
    context,
    ({ ID, SourceID, TargetID }) => SourceID === nodeId && TargetID !== '' && !endedBefore.has(ID),
    context.stderr,
  )
  for (const { text } of outcomes) context.stderr.write(escapeInLines(`${text}\n`))
  return outcomes.every(({ succeeded }) => succeeded) ? 0 : 1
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
    if (!moveHasEnded(move) || (move.TargetID === '' && !move.Volumes.some(isNamed)))
      stderr.write(escapeInLines(`WARNING: ${describeMove(move)}\n`))
  }
}

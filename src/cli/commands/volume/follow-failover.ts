import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { followMoves } from '../../progress/volume-moves.js'
import { escapeInLines } from '../../terminal-text.js'

/** Prints the leader's verdict if a restore has just taken the volume from a lost node. Throws unless its stack works. */
export async function followFailover(context: Context, volume: string): Promise<void> {
  // Only a manager knows moves, and the restore itself is done.
  const moves = await context.api.volumes.moves.list().catch(() => [])
  const move = moves.findLast(({ Volumes }) => Volumes.includes(volume))
  if (move?.Cause !== 'restore' || !move.Verdicts?.some(({ Outcome }) => Outcome === 'running')) return
  const afterInterrupt = 'The data is restored. "skep volume moves" shows whether its stack works.'
  const [outcome] = await followMoves(context, ({ ID }) => ID === move.ID, undefined, afterInterrupt)
  if (!outcome) return
  if (!outcome.succeeded) throw new ExitError(1, escapeInLines(outcome.text))
  context.stdout.write(escapeInLines(`${outcome.text}\n`))
}

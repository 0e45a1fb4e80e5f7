import type { Container, Crash } from '../container.js'

const crashesForLoop = 3
/** A run that ends sooner has failed, even with exit code 0. It is Docker's measure for a container that has started. */
const startedAfterMs = 10_000
/** A crash after a longer run begins a new count. */
const stableAfterMs = 600_000

/** Notes a run that the restart policy follows with another. */
export function noteRestart(container: Pick<Container, 'crashes'>, run: Crash): void {
  const { crashes } = container
  const hasDoneItsWork = run.exitCode === 0 && run.ranMs >= startedAfterMs
  const isOver = hasDoneItsWork || run.ranMs >= stableAfterMs
  container.crashes = isOver ? [] : [...crashes, run].slice(-crashesForLoop)
}

/** The loop ends once the container has run clearly longer than it did before its crashes. */
export function isInCrashLoop(
  { crashes, status, isUp, upSinceMs }: Pick<Container, 'crashes' | 'status' | 'isUp' | 'upSinceMs'>,
  monotonicMs: number,
): boolean {
  if (crashes.length < crashesForLoop) return false
  const provenAfterMs = Math.max(startedAfterMs, ...crashes.map(({ ranMs }) => 2 * ranMs))
  return status === 'restarting' || (isUp && monotonicMs - upSinceMs < provenAfterMs)
}

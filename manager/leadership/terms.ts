import { Backoff } from '#base/backoff.js'
import { delay, type Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { Leadership } from '../raft/node-types.js'

/** The first pause before a leader that could not start retries. Pauses grow. */
const retryFirstMs = 50
const retryMaxMs = 5_000

export interface TermDeps {
  /** The member of the Raft group, as far as terms need it. */
  node: {
    readonly isLeader: boolean
    status(): { term: number }
    onLeadership(listener: (leadership: Leadership) => void): () => void
  }
  /** Creates what must be in the store before anything else. */
  prepare(): Promise<unknown>
  /** Starts the loops. Resolves once they run, or once they are no longer needed. */
  lead(): Promise<void>
  /** Stops the loops. Resolves once each has stopped or was abandoned, and never rejects. */
  resign(): Promise<void>
  /** This manager now serves as the leader. */
  ready(): void
  /** Aborted when this manager stops. */
  signal: AbortSignal
  clock: Clock
  rng: Rng
  log: Logger
}

/**
 * Starts to lead in each term in which this manager is the leader, and stops when the term ends. Returns a function
 * that stops it.
 */
export function followTerms(deps: TermDeps): () => void {
  return deps.node.onLeadership(({ isLeader, term }) => {
    if (isLeader) void beginTerm(deps, term)
    else void deps.resign()
  })
}

/** A leader that does not serve would block the others all the same, so it retries as long as its term lasts. */
async function beginTerm(
  { node, prepare, lead, ready, signal, clock, rng, log }: TermDeps,
  term: number,
): Promise<void> {
  const leads = (): boolean => !signal.aborted && node.isLeader && node.status().term === term
  const backoff = new Backoff(rng, retryFirstMs, retryMaxMs)
  while (leads()) {
    try {
      await prepare()
      if (!leads()) return
      log.info('this manager leads the swarm', { term })
      await lead()
      // The term may have ended while the loops of an earlier one were stopping.
      if (leads()) ready()
      return
    } catch (thrown) {
      // Losing leadership during the start is normal. Anything else must be visible.
      if (!leads()) return
      log.error('cannot start to lead, retrying', { term, err: thrown })
      await delay(clock, backoff.nextMs(), signal).catch(() => undefined)
    }
  }
}

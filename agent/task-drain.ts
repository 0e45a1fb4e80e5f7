import { delay, type Clock, TimeLimit } from '#base/clock.js'
import { kindOf, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'

/** The calls to the managers at the end of a task. */
export interface DrainManagers {
  /** Resolves when there is a session with a manager. Rejects if there will be none. */
  waitUntilConnected(signal: AbortSignal): Promise<void>
  /** Resolves when no node sends new connections to the task, or the managers have waited long enough. */
  awaitDrain(taskId: string, timeoutMs: number, signal: AbortSignal): Promise<void>
}

export interface DrainDeps {
  managers: DrainManagers
  clock: Clock
  log: Logger
}

/** The managers answer sooner. This leaves time for a second one if the first stops leading. */
const drainTimeoutMs = 20_000
/** How long a node without a manager waits. */
const connectTimeoutMs = 5_000
const retryMs = 100
/** The time for connections that were being opened when the last node removed the task. */
const openingConnectionsGraceMs = 200
/** A caller that then waits for the connections which it sees needs only the time that a packet takes between nodes. */
const firstPacketGraceMs = 30
/** If this host's timers are late, its packets are probably late too, by a multiple of this. */
const lateFactor = 5
const settleMaxMs = 2_000

/**
 * Waits for a limited time until the other nodes have removed a task from load balancing, and until requests on their
 * way have arrived. If the leader changes, asks the next one. Rejects only with the signal's reason.
 */
export async function drainTask(
  deps: DrainDeps,
  taskId: string,
  signal: AbortSignal,
  watchesSockets = false,
): Promise<void> {
  const { clock, log } = deps
  using limit = new TimeLimit(clock, drainTimeoutMs, () => unavailable('no manager answered in time'), signal)
  try {
    while (!(await requestDrain(deps, taskId, limit.signal))) await delay(clock, retryMs, limit.signal)
  } catch (thrown) {
    signal.throwIfAborted()
    log.info(`task ${taskId} ends without waiting for the other nodes`, { err: thrown })
  }
  const fromMs = clock.monotonicMs()
  const graceMs = watchesSockets ? firstPacketGraceMs : openingConnectionsGraceMs
  await delay(clock, graceMs, signal)
  const lateMs = clock.monotonicMs() - fromMs - graceMs
  if (lateMs >= 1) await delay(clock, Math.min(lateMs * lateFactor, settleMaxMs), signal)
}

/** False if the managers have to be asked again. */
async function requestDrain({ managers, clock }: DrainDeps, taskId: string, signal: AbortSignal): Promise<boolean> {
  using connecting = new TimeLimit(clock, connectTimeoutMs, () => unavailable('no manager can be reached'), signal)
  await managers.waitUntilConnected(connecting.signal)
  try {
    await managers.awaitDrain(taskId, drainTimeoutMs, signal)
    return true
  } catch (thrown) {
    signal.throwIfAborted()
    if (!passing.has(kindOf(thrown))) throw thrown
    return false
  }
}

/** The session broke, or its manager no longer leads and does not know it. */
const passing = new Set<string>(['unavailable', 'notFound', 'cancelled'])

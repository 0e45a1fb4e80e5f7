import { delay, type Clock } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import type { Rng } from '#base/rng.js'
import type { ConnectionPool } from '#wire/grpc/grpc-client.js'
import type { ManagerList } from './managers.js'
import { ReconnectPace } from './reconnect-pace.js'

export type SessionConnections = Pick<
  ConnectionPool,
  'to' | 'stopConnecting' | 'check' | 'isConnected' | 'forget' | 'allowSlowHandshakes'
>

export interface NextAttemptDeps {
  managers: ManagerList
  connections: SessionConnections
  clock: Clock
  rng: Rng
}

/** The end of a session, or of an attempt to begin one. */
export interface FailedAttempt {
  /** Undefined if no manager is known. */
  address: string | undefined
  thrown: unknown
  hadBegun: boolean
  tookMs: number
}

/** Calls may fail a moment before their connection counts as lost. */
const lossShowsMs = 50

/** Decides with which manager a node tries to begin its next session, and when. */
export class NextAttempt {
  readonly pace: ReconnectPace
  /** The manager for the next attempt, if it is not left to chance. */
  address: string | undefined

  constructor(private readonly deps: NextAttemptDeps) {
    this.pace = new ReconnectPace(deps.rng)
  }

  /** Takes the spreads that a manager has named. */
  setSpreads(spreadMs: number, firstSpreadMs: number): void {
    Object.assign(this.pace, { spreadMs, firstSpreadMs })
    this.deps.connections.allowSlowHandshakes(this.pace.patienceMs)
  }

  /** Undefined if no manager is known. */
  takeAddress(): string | undefined {
    const address = this.address ?? this.deps.managers.choose()
    this.address = undefined
    return address
  }

  /** Resolves when the next attempt is due. Rejects with the signal's reason. */
  async waitAfter({ address, thrown, hadBegun, tookMs }: FailedAttempt, signal: AbortSignal): Promise<void> {
    const { clock, connections, managers } = this.deps
    if (address === undefined) return delay(clock, this.pace.afterAttempt(tookMs), signal)
    const isLarge = this.pace.spreadMs > 0
    const hasTimedOut = kindOf(thrown) === 'deadline'
    // After a change of the leader, the connection is still good. Thousands of new handshakes are not.
    const stays = hadBegun && isLarge && !hasTimedOut
    if (stays) this.address ??= address
    else managers.recordFailure(address)
    // Another attempt with a silent manager would fail late, and be followed by the whole spread.
    if (isLarge && hadBegun && hasTimedOut) managers.recordLoss(address)
    connections.stopConnecting(address)
    if (hasTimedOut) connections.check(address)
    const pauseMs = hadBegun ? this.pace.afterSession(hasTimedOut) : this.pace.afterAttempt(tookMs)
    await (stays ? this.waitWithConnection(address, pauseMs, signal) : delay(clock, pauseMs, signal))
  }

  /**
   * If the connection turns out to be gone, its manager has probably died. It is then avoided, and the library is kept from
   * connecting to it again and again.
   */
  private async waitWithConnection(address: string, pauseMs: number, signal: AbortSignal): Promise<void> {
    const { clock, connections, managers } = this.deps
    await delay(clock, Math.min(pauseMs, lossShowsMs), signal)
    if (this.address === address && !connections.isConnected(address)) {
      this.address = undefined
      managers.recordLoss(address)
      connections.forget(address)
    }
    const wholeMs = this.address === address ? this.pace.withoutHandshake(pauseMs) : pauseMs
    if (wholeMs > lossShowsMs) await delay(clock, wholeMs - lossShowsMs, signal)
  }
}

import { askToReturn } from '#agent/identity/ask-to-return.js'
import { describeLockout, type Lockout, type Obstacle } from '#agent/identity/lockout.js'
import type { NodeIdentity } from '#agent/identity/node-identity.js'
import type { Clock } from '#base/clock.js'
import { messageOf, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Manager } from '#manager/manager.js'
import type { Client } from '#wire/service-table.js'
import type { CaMethods } from '#wire/services/ca-service.js'

interface WayBackDeps {
  identity: NodeIdentity
  manager: () => Manager | undefined
  /** host:port of the other managers, the most promising first. */
  listManagers: () => readonly string[]
  hasSession: () => boolean
  ca: () => Client<CaMethods>
  clock: Clock
  log: Logger
}

const notAsked: Obstacle = { kind: 'unanswered', isFromLeader: false }

/** Gets this node a certificate while its own is not valid, and knows why that has not worked yet. */
export class WayBack {
  /** The last refusal of this certificate. */
  private last: { certPem: string; obstacle: Obstacle } | undefined
  private consents = 0

  constructor(private readonly deps: WayBackDeps) {}

  get obstacle(): Obstacle {
    return this.last?.certPem === this.deps.identity.current().certPem ? this.last.obstacle : notAsked
  }

  /** Undefined while the certificate is valid. */
  get lockout(): Lockout | undefined {
    const { identity, clock } = this.deps
    if (identity.isValid) return undefined
    const obstacle = this.isOwnAuthority && this.obstacle.kind !== 'failed' ? electing : this.obstacle
    return describeLockout(identity.certificate, obstacle, clock.nowMs())
  }

  /** Until the result is disposed, this manager tells the others that an admin readmits it. */
  consent(): Disposable {
    this.consents++
    this.deps.identity.retryNow()
    return {
      [Symbol.dispose]: () => {
        this.consents--
      },
    }
  }

  /** One attempt. Throws the reason if it fails. */
  async attempt(signal: AbortSignal): Promise<void> {
    const { identity, manager, listManagers, hasSession, ca, clock, log } = this.deps
    const own = identity.current()
    if (this.isOwnAuthority) {
      return identity.renew(ca, signal).catch((thrown: unknown) => {
        this.last = {
          certPem: own.certPem,
          obstacle: { kind: 'failed', isFromLeader: true, detail: messageOf(thrown) },
        }
        throw thrown
      })
    }
    const members = manager()?.raft.members() ?? []
    const addresses = members.filter(({ nodeId }) => nodeId !== own.nodeId).map(({ address }) => address)
    const managers = [...new Set([...listManagers(), ...addresses])]
    const outcome = await askToReturn({ identity: own, managers, hasConsent: this.consents > 0, clock, log, signal })
    if (outcome.kind === 'issued') return identity.takeInterim(outcome.certPem)
    // A node that is still connected has not been away: the clocks were set, and its connection is from before that.
    if (hasSession() && outcome.kind !== 'valid') return identity.renew(ca, signal)
    this.last = { certPem: own.certPem, obstacle: outcome }
    throw unavailable(describeLockout(identity.certificate, outcome, clock.nowMs()).cause)
  }

  /** A leader issues its next certificate itself, whatever became of the last one. An only manager is about to lead. */
  private get isOwnAuthority(): boolean {
    const manager = this.deps.manager()
    return (
      manager !== undefined &&
      (manager.isLeader ||
        manager.raft.members().every(({ raftId, learner }) => learner || raftId === manager.raft.raftId))
    )
  }
}

const electing: Obstacle = { kind: 'no-leader', isFromLeader: false }

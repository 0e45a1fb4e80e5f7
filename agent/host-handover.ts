import { must } from '#base/assert.js'
import { delay, type Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Handover, HostStop } from '#model/hosts/orderly-stop.js'
import type { Session } from './session.js'

/** How long a host waits for last copies, after its containers have stopped. */
const copyMaxMs = 120_000
/** How long a host with standby copies waits for a manager's answer. It covers an election and a new session. */
const silenceMaxMs = 20_000
/** How long a host without standby copies waits for a manager's answer. It has no writes to hand over. */
const briefSilenceMaxMs = 2_000
const pollMs = 200

/** The longest time that `HostHandover.run` takes, apart from stopping the containers. */
export const handoverMaxMs = copyMaxMs + 2 * silenceMaxMs

export interface HandoverDeps {
  session: Pick<Session, 'describeAgain' | 'dispatcher' | 'announcePowerOff'>
  /** Whether a volume of this node has a standby copy. */
  hasCopies: boolean
  /** Whether a task is killed soon after the session has ended. */
  hasLeases(): boolean
  /** Stops all containers, and lets none start. False if one still runs. */
  stopContainers(): Promise<boolean>
  clock: Clock
  log: Logger
}

/**
 * Hands a node's last writes over before its host shuts down. The node first announces the shutdown, so that the managers
 * promote no outdated standby copy. If they can make a last copy, it stops its containers, and waits for that copy.
 */
export class HostHandover {
  /** For the node's description. */
  hostStop: HostStop | undefined

  /** `id` tells this shutdown from every other. A later call changes nothing. */
  begin(id: string): void {
    this.hostStop ??= { id, hasStoppedContainers: false }
  }

  /** Call `begin` first. Never rejects: the host shuts down in any case. */
  async run(deps: HandoverDeps): Promise<void> {
    await this.awaitLastCopies(deps)
    // A database may need longer to stop than its lease lasts, and only the session renews that.
    if (deps.hasLeases()) await deps.stopContainers()
  }

  private async awaitLastCopies(deps: HandoverDeps): Promise<void> {
    const { session, clock, log } = deps
    const { id } = must(this.hostStop, 'the shutdown has begun')
    session.describeAgain()
    let known: Handover | undefined
    let heardAtMs = clock.monotonicMs()
    let untilMs = heardAtMs + copyMaxMs
    for (;;) {
      const hasCopies = known ? known.volumes.length > 0 : deps.hasCopies
      const leftMs = Math.min(untilMs, heardAtMs + (hasCopies ? silenceMaxMs : briefSilenceMaxMs)) - clock.monotonicMs()
      if (leftMs <= 0) return hasCopies ? warnOfNoCopy(log, known) : undefined
      const answer = await askLeader(session, Math.min(leftMs, briefSilenceMaxMs))
      if (answer?.hostStopId === id) {
        known = answer
        if (answer.volumes.length === 0 && !answer.isNeeded) return this.leave(deps)
        if (answer.volumes.length > 0 && !this.hostStop?.hasStoppedContainers) {
          log.info('stopping the containers, for a last copy of their volumes', { volumes: answer.volumes })
          if (!(await deps.stopContainers())) return warnOfNoCopy(log, known)
          this.hostStop = { id, hasStoppedContainers: true }
          session.describeAgain()
          untilMs = clock.monotonicMs() + copyMaxMs
        }
        heardAtMs = clock.monotonicMs()
      }
      await delay(clock, pollMs)
    }
  }

  /** The tasks are stopped, and would otherwise wait until the node has missed its heartbeats. */
  private async leave({ session, log }: HandoverDeps): Promise<void> {
    if (!this.hostStop?.hasStoppedContainers) return
    await session.announcePowerOff().catch((err: unknown) => log.warn('cannot report that this host is off', { err }))
  }
}

/** Undefined if no leader answers. */
async function askLeader(session: HandoverDeps['session'], timeoutMs: number): Promise<Handover | undefined> {
  try {
    return await session.dispatcher().describeHandover({}, { timeoutMs })
  } catch {
    return undefined
  }
}

function warnOfNoCopy(log: Logger, known: Handover | undefined): void {
  if (known) log.warn('the last copy is not complete: the tasks wait for this host', { volumes: known.volumes })
  else log.warn('no manager has recorded that this host shuts down, so its volumes get no last copy')
}

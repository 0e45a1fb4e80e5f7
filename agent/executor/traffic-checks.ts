import { anySignal } from '#base/abort.js'
import { delay, type Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { mainAttachmentOf } from '#model/networks/main-network.js'
import type { ProbeRequest, TrafficCheck, TrafficProbe } from '#model/services/traffic-check.js'
import type { Task, TrafficStatus } from '#model/task.js'
import type { Controller, Observed } from './controller.js'
import { ForwardingController } from './forwarding-controller.js'
import { MemberVerdict } from './member-verdict.js'

/** Catching up is less urgent than a failover, and a check of it is often a query. */
const replicaIntervalMinMs = 2_000

export interface TrafficDeps {
  /** Runs the check once. Undefined if the result says nothing about the container. */
  probe(ref: string, check: ProbeRequest, address: string, signal: AbortSignal): Promise<TrafficStatus | undefined>
  /** Lets this node act on the verdict, also while it has no manager. */
  setFailing(taskId: string, isFailing: boolean): void
  clock: Clock
  log: Logger
}

/**
 * Runs a task's traffic check from the moment when it is healthy until it is told to stop, and adds the verdict to its
 * status. A restarted daemon begins with the last verdict.
 */
export class TrafficChecks extends ForwardingController {
  private readonly verdict: MemberVerdict
  private readonly address: string
  private hasLoggedError = false

  constructor(
    private readonly task: Task,
    private readonly check: TrafficCheck,
    inner: Controller,
    private readonly deps: TrafficDeps,
  ) {
    super(inner)
    this.verdict = new MemberVerdict(check, task.status.traffic)
    this.address = checkedAddressOf(task)
  }

  override async wait(signal: AbortSignal, changed: () => void): Promise<void> {
    const report = (): void => {
      this.deps.setFailing(this.task.id, this.verdict.status?.passes === false)
      changed()
    }
    const ended = new AbortController()
    using either = anySignal(signal, ended.signal)
    if (this.verdict.status) report()
    // These reject only with the signal's reason.
    this.keepChecking(report, either).catch(() => undefined)
    if (this.check.replica) this.keepCheckingReplica(this.check.replica, report, either).catch(() => undefined)
    try {
      await this.inner.wait(signal, changed)
    } finally {
      ended.abort(new Error('the wait is over'))
      // A node without a manager starts the container again within the same task.
      if (!signal.aborted && this.verdict.fail('its container has ended', this.deps.clock.monotonicMs())) report()
    }
  }

  override async observe(): Promise<Partial<Observed>> {
    const observed = await this.inner.observe()
    return this.verdict.status ? { ...observed, traffic: this.verdict.status } : observed
  }

  override async remove(): Promise<void> {
    await this.inner.remove()
    this.deps.setFailing(this.task.id, false)
  }

  private async keepChecking(report: () => void, signal: AbortSignal): Promise<void> {
    const { clock } = this.deps
    for (;;) {
      const result = await this.probe(this.check.probe, signal)
      signal.throwIfAborted()
      if (result && this.verdict.note(result, clock.monotonicMs())) report()
      await delay(clock, this.check.intervalMs, signal)
    }
  }

  /** It has a loop of its own, so that a slow answer delays no failover. */
  private async keepCheckingReplica(probe: TrafficProbe, report: () => void, signal: AbortSignal): Promise<void> {
    const { clock } = this.deps
    const { intervalMs } = this.check
    for (;;) {
      const isAsked = this.verdict.isReplica
      const result = isAsked ? await this.probe(probe, signal) : undefined
      signal.throwIfAborted()
      if (result && this.verdict.noteReplica(result, clock.monotonicMs())) report()
      await delay(clock, isAsked ? Math.max(intervalMs, replicaIntervalMinMs) : intervalMs, signal)
    }
  }

  /** An error is the host's, such as a lack of descriptors, or the container has just ended. The verdict stays. */
  private async probe(probe: TrafficProbe, signal: AbortSignal): Promise<TrafficStatus | undefined> {
    const request = { probe, timeoutMs: this.check.timeoutMs }
    try {
      const result = await this.deps.probe(this.containerId ?? '', request, this.address, signal)
      this.hasLoggedError = false
      return result
    } catch (err) {
      if (!this.hasLoggedError && !signal.aborted)
        this.deps.log.warn('cannot run a traffic check', { task: this.task.id, err })
      this.hasLoggedError = true
      return undefined
    }
  }
}

/** An address that clients use, because a program that listens only on loopback cannot serve them. */
export function checkedAddressOf(task: Task): string {
  const main = mainAttachmentOf(task)
  const attached = [...(main ? [main] : []), ...task.networks].filter(({ addresses }) => addresses.length > 0)
  const [cidr = '127.0.0.1'] = (attached.find(({ network }) => !network.spec.ingress) ?? attached[0])?.addresses ?? []
  return cidr.split('/', 1)[0] as string
}

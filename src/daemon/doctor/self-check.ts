import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import type { HostReport } from '#model/monitoring/doctor-report.js'
import { digestOfFindings } from '#model/monitoring/problem-text.js'

const periodMs = 10_000
/** It differs from the digest of the last answer, so the leader asks, and learns that the check fails or hangs. */
const unknownDigest = 1

interface SelfCheckDeps {
  examine(): Promise<HostReport>
  isInSwarm(): boolean
  /** Gets the digest for the node's heartbeats. */
  onDigest(digest: number): void
  clock: Clock
}

/** Examines a node of a swarm regularly, so that its heartbeats tell the leader when there is something to ask for. */
export class SelfCheck implements Disposable {
  private running: Promise<HostReport> | undefined
  private timer: Timer

  constructor(private readonly deps: SelfCheckDeps) {
    this.timer = deps.clock.setTimer(alignedDelayMs(deps.clock, periodMs), () => this.onTimer())
  }

  /** Callers share a check, so a disk that hangs holds only one thread. */
  examine(): Promise<HostReport> {
    this.running ??= this.run().finally(() => (this.running = undefined))
    return this.running
  }

  [Symbol.dispose](): void {
    this.timer.cancel()
  }

  private async run(): Promise<HostReport> {
    const report = await this.deps.examine()
    this.deps.onDigest(digestOfFindings(report.Findings))
    return report
  }

  private onTimer(): void {
    const { deps } = this
    this.timer = deps.clock.setTimer(alignedDelayMs(deps.clock, periodMs), () => this.onTimer())
    if (this.running) deps.onDigest(unknownDigest)
    else if (deps.isInSwarm()) this.examine().catch(() => deps.onDigest(unknownDigest))
  }
}

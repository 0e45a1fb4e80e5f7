import { setTimeout as sleep } from 'node:timers/promises'
import type { Figure } from '../report.js'
import { summarise } from '../statistics.js'
import { retry } from './api-client.js'
import type { Box } from './box.js'
import { countBlocked } from './box-firewall.js'
import { versions } from './images.js'
import { Probe } from './probe.js'
import type { Deploy, System } from './system.js'

/** The steps that can be left out. Without `scale`, there are no replicas to update or kill. */
export const optionalSteps = ['rest', 'scale', 'update', 'kill'] as const

export const blockedPackets = 'packets for other machines'

export interface StepsPlan {
  replicas: number
  /** How long a system settles before its rest is measured, and how long that is measured. */
  restMs: number
  without: readonly string[]
}

type Recorder = (subject: string, figure: string, unit: Figure['unit'], value: number) => void

/** A system goes on working after the probe has seen a step's result. That CPU time belongs to the step. */
const tailMs = 6_000
const killsMax = 5

/** Takes a system through the steps, and hands over each figure as it comes. */
export class Steps {
  private readonly probe: Probe
  private deploy: Deploy | undefined
  private version: string = versions[0]
  private changedAtMs = 0

  constructor(
    private readonly box: Box,
    private readonly plan: StepsPlan,
    private readonly record: Recorder,
  ) {
    this.probe = new Probe(box)
  }

  async run(system: System): Promise<void> {
    const { replicas, without } = this.plan
    const takes = (step: (typeof optionalSteps)[number]): boolean => !without.includes(step)
    await this.measure('from no daemon to the first answer', async () => {
      this.deploy = await system.start(this.box, replicas)
      await this.scale(1)
    })
    await this.scale(0)
    if (takes('rest')) await this.measureRest(0)
    // The work that follows the start must not count for the next step.
    else if (takes('scale')) await sleep(tailMs)
    if (takes('scale')) {
      await this.measure(`0 to ${replicas} replicas`, () => this.scale(replicas))
      if (takes('rest')) await this.measureRest(replicas)
      if (takes('update')) {
        this.version = versions[1]
        await this.measure(`replace all ${replicas} replicas`, () => this.scale(replicas))
      }
      if (takes('kill')) await this.measureKills()
      await this.measure(`${replicas} to 0 replicas`, () => this.scale(0))
    }
    this.record('all steps', blockedPackets, 'times', await countBlocked(this.box.host))
  }

  private async scale(replicas: number): Promise<void> {
    await retry('the system accepts a request', async () => this.deploy?.(replicas, this.version), 50)
    await this.probe.waitFor(replicas, this.version)
    this.changedAtMs = performance.now()
  }

  private async measure(subject: string, step: () => Promise<void>): Promise<void> {
    const [beforeMs, startMs] = [this.box.cpuMs(), performance.now()]
    await step()
    this.record(subject, 'time', 'ms', performance.now() - startMs)
    await sleep(tailMs)
    this.record(subject, 'CPU time', 'ms', this.box.cpuMs() - beforeMs)
  }

  private async measureRest(replicas: number): Promise<void> {
    const { restMs } = this.plan
    await sleep(Math.max(0, this.changedAtMs + restMs - performance.now()))
    const [beforeMs, startMs] = [this.box.cpuMs(), performance.now()]
    await sleep(restMs)
    const percent = (100 * (this.box.cpuMs() - beforeMs)) / (performance.now() - startMs)
    const running = this.probe.listServers().length
    if (running !== replicas) throw new Error(`${running} replicas run at rest, instead of ${replicas}`)
    const { proportionalMb, anonymousMb } = this.probe.measureMemory()
    const subject = `at rest with ${replicas} replicas`
    this.record(subject, 'CPU', '%', percent)
    this.record(subject, 'memory', 'MB', proportionalMb)
    this.record(subject, 'anonymous memory', 'MB', anonymousMb)
  }

  /** Each kill has another victim, because Kubernetes delays a second restart. */
  private async measureKills(): Promise<void> {
    const beforeMs = this.box.cpuMs()
    const tookMs: number[] = []
    for (const [at, pid] of this.probe.listServers().slice(0, killsMax).entries()) {
      // With equal pauses, the kills would keep step with a system that looks once a second.
      if (at > 0) await sleep(1_000 + 200 * at)
      const startMs = performance.now()
      this.box.run(`kill -KILL ${pid}`)
      await this.probe.waitFor(this.plan.replicas, this.version, pid)
      tookMs.push(performance.now() - startMs)
    }
    const subject = 'restart a killed replica'
    this.record(subject, 'time', 'ms', summarise(tookMs).median)
    await sleep(tailMs)
    this.record(subject, 'CPU time', 'ms', (this.box.cpuMs() - beforeMs) / tookMs.length)
  }
}

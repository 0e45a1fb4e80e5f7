import type { StoreEvent } from '#manager/store/store.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import { decisionsSince } from '#model/decision.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { usagePeriodMinMs } from '#model/usage.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/objects.js'
import type { SimCluster } from './cluster.js'

const name = 'elastic'
const [min, max] = [1, 6]
const downAfterMs = 15_000
const cpusForReplica = 0.1
const peakReplicas = 4
/** A peak of this length is in the figures of every leader. */
const noticedAfterMs = 10_000

/**
 * A service whose tasks share a load that comes and goes. Each change of its replicas has one decision, stays in the
 * range and is no new version. None goes below a peak within `down-after` of its end, whichever leaders have died.
 */
export class ElasticService {
  private peak: { fromMs: number; untilMs: number } | undefined
  private readonly peaks: { fromMs: number; untilMs: number }[] = []

  constructor(private readonly cluster: SimCluster) {}

  async create(): Promise<void> {
    const task = taskSpec({
      container: containerSpec({ image: 'app:0' }),
      resources: { limits: { nanoCpus: 1e9, memoryBytes: 0, pids: 0 } },
      restart: { condition: 'any', delayNs: 1e9, maxAttempts: 0, windowNs: 0 },
    })
    const labels = {
      'skep.autoscale': `min=${min},max=${max},cpu=${cpusForReplica * 100}%,down-after=${downAfterMs}ms`,
    }
    let isAnswered = false
    const answer = (): void => void (isAnswered = true)
    this.cluster.leader?.control.createService(serviceSpec(name, { labels, task })).then(answer, answer)
    await this.cluster.run(5_000, () => isAnswered)
    this.reportUsage()
  }

  /** Begins or ends a peak, and kills the leader at about the time of its next step. */
  async changeLoadAndKillLeader(): Promise<void> {
    const { cluster } = this
    this.setPeak(!this.peak)
    await cluster.run(cluster.rng.below(this.peak ? 3_000 : downAfterMs))
    const host = cluster.hosts.find(({ manager }) => manager !== undefined && manager === cluster.leader)
    host?.kill()
    await cluster.run(cluster.rng.below(downAfterMs))
  }

  /** After the troubles, the replicas have to follow a peak and its end. */
  async awaitFollowing(): Promise<void> {
    const { cluster } = this
    if (!this.service) return
    const replicas = (): number => (this.service && slotCountOf(this.service.spec)) ?? Number.NaN
    this.setPeak(true)
    await cluster.until(`${name} has the replicas for its peak`, 300_000, () => replicas() >= peakReplicas)
    this.setPeak(false)
    await cluster.until(`${name} is back at its min`, 300_000, () => replicas() === min)
  }

  observe(event: StoreEvent): void {
    if (event.table !== 'service' || event.action !== 'update' || event.object.spec.name !== name) return
    const { old, object: next } = event
    const [from = 0, to = 0] = [slotCountOf(old.spec), slotCountOf(next.spec)]
    const violate = (what: string): void => this.cluster.violate(`${name} went from ${from} to ${to} ${what}`)
    const steps = decisionsSince(old.decisions, next.decisions).filter(({ kind }) => /^scale-(up|down)$/.test(kind))
    if (from === to && steps.length === 0) return
    if (steps.length !== 1 || !steps[0]?.reason.startsWith(`scaled from ${from} to ${to}:`))
      violate(`with the decisions ${JSON.stringify(steps)}`)
    if (to < min || to > max) violate('outside its range')
    if (next.specVersion !== old.specVersion || next.previousSpec) violate('as a new version')
    const nowMs = this.cluster.clock.nowMs()
    const isRecent = ({ fromMs, untilMs }: { fromMs: number; untilMs: number }): boolean =>
      Math.min(untilMs, nowMs) - fromMs >= noticedAfterMs && nowMs - untilMs < downAfterMs - 2 * usagePeriodMinMs
    if (to < from && to < peakReplicas && this.peaks.some(isRecent)) violate('too soon after a peak')
  }

  private get service(): Service | undefined {
    return this.cluster.leader?.store.view().byName('service', name)
  }

  private setPeak(isPeak: boolean): void {
    const nowMs = this.cluster.clock.nowMs()
    if (isPeak === (this.peak !== undefined)) return
    if (this.peak) this.peak.untilMs = nowMs
    this.peak = isPeak ? { fromMs: nowMs, untilMs: Infinity } : undefined
    if (this.peak) this.peaks.push(this.peak)
  }

  /** Each daemon that runs reports to the managers that it can reach. */
  private reportUsage(): void {
    const { hosts, wire, clock } = this.cluster
    clock.setTimer(usagePeriodMinMs, () => this.reportUsage())
    for (const { name: managerName, manager, process } of hosts) {
      const view = process && manager?.store.view()
      const service = view?.byName('service', name)
      if (!view || !service) continue
      const running = view
        .tasksByService(service.id)
        .filter(({ status, desiredState }) => status.state === TaskState.running && desiredState === TaskState.running)
      const cpus = ((this.peak ? peakReplicas : 0.5) * cpusForReplica) / running.length
      for (const host of hosts.filter((one) => one.process && !wire.isCut(one.name, managerName))) {
        const tasks = running.filter(({ nodeId }) => nodeId === host.name).map(({ id }) => ({ taskId: id, cpus }))
        manager?.usage.current.accept({ nodeId: host.name, tasks })
      }
    }
  }
}

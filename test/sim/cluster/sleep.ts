import { HeldRequests, type HoldOutcome } from '#agent/network/tables/held-requests.js'
import { nullLogger } from '#base/log.js'
import { isServing } from '#manager/activities/sleep/decide-sleep.js'
import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import { decisionsSince } from '#model/decision.js'
import type { Service } from '#model/service.js'
import { isAsleep, sleepStateOf } from '#model/sleep.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/objects.js'
import type { SimCluster } from './cluster.js'
import type { SimHost } from './host.js'
import type { SimClock } from '../sim-clock.js'

const name = 'nap'
const idleMs = 2_000

const findSleeper = (cluster: SimCluster): Service | undefined => cluster.leader?.store.view().byName('service', name)

/** Creates a service that sleeps. Nobody changes it. */
export async function createSleeper(cluster: SimCluster): Promise<void> {
  const port = { name: '', protocol: 'tcp', targetPort: 80, publishedPort: 7_070, publishMode: 'ingress' } as const
  const spec = serviceSpec(name, {
    labels: { 'skep.autoscale': `min=0,idle=${idleMs}ms` },
    task: taskSpec({ container: containerSpec({ image: 'app:0' }) }),
    endpoint: { mode: 'vip', ports: [port] },
  })
  let isAnswered = false
  const answer = (): void => void (isAnswered = true)
  cluster.leader?.control.createService(spec).then(answer, answer)
  await cluster.run(5_000, () => isAnswered)
}

/** A client connects through a host, which holds the connection until its tables have a task. */
export async function visitSleeper(cluster: SimCluster, host: SimHost | undefined): Promise<HoldOutcome | undefined> {
  const { clock } = cluster
  const serviceId = findSleeper(cluster)?.id
  if (!host || serviceId === undefined) return undefined
  const stateOf = () => {
    const { sleep, taskIds } = host.tables.serviceOf(serviceId)
    return sleep !== 'asleep' && taskIds.length > 0 ? undefined : (sleep ?? 'awake')
  }
  const held = new HeldRequests({ stateOf, wake: (id) => host.wakeService(id), clock, log: nullLogger })
  let isHeld = true
  const review = (): void => {
    held.review()
    if (isHeld) clock.setTimer(50, review)
  }
  review()
  const outcome = await held.hold(serviceId, new AbortController().signal)
  isHeld = false
  const [taskId] = host.tables.serviceOf(serviceId).taskIds
  if (outcome === 'passed' && taskId)
    cluster.sleep.connect(taskId, cluster.rng.below(cluster.rng.below(3) ? 100 : 6_000))
  return outcome
}

/** Kills the leader while the service dozes or wakes, if it soon does. */
export async function killLeaderAtSleep(cluster: SimCluster): Promise<void> {
  await cluster.run(3 * idleMs, () => findSleeper(cluster)?.sleep !== undefined)
  const host = cluster.hosts.find(({ manager }) => manager !== undefined && manager === cluster.leader)
  await cluster.run(cluster.rng.below(20))
  host?.kill()
}

/** After the troubles, the service has to wake for a client and sleep again. */
export async function settleSleeper(cluster: SimCluster): Promise<void> {
  if (!findSleeper(cluster)) return
  let outcome: HoldOutcome | 'held' | undefined
  await cluster.until('an answer from the sleeping service', 400_000, () => {
    if (outcome === 'passed' || outcome === 'held') return outcome === 'passed'
    outcome = 'held'
    void visitSleeper(cluster, cluster.pick(cluster.members.filter(({ process }) => process))).then((result) => {
      cluster.clock.setTimer(1_000, () => (outcome = result))
    })
    return false
  })
  await cluster.until('the idle service sleeps', 400_000, () => {
    const service = findSleeper(cluster)
    return service !== undefined && isAsleep(service.spec) && !service.sleep
  })
}

/** A service sleeps only after its idle time without a connection, and wakes only from sleep. */
export class SleepsWhenIdle {
  /** When the last connection of each task ends. */
  private readonly busyUntilMs = new Map<string, number>()
  /** Without the connections of hosts that were too far behind to hold them. */
  private readonly protectedUntilMs = new Map<string, number>()
  private isAwake = true

  constructor(
    private readonly clock: SimClock,
    private readonly violation: (what: string) => void,
  ) {}

  connect(taskId: string, forMs: number): void {
    for (const ends of this.isAwake ? [this.busyUntilMs, this.protectedUntilMs] : [this.busyUntilMs])
      ends.set(taskId, Math.max(ends.get(taskId) ?? 0, this.clock.nowMs() + forMs))
  }

  /** The answer of the task's node. */
  idleMsOf(taskId: string): number {
    if (!this.busyUntilMs.has(taskId)) this.busyUntilMs.set(taskId, this.clock.nowMs())
    return Math.max(0, this.clock.nowMs() - (this.busyUntilMs.get(taskId) ?? 0))
  }

  observe(event: StoreEvent, view: ReadTx): void {
    if (event.table !== 'service' || event.action !== 'update' || event.object.spec.name !== name) return
    const { old, object: service } = event
    this.isAwake = sleepStateOf(service) === 'awake'
    const kinds = decisionsSince(old.decisions, service.decisions).map(({ kind }) => kind)
    if (kinds.includes('wake') !== (isAsleep(old.spec) && !isAsleep(service.spec)))
      this.violation(`the wakes of ${name} do not match its decisions`)
    if (!kinds.includes('sleep')) return
    if (old.sleep?.kind !== 'dozing') this.violation(`${name} went to sleep without dozing`)
    for (const { id } of view.tasksByService(service.id).filter(isServing))
      if ((this.protectedUntilMs.get(id) ?? -Infinity) + idleMs > this.clock.nowMs())
        this.violation(`${name} went to sleep while it was busy`)
  }
}

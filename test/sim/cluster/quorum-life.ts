import { must } from '#base/assert.js'
import { findStopWait } from '#manager/orchestrator/rules/stop-budget.js'
import type { Control } from '#model/control.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { formatRebootMark, rebootLabel } from '#model/hosts/reboot.js'
import type { Node } from '#model/node.js'
import type { ServiceSpec } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import { TaskState } from '#model/task-state.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { SimCluster } from './cluster.js'
import type { SimHost } from './host.js'
import { ask } from './operator.js'
import { healthCheck, one } from './specs.js'

/** A cluster as three replicas with a volume each, as three services, and as a global service. */
export const shapes = ['replicas', 'services', 'global'] as const
type Shape = (typeof shapes)[number]

/** The life of a cluster of three members, in a swarm with three workers. */
class QuorumLife {
  private image = 'app:0'
  private replicas = 3
  private changes = 0
  /** Set while nothing fails. Then the containers themselves must always be a majority. */
  private isCalm = false

  constructor(
    private readonly cluster: SimCluster,
    private readonly shape: Shape,
  ) {}

  async begin(): Promise<void> {
    await this.deploy()
    await this.comeToRest()
  }

  /** An update and a drain wait for a member whose host is dead, and go on without help when it is back. */
  async waitsForDeadHost(): Promise<void> {
    const { cluster } = this
    const [dead, drained] = this.workers.filter(({ name }) => cluster.containers.all.some(({ host }) => host === name))
    must(dead, 'a worker has a member').kill(true)
    await cluster.until('the node is down', 60_000, () => this.node(dead)?.status.state === 'down')
    await this.update('app')
    await this.setNode(drained, 'drain')
    await cluster.until('a wait is recorded', 10_000, () => cluster.services.some(({ stopWait }) => stopWait))
    await cluster.run(3_000)
    dead?.start()
    const isLeft = (): boolean => !cluster.containers.all.some(({ host }) => host === drained?.name)
    // The member of a global service stays away during the drain, and may have to wait for the update.
    await cluster.until('the drain goes on', 120_000, isLeft)
    await this.setNode(drained, 'active')
    await this.comeToRest()
  }

  /** Users do all they like at once, and nothing fails. */
  async plannedWork(turns: number): Promise<void> {
    this.isCalm = true
    for (let turn = 0; turn < turns; turn++) {
      await this.act()
      await this.pass(this.cluster.rng.below(2_000))
    }
    await this.heal()
    this.isCalm = false
  }

  /** The same with bad versions, rollbacks, crashes and changes of the leader. */
  async troubledWork(turns: number): Promise<void> {
    const { cluster } = this
    const { rng } = cluster
    for (let turn = 0; turn < turns; turn++) {
      const host = one(rng, cluster.hosts)
      const dice = rng.below(10)
      if (dice < 3) await this.act()
      else if (dice < 5) await this.update(one(rng, ['crash', 'sick']))
      else if (dice < 6) await this.rollBack()
      else if (dice < 7) host.engine.crashAll()
      else if (dice < 8) cluster.hosts.find(({ manager }) => manager === cluster.leader)?.kill()
      else if (host.process) one(rng, this.workers).kill(true)
      else host.start()
      await this.pass(rng.below(4_000))
    }
    await this.update('app')
    await this.heal()
  }

  private get workers(): SimHost[] {
    return this.cluster.hosts.filter(({ role }) => role === 'worker')
  }

  private node(host: SimHost | undefined): Node | undefined {
    return host && this.cluster.leader?.store.view().get('node', host.name)
  }

  private act(): Promise<void> {
    const { rng } = this.cluster
    const host = one(rng, this.workers)
    const dice = rng.below(10)
    if (dice < 3) return this.update('app')
    if (dice < 6) return this.setNode(host, this.node(host)?.spec.availability === 'drain' ? 'active' : 'drain')
    if (dice < 8 || this.shape !== 'replicas') return this.reboot(host)
    this.replicas = this.replicas === 3 ? 5 : 3
    return this.deploy()
  }

  private specs(): ServiceSpec[] {
    const { shape, image, replicas } = this
    const config = { ...defaultUpdateConfig, parallelism: 0, monitorNs: 1e9 }
    return (shape === 'services' ? ['m1', 'm2', 'm3'] : ['m']).map((name) => {
      const source = shape === 'global' ? name : `${name}-{{.Task.Slot}}`
      const mounts = [{ type: 'volume' as const, source, target: '/data', readOnly: false, consistency: '' }]
      return serviceSpec(name, {
        labels: { 'skep.cluster': 'quorum' },
        mode:
          shape === 'global'
            ? { kind: 'global' }
            : { kind: 'replicated', replicas: shape === 'services' ? 1 : replicas },
        task: taskSpec({
          container: containerSpec({ image, mounts, healthCheck, stopGracePeriodNs: 1e9 }),
          restart: { condition: 'any', delayNs: 1e9, maxAttempts: 0, windowNs: 0 },
        }),
        update: { ...config, failureAction: this.cluster.seed % 2 === 0 ? 'rollback' : 'pause' },
        rollback: config,
      })
    })
  }

  private update(kind: string): Promise<void> {
    this.image = `${kind}:${++this.changes}`
    return this.deploy()
  }

  private deploy(): Promise<void> {
    return this.ask(`deploy ${this.image}, ${this.replicas} replicas`, async (control) => {
      const { errors } = await control.apply({
        services: this.specs(),
        secrets: [],
        configs: [],
        networks: [],
        removedServices: [],
      })
      if (errors.length > 0) this.cluster.violate(errors.join())
    })
  }

  private rollBack(): Promise<void> {
    return this.ask('roll back', async (control) => {
      for (const { id, meta, spec, previousSpec } of await control.listServices())
        if (previousSpec) await control.updateService(id, meta.version, spec, true)
    })
  }

  private setNode(host: SimHost | undefined, availability: Node['spec']['availability'], labels = {}): Promise<void> {
    const { name } = must(host, 'there is such a host')
    return this.ask(`set ${name} to ${availability}`, async (control) => {
      const { meta, spec } = await control.getNode(name)
      await control.updateNode(name, meta.version, { ...spec, availability, labels })
    })
  }

  /** As `skep node reboot`: it takes the node's turn, and gives up if the budget does not allow the reboot for a while. */
  private async reboot(host: SimHost): Promise<void> {
    const { cluster } = this
    if (!host.process) return
    await this.setNode(host, 'pause', { [rebootLabel]: formatRebootMark({ startedAtMs: 0, restore: 'active' }) })
    const isAllowed = (): boolean => {
      const view = cluster.leader?.store.view()
      return view !== undefined && !findStopWait(view, view.tasksByNode(host.name), 'reboot')
    }
    await this.pass(5_000, isAllowed)
    if (isAllowed()) {
      host.kill(true)
      await this.pass(1_000)
      host.start()
      // The node has its turn until it has reported from its new boot.
      await this.pass(
        10_000,
        () =>
          cluster.leader?.store
            .view()
            .tasksByNode(host.name)
            .every(({ status }) => status.state !== TaskState.running) === true,
      )
    }
    await this.setNode(host, 'active')
  }

  private ask(what: string, work: (control: Control) => Promise<void>): Promise<void> {
    this.cluster.log.add(`user: ${what}`)
    return ask(this.cluster, what, work)
  }

  private pass(forMs: number, done = (): boolean => false): Promise<void> {
    return this.cluster.run(forMs, () => this.checkMajority() && done())
  }

  private checkMajority(): true {
    const { cluster } = this
    const count = cluster.containers.all.length
    if (this.isCalm && count < (this.shape === 'global' ? 3 : 2))
      cluster.violate(`planned work has left ${count} running`)
    return true
  }

  private async heal(): Promise<void> {
    for (const host of this.workers) if (!host.process) host.start()
    for (const host of this.workers)
      if (this.node(host)?.spec.availability !== 'active') await this.setNode(host, 'active')
    await this.comeToRest()
  }

  /** Only an update that has failed needs a user. Whatever waits has to go on by itself. */
  private async comeToRest(): Promise<void> {
    const { cluster } = this
    const size = { replicas: this.replicas, services: 3, global: cluster.hosts.length }[this.shape]
    const hasFailed = (): boolean =>
      cluster.services.some(
        (service) => hasActivity(service, 'failed') || service.spec.task.container?.image !== this.image,
      )
    const isAtRest = (): boolean => {
      const running = cluster.containers.all.map(({ container }) => container)
      if (running.length !== size || running.some(({ body }) => body.Image !== this.image)) return false
      const { services } = cluster
      return (
        services.length > 0 &&
        services.every((service) => !service.stopWait && service.rollouts?.recent.at(-1)?.outcome !== 'running')
      )
    }
    const waits = (): string => cluster.services.map(({ stopWait }) => stopWait?.message).join(' ')
    for (;;) {
      await cluster.until(
        'the cluster is whole',
        240_000,
        () => this.checkMajority() && (isAtRest() || hasFailed()),
        () => `: ${waits()}`,
      )
      if (!hasFailed()) return
      await this.update('app')
    }
  }
}

async function withLife(shape: Shape, seed: number, work: (life: QuorumLife) => Promise<void>): Promise<void> {
  const cluster = new SimCluster(seed)
  try {
    await cluster.found(seed > shapes.length ? 3 : 1, 3)
    const life = new QuorumLife(cluster, shape)
    await life.begin()
    await work(life)
  } finally {
    cluster.end()
  }
}

/** Throws if a stop exceeds the budget while a host is dead, or does not go on when the host is back. */
export function waitsForDeadHost(shape: Shape): Promise<void> {
  return withLife(shape, 1, (life) => life.waitsForDeadHost())
}

/** Throws if a stop exceeds the budget, or if the cluster does not become whole in the end. */
export function keepsQuorum(shape: Shape, seed: number, turns: number): Promise<void> {
  return withLife(shape, seed, async (life) => {
    await life.plannedWork(turns)
    await life.troubledWork(turns)
  })
}

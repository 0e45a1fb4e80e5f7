import { conflict, notFound } from '#base/errors.js'
import { isGlobal, isJob, mayRun, volumeNamesAt, type Service } from '#cli/migrate/services.js'
import type { Changes } from '#client/plans.js'
import type { Config } from '#model/engine-api/secret.js'
import type { NodeSpec } from '#model/engine-api/swarm.js'
import type { Side } from '#model/hosts/migration.js'
import type { FakeVolume, Ledger } from './ledger.js'

export const hostNames = ['h1', 'h2']
/** A task that is told to stop goes on writing for so many seconds. */
const stopSeconds = 6

export interface FakeNode {
  ID: string
  Spec: NodeSpec
  host: string
  volumes: Map<string, FakeVolume>
}

export interface FakeTask {
  ID: string
  service: Service
  /** 0 in a global service. */
  Slot: number
  /** A pending task with a node waits for that one. */
  node: FakeNode | undefined
  DesiredState: 'running' | 'complete' | 'shutdown' | 'remove'
  Status: { State: 'pending' | 'starting' | 'running' | 'complete' | 'shutdown' | 'failed' }
  createdAtMs: number
  secondsToStop: number
  /** The names of its volumes, once it has started. */
  volumes: string[]
}

const isWanted = ({ DesiredState }: FakeTask): boolean => DesiredState === 'running' || DesiredState === 'complete'

/**
 * The services, tasks and volumes of one swarm. It does the worst that the real one may do: a new task does not wait for
 * the old one to stop, a missing volume is created empty, and Docker prefers a host that lacks the task's data.
 */
export class FakeSwarm {
  readonly nodes: FakeNode[]
  services: Service[] = []
  tasks: FakeTask[] = []
  configs: Config[] = []
  /** The names of the services whose tasks fail as they start. */
  readonly failing = new Set<string>()
  private count = 0

  constructor(
    readonly side: Side,
    private readonly ledger: Ledger,
  ) {
    this.nodes = hostNames.map((host) => ({
      ID: `${side}-${host}`,
      Spec: { Role: 'manager', Availability: 'active', Labels: {} },
      host,
      volumes: new Map(),
    }))
  }

  newId(): string {
    return `${this.side}${++this.count}`
  }

  nodeOn(host: string): FakeNode {
    return this.nodes[hostNames.indexOf(host)] as FakeNode
  }

  findService(ref: string): Service {
    const found = this.services.find(({ ID, Spec }) => ID === ref || Spec.Name === ref)
    if (!found) throw notFound(`service ${ref} not found`)
    return found
  }

  /** The tasks that have a container. */
  listRunning(host?: string): FakeTask[] {
    return this.tasks.filter(({ Status, node }) => Status.State === 'running' && (!host || node?.host === host))
  }

  /** Creates and removes services. */
  apply({ Services = [], FirstTasks = [], RemovedServices = [] }: Changes): void {
    for (const spec of Services) {
      const Spec = spec as Service['Spec']
      if (this.services.some((one) => one.Spec.Name === Spec.Name)) throw conflict(`${Spec.Name} exists already`)
      const service = { ID: this.newId(), Version: { Index: 1 }, Spec }
      this.services.push(service)
      for (const { Slot, NodeID, IsComplete } of FirstTasks.filter(({ Service }) => Service === Spec.Name)) {
        const node = this.nodes.find(({ ID }) => ID === NodeID)
        const task = this.addTask(service, Slot, node)
        if (IsComplete) task.Status.State = 'complete'
      }
    }
    this.services = this.services.filter(({ ID }) => !RemovedServices.includes(ID))
  }

  update(ref: string, version: number, spec: Service['Spec']): void {
    const service = this.findService(ref)
    if (version !== service.Version?.Index) throw conflict('update out of sequence')
    Object.assign(service, { Spec: spec, Version: { Index: version + 1 } })
    // Docker runs a job again after any update.
    if (isJob(service)) this.tasks = this.tasks.filter((task) => task.service !== service)
  }

  /** The result of `skep volume move`, for a volume of one running task. */
  moveVolume(name: string, host: string): void {
    for (const task of this.listRunning().filter(({ volumes }) => volumes.includes(name))) {
      const volume = task.node?.volumes.get(name)
      task.node?.volumes.delete(name)
      task.node = this.nodeOn(host)
      if (volume) task.node.volumes.set(name, volume)
    }
  }

  /** All hosts lose power, and are back before the managers would move a task. */
  reboot(): void {
    for (const task of this.tasks.filter(mayRun)) {
      if (isWanted(task)) this.addTask(task.service, task.Slot, task.node)
      task.Status.State = 'failed'
      if (task.DesiredState !== 'remove') task.DesiredState = 'shutdown'
    }
  }

  /** Lets a second pass. */
  tick(): void {
    for (const task of this.tasks) this.advance(task)
    this.tasks = this.tasks.filter((task) => task.DesiredState !== 'remove' || mayRun(task))
    for (const task of this.tasks) this.checkWanted(task)
    for (const service of this.services) this.addMissingTasks(service)
  }

  private advance(task: FakeTask): void {
    const { service, Status: status } = task
    if (!isWanted(task)) {
      if (status.State === 'running' && --task.secondsToStop > 0) return
      if (mayRun(task) || status.State === 'pending') status.State = 'shutdown'
    } else if (status.State === 'pending') this.schedule(task)
    else if (status.State === 'starting' && task.node) {
      status.State = isJob(service) ? 'complete' : this.failing.has(service.Spec.Name) ? 'failed' : 'running'
      if (status.State === 'complete') this.ledger.jobRuns++
      task.volumes = volumeNamesAt(service, task.Slot, task.node.host)
      for (const name of task.volumes)
        if (!task.node.volumes.has(name)) task.node.volumes.set(name, { rows: 0, changedAtMs: 0 })
    }
  }

  private schedule(task: FakeTask): void {
    const open = (task.node ? [task.node] : this.nodes).filter(
      (node) => node.Spec.Availability === 'active' && meetsConstraints(node, task.service),
    )
    const hasData = ({ host, volumes }: FakeNode): boolean =>
      volumeNamesAt(task.service, task.Slot, host).some((name) => volumes.get(name)?.rows)
    const node = open.find((one) => hasData(one) === (this.side === 'skep')) ?? open[0]
    if (node) Object.assign(task, { node, Status: { State: 'starting' } })
  }

  private checkWanted(task: FakeTask): void {
    const { service, node, Slot: slot } = task
    const isSurplus = slot > (service.Spec.Mode?.Replicated?.Replicas ?? Infinity)
    if (isSurplus || !this.services.includes(service)) task.DesiredState = 'remove'
    else if (task.DesiredState !== 'running') return
    else if (task.Status.State === 'failed' || (node && !meetsConstraints(node, service))) {
      task.DesiredState = 'shutdown'
      // A swarm keeps only a few ended tasks of a slot.
      const isOlder = (one: FakeTask): boolean => one.Status.State === 'failed' && one !== task && one.node === node
      this.tasks = this.tasks.filter((one) => !(one.service === service && one.Slot === slot && isOlder(one)))
    }
  }

  private addMissingTasks(service: Service): void {
    const wanted = this.tasks.filter((task) => task.service === service && isWanted(task))
    if (isGlobal(service)) {
      for (const node of this.nodes.filter((one) => meetsConstraints(one, service)))
        if (!wanted.some((task) => task.node === node)) this.addTask(service, 0, node)
      return
    }
    for (let slot = 1; slot <= (service.Spec.Mode?.Replicated?.Replicas ?? 1); slot++)
      if (!wanted.some(({ Slot }) => Slot === slot)) this.addTask(service, slot, undefined)
  }

  private addTask(service: Service, slot: number, node: FakeNode | undefined): FakeTask {
    const task: FakeTask = {
      ID: this.newId(),
      service,
      Slot: slot,
      node,
      DesiredState: isJob(service) ? 'complete' : 'running',
      Status: { State: 'pending' },
      createdAtMs: ++this.ledger.nowMs,
      secondsToStop: stopSeconds,
      volumes: [],
    }
    this.tasks.push(task)
    return task
  }
}

/** Knows only constraints on the node's id. */
function meetsConstraints({ ID }: FakeNode, { Spec }: Service): boolean {
  const constraints = Spec.TaskTemplate?.Placement?.Constraints ?? []
  return constraints.every((one) => (one.startsWith('node.id!=') ? one !== `node.id!=${ID}` : one === `node.id==${ID}`))
}

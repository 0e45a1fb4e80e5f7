import type { Clock } from '#base/clock.js'
import type { IdSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import type { PlannedChange } from '#model/change-plan.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { deepEqual } from '#model/equality.js'
import { UpdateOrder, type Service } from '#model/service.js'
import type { Task } from '#model/task.js'
import { AddressForecast } from './address-forecast.js'
import { volumeRisksOf } from './control/volume-warnings.js'
import { exclusionReason } from './orchestrator/global/reconcile.js'
import { unmetDependencies } from './orchestrator/start-order/conditions.js'
import { groupBySlot, isGlobal, isJob, isWanted, slotKey, type Slot } from './orchestrator/slots.js'
import { isTaskDirty, newTask, type Place } from './orchestrator/task-factory.js'
import { NodeSet } from './scheduler/node-set.js'
import { defaultFilters } from './scheduler/pipeline.js'
import { confirm, place } from './scheduler/place.js'
import { specDifferences } from './spec-differences.js'
import type { ReadTx } from './store/store.js'

/** Tasks that are placed before others get their turn. */
const placedMax = 50

/** Foretells what the orchestrator and the scheduler do about services that differ between two views of the store. */
export class Forecast {
  private readonly nodes = new NodeSet()
  private readonly addresses: AddressForecast
  private placed = 0

  constructor(
    private readonly before: ReadTx,
    private readonly after: ReadTx,
    private readonly deps: { ids: IdSource; clock: Clock },
  ) {
    for (const node of before.list('node')) this.nodes.setNode(node)
    for (const task of before.list('task')) this.nodes.setTask(task)
    this.addresses = new AddressForecast(before, after, deps.clock)
  }

  /** Removed services first, because they make room, then the others by name. */
  async changes(): Promise<PlannedChange[]> {
    const changes: PlannedChange[] = []
    const byName = (a: Service, b: Service): number => (a.spec.name < b.spec.name ? -1 : 1)
    for (const service of this.before.list('service').sort(byName)) {
      if (this.after.get('service', service.id)) continue
      const stopped = this.wanted(service)
      for (const task of stopped) this.end(task)
      this.addresses.removeService(service)
      changes.push(this.change(service, 'remove', { stopped: stopped.length }))
    }
    for (const service of this.after.list('service').sort(byName)) {
      const old = this.before.get('service', service.id)
      if (!old) {
        const withoutAddress = this.addresses.addService(service)
        const { count, problem } = await this.start(service, this.freePlaces(service, []))
        const waitsFor = count > 0 ? this.waitsFor(service) : ''
        changes.push(this.change(service, 'create', { started: count, problem: withoutAddress || problem, waitsFor }))
      } else if (!deepEqual(old.spec, service.spec)) changes.push(await this.update(old, service))
    }
    return changes
  }

  private async update(old: Service, service: Service): Promise<PlannedChange> {
    const differences = specDifferences(old.spec, service.spec)
    const withoutAddress = this.addresses.addService(service)
    if (isJob(service)) {
      const { count, problem } = await this.start(service, this.freePlaces(service, []))
      const counts = { started: count, stopped: this.wanted(old).length, differences }
      return this.change(service, 'update', {
        ...counts,
        problem: withoutAddress || problem,
        waitsFor: this.waitsFor(service),
      })
    }
    const slots = [...groupBySlot(service, this.wanted(service))]
    const { mode } = service.spec
    const kept =
      mode.kind === 'replicated' ? slots.slice(0, mode.replicas) : slots.filter(([id]) => this.mayRun(service, id))
    const surplus = slots.filter((slot) => !kept.includes(slot)).flatMap(([, tasks]) => tasks)
    for (const task of surplus) this.end(task)
    const dirty = kept.flatMap(([, tasks]) => (tasks.some((task) => this.isDirty(service, task)) ? [tasks] : []))
    const problems: string[] = []
    for (const slot of dirty) problems.push(await this.replace(service, slot))
    const { count, problem } = await this.start(
      service,
      this.freePlaces(
        service,
        kept.map(([key]) => key),
      ),
    )
    // Where tasks of this version run already, others follow at once.
    const isNew = dirty.length > 0 || (count > 0 && slots.length === 0)
    return this.change(service, 'update', {
      differences,
      replaced: dirty.length,
      started: count,
      stopped: surplus.length,
      problem: withoutAddress || (problems.find((one) => one !== '') ?? problem),
      waitsFor: isNew ? this.waitsFor(service) : '',
    })
  }

  /** Places the task that replaces a slot. Returns why there is no node for it. */
  private async replace(service: Service, slot: Slot): Promise<string> {
    const [task] = slot
    if (!task) return ''
    const where = isGlobal(service) ? { nodeId: task.nodeId } : { slot: task.slot }
    // With no room for both, the old task stops first.
    if (startsFirst(service) && (await this.place(service, where)) === '') {
      for (const old of slot) this.end(old)
      return ''
    }
    for (const old of slot) this.end(old)
    return this.place(service, where)
  }

  private async start(service: Service, places: readonly Place[]): Promise<{ count: number; problem: string }> {
    let problem = ''
    for (const where of places) problem ||= await this.place(service, where)
    return { count: places.length, problem }
  }

  /** The slots or nodes on which the service has to start a task. */
  private freePlaces(service: Service, taken: readonly string[]): Place[] {
    const { mode } = service.spec
    if (isGlobal(service)) {
      const nodes = this.after.list('node').filter(({ id }) => !taken.includes(id) && this.mayRun(service, id))
      return nodes.map(({ id }) => ({ nodeId: id }))
    }
    const wanted =
      mode.kind === 'replicated'
        ? mode.replicas
        : mode.kind === 'replicatedJob'
          ? Math.min(mode.maxConcurrent || mode.totalCompletions, mode.totalCompletions)
          : 0
    return Array.from({ length: Math.max(0, wanted - taken.length) }, (_, at) => ({ slot: taken.length + at + 1 }))
  }

  private mayRun(service: Service, nodeId: string): boolean {
    return exclusionReason({ service }, this.after.get('node', nodeId)) === undefined
  }

  private async place(service: Service, where: Place): Promise<string> {
    if (++this.placed % placedMax === 0) await new Promise<void>((resolve) => setImmediate(resolve))
    const factory = { ids: this.deps.ids, nowMs: () => this.deps.clock.nowMs() }
    const made = newTask(factory, undefined, service, where)
    const endpoint = service.spec.endpoint ?? { mode: 'vip', ports: [] }
    const task: Task = {
      ...made,
      meta: service.meta,
      networks: service.spec.task.networks.flatMap(({ target }) => {
        const network = this.after.get('network', target)
        return network ? [{ network, addresses: [], aliases: [], driverOptions: {} }] : []
      }),
      endpoint: { spec: endpoint, ports: endpoint.ports, virtualIps: [] },
    }
    const withoutAddress = this.addresses.addTask(task, service)
    if (withoutAddress !== '') return withoutAddress
    const decision =
      task.nodeId === ''
        ? place([task], this.nodes.all(), defaultFilters, 0, seededRng(1))[0]
        : confirm(task, this.nodes.get(task.nodeId), defaultFilters)
    if (!decision || decision.nodeId !== undefined) return ''
    this.addresses.removeTask(task)
    return decision.why
  }

  private end(task: Task): void {
    this.nodes.removeTask(task)
    this.addresses.removeTask(task)
  }

  /** Conditions for the start of new tasks: `waits until db is healthy`. */
  private waitsFor(service: Service): string {
    const unmet = unmetDependencies(service, {
      service: (name) => this.after.byName('service', name),
      tasks: (id) => this.before.tasksByService(id),
      node: (id) => (id === '' ? undefined : this.before.get('node', id)),
    })
    if ((service.spec.before?.preStart ?? []).length === 0) return unmet ?? ''
    return `${unmet === undefined ? 'waits until' : `${unmet} and`} its pre_start has completed`
  }

  private wanted(service: Service): Task[] {
    return this.before
      .tasksByService(service.id)
      .filter(isWanted)
      .sort((a, b) => (slotKey(service, a) < slotKey(service, b) ? -1 : 1))
  }

  private isDirty(service: Service, task: Task): boolean {
    return isTaskDirty(service, task, task.nodeId === '' ? undefined : this.before.get('node', task.nodeId))
  }

  private change(
    service: Service,
    action: PlannedChange['action'],
    counts: Partial<Pick<PlannedChange, 'differences' | 'replaced' | 'started' | 'stopped' | 'problem' | 'waitsFor'>>,
  ): PlannedChange {
    const { name, task, update = defaultUpdateConfig } = service.spec
    const { differences = [], replaced = 0, started = 0, stopped = 0, problem = '', waitsFor = '' } = counts
    return {
      ...{ kind: 'service', name, action, differences, replaced, started, stopped, problem, waitsFor },
      warnings: action === 'remove' ? [] : volumeRisksOf(this.after, service),
      parallelism: update.parallelism,
      startFirst: startsFirst(service),
      hasVolumes: replaced + stopped > 0 && (task.container?.mounts ?? []).some(({ type }) => type === 'volume'),
    }
  }
}

function startsFirst({ spec }: Service): boolean {
  return spec.update?.order === UpdateOrder.startFirst
}

import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { errorCodeOf, unavailable } from '#base/errors.js'
import { stackRestoreLoop } from '#manager/stack-copies/restore/loop.js'
import { createMomentControl } from '#manager/stack-copies/moments/requests.js'
import { describeStackObjects } from '#manager/stack-copies/rules/stack-objects.js'
import { applyChanges } from '#manager/changes/apply.js'
import { planChanges } from '#manager/changes/plan.js'
import type { Actor } from '#model/access/actor.js'
import type { BackupJobKind, OrderOf } from '#model/backups/backup-jobs.js'
import { placeSecretName } from '#model/backups/backup-place.js'
import { directoryNameOf } from '#model/backups/directory-name.js'
import type { RestoreRequest } from '#model/backups/restore-requests.js'
import type { SavedGroup, StackDescription } from '#model/backups/stack-backup.js'
import { hasRestoreEnded, type StackRestore } from '#model/backups/stack-restore.js'
import { mountSpec } from '#model/containers/container-spec.js'
import type { InventoryItem } from '#model/data/inventory.js'
import { writtenDataOf } from '#model/data/task-data.js'
import { NodeState } from '#model/node.js'
import { questions } from '#model/questions/questions.js'
import { currentRelease } from '#model/release.js'
import { serviceSpec as serviceSchema, type ServiceSpec } from '#model/service.js'
import { emptyChangeRequest, type ChangeRequest } from '#model/stacks/change-plan.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { createForkControl } from '#manager/stack-copies/fork/requests.js'
import { inJson } from '../../../../support/cluster/asked-nodes.js'
import { TestManager } from '../../../../support/cluster/manager-loops.js'
import {
  containerSpec,
  network,
  networkSpec,
  secret,
  serviceSpec,
  taskSpec,
} from '../../../../support/cluster/objects.js'
import { FakeKeptNode } from '../../../../support/data/fake-kept-node.js'
import { MemoryCatalog } from '../../../../support/data/memory-catalog.js'

export const admin: Actor = { kind: 'socket' }
export const place = { clusterId: 'cluster', repository: '/backups', credentials: 'RESTIC_PASSWORD=hush', key: 'key' }

/** A service that writes these volumes and directories. */
export function specOf(
  name: string,
  image: string,
  sources: string[] = [],
  over: Partial<ServiceSpec> = {},
): ServiceSpec {
  const mounts = sources.map((Source, at) =>
    mountSpec.fromJson({ Type: Source.startsWith('/') ? 'bind' : 'volume', Source, Target: `/data${at}` }, ''),
  )
  const container = containerSpec({ ...over.task?.container, image, mounts })
  return serviceSpec(name, { ...over, task: taskSpec({ ...over.task, container }) })
}

/** The parts of a spec that are given in the API's JSON. */
export function partsOf(json: object): Partial<ServiceSpec> {
  const { name: _, ...parts } = serviceSchema.fromJson(
    { Name: 'x', TaskTemplate: { ContainerSpec: { Image: 'x' } }, ...json },
    '',
  )
  return parts
}

export const withTask = (task: object, container = {}, rest = {}) =>
  partsOf({ TaskTemplate: { ContainerSpec: { Image: 'x', ...container }, ...task }, ...rest })

/** All loops of a leader on the real store, with nodes whose volumes each hold one word. */
export class World implements AsyncDisposable {
  /** By `NODE NAME`. */
  readonly disks = new Map<string, string>()
  readonly snapshots = new Map<string, string>()
  /** By `NODE RESTORE`. */
  readonly staged = new Map<string, Map<string, string>>()
  /** What each task has found when it started, by its id: `shop_db db:1 monday`. */
  readonly starts = new Map<string, string>()
  readonly inventories = new Map<string, InventoryItem[]>()
  /** It may throw, or hold a job up. */
  beforeJob: (kind: BackupJobKind, nodeId: string) => void | Promise<void> = () => undefined
  catalog: MemoryCatalog
  readonly deps
  readonly control
  private readonly keptNodes = new Map<string, FakeKeptNode<string>>()
  private loop

  private constructor(readonly manager: TestManager) {
    this.catalog = new MemoryCatalog(manager.clock)
    manager.askNode = inJson((nodeId, kind, body) => this.answer(nodeId, kind, body))
    manager.agent.behave = (task) => {
      const found = writtenDataOf(task).map(({ source }) => this.disks.get(`${task.nodeId} ${source}`) ?? 'missing')
      if (!this.starts.has(task.id) && task.status.state < TaskState.running)
        this.starts.set(task.id, [task.serviceAnnotations.name, task.spec.container?.image, ...found].join(' '))
      if (found.includes('damaged') || task.spec.container?.image.startsWith('broken')) return 'fail'
      return task.spec.container?.image === 'job' ? 'complete' : 'run'
    }
    const openCatalog: MemoryCatalog['open'] = (...given) => this.catalog.open(...given)
    this.deps = {
      ...manager.deps,
      askNode: manager.askNode,
      images: { isComplete: true, holdersOf: () => [] },
      openCatalog,
    }
    // Its nodes make no standby copies, and days pass in its tests.
    manager.leaveOut('stack restores', 'standby copies')
    this.control = { ...createMomentControl(this.deps), ...createForkControl(this.deps) }
    this.loop = stackRestoreLoop(this.deps)
    this.loop.start()
  }

  static async create(nodes: number): Promise<World> {
    const manager = await TestManager.lead(nodes)
    await manager.store.update((tx) => {
      for (const node of tx.list('node'))
        tx.update('node', {
          ...node,
          description: { ...must(node.description, 'it is set'), engineVersion: currentRelease },
        })
      for (const cluster of tx.list('cluster'))
        tx.update('cluster', { ...cluster, backups: { repository: place.repository, key: place.key, createdMs: 0 } })
      tx.create('network', network('ingress', { spec: networkSpec('ingress', { ingress: true }) }))
      const stored = secret(placeSecretName)
      tx.create('secret', { ...stored, spec: { ...stored.spec, data: Buffer.from(place.credentials) } })
    })
    return new World(manager)
  }

  get view() {
    return this.manager.store.view()
  }

  get running(): Task[] {
    return this.view
      .list('task')
      .filter(({ status, nodeId }) => status.state === TaskState.running && !this.manager.agent.silent.has(nodeId))
  }

  nodeOf(service: string): string {
    return must(
      this.running.find((task) => task.serviceAnnotations.name === service),
      `${service} runs`,
    ).nodeId
  }

  /** The node's side of snapshots. */
  keptOn(nodeId: string): FakeKeptNode<string> {
    const node =
      this.keptNodes.get(nodeId) ??
      new FakeKeptNode<string>({
        read: (name) => this.disks.get(`${nodeId} ${name}`),
        write: (name, word) => void this.disks.set(`${nodeId} ${name}`, word),
        isInUse: (name) => this.isInUse(nodeId, name),
        nowMs: () => this.manager.clock.nowMs(),
      })
    this.keptNodes.set(nodeId, node)
    return node
  }

  listStarts(): string[] {
    return [...this.starts.values()].sort()
  }

  /** Agrees to the concerns of the plan. */
  async deploy(services: ServiceSpec[], over: Partial<ChangeRequest> = {}): Promise<void> {
    const request = { ...emptyChangeRequest(), stack: 'shop', services, ...over }
    const { errors } = await applyChanges(this.deps, request, undefined, admin).catch(async (thrown: unknown) => {
      if (errorCodeOf(thrown) !== 'needs-consent') throw thrown
      return applyChanges(this.deps, request, (await planChanges(this.deps, request, admin)).id, admin)
    })
    assert.deepEqual(errors, [])
    await this.manager.pass(15_000, 2_500)
    this.starts.clear()
  }

  /** Has all running tasks write the word. `#` stands for the slot. */
  write(word: string): void {
    for (const task of this.running)
      for (const { source } of writtenDataOf(task))
        this.disks.set(`${task.nodeId} ${source}`, word.replace('#', String(task.slot)))
  }

  async backUp(
    describe: (task: Task) => Partial<SavedGroup> = () => ({}),
    more: Partial<StackDescription> = {},
  ): Promise<void> {
    const timeMs = this.manager.clock.nowMs()
    const data = this.running.flatMap((task): SavedGroup[] => {
      const { nodeId, slot } = task
      const snapshotId = this.snapshots.size.toString(16).padStart(64, '0')
      const sources = writtenDataOf(task).map(({ source }) => {
        const named = source.startsWith('/') ? { name: directoryNameOf(source), path: source } : { name: source }
        this.snapshots.set(`${snapshotId} ${named.name}`, this.disks.get(`${nodeId} ${source}`) ?? '')
        return { ...named, series: '', bytes: 100 }
      })
      const users = [{ service: task.serviceAnnotations.name, slot }]
      return sources.length > 0
        ? [{ snapshotId, timeMs, nodeId, nodeName: nodeId, sources, users, ...describe(task) }]
        : []
    })
    const summary = { stack: 'shop', clusterId: place.clusterId, timeMs, revision: 1, bytes: 0, isScheduled: false }
    const objects = describeStackObjects(this.view, 'shop')
    await this.catalog
      .open(place, new AbortController().signal)
      .saveStack({ ...summary, objects, data, images: [], leftOut: [], ...more })
  }

  plan(over: Partial<RestoreRequest> = {}, actor = admin) {
    return this.control.planRestore({ stack: 'shop', original: 'shop', at: '', ...over }, actor)
  }

  async start(over: Partial<RestoreRequest> = {}, actor = admin): Promise<void> {
    const { backupId } = await this.plan(over, actor)
    await this.control.restoreStack({ stack: 'shop', original: 'shop', ...over, at: backupId }, actor)
  }

  record(stack = 'shop'): StackRestore {
    return must(this.view.get('stackRestore', stack), 'a restore has begun')
  }

  /** Returns the outcome, with its error. */
  async finish(stack = 'shop'): Promise<string> {
    for (let round = 0; round < 100 && !hasRestoreEnded(this.record(stack).phase); round++)
      await this.manager.pass(2_500, 2_500)
    const { phase, error } = this.record(stack)
    return error === '' ? phase : `${phase}: ${error}`
  }

  async restore(over: Partial<RestoreRequest> = {}, actor = admin): Promise<string> {
    await this.start(over, actor)
    return this.finish(over.stack)
  }

  async setDown(nodeId: string, isDown = true): Promise<void> {
    this.manager.agent.silent[isDown ? 'add' : 'delete'](nodeId)
    const state = isDown ? NodeState.down : NodeState.ready
    await this.manager.setNode(nodeId, (node) => ({ ...node, status: { ...node.status, state } }))
  }

  /** Starts all loops anew, with nothing but the store. */
  async elect(): Promise<void> {
    await this.loop[Symbol.asyncDispose]()
    await this.manager.stop()
    this.manager.raft.lead()
    this.manager.start()
    this.loop = stackRestoreLoop(this.deps)
    this.loop.start()
    await this.manager.agent.poke()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.loop[Symbol.asyncDispose]()
    await this.manager[Symbol.asyncDispose]()
  }

  private isInUse(nodeId: string, name: string): boolean {
    return this.running.some(
      (task) => task.nodeId === nodeId && writtenDataOf(task).some(({ source }) => source === name),
    )
  }

  private async answer(nodeId: string, question: string, body: unknown): Promise<unknown> {
    if (question === questions.volumeKinds.kind)
      return (body as string[]).map((name) => (this.disks.has(`${nodeId} ${name}`) ? 'local' : 'missing'))
    if (question === questions.inventory.kind) return { items: this.inventories.get(nodeId) ?? [], omitted: 0 }
    if (question !== questions.backupJob.kind) throw unavailable('it does not answer')
    const { kind, order } = body as { kind: BackupJobKind; order: OrderOf<'stage'> }
    await this.beforeJob(kind, nodeId)
    if (this.manager.agent.silent.has(nodeId)) throw unavailable('it does not answer')
    const key = `${nodeId} ${order.restoreId}`
    const staged = this.staged.get(key)
    if (kind === 'supply') return { result: { present: [] } }
    if (kind === 'discard') this.staged.delete(key)
    if (kind === 'stage') {
      const read = (from = ''): string => this.snapshots.get(`${order.snapshotId} ${from}`) ?? 'empty'
      const added = order.targets.map(({ from, to }) => [to.path ?? to.name, read(from)] as const)
      this.staged.set(key, new Map([...(staged ?? []), ...added]))
    }
    if (kind !== 'swap' || !staged) return { result: this.keptOn(nodeId).answer(kind, order) ?? {} }
    for (const [name, word] of staged)
      this.disks.set(`${nodeId} ${name}`, this.isInUse(nodeId, name) ? 'damaged' : word)
    return { result: { kept: [...staged.keys()].map((name) => ({ name, keptAs: `${name}.old` })) } }
  }
}

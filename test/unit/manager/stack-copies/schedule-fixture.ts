import { randomBytes } from 'node:crypto'
import { must } from '#base/assert.js'
import { delay } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import { proposePlace } from '#manager/stack-copies/setup/propose-place.js'
import { stackBackupLoop } from '#manager/stack-copies/schedule/loop.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import type { ReadTx } from '#manager/store/store.js'
import type { JobReport, OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import type { StackBackupRecord } from '#model/backups/stack-backup-record.js'
import type { LeftOutReason, StackDescription } from '#model/backups/stack-backup.js'
import type { ContainerSpec, MountSpec } from '#model/containers/container-spec.js'
import type { Control } from '#model/control.js'
import type { InventoryItem } from '#model/data/inventory.js'
import type { NamedImage } from '#model/images/pinned-image.js'
import type { NodeState } from '#model/node.js'
import { questions } from '#model/questions/questions.js'
import type { ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { MemoryCatalog } from '#test/support/data/memory-catalog.js'
import { controlFixture } from '../control/fixture.js'

export function volume(source: string, labels: Record<string, string> = {}): MountSpec {
  const options = { noCopy: false, subpath: '', labels }
  return { ...bind(source), type: 'volume', target: `/${source.replace(/\W/g, '')}`, volume: options }
}

export function bind(source: string, readOnly = false): MountSpec {
  return { type: 'bind', source, target: source, readOnly, consistency: '' }
}

export const pulledImage = {
  builds: [{ platform: 'linux/amd64', id: `sha256:${'1'.repeat(64)}` }],
  taggedAtMs: 1,
  isInRegistry: true,
  digest: `sha256:${'d'.repeat(64)}`,
} satisfies NamedImage

type Settings = Partial<Pick<ServiceSpec, 'labels' | 'mode'>> & { node?: string; container?: Partial<ContainerSpec> }

/** A leader with the nodes `n1` to `n3`, which save whatever they are told. */
export class ScheduleFixture implements AsyncDisposable {
  readonly control: Control
  readonly catalog: MemoryCatalog
  readonly orders: (OrderOf<'save'> & { nodeId: string })[] = []
  /** What the nodes do with the source of this name or path, instead of saving it. */
  readonly faults = new Map<string, Error | LeftOutReason | 'hangs'>()
  /** The nodes that save only one part at a time, as those of the previous release do. */
  readonly olderNodes = new Set<string>()
  /** What each node has beside the data of services. */
  readonly inventories = new Map<string, InventoryItem[]>()
  /** The nodes whose engines fail to list that. */
  readonly unlistedNodes = new Set<string>()
  readonly askInventory = nodesAnswering(questions.inventory, (nodeId) => {
    if (this.olderNodes.has(nodeId)) throw new StatusError('unsupported', 'this node does not know the question')
    if (this.unlistedNodes.has(nodeId)) throw new StatusError('internal', 'the engine hangs')
    return { items: this.inventories.get(nodeId) ?? [], omitted: 0 }
  })
  /** How often each node has to read its data again after a freeze. */
  readonly repeats = new Map<string, number>()
  /** The freezes and thaws of the nodes, as in `freeze n1`. */
  readonly pauses: string[] = []
  /** The images of the nodes, by `NODE NAME`. While it is empty, every name means `pulledImage`. */
  readonly images = new Map<string, NamedImage>()
  /** The names of the images that nodes have handed to restic. */
  readonly handedImages: string[] = []
  /** How often the swarm's state was taken. */
  swarmCount = 0
  /** The backups that the nodes hold, because a volume has lost its data since. */
  heldIds: string[] = []
  /** The sources that have changed since they were last saved, and those that the kernel does not watch. */
  readonly changed = new Set<string>()
  readonly unwatched = new Set<string>()
  /** How long a node takes to save a part. */
  savingMs = 0
  /** The id of each source's last snapshot. */
  private readonly newestIds = new Map<string, string>()
  private loops: StoreLoop[]
  /** The backups that wait for other nodes, by `NODE MOMENT`. */
  private readonly waiting = new Map<string, { parts: ResultOf<'saveTogether'>['parts']; freezeId?: string }>()

  private constructor(readonly manager: TestManager) {
    this.catalog = new MemoryCatalog(manager.clock)
    this.control = controlFixture(Object.assign({}, manager, { cluster: manager.raft })).control
    this.loops = this.startLoops()
  }

  /** It is 04:00, so the first night is far away. */
  static async start(): Promise<ScheduleFixture> {
    const swarm = new ScheduleFixture(await TestManager.lead(3))
    // Its nodes make no standby copies, and weeks pass in its tests.
    swarm.manager.leaveOut('standby copies')
    await swarm.pass((28 * 60 - ((swarm.manager.clock.nowMs() / 60_000) % (24 * 60))) % (24 * 60))
    await swarm.setUp('/backups', 'first')
    return swarm
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stopLoops()
    await this.manager[Symbol.asyncDispose]()
  }

  get view(): ReadTx {
    return this.manager.store.view()
  }

  setUp(repository: string, repositoryId: string, credentials?: string): Promise<void> {
    return this.control.setBackupPlace({
      ...proposePlace(this.view, { repository, ...(credentials && { credentials }) }, randomBytes),
      repositoryId,
    })
  }

  pass(minutes: number): Promise<void> {
    return this.manager.pass(minutes * 60_000, Math.max(2_000, minutes * 400))
  }

  async backUpNow(...stacks: string[]): Promise<void> {
    await this.control.requestBackups(stacks)
    await this.pass(0.2)
  }

  /** A name such as `shop_db` puts the service into a stack. */
  async deploy(name: string, mounts: MountSpec[], { node, container, labels, ...rest }: Settings = {}): Promise<void> {
    const placement = { constraints: node ? [`node.id==${node}`] : [], preferences: [], maxReplicas: 0, platforms: [] }
    const spec = serviceSpec(name, {
      ...rest,
      // These nodes take no snapshots.
      labels: {
        'skep.snapshot': 'off',
        ...labels,
        ...(name.includes('_') && { [stackLabel]: name.replace(/_.*/, '') }),
      },
      task: taskSpec({ container: containerSpec({ image: 'db:1', mounts, ...container }), placement }),
    })
    const old = this.view.byName('service', name)
    await (old ? this.control.updateService(old.id, old.meta.version, spec, false) : this.control.createService(spec))
    await this.pass(0.4)
  }

  recordOf(stack: string): StackBackupRecord {
    return must(this.view.get('stackBackup', stack), `${stack} has a record`)
  }

  backupsOf(stack: string): StackDescription[] {
    return this.catalog.descriptions.filter((one) => one.stack === stack)
  }

  lastOf(stack: string): StackDescription {
    return must(this.backupsOf(stack).at(-1), `${stack} has a backup`)
  }

  async setState(id: string, state: NodeState): Promise<void> {
    this.manager.agent.silent[state === 'ready' ? 'delete' : 'add'](id)
    await this.manager.setNode(id, (node) => ({ ...node, status: { ...node.status, state } }))
    await this.manager.agent.poke()
  }

  /** Lets the nodes say that they make incremental backups. Without that, weeks pass quickly. */
  async allowIncrements(nodeIds = ['n1', 'n2', 'n3']): Promise<void> {
    for (const id of nodeIds)
      await this.manager.setNode(id, (node) => ({
        ...node,
        description: { ...must(node.description, 'it has reported'), savesIncrements: true },
      }))
  }

  async replaceLeader(): Promise<void> {
    await this.stopLoops()
    this.loops = this.startLoops()
  }

  private async stopLoops(): Promise<void> {
    for (const loop of this.loops) await loop[Symbol.asyncDispose]()
  }

  private startLoops(): StoreLoop[] {
    const askNode = nodesAnswering(
      questions.backupJob,
      async (nodeId, { kind, order }, signal) => {
        if (kind === 'save') return { result: await this.save(nodeId, order as OrderOf<'save'>, signal) }
        if (kind === 'saveTogether') return this.saveTogether(nodeId, order as OrderOf<'saveTogether'>, signal)
        if (kind === 'compareSaved') return { result: this.compare(order as OrderOf<'compareSaved'>) }
        if (kind === 'freezeSave') return { result: { isFrozen: this.pauses.push(`freeze ${nodeId}`) > 0 } }
        if (kind === 'thawSave') return { result: this.thaw(nodeId, order as OrderOf<'thawSave'>) }
        const { images } = order as OrderOf<'saveImages'>
        for (const { id } of images) this.catalog.imageIds.add(id)
        this.catalog.soundImages.push(...images)
        this.handedImages.push(...images.map(({ name }) => name))
        return { result: {} }
      },
      nodesAnswering(questions.namedImage, (nodeId, name) => this.findImage(nodeId, name), this.askInventory),
    )
    const holdersOf = (id: string): string[] => (this.faults.has(id) ? [] : ['n2'])
    const stacks = { openCatalog: this.catalog.open, holdersOf, takeSwarmBackup: () => this.takeState() }
    const loops = [stackBackupLoop({ ...this.manager.deps, askNode, ...stacks })]
    for (const loop of loops) loop.start()
    return loops
  }

  private findImage(nodeId: string, name: string): NamedImage | undefined {
    const fault = this.faults.get(name)
    if (fault instanceof Error) throw fault
    return this.images.size > 0 ? this.images.get(`${nodeId} ${name}`) : pulledImage
  }

  private async *takeState(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(String(++this.swarmCount))
  }

  private async saveTogether(
    nodeId: string,
    { parts: ordered, momentId, ...common }: OrderOf<'saveTogether'>,
    signal: AbortSignal,
  ): Promise<JobReport<ResultOf<'saveTogether'>>> {
    if (this.olderNodes.has(nodeId)) throw new StatusError('unsupported', 'this node does not know the job')
    const key = `${nodeId} ${momentId}`
    const known = this.waiting.get(key)
    const { parts, freezeId } = known ?? { parts: [] }
    if (!known)
      for (const part of ordered)
        parts.push(
          await this.save(nodeId, { ...common, ...part }, signal).then(
            (saved) => ({ saved }),
            () => ({}),
          ),
        )
    signal.throwIfAborted()
    if (momentId === undefined || freezeId !== undefined) {
      this.waiting.delete(key)
      return { result: { parts, freezeId: freezeId ?? '' } }
    }
    if (known) await delay(this.manager.clock, 1_000, signal)
    else this.waiting.set(key, { parts })
    const isWaiting = this.waiting.get(key)?.freezeId === undefined
    return { progress: { phase: 'capturing', awaitsFreeze: isWaiting } }
  }

  private compare({ parts, savedIds }: OrderOf<'compareSaved'>): ResultOf<'compareSaved'> {
    const isSaved = (name: string): boolean =>
      !this.changed.has(name) && savedIds.includes(this.newestIds.get(name) ?? '')
    return { hasChanged: !parts.every(({ sources }) => sources.every(({ name }) => isSaved(name))) }
  }

  private thaw(nodeId: string, { momentId, freezeId }: OrderOf<'thawSave'>): ResultOf<'thawSave'> {
    const [job, repeats] = [this.waiting.get(`${nodeId} ${momentId}`), this.repeats.get(nodeId) ?? 0]
    this.pauses.push(`thaw ${nodeId}`)
    if (repeats > 0) this.repeats.set(nodeId, repeats - 1)
    else if (job) job.freezeId = freezeId
    return {}
  }

  private async save(nodeId: string, order: OrderOf<'save'>, signal: AbortSignal): Promise<ResultOf<'save'>> {
    const { clock } = this.manager
    const made = {
      ID: `snapshot${this.orders.push({ ...order, nodeId })}`,
      Time: new Date(clock.nowMs()).toISOString(),
    }
    const origin = { Origin: '', Foreign: false, Hostname: nodeId, NodeID: nodeId, Scheduled: order.isScheduled }
    const backup = { ...made, ...origin, Volumes: [], Bytes: 0 }
    const result: ResultOf<'save'> = { backup, sources: [], skipped: [], pauseMs: 5, heldIds: this.heldIds }
    for (const source of order.sources) {
      let fault = this.faults.get(source.path ?? source.name)
      for (; fault === 'hangs'; fault = this.faults.get(source.path ?? source.name)) await delay(clock, 1_000, signal)
      if (fault instanceof Error) throw fault
      if (fault === 'read-only' && !order.unasked?.includes(source.name)) fault = undefined
      if (fault) result.skipped.push({ name: source.name, reason: fault })
      else result.sources.push({ ...source, series: 'series', bytes: 100 })
    }
    for (const name of order.optedOut ?? []) result.skipped.push({ name, reason: 'opted-out' })
    if (this.savingMs > 0) await delay(clock, this.savingMs, signal)
    for (const { name } of order.sources) {
      this.changed.delete(name)
      this.newestIds.set(name, made.ID)
    }
    if (!order.isFollowed || order.sources.some(({ name }) => this.unwatched.has(name))) return result
    return { ...result, inChain: order.isIncremental ? 'increment' : 'base' }
  }
}

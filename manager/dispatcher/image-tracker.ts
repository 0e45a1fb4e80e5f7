import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { invalid, StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { nodeName, NodeRole, NodeState, type Node } from '#model/node.js'
import { mountedIdsOf, pinnedIdsOf, isSameImageName } from '#model/images/pinned-image.js'
import type { Task } from '#model/task.js'
import { isTerminal, TaskState } from '#model/task-state.js'
import type { CallContext, Handlers } from '#wire/service-table.js'
import {
  reportedImagesMax,
  type BlobSource,
  type FindManifestsResponse,
  type FindSourceRequest,
  type ImagesMethods,
  type ReportImagesRequest,
  type TransferOrder,
  type TransferReport,
} from '#wire/services/images-service.js'
import { BlobTransfers, registrySource } from './blob-transfers.js'
import { ImageHolders } from './image-holders.js'
import type { ReadTx, Store } from '../store/store.js'

interface ImageTrackerDeps {
  store: Pick<Store, 'view'>
  clock: Clock
  log: Logger
  /** The calling node. Throws unless it is a member, and this manager leads. */
  nodeOf(call: CallContext): Node
  hasSession(nodeId: string): boolean
}

interface TrackedBlob {
  transfers: BlobTransfers
  /** Wakes the calls that wait for a source, the oldest first. */
  waiting: Set<() => void>
  eagerWaiters: number
}

const blobsMax = 20_000
/** A node that has tried this many others uses the registry, or gives up. */
const failedSourcesMax = 8
const holdersReadMax = 32
/** A few waiting nodes ask again soon, to notice a stalled transfer. The others are woken when it is their turn. */
const eagerWaitersMax = 8
const eagerWaitMs = 1_000
const waitMs = 10_000
/** After an election, a node waits this long for the reports of others before it asks a registry. */
const reportsWaitMs = 5_000
const digestPattern = /^sha256:[0-9a-f]{64}$/

/**
 * Tells nodes where to get the blobs of their tasks' images: from other nodes if possible, and from the registry one
 * at a time. It keeps nothing in the store. A new leader learns everything again from the nodes' reports.
 */
export class ImageTracker {
  private readonly holders = new ImageHolders()
  /** The one that was used last is last. */
  private readonly blobs = new Map<string, TrackedBlob>()
  /** Nodes that have not reported to this leader yet. */
  private readonly awaited = new Set<string>()
  /** See `allow`. */
  private readonly permits = new Set<{ nodeId: string; image: string }>()
  private startedMs = -Infinity

  constructor(private readonly deps: ImageTrackerDeps) {}

  readonly handlers: Handlers<ImagesMethods> = {
    reportImages: async (report, call) => {
      this.report(this.deps.nodeOf(call).id, report)
      return {}
    },
    findManifests: async ({ image }, call) =>
      this.findManifests(this.requireAccess(this.deps.nodeOf(call), image), image),
    findSource: (request, call) => this.findSource(request, call),
    reportTransfer: async (report, call) => this.reportTransfer(this.deps.nodeOf(call), report),
    checkAccess: async ({ nodeId, image }, call) => {
      this.deps.nodeOf(call)
      const node = this.deps.store.view().get('node', nodeId)
      if (!node) throw new StatusError('forbidden', `node ${nodeId} is not part of the swarm`)
      this.requireAccess(node, image)
      return {}
    },
  }

  /** Called when this manager becomes the leader. */
  start(tx: ReadTx): void {
    this.startedMs = this.deps.clock.monotonicMs()
    for (const node of tx.list('node'))
      if (node.status.state !== NodeState.down && node.description) this.awaited.add(node.id)
  }

  stop(): void {
    for (const { waiting } of this.blobs.values()) for (const wake of waiting) wake()
    this.blobs.clear()
    this.holders.clear()
    this.awaited.clear()
  }

  /** The node is down or removed, or its daemon stops. */
  forget(nodeId: string): void {
    this.holders.forget(nodeId)
    this.awaited.delete(nodeId)
  }

  /** False after an election, until each node has reported its images or is down. */
  get isComplete(): boolean {
    return this.awaited.size === 0
  }

  /** The nodes that have the whole image with this id, except those that have sent wrong bytes of it. */
  holdersOf(id: string): string[] {
    return this.holders.holdersOf(id)
  }

  /** Lets a node fetch an image that none of its tasks needs, by id or name, until the result is disposed of. */
  allow(nodeId: string, image: string): Disposable {
    const permit = { nodeId, image }
    this.permits.add(permit)
    return { [Symbol.dispose]: () => void this.permits.delete(permit) }
  }

  private report(nodeId: string, report: ReportImagesRequest): void {
    const { images, documents } = report
    if (Math.max(images.length, documents.length) > reportedImagesMax)
      throw invalid(`a node may report at most ${reportedImagesMax} images`)
    requireDigests([...documents, ...images.flatMap(({ id, manifest }) => [id, manifest])])
    // A late report of a node that is down would never be forgotten.
    if (!this.deps.hasSession(nodeId)) throw new StatusError('unavailable', `node ${nodeId} has no session`)
    this.holders.report(nodeId, report)
    this.awaited.delete(nodeId)
  }

  /** Returns the node's id. Managers may have every image, because they can run anything anywhere. */
  private requireAccess(node: Node, image: string): string {
    const isAllowed =
      node.spec.role === NodeRole.manager ||
      [...this.permits].some((one) => one.nodeId === node.id && isSameImage(one.image, image)) ||
      this.deps.store
        .view()
        .tasksByNode(node.id)
        .some((task) => needsImage(task, image))
    if (isAllowed) return node.id
    throw new StatusError('forbidden', `node ${nodeName(node)} has no task that needs the image ${image.slice(0, 300)}`)
  }

  private findManifests(callerId: string, id: string): FindManifestsResponse {
    const manifests = [...this.holders.manifestsOf(id)]
      .filter(([, nodeId]) => nodeId !== callerId)
      .map(([digest, nodeId]) => ({ digest, nodeName: this.nameOf(nodeId) }))
    return { manifests, isComplete: this.isComplete }
  }

  private async findSource(request: FindSourceRequest, call: CallContext): Promise<BlobSource> {
    const receiver = this.requireAccess(this.deps.nodeOf(call), request.image)
    requireDigests([request.digest, request.manifest])
    const blob = this.track(request.digest)
    if (blob.waiting.size === 0) blob.transfers.resetIfIdle()
    const first = this.chooseSource(receiver, request, blob)
    if (first.kind !== 'wait') return first
    await this.waitForTurn(blob, call.signal)
    // This manager may no longer lead.
    this.deps.nodeOf(call)
    call.signal.throwIfAborted()
    const second = this.chooseSource(receiver, request, blob)
    // There may be a place for the next one too.
    if (second.kind !== 'wait') wakeNext(blob)
    return second
  }

  private chooseSource(receiver: string, request: FindSourceRequest, { transfers }: TrackedBlob): BlobSource {
    const nowMs = this.deps.clock.monotonicMs()
    const sources = new Set(this.listSources(receiver, request, transfers))
    const answer = (kind: BlobSource['kind'], nodeId = ''): BlobSource => ({
      kind,
      nodeId,
      nodeName: nodeId && this.nameOf(nodeId),
      isComplete: this.isComplete,
      hasAlternative: request.useRegistry || sources.size > 1,
    })
    transfers.remove(receiver)
    transfers.dropStalled(nowMs)
    for (const nodeId of sources) {
      // The next call begins with other holders.
      this.holders.rotate(request.manifest, nodeId)
      if (transfers.recentHolders.has(nodeId)) transfers.addHolder(nodeId)
      if (!transfers.hasCapacity(nodeId)) continue
      transfers.start(receiver, nodeId, nowMs)
      return answer('node', nodeId)
    }
    if (sources.size > 0) return answer('wait')
    if (!request.useRegistry) return answer('none')
    if (!this.isComplete && nowMs - this.startedMs < reportsWaitMs) return answer('wait')
    return answer(transfers.tryRegistry(receiver, nowMs) ? 'registry' : 'wait')
  }

  private *listSources(receiver: string, request: FindSourceRequest, transfers: BlobTransfers): Generator<string> {
    const { image, manifest, avoid, useSuspects } = request
    if (avoid.length >= failedSourcesMax) return
    // Only a node with the whole image knows which blobs belong to an id.
    const recent = digestPattern.test(image) ? [] : transfers.recentHolders
    for (const nodes of [this.holders.nodesWith(manifest), recent]) {
      let read = 0
      for (const nodeId of nodes) {
        if (++read > holdersReadMax) break
        const isLeftOut = avoid.includes(nodeId) || (!useSuspects && this.holders.isSuspect(nodeId, manifest))
        if (nodeId !== receiver && !isLeftOut && this.deps.hasSession(nodeId)) yield nodeId
      }
    }
  }

  private async waitForTurn(blob: TrackedBlob, signal: AbortSignal): Promise<void> {
    const isEager = blob.eagerWaiters < eagerWaitersMax
    let wake = (): void => undefined
    const woken = new Promise<void>((resolve) => (wake = resolve))
    const timer = this.deps.clock.setTimer(isEager ? eagerWaitMs : waitMs, wake)
    using _cancel = onAbort(signal, wake)
    blob.waiting.add(wake)
    if (isEager) blob.eagerWaiters++
    await woken
    if (isEager) blob.eagerWaiters--
    blob.waiting.delete(wake)
    timer.cancel()
  }

  private reportTransfer(node: Node, report: TransferReport): TransferOrder {
    const { image, digest, manifest, source, state } = report
    requireDigests([digest, manifest])
    // The task of a cancelled transfer may have ended.
    if (state === 'cancelled') this.blobs.get(digest)?.transfers.remove(node.id)
    else this.requireAccess(node, image)
    const blob = state === 'cancelled' ? this.blobs.get(digest) : this.track(digest)
    if (!blob) return { stop: false }
    if (state === 'running') return { stop: !blob.transfers.advance(node.id, report, this.deps.clock.monotonicMs()) }
    blob.transfers.finish(node.id, report)
    if (state === 'done' && !digestPattern.test(image)) blob.transfers.addHolder(node.id)
    if (state === 'wrong' && source !== registrySource) {
      this.holders.suspect(source, manifest)
      const nodes = { node: this.nameOf(source), reportedBy: nodeName(node) }
      this.deps.log.warn('a node has sent wrong bytes of an image, and is left out', { ...nodes, image, blob: digest })
    }
    wakeNext(blob)
    return { stop: false }
  }

  private track(digest: string): TrackedBlob {
    const blob = this.blobs.get(digest) ?? { transfers: new BlobTransfers(), waiting: new Set(), eagerWaiters: 0 }
    this.blobs.delete(digest)
    this.blobs.set(digest, blob)
    const [oldest = ''] = this.blobs.keys()
    if (this.blobs.size > blobsMax) this.blobs.delete(oldest)
    return blob
  }

  private nameOf(nodeId: string): string {
    const node = this.deps.store.view().get('node', nodeId)
    return node ? nodeName(node) : nodeId.slice(0, 64)
  }
}

/** An id would also pass for a name: the repository `sha256` with a tag. */
function isSameImage(allowed: string, asked: string): boolean {
  return digestPattern.test(asked) ? allowed === asked : isSameImageName(allowed, asked)
}

function needsImage({ spec, desiredState, status }: Task, image: string): boolean {
  if (!spec.container || desiredState >= TaskState.shutdown || isTerminal(status.state)) return false
  if (digestPattern.test(image)) return [...pinnedIdsOf(spec), ...mountedIdsOf(spec)].includes(image)
  const mounted = spec.container.mounts.flatMap(({ type, source }) => (type === 'image' ? [source] : []))
  return [spec.container.image, ...mounted].some((name) => isSameImageName(name, image))
}

function wakeNext({ waiting }: TrackedBlob): void {
  const [wake] = waiting
  if (!wake) return
  waiting.delete(wake)
  wake()
}

function requireDigests(digests: readonly string[]): void {
  const wrong = digests.find((digest) => !digestPattern.test(digest))
  if (wrong !== undefined) throw invalid(`${JSON.stringify(wrong.slice(0, 100))} is not a digest`)
}

import { onAbort } from '#base/abort.js'
import { isHttpNetwork } from '#model/http/http-network.js'
import { isPlaced, type Task } from '#model/task.js'
import type { NetworkChange } from '#wire/services/dispatcher-service.js'
import type { ReadTx } from '../store/store.js'
import { AssignmentSequence, type SetMessage } from './assignment-messages.js'
import { isProxyEndpoint } from './http-table.js'
import { overlaysOf } from './network-rows.js'
import type { NetworkTables, TableChange } from './network-tables.js'

/** The most sequence numbers remembered for a node that does not acknowledge. */
const sentMax = 1_000
/** So many changes may wait for a node before the outdated ones are removed. */
const pendingMin = 1_000

/** In a swarm of at most this many nodes, each knows all others. */
export const smallSwarmMax = 100
/** In a larger one, each knows this many besides those that it needs, to check the data path with them. */
const probedPeers = 10

type FeedMessage = SetMessage<NetworkChange> & { isUnawaited?: boolean }

/** Stands for the id of every node in `NetworkFollowers`. */
export const everyPeer = '*'

/** The feeds that have each network or node, by its id. */
export class NetworkFollowers {
  private readonly feeds = new Map<string, Set<NetworkFeed>>()

  of(id: string): NetworkFeed[] {
    return [...(this.feeds.get(id) ?? [])]
  }

  add(id: string, feed: NetworkFeed): void {
    const feeds = this.feeds.get(id)
    if (feeds) feeds.add(feed)
    else this.feeds.set(id, new Set([feed]))
  }

  remove(id: string, feed: NetworkFeed): void {
    const feeds = this.feeds.get(id)
    if (feeds?.delete(feed) && feeds.size === 0) this.feeds.delete(id)
  }
}

/**
 * The network tables that one node gets: the tables of its tasks' networks, of the ingress networks, of the HTTP
 * proxies' network while there are routes, and other nodes. The newest change of each row is kept until it is sent.
 * Acknowledgements tell which state the node's kernel has.
 *
 * To tell each of 5,000 nodes of all others would take 25 million rows. So in a large swarm a node gets only the nodes
 * that have endpoints in its tables. It needs all if it has a task behind a published port
 * or a route, whose answers may have to go back through any node. Only then does it get the endpoints of other proxies.
 */
export class NetworkFeed {
  /** The node's tasks on each network, and its own id on the network of its HTTP proxy. */
  private readonly users = new Map<string, Set<string>>()
  private readonly known = new Set<string>()
  /**
   * Networks that the node's last task has left. The feed follows them until the node is told: if another task comes
   * before that, the node keeps its rows, and needs every change of them.
   */
  private readonly unused = new Set<string>()
  /** Networks that the node gets with its next message. */
  private readonly unsent = new Set<string>()
  /** The ids of the nodes that it has, or only `everyPeer`. */
  private readonly peers = new Set<string>()
  /** In the order of their arrival, and with outdated ones until there are many. */
  private pending: NetworkChange[] = []
  private pendingMax = pendingMin
  private readonly sequence: AssignmentSequence<NetworkChange>
  private complete = true
  private hasNewSettings = false
  /** Counts changes as they are queued. What was sent and acknowledged is given by the same count. */
  private queued = 0
  /** A wait needs this much. The usual steps that take no backend away count only after `requireAll`. */
  private required = 0
  private acknowledged = 0
  /** The node was asked to acknowledge this much. */
  private asked = 0
  private readonly sent: { sequence: string; queued: number }[] = []
  private readonly waiting = new Set<{ until: number; resolve: (done: boolean) => void }>()
  private closed = false

  /** `stream` differs for each feed, so that an earlier stream's acknowledgements do not count for this one. */
  constructor(
    readonly nodeId: string,
    private readonly tables: NetworkTables,
    private readonly followers: NetworkFollowers,
    stream: number,
    private readonly neededPeersOnly: boolean,
  ) {
    this.sequence = new AssignmentSequence(`${stream}.`)
  }

  get isEmpty(): boolean {
    return this.pending.length + this.unused.size === 0 && !this.complete && !this.hasNewSettings && !this.isAwaited
  }

  /** Whether somebody waits for an acknowledgement that the node was not asked for. */
  private get isAwaited(): boolean {
    for (const { until } of this.waiting) if (until > this.asked) return true
    return false
  }

  /** Whether the network was sent to the node. Before that, no task runs on it there. */
  hasSent(networkId: string): boolean {
    return !this.unsent.has(networkId)
  }

  /** Starts over with everything pending. */
  reset(tx: ReadTx): void {
    this.users.clear()
    this.unused.clear()
    this.forgetAll()
    this.pending = []
    this.complete = true
    this.required = ++this.queued
    if (!this.neededPeersOnly || this.tables.peers.size <= smallSwarmMax) this.showAllPeers()
    else for (const id of [this.nodeId, ...this.tables.somePeers(probedPeers)]) this.showPeer(id)
    for (const id of this.tables.ingressIds) this.show(id)
    const httpId = this.tables.http.networkOf(this.nodeId)
    if (httpId !== undefined) this.addUser(httpId, this.nodeId)
    for (const task of tx.tasksByNode(this.nodeId)) this.taskChanged(task)
  }

  /** A task of this node changed. */
  taskChanged(task: Task): void {
    if (!isPlaced(task)) return this.taskGone(task)
    for (const networkId of overlaysOf(task)) {
      this.addUser(networkId, task.id)
      const spec = this.tables.networks.get(networkId)?.network.spec
      if (spec && (spec.ingress || isHttpNetwork(spec))) this.showAllPeers()
    }
  }

  taskGone(task: Task): void {
    for (const networkId of overlaysOf(task)) this.removeUser(networkId, task.id)
  }

  /** The settings travel beside the rows, so the node needs a message even without any. */
  settingsChanged(): void {
    this.hasNewSettings = true
  }

  tableChanged({ networkId, change, step }: TableChange): void {
    if (networkId === undefined) return this.put(change)
    if (change.endpoint?.taskId === this.nodeId) {
      if (change.action === 'update') this.addUser(networkId, this.nodeId)
      else this.removeUser(networkId, this.nodeId)
    }
    if (change.network && change.action === 'update' && change.network.spec.ingress)
      return this.known.has(networkId) ? this.put(change) : this.show(networkId)
    if (!this.known.has(networkId)) return
    this.put(change, step === undefined)
    if (change.network && change.action === 'remove') this.forget(networkId)
  }

  /**
   * The messages with everything that is pending. The node acknowledges them if somebody waits. Unless `isBusy`, it also
   * does if they have a change for which a stopping task may wait soon.
   */
  take(isBusy: boolean): FeedMessage[] {
    for (const networkId of this.unused) this.hide(networkId)
    this.unused.clear()
    this.unsent.clear()
    const changes = newestOf(this.pending)
    this.pending = []
    this.pendingMax = pendingMin
    for (const { action, endpoint } of changes) if (action === 'update' && endpoint) this.showPeer(endpoint.nodeId)
    for (const peerChange of this.pending.splice(0)) changes.push(peerChange)
    const type = this.complete ? 'complete' : 'incremental'
    this.complete = this.hasNewSettings = false
    // Networks come before their rows and go after them.
    const ordered = [
      ...changes.filter(({ network, action }) => network && action === 'update'),
      ...changes.filter(({ network }) => !network),
      ...changes.filter(({ network, action }) => network && action === 'remove'),
    ]
    const messages = this.sequence.messages(
      type,
      type === 'complete' ? ordered.filter(({ action }) => action === 'update') : ordered,
    )
    this.sent.push({ sequence: this.sequence.last, queued: this.queued })
    if (this.sent.length > sentMax) this.sent.shift()
    const isUnawaited = !this.isAwaited && (isBusy || this.required <= this.asked)
    if (isUnawaited) return messages.map((message) => ({ ...message, isUnawaited }))
    this.asked = this.queued
    return messages
  }

  /** The node's kernel has applied the tables up to this sequence number. */
  acknowledge(sequence: string): void {
    const at = this.sent.findIndex((one) => one.sequence === sequence)
    if (at < 0) return
    this.acknowledged = Math.max(this.acknowledged, this.sent[at]?.queued ?? 0)
    this.sent.splice(0, at + 1)
    for (const waiter of this.waiting) if (waiter.until <= this.acknowledged) waiter.resolve(true)
  }

  /** Makes `caughtUp` wait for everything that is queued now. */
  requireAll(): void {
    this.required = this.queued
  }

  /** True when the node has applied what is required now. False if the stream or the wait ends before. */
  async caughtUp(ended: AbortSignal): Promise<boolean> {
    const until = this.required
    if (until <= this.acknowledged) return true
    if (this.closed || ended.aborted) return false
    const waiter = { until, resolve: (_done: boolean): void => undefined }
    const acknowledged = new Promise<boolean>((resolve) => (waiter.resolve = resolve))
    this.waiting.add(waiter)
    using _ended = onAbort(ended, () => waiter.resolve(false))
    try {
      return await acknowledged
    } finally {
      this.waiting.delete(waiter)
    }
  }

  /** The stream has ended. The node gets everything again on the next one. */
  close(): void {
    this.closed = true
    this.forgetAll()
    for (const { resolve } of this.waiting) resolve(false)
  }

  private addUser(networkId: string, userId: string): void {
    this.users.set(networkId, (this.users.get(networkId) ?? new Set()).add(userId))
    this.unused.delete(networkId)
    this.show(networkId)
  }

  private removeUser(networkId: string, userId: string): void {
    const users = this.users.get(networkId)
    if (!users?.delete(userId) || users.size > 0) return
    this.users.delete(networkId)
    if (this.tables.networks.get(networkId)?.network.spec.ingress === false) this.unused.add(networkId)
  }

  private show(networkId: string): void {
    if (this.known.has(networkId) || !this.tables.networks.has(networkId)) return
    this.known.add(networkId)
    this.unsent.add(networkId)
    this.followers.add(networkId, this)
    for (const change of this.tables.rowsOf(networkId)) this.put(change)
  }

  private hide(networkId: string): void {
    const table = this.tables.networks.get(networkId)
    if (!table || !this.forget(networkId)) return
    this.pending = this.pending.filter((change) => networkIdOf(change) !== networkId)
    this.put({ action: 'remove', network: table.network })
  }

  /** Whether the node had the network. */
  private forget(networkId: string): boolean {
    this.followers.remove(networkId, this)
    return this.known.delete(networkId)
  }

  private forgetAll(): void {
    for (const networkId of this.known) this.forget(networkId)
    this.forgetPeers()
  }

  private showPeer(nodeId: string): void {
    if (this.peers.has(everyPeer) || this.peers.has(nodeId)) return
    this.peers.add(nodeId)
    this.followers.add(nodeId, this)
    const peer = this.tables.peers.get(nodeId)
    if (peer) this.put({ action: 'update', peer })
  }

  private showAllPeers(): void {
    if (this.peers.has(everyPeer)) return
    for (const peer of this.tables.peers.values())
      if (!this.peers.has(peer.nodeId)) this.put({ action: 'update', peer })
    this.forgetPeers()
    this.peers.add(everyPeer)
    this.followers.add(everyPeer, this)
    const httpId = this.tables.http.networkId
    if (httpId === undefined || !this.known.has(httpId)) return
    for (const endpoint of this.tables.networks.get(httpId)?.endpoints.values() ?? [])
      if (isProxyEndpoint(endpoint)) this.put({ action: 'update', endpoint })
  }

  private forgetPeers(): void {
    for (const id of this.peers) this.followers.remove(id, this)
    this.peers.clear()
  }

  private put(change: NetworkChange, isRequired = true): void {
    const { endpoint } = change
    if (endpoint && isProxyEndpoint(endpoint) && endpoint.nodeId !== this.nodeId && !this.peers.has(everyPeer)) return
    this.queued++
    if (isRequired) this.required = this.queued
    if (this.pending.push(change) < this.pendingMax) return
    this.pending = newestOf(this.pending)
    this.pendingMax = pendingMin + 2 * this.pending.length
  }
}

/** The last change of each row, in their order. */
function newestOf(changes: readonly NetworkChange[]): NetworkChange[] {
  const seen = new Set<string>()
  const isFirst = (change: NetworkChange): boolean => seen.size < seen.add(keyOf(change)).size
  return changes.toReversed().filter(isFirst).reverse()
}

function networkIdOf({ network, endpoint, service, http }: NetworkChange): string | undefined {
  return network?.id ?? endpoint?.networkId ?? service?.networkId ?? http?.networkId
}

/** By row, because thousands of feeds get the same one. */
const keys = new WeakMap<object, string>()

function keyOf(change: NetworkChange): string {
  if (change.peer) return change.peer.nodeId
  const row = change.endpoint ?? change.service ?? change
  let key = keys.get(row)
  if (key === undefined) keys.set(row, (key = buildKey(change)))
  return key
}

function buildKey({ network, endpoint, service, http }: NetworkChange): string {
  if (network) return `network/${network.id}`
  if (endpoint) return `endpoint/${endpoint.networkId}/${endpoint.taskId}`
  if (service) return `service/${service.networkId}/${service.serviceId}`
  return `http/${http?.networkId}/${http?.key}`
}

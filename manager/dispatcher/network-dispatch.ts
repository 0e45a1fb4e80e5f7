import { delay, type Clock, type Timer } from '#base/clock.js'
import { defaults } from '#model/defaults.js'
import type { NodeState } from '#model/node.js'
import type { NetworksMessage, NetworksRequest } from '#wire/services/dispatcher-service.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx, Store, StoreEvent } from '../store/store.js'
import { DrainWatch } from './drain-watch.js'
import { everyPeer, NetworkFeed, NetworkFollowers, smallSwarmMax } from './network-feed.js'
import { hasNetworks } from './network-rows.js'
import { NetworkTables, type TableChange } from './network-tables.js'
import type { Session, Sessions } from './sessions.js'
import { TablePace } from './table-pace.js'

export interface NetworkDispatchDeps {
  store: Pick<Store, 'view'>
  clock: Clock
  sessions: Sessions
  /** Whether nodes have to wait for their assignments, because there are so many. */
  areAssignmentsPaced: () => boolean
}

/** A task that still exists this long after its stop grace period was not stopped: its node has restarted. */
const cancelLeavingAfterMs = 60_000

/**
 * News of other nodes are sent to this many nodes per second in a large swarm, because each node that joins is news for
 * many others. Nodes need them to check their data path.
 */
const newsPerSecondMax = 200
/** A smaller swarm gets them at once. */
const fewFeeds = 10
/** Among more nodes, the removal of a task that no longer serves waits this long for a message to travel with. */
const endedWaitMs = 1_000

/** The dispatcher's part for networks: a feed for each node with a session. */
export class NetworkDispatch {
  private readonly tables = new NetworkTables()
  private readonly feeds = new Map<string, NetworkFeed>()
  private readonly followers = new NetworkFollowers()
  /** Feeds that may have something to send. */
  private readonly due = new Set<NetworkFeed>()
  private readonly pace: TablePace
  private readonly drains: DrainWatch
  /** Tasks that their nodes are about to stop, with the latest time for it. */
  private readonly leaving = new Map<string, Timer>()
  /** The number of streams so far. */
  private streams = 0

  constructor(private readonly deps: NetworkDispatchDeps) {
    const { clock, store } = deps
    const stateOf = (id: string): NodeState => store.view().get('node', id)?.status.state ?? 'down'
    const sendPending = (id: string): void => this.sendPending(id)
    this.drains = new DrainWatch({ clock, feedOf: (id) => this.feeds.get(id), sendPending, stateOf })
    this.pace = new TablePace(clock, () => this.sendRound())
  }

  /** Starts over from a snapshot of the store: every node gets all its tables again. */
  *read(tx: ReadTx): Steps {
    yield* this.tables.read(tx)
    for (const feed of this.feeds.values()) feed.reset(tx)
    this.notifyAll()
  }

  observe(tx: ReadTx, batch: readonly StoreEvent[]): void {
    for (const event of batch) {
      this.publishChanges(this.tables.observe(tx, event))
      if (event.table === 'node') {
        if (event.action === 'remove') this.drains.forget(event.object.id)
        else this.drains.onNodesChanged()
      }
      if (event.table === 'cluster' && event.object.spec.dataPathMtu !== event.old?.spec.dataPathMtu) {
        for (const feed of this.feeds.values()) {
          feed.settingsChanged()
          this.due.add(feed)
        }
      }
      if (event.table !== 'task' || !hasNetworks(event)) continue
      const feed = this.feeds.get(event.object.nodeId)
      if (!feed) continue
      const task = tx.get('task', event.object.id)
      if (task) feed.taskChanged(task)
      else feed.taskGone(event.object)
      if (this.isGathering) this.pace.gatherFor(this.feeds.size)
      else this.due.add(feed)
    }
    this.notify()
  }

  close(): void {
    for (const feed of this.feeds.values()) feed.close()
    this.feeds.clear()
    this.due.clear()
    this.pace.cancel()
    this.drains.clear()
    for (const timer of this.leaving.values()) timer.cancel()
    this.leaving.clear()
    this.tables.forgetLeaving()
  }

  /** The node showed a sign of life. */
  recordContact(nodeId: string): void {
    this.drains.recordContact(nodeId)
  }

  /** The stream of one node's network tables. */
  async *stream(
    session: Session,
    { neededPeersOnly }: NetworksRequest,
    signal: AbortSignal,
  ): AsyncGenerator<NetworksMessage, void, undefined> {
    using wakeup = this.deps.sessions.stream(session, 'networks', signal)
    const feed = new NetworkFeed(session.nodeId, this.tables, this.followers, ++this.streams, neededPeersOnly)
    this.feeds.get(session.nodeId)?.close()
    this.feeds.set(session.nodeId, feed)
    this.recordContact(session.nodeId)
    try {
      feed.reset(this.deps.store.view())
      this.drains.onNodesChanged()
      wakeup.notify()
      // After an election, all nodes begin their streams together.
      for (let isFirst = true; await wakeup.wait(); isFirst = false) {
        if (feed.isEmpty) continue
        const isBusy = this.isGathering || (isFirst && this.isLarge)
        this.pace.countMessage()
        const dataPath = dataPathOf(this.deps.store.view())
        for (const message of feed.take(isBusy)) yield { ...message, ...dataPath, nodeCount: this.tables.peers.size }
      }
    } finally {
      feed.close()
      if (this.feeds.get(session.nodeId) === feed) this.feeds.delete(session.nodeId)
      this.drains.onNodesChanged()
    }
  }

  /** Sends the node its changes now, including those that were held back. */
  sendPending(nodeId: string): void {
    if (this.feeds.get(nodeId)?.isEmpty === false) this.deps.sessions.streamOf(nodeId, 'networks')?.notify()
  }

  acknowledge(session: Session, sequence: string): void {
    this.recordContact(session.nodeId)
    this.feeds.get(session.nodeId)?.acknowledge(sequence)
  }

  /**
   * Takes a task out of load balancing that its node is about to stop. Resolves when no node sends it new connections:
   * all nodes on its networks have acknowledged, except those that are down, silent or too slow.
   */
  async drainTask(taskId: string, nodeId: string, signal: AbortSignal): Promise<void> {
    this.leave(taskId, nodeId)
    await this.drains.done(async (ended) => {
      // The agent may hear of the task's end before the tables do: both follow from the same change.
      while (this.tables.isServing(taskId) && !ended.aborted)
        await delay(this.deps.clock, 5, ended).catch(() => undefined)
      return this.tables.nodesBeside(taskId)
    }, signal)
  }

  async waitForAllNodes(signal: AbortSignal): Promise<void> {
    const nodes = this.deps.store.view().list('node')
    for (const feed of this.feeds.values()) feed.requireAll()
    await this.drains.done(async () => nodes.map(({ id }) => id), signal)
    signal.throwIfAborted()
  }

  private leave(taskId: string, nodeId: string): void {
    const { clock, store } = this.deps
    const view = store.view()
    const changes = this.tables.leave(view, taskId, nodeId)
    if (changes.length === 0) return
    this.publishChanges(changes)
    this.notify()
    const graceMs = (view.get('task', taskId)?.spec.container?.stopGracePeriodNs ?? defaults.stopGracePeriodNs) / 1e6
    this.leaving.get(taskId)?.cancel()
    this.leaving.set(
      taskId,
      clock.setTimer(graceMs + cancelLeavingAfterMs, () => {
        this.leaving.delete(taskId)
        this.publishChanges(this.tables.cancelLeaving(store.view(), taskId))
        this.notify()
      }),
    )
  }

  private publishChanges(changes: readonly TableChange[]): void {
    for (const change of changes) {
      const { peer } = change.change
      const feeds = this.feedsOf(change)
      const isSlowNews = peer !== undefined && !peer.encryption && feeds.length > fewFeeds
      const isSlowEnd = change.step === 'ended' && feeds.length > fewFeeds
      const gathers = change.step !== undefined && this.isGathering
      for (const feed of feeds) {
        feed.tableChanged(change)
        if (!isSlowNews && !isSlowEnd && (!gathers || this.needsAtOnce(feed, change))) this.due.add(feed)
      }
      if (isSlowNews) this.pace.sendAllWithin((feeds.length / newsPerSecondMax) * 1000)
      if (isSlowEnd) this.pace.sendAllWithin(endedWaitMs)
      if (gathers) this.pace.gatherFor(this.feeds.size)
    }
  }

  /** The feeds that get a change. */
  private feedsOf({ networkId, change: { network, endpoint, peer, action }, step }: TableChange): NetworkFeed[] {
    if (peer) return [...this.followers.of(everyPeer), ...this.followers.of(peer.nodeId)]
    if (networkId === undefined || (network?.spec.ingress === true && action === 'update'))
      return [...this.feeds.values()]
    // Other nodes send nothing to a task behind a published port or a route before it serves.
    if (endpoint && step === 'added' && this.isLarge && this.tables.isOnEveryNode(networkId)) {
      const own = this.feeds.get(endpoint.nodeId)
      return own ? [own] : []
    }
    const feeds = this.followers.of(networkId)
    // A node's own endpoint on the network of the HTTP proxies makes it follow that network.
    const own = endpoint && this.feeds.get(endpoint.taskId)
    if (own && !feeds.includes(own)) feeds.push(own)
    return feeds
  }

  /** A task may connect to others from its first moment, so the nodes that run those need its address to answer. */
  private needsAtOnce(feed: NetworkFeed, { networkId = '', step }: TableChange): boolean {
    return step === 'added' && !this.tables.isOnEveryNode(networkId) && feed.hasSent(networkId)
  }

  private get isLarge(): boolean {
    return this.tables.peers.size > smallSwarmMax
  }

  /** Whether changes that take no backend away wait for the node's next assignments, or for the next round. */
  private get isGathering(): boolean {
    return this.isLarge && (this.pace.isBusy || this.deps.areAssignmentsPaced())
  }

  private notify(): void {
    for (const { nodeId } of this.due) this.sendPending(nodeId)
    this.due.clear()
  }

  private notifyAll(): void {
    for (const nodeId of this.feeds.keys()) this.sendPending(nodeId)
  }

  /** Leaves out the nodes that are about to get assignments, because their tables go with those. */
  private sendRound(): void {
    for (const nodeId of this.feeds.keys())
      if (!this.deps.sessions.streamOf(nodeId, 'assignments')?.isInLine) this.sendPending(nodeId)
  }
}

/** The settings that every message carries. */
function dataPathOf(tx: ReadTx): Pick<NetworksMessage, 'dataPathPort' | 'dataPathMtu'> {
  const [cluster] = tx.list('cluster')
  const dataPathMtu = cluster?.spec.dataPathMtu
  return { dataPathPort: cluster?.dataPathPort ?? defaults.dataPathPort, ...(dataPathMtu ? { dataPathMtu } : {}) }
}

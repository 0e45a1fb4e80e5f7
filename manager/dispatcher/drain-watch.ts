import { anySignal, onAbort } from '#base/abort.js'
import { delay, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { NodeState } from '#model/node.js'
import { smallSwarmMax, type NetworkFeed } from './network-feed.js'

export interface DrainWatchDeps {
  clock: Clock
  /** The newest tables on the node's stream. Undefined while it has none. */
  feedOf: (nodeId: string) => NetworkFeed | undefined
  /** Sends the node the changes that were held back, and asks it for the acknowledgement that is waited for. */
  sendPending: (nodeId: string) => void
  /** `down` also for a node that is not part of the swarm. */
  stateOf: (nodeId: string) => NodeState
}

/** A node that is silent for this long delays nobody: a living one sends a heartbeat within it. */
const silentMaxMs = 5_000
/** The longest time that a living but slow node delays the end of a task. */
const drainMaxMs = 15_000
/** Waits for many nodes that begin within this time become one, because each costs a timer and listeners per node. */
const shareWithinMs = 200

/**
 * Waits until nodes have applied a change of their tables. A node that is reconnecting still routes connections by its
 * old tables, so it counts like any other while it shows signs of life. So does a node whose daemon has said goodbye:
 * its kernel and its HTTP proxy go on without the daemon.
 */
export class DrainWatch {
  private readonly lastContactMs = new Map<string, number>()
  private readonly waiting = new Set<() => void>()
  /** The shared wait that has not begun yet. */
  private shared: { nodeIds: Set<string>; done: Promise<void> } | undefined
  private stopped = new AbortController()

  constructor(private readonly deps: DrainWatchDeps) {}

  /** The node showed a sign of life. */
  recordContact(nodeId: string): void {
    this.lastContactMs.set(nodeId, this.deps.clock.monotonicMs())
  }

  /** A stream began or ended, or a node joined or left. */
  onNodesChanged(): void {
    for (const wake of [...this.waiting]) wake()
  }

  /** The node is no longer part of the swarm. */
  forget(nodeId: string): void {
    this.lastContactMs.delete(nodeId)
    this.onNodesChanged()
  }

  /** Ends all waits: the callers have to ask the next leader. */
  clear(): void {
    this.lastContactMs.clear()
    this.shared = undefined
    this.stopped.abort(unavailable('this manager is no longer the leader'))
    this.stopped = new AbortController()
  }

  /**
   * Resolves when these nodes have applied the changes that their feeds require, as far as each is waited for,
   * but not before `ready`. Throws `unavailable` if this manager stops leading.
   */
  done(ready: (ended: AbortSignal) => Promise<readonly string[]>, signal: AbortSignal): Promise<void> {
    return this.runWithLimit(async (ended) => {
      const nodeIds = await ready(ended)
      await (nodeIds.length > smallSwarmMax ? this.joinSharedWait(nodeIds) : this.waitForNodes(nodeIds, ended))
    }, signal)
  }

  private joinSharedWait(nodeIds: readonly string[]): Promise<void> {
    if (!this.shared) {
      const all = new Set<string>()
      const done = this.runWithLimit(async (ended) => {
        await delay(this.deps.clock, shareWithinMs, ended)
        this.shared = undefined
        await this.waitForNodes([...all], ended)
      })
      this.shared = { nodeIds: all, done }
    }
    for (const id of nodeIds) this.shared.nodeIds.add(id)
    return this.shared.done
  }

  private async runWithLimit(wait: (ended: AbortSignal) => Promise<void>, signal?: AbortSignal): Promise<void> {
    const over = new AbortController()
    const stopped = this.stopped.signal
    using ended = anySignal(over.signal, stopped, signal)
    const bound = delay(this.deps.clock, drainMaxMs, ended).catch(() => undefined)
    try {
      await Promise.race([bound, wait(ended)])
    } finally {
      over.abort(new Error('the wait is over'))
    }
    stopped.throwIfAborted()
  }

  private async waitForNodes(nodeIds: readonly string[], ended: AbortSignal): Promise<void> {
    await Promise.all(nodeIds.map((id) => this.nodeDone(id, ended)))
  }

  private async nodeDone(nodeId: string, outer: AbortSignal): Promise<void> {
    const over = new AbortController()
    using ended = anySignal(outer, over.signal)
    try {
      await Promise.race([this.waitForSilence(nodeId, ended), this.caughtUp(nodeId, ended)])
    } finally {
      over.abort(new Error('the node is done'))
    }
  }

  private async caughtUp(nodeId: string, ended: AbortSignal): Promise<void> {
    while (!ended.aborted && this.deps.stateOf(nodeId) !== NodeState.down) {
      const feed = this.deps.feedOf(nodeId)
      const isDone = feed ? feed.caughtUp(ended) : this.change(ended)
      this.deps.sendPending(nodeId)
      if (await isDone) return
    }
  }

  /** Resolves when the node has been silent for too long, counted from now at the earliest. */
  private async waitForSilence(nodeId: string, ended: AbortSignal): Promise<void> {
    const { clock } = this.deps
    const fromMs = clock.monotonicMs()
    while (!ended.aborted) {
      const leftMs = Math.max(fromMs, this.lastContactMs.get(nodeId) ?? 0) + silentMaxMs - clock.monotonicMs()
      if (leftMs <= 0 && this.deps.stateOf(nodeId) !== NodeState.disconnected) return
      await delay(clock, leftMs > 0 ? leftMs : silentMaxMs, ended).catch(() => undefined)
    }
  }

  /** Always false, so that the caller checks what changed. */
  private async change(ended: AbortSignal): Promise<false> {
    let wake = (): void => undefined
    const changed = new Promise<void>((resolve) => (wake = resolve))
    this.waiting.add(wake)
    using _ended = onAbort(ended, wake)
    try {
      await changed
    } finally {
      this.waiting.delete(wake)
    }
    return false
  }
}

import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { notFound, StatusError } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { WakeQueue } from '#base/wake-queue.js'

/** A node's registration with this dispatcher. Its streams end with it. */
export interface Session {
  readonly id: string
  readonly nodeId: string
  /** From the last heartbeat that had one. */
  findingsDigest?: number
  /** Counts the descriptions that the node has sent, with `Session` or `UpdateDescription`. */
  descriptionVersion: number
}

interface OpenSession extends Session {
  /** The current stream of each kind. A new one replaces it. */
  readonly streams: Map<StreamKind, Wakeup>
}

type StreamKind = 'session' | 'assignments' | 'networks'

/** The nodes' sessions, one per node. */
export class Sessions {
  private readonly byNode = new Map<string, OpenSession>()

  /** One for each kind, so that network tables do not wait behind the tasks of a large service. */
  private readonly wakeQueues: Record<StreamKind, WakeQueue>

  constructor(
    private readonly ids: IdSource,
    clock: Clock,
    /** How long assignments wait after the assignments of some dozen nodes. */
    assignmentRestMs: () => number,
  ) {
    this.wakeQueues = {
      session: new WakeQueue(clock),
      assignments: new WakeQueue(clock, assignmentRestMs),
      networks: new WakeQueue(clock),
    }
  }

  /** Continues the session with that id, or opens a new one in place of the node's old one. */
  open(nodeId: string, wantedId: string): Session {
    const current = this.byNode.get(nodeId)
    if (current && wantedId !== '' && current.id === wantedId) return current
    this.end(
      nodeId,
      new StatusError('notFound', `session ${current?.id ?? ''} was replaced by a newer one of the same node`),
    )
    const session = { id: this.ids.objectId(), nodeId, descriptionVersion: 0, streams: new Map<StreamKind, Wakeup>() }
    this.byNode.set(nodeId, session)
    return session
  }

  /** Throws `notFound` unless it is the node's session: the agent then opens a new one. */
  get(nodeId: string, sessionId: string): Session {
    const session = this.byNode.get(nodeId)
    if (session?.id !== sessionId) throw notFound(`session ${sessionId} of node ${nodeId} not found: start a new one`)
    return session
  }

  /**
   * The wake-up signal of a new stream of the session. It closes when the session ends, the caller goes away, or
   * another stream replaces it.
   */
  stream(session: Session, kind: StreamKind, caller: AbortSignal): Wakeup & Disposable {
    const open = this.byNode.get(session.nodeId)
    if (open?.id !== session.id)
      throw notFound(`session ${session.id} of node ${session.nodeId} not found: start a new one`)
    open.streams.get(kind)?.close(new StatusError('cancelled', 'another stream of the same session took its place'))
    const wakeup = new Wakeup(this.wakeQueues[kind])
    open.streams.set(kind, wakeup)
    const cancelled = onAbort(caller, () => wakeup.close())
    return Object.assign(wakeup, {
      [Symbol.dispose]: () => {
        cancelled[Symbol.dispose]()
        if (open.streams.get(kind) === wakeup) open.streams.delete(kind)
      },
    })
  }

  /** The node's stream of that kind, if it has one. */
  streamOf(nodeId: string, kind: StreamKind): Wakeup | undefined {
    return this.byNode.get(nodeId)?.streams.get(kind)
  }

  /** The node's session, if it has one. */
  of(nodeId: string): Session | undefined {
    return this.byNode.get(nodeId)
  }

  has(nodeId: string): boolean {
    return this.byNode.has(nodeId)
  }

  nodeIds(): string[] {
    return [...this.byNode.keys()]
  }

  end(nodeId: string, failure: StatusError): void {
    const session = this.byNode.get(nodeId)
    if (!session) return
    this.byNode.delete(nodeId)
    for (const stream of session.streams.values()) stream.close(failure)
  }

  endAll(failure: StatusError): void {
    for (const nodeId of this.nodeIds()) this.end(nodeId, failure)
  }
}

/**
 * Wakes one waiting reader. Several calls of `notify` before the reader runs count once, because the newest state is
 * kept elsewhere.
 */
class Wakeup {
  private pending = false
  private ended: { failure?: Error } | undefined
  private wake: (() => void) | undefined

  /** Whether its reader waits for its turn to be woken. */
  isInLine = false

  constructor(private readonly queue: WakeQueue) {}

  notify(): void {
    this.pending = true
    this.wakeInTurn()
  }

  /** Ends the waiting. The reader gets `failure` thrown, or stops quietly without one. */
  close(failure?: Error): void {
    this.ended ??= { ...(failure && { failure }) }
    this.wakeInTurn()
  }

  private wakeInTurn(): void {
    const { wake } = this
    this.wake = undefined
    if (!wake) return
    this.isInLine = true
    this.queue.add(wake)
  }

  /** True after a notification, false at the quiet end. */
  async wait(): Promise<boolean> {
    while (!this.pending && !this.ended) await new Promise<void>((resolve) => (this.wake = resolve))
    this.isInLine = false
    if (this.ended) {
      if (this.ended.failure) throw this.ended.failure
      return false
    }
    this.pending = false
    return true
  }
}

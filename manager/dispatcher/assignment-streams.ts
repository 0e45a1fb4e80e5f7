import type { Clock } from '#base/clock.js'
import { TimeSlice } from '#base/time-slice.js'
import { tasksEqualStable } from '#model/schema/equality.js'
import { TaskState } from '#model/task-state.js'
import type { Assignment, AssignmentsMessage } from '#wire/services/dispatcher-service.js'
import type { ReadTx, Store, StoreEvent } from '../store/store.js'
import { AssignmentSequence } from './assignment-messages.js'
import { AssignmentPace } from './assignment-pace.js'
import { AssignmentSet } from './assignment-set.js'
import type { Session, Sessions } from './sessions.js'

/**
 * Milliseconds per turn of the event loop for building complete assignment sets. The leader's loops get more, because
 * nodes that reconnect keep running their tasks while they wait for their set.
 */
const completeSetsBudgetMs = 8

export interface AssignmentStreamsDeps {
  store: Store
  clock: Clock
  sessions: Sessions
  /** Sends the node the changes of its network tables that were held back: its new tasks wait for them. */
  sendTables: (nodeId: string) => void
}

interface AssignmentStream {
  readonly set: AssignmentSet
  complete: boolean
}

/** Sends each node its tasks with their secrets, configs and volumes: first the complete set, then the changes. */
export class AssignmentStreams {
  private readonly byNode = new Map<string, AssignmentStream>()
  private readonly pace: AssignmentPace
  /** Paces complete assignment sets after an election. It is not the store's budget, or they would delay the loops. */
  private readonly completeSets: TimeSlice

  constructor(private readonly deps: AssignmentStreamsDeps) {
    this.pace = new AssignmentPace(deps.clock)
    this.completeSets = new TimeSlice(completeSetsBudgetMs, deps.clock)
  }

  /** How long assignments wait after the assignments of some dozen nodes. */
  get restMs(): number {
    return this.pace.restMs(this.byNode.size)
  }

  async *stream(session: Session, signal: AbortSignal): AsyncGenerator<AssignmentsMessage, void, undefined> {
    using wakeup = this.deps.sessions.stream(session, 'assignments', signal)
    const sequence = new AssignmentSequence()
    const stream: AssignmentStream = { set: new AssignmentSet(session.nodeId), complete: true }
    this.byNode.set(session.nodeId, stream)
    try {
      stream.set.reset(this.deps.store.view())
      wakeup.notify()
      while (await wakeup.wait()) {
        if (stream.complete) await this.completeSets.nextTurn()
        const { complete } = stream
        stream.complete = false
        this.deps.sendTables(session.nodeId)
        if (stream.set.isEmpty && !complete) continue
        const changes = stream.set.take()
        // A complete set names everything there is. What it leaves out is gone.
        yield* complete
          ? sequence.messages(
              'complete',
              changes.filter(({ action }) => action === 'update'),
            )
          : sequence.messages('incremental', changes)
      }
    } finally {
      if (this.byNode.get(session.nodeId) === stream) this.byNode.delete(session.nodeId)
    }
  }

  /** Sends every node its complete set again. */
  startOver(view: ReadTx): void {
    for (const [nodeId, stream] of this.byNode) {
      stream.set.reset(view)
      stream.complete = true
      this.deps.sessions.streamOf(nodeId, 'assignments')?.notify()
    }
  }

  observe(view: ReadTx, batch: readonly StoreEvent[]): void {
    /** The nodes whose assignments may have changed. */
    const nodeIds = new Set<string>()
    const fileChanged = (assignment: Assignment, index: number): void => {
      for (const [nodeId, { set }] of this.byNode) {
        set.fileChanged(assignment, index)
        nodeIds.add(nodeId)
      }
    }
    for (const event of batch) {
      if (event.table === 'task') {
        if (isEcho(event)) continue
        const stream = this.byNode.get(event.object.nodeId)
        if (event.action === 'remove') stream?.set.taskRemoved(event.object, event.index)
        else stream?.set.taskChanged(view, event.object, event.index)
        nodeIds.add(event.object.nodeId)
      } else if (event.table === 'secret' && event.action === 'update')
        fileChanged({ secret: event.object }, event.index)
      else if (event.table === 'config' && event.action === 'update') fileChanged({ config: event.object }, event.index)
      else if (event.table === 'volume') {
        for (const [nodeId, { set }] of this.byNode) {
          set.volumeChanged(view, event.object, event.action === 'remove', event.index)
          nodeIds.add(nodeId)
        }
      }
    }
    this.pace.observe(batch)
    for (const nodeId of nodeIds) {
      if (this.byNode.get(nodeId)?.set.isEmpty === false) this.deps.sessions.streamOf(nodeId, 'assignments')?.notify()
    }
  }

  clear(): void {
    this.byNode.clear()
  }
}

/** Whether the change only records that the node has brought the task closer to running. */
function isEcho({ object, old }: Extract<StoreEvent, { table: 'task' }>): boolean {
  if (!old || old.status.state < TaskState.assigned) return false
  const { state } = object.status
  return state > TaskState.assigned && state <= TaskState.running && tasksEqualStable(old, object)
}

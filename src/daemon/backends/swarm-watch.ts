import { encodeNode } from '#api/nodes/encode.js'
import { encodeWatchedService } from '#api/services/encode.js'
import { encodeTaskSummary } from '#api/tasks/encode.js'
import { delay, withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { ReadTx, Store, StoreEvent } from '#manager/store/store.js'
import type { ObjectFinding, SwarmChanges } from '#model/engine-api/swarm-changes.js'
import { deepEqual, taskSpecsEqual } from '#model/schema/equality.js'
import { listWatchFindings } from './watch-findings.js'

/** How long changes are collected for one round. */
const roundMs = 200
/** A round is sent after this time even without changes. */
const quietMaxMs = 3_000
const catchUpMaxMs = 1_000
const objectsPerLineMax = 500

interface SwarmWatchDeps {
  store: Pick<Store, 'view' | 'watch' | 'nextTurn'>
  /** Throws once the store is no longer that of a running manager, which ends the watch. */
  hasLeader(): boolean
  /** Resolves once the store has all that the leader has committed. */
  confirmRead(): Promise<void>
  clock: Clock
}

/**
 * All nodes, services and tasks in this manager's copy of the store, and then their changes. It ends when a snapshot
 * replaces the store. Only the ids of changed objects are kept, so a slow reader skips states and needs no queue.
 */
export async function* watchSwarm(deps: SwarmWatchDeps, signal: AbortSignal): AsyncGenerator<SwarmChanges> {
  const { store, clock } = deps
  let changed = ChangedIds.ofAll(store.view())
  using _subscription = store.watch((event) => {
    changed.add(event)
    return false
  })
  let findings: ObjectFinding[] | undefined
  let last: { atMs: number; hasLeader: boolean } | undefined
  while (!changed.isRestored) {
    // A manager that has just started has a leader while its store still passes through the stacks of the past.
    const hasLeader: boolean = deps.hasLeader() && (last?.hasLeader || (await catchUp(deps)))
    const isDue = !last || last.hasLeader !== hasLeader || clock.monotonicMs() - last.atMs >= quietMaxMs
    if (isDue || !changed.isEmpty) {
      const round = changed
      changed = new ChangedIds()
      yield* encodeObjects(store, round)
      const before = findings
      if (!findings || round.hasProblems || round.services.size > 0) findings = listWatchFindings(store.view())
      const isNew = !deepEqual(findings, before)
      yield { ...(isNew && { Findings: findings }), HasProblemSet: true, HasLeader: hasLeader }
      last = { atMs: clock.monotonicMs(), hasLeader }
    }
    await delay(clock, roundMs, signal)
  }
}

function catchUp(deps: SwarmWatchDeps): Promise<boolean> {
  return withTimeout(deps.clock, catchUpMaxMs, deps.confirmRead(), () => unavailable('no answer')).then(
    () => true,
    () => false,
  )
}

class ChangedIds {
  readonly nodes = new Set<string>()
  readonly services = new Set<string>()
  readonly tasks = new Set<string>()
  /** Services with another spec for their tasks, which changes `UpToDate` of each. */
  readonly respecified = new Set<string>()
  /** Tasks that the reader does not know yet. Those that are gone again are dropped, which limits this object's size. */
  private readonly newTasks = new Set<string>()
  isRestored = false
  hasProblems = false

  static ofAll(view: ReadTx): ChangedIds {
    const all = new ChangedIds()
    for (const { id } of view.list('node')) all.nodes.add(id)
    for (const { id } of view.list('service')) {
      all.services.add(id)
      all.respecified.add(id)
    }
    return all
  }

  get isEmpty(): boolean {
    return this.nodes.size + this.services.size + this.tasks.size === 0 && !this.hasProblems
  }

  add(event: StoreEvent): void {
    if (event.table === 'restore') this.isRestored = true
    else if (event.table === 'problem') this.hasProblems = true
    else if (event.table === 'node') this.nodes.add(event.object.id)
    else if (event.table === 'serviceRestarts') this.services.add(event.object.id)
    else if (event.table === 'service') {
      this.services.add(event.object.id)
      if (event.old && !taskSpecsEqual(event.old.spec.task, event.object.spec.task))
        this.respecified.add(event.object.id)
    } else if (event.table === 'task' && event.object.serviceId !== '') {
      const { id } = event.object
      if (event.action === 'create') this.newTasks.add(id)
      if (event.action === 'remove' && this.newTasks.delete(id)) this.tasks.delete(id)
      else this.tasks.add(id)
    }
  }
}

async function* encodeObjects(store: SwarmWatchDeps['store'], changed: ChangedIds): AsyncGenerator<SwarmChanges> {
  for (const id of changed.respecified) for (const task of store.view().tasksByService(id)) changed.tasks.add(task.id)
  async function* encodeTable<K extends 'Nodes' | 'Services' | 'Tasks'>(
    key: K,
    ids: ReadonlySet<string>,
    encode: (view: ReadTx, id: string) => NonNullable<SwarmChanges[K]>[number] | undefined,
  ): AsyncGenerator<SwarmChanges> {
    const all = [...ids]
    for (let start = 0; start < all.length; start += objectsPerLineMax) {
      const view = store.view()
      const chunk = all.slice(start, start + objectsPerLineMax)
      const objects = chunk.map((id) => encode(view, id))
      const Removed = chunk.filter((_, index) => objects[index] === undefined)
      yield { [key]: objects.filter((object) => object !== undefined), ...(Removed.length > 0 && { Removed }) }
      await store.nextTurn()
    }
  }
  yield* encodeTable('Nodes', changed.nodes, (view, id) => {
    const node = view.get('node', id)
    return node && encodeNode(node)
  })
  yield* encodeTable('Services', changed.services, (view, id) => {
    const service = view.get('service', id)
    return service && encodeWatchedService(service, view.get('serviceRestarts', id))
  })
  yield* encodeTable('Tasks', changed.tasks, (view, id) => {
    const task = view.get('task', id)
    return task && encodeTaskSummary(task, view.get('service', task.serviceId))
  })
}

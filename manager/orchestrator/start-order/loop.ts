import { deepEqual } from '#model/schema/equality.js'
import type { ServiceId } from '#model/ids.js'
import { isRolledBackJob, isUpdateOver, mayStart, UpdateState, type Service, type StartOrder } from '#model/service.js'
import { preStartJobName, preStartOwnerOf, removedMigrationLabel } from '#model/settings/own-labels.js'
import { isPlaced } from '#model/task.js'
import { fallbackOf } from '#model/services/worked.js'
import type { Failure } from '#model/monitoring/failure.js'
import { failureMessage, messageFields } from '#model/monitoring/failure-message.js'
import { failureOfTask } from '#model/monitoring/failure-of.js'
import { mention } from '#model/access/mention.js'
import { tryWriteSpec, writeSpec, type Origin } from '../../specs/write-spec.js'
import { batch } from '../../store/batch.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import { isRunningMigration, waitForMigration } from '../rules/migrations.js'
import { isOver, isWanted } from '../slots.js'
import { findUnmet, rolloutProgress, unmetDependencies, viewOf } from './conditions.js'
import { findEarlierMigration } from './earlier-migrations.js'
import { hookOf, jobSpec, outcomeOf, takeOverJob } from './pre-start.js'
import { skipRun } from './skip-run.js'

/**
 * Decides when the tasks of services that depend on others may start, and writes it into the service. The scheduler
 * holds the tasks until then, and an update leaves the old ones alone. What was decided for one version of a spec stays,
 * so a dependency that fails later stops nobody, and a new leader goes on from the store.
 */
class StartOrderLoop implements LoopHandler {
  readonly name = 'start order'
  /** The services that depend on others or have something to run first, by id. */
  private readonly followers = new Map<ServiceId, Service>()
  /** The ids of the services that have a `pre_start` job, by the job's id. */
  private readonly owners = new Map<string, ServiceId>()
  /** The services that wait for the end of a migration: for their new version, their restart or their removal. */
  private readonly awaitingEnd = new Set<ServiceId>()
  /** The names that each held service waits for. They may be those of a migration's dependencies. */
  private readonly unmet = new Map<ServiceId, string[]>()
  private readonly dirty = new Set<ServiceId>()

  constructor(private readonly deps: LoopDeps) {}

  reset(tx: ReadTx): void {
    this.followers.clear()
    this.owners.clear()
    this.awaitingEnd.clear()
    this.unmet.clear()
    this.dirty.clear()
    for (const service of tx.list('service')) this.noteService(service, false)
  }

  observe(change: StoreChange): void {
    if (mayEndMigration(change)) for (const id of this.awaitingEnd) this.dirty.add(id)
    if (change.table === 'service') {
      this.noteService(change.object, change.action === 'remove')
      this.touch(change.object.spec.name)
    } else if (change.table === 'task' && change.object.serviceId !== '') {
      const owner = this.owners.get(change.object.serviceId)
      if (owner !== undefined) this.dirty.add(owner)
      this.touch(change.object.serviceAnnotations.name)
    }
  }

  async run(): Promise<void> {
    while (this.dirty.size > 0) {
      const ids = [...this.dirty]
      this.dirty.clear()
      await batch(this.deps.store, ids, (tx, id) => this.advance(tx, id))
    }
  }

  private noteService(service: Service, removed: boolean): void {
    const owner = preStartOwnerOf(service) as ServiceId | undefined
    if (owner !== undefined) this.dirty.add(owner)
    if (owner !== undefined && !removed) this.owners.set(service.id, owner)
    else this.owners.delete(service.id)
    if (this.followers.has(service.id)) this.dirty.add(service.id)
    const { dependsOn = [], preStart = [] } = service.spec.before ?? {}
    if (!removed && dependsOn.length + preStart.length > 0) this.followers.set(service.id, service)
    else this.followers.delete(service.id)
    const isOpen = !mayStart(service, service.specVersion) || removedMigrationLabel in service.spec.labels
    if (removed || isOpen || this.followers.has(service.id)) this.dirty.add(service.id)
  }

  /** Looks again at the services that depend on this one. */
  private touch(name: string): void {
    for (const [id, service] of this.followers) {
      const { dependsOn = [], preStart = [] } = service.spec.before ?? {}
      const concerned =
        dependsOn.some((one) => one.service === name) || (preStart.length > 0 && name === preStartJobName(service))
      const open = !mayStart(service, service.specVersion) || dependsOn.some(({ restart }) => restart)
      if ((concerned && open) || this.unmet.get(id)?.includes(name)) this.dirty.add(id)
    }
  }

  private advance(tx: WriteTx, id: ServiceId): void {
    this.awaitingEnd.delete(id)
    this.unmet.delete(id)
    const service = tx.get('service', id)
    if (!service) return this.removeJobOf(tx, id)
    if (removedMigrationLabel in service.spec.labels) return this.removeWhenEnded(tx, service, id)
    if (mayStart(service, service.specVersion)) {
      const job = tx.byName('service', preStartJobName(service))
      if (job && preStartOwnerOf(job) === id) this.removeWhenEnded(tx, job, id)
      return this.followers.has(id) ? this.followUpdates(tx, service) : undefined
    }
    if (service.startOrder?.awaitsSnapshot) return
    if (service.startOrder?.skipsRun) {
      if (isRunningMigration(tx, service)) return void this.awaitingEnd.add(id)
      return skipRun(tx, service, { ids: this.deps.ids, nowMs: () => this.deps.clock.nowMs() })
    }
    if (service.stop) return this.removeJobOf(tx, id)
    const order = this.orderOf(tx, service)
    const ready = (followed: StartOrder['followed']): void => {
      this.removeJobOf(tx, id)
      this.write(tx, service, { readyVersion: service.specVersion, waitsFor: '', followed })
    }
    const begun = rolloutProgress(service, viewOf(tx))
    // Nothing is rolled out: the spec differs in its labels or its number of tasks only. So the tasks have yet to
    // follow an update that a dependency got in the same deployment.
    if (begun === 'whole') return ready({ ...this.versions(tx, service), ...order.followed })
    this.keepJob(tx, service)
    const earlier = findEarlierMigration(tx, service)
    if (earlier) {
      this.awaitingEnd.add(id)
      return this.write(tx, service, waitingFor(order, waitForMigration(earlier)))
    }
    const waitsFor = unmetDependencies(service, viewOf(tx))
    if (waitsFor !== undefined) {
      this.unmet.set(id, findUnmet(tx, service))
      return this.write(tx, service, waitingFor(order, { kind: 'dependencies', detail: waitsFor }))
    }
    if (begun === 'none' && !this.runHooks(tx, service, order)) return
    ready({ ...order.followed, ...this.versions(tx, service) })
  }

  /** The versions that have run may start again, also those from before the service depended on anything. */
  private orderOf(tx: ReadTx, service: Service): StartOrder {
    const { id, specVersion, startOrder = { waitsFor: '', followed: {} } } = service
    const fallback = fallbackOf(service)?.specVersion ?? -1
    let readyVersion = Math.max(startOrder.readyVersion ?? -1, fallback < specVersion ? fallback : -1)
    for (const task of tx.tasksByService(id))
      if (task.specVersion < specVersion && isPlaced(task)) readyVersion = Math.max(readyVersion, task.specVersion)
    return readyVersion < 0 ? startOrder : { ...startOrder, readyVersion }
  }

  /** Runs `pre_start`, one command after the other, each as a job. Returns whether all have succeeded. */
  private runHooks(tx: WriteTx, service: Service, order: StartOrder): boolean {
    const hooks = service.spec.before?.preStart ?? []
    if (hooks.length === 0 || order.skipsHooks) return true
    const job = tx.byName('service', preStartJobName(service))
    const at = job && hookOf(job, service)
    let next = at ?? 0
    if (job && at !== undefined) {
      const { done, failed } = outcomeOf(job, tx.tasksByService(job.id))
      if (failed) {
        const cause: Failure = { kind: 'pre-start-failed', cause: failureOfTask(failed) }
        const startOrder = waitingFor(order, cause)
        if (order.waitsFor === startOrder.waitsFor) return false
        const startedAtMs = service.updateStatus?.startedAtMs ?? this.deps.clock.nowMs()
        tx.update('service', {
          ...service,
          startOrder,
          updateStatus: { state: UpdateState.paused, startedAtMs, ...messageFields({ kind: 'update-paused', cause }) },
        })
        return false
      }
      if (!done) return false
      next = at + 1
    }
    // A user's service may have the name by chance.
    if (job && preStartOwnerOf(job) !== service.id) {
      this.write(
        tx,
        service,
        waitingFor(order, {
          kind: 'waiting',
          detail: `waits until there is no other ${mention.service(job.spec.name)}`,
        }),
      )
      return false
    }
    const hook = hooks[next]
    if (!hook) return true
    if (job) tx.remove('service', job.id)
    const id = this.deps.ids.objectId() as ServiceId
    const spec = jobSpec(service, hook, next)
    const refusal = tryWriteSpec(tx, { cause: 'pre-start', id, spec, owner: service }, this.origin())
    const failure: Failure =
      refusal === undefined
        ? { kind: 'pre-start-running' }
        : { kind: 'obstacle', detail: `pre_start cannot run: ${refusal}` }
    this.write(tx, service, waitingFor(order, failure))
    return false
  }

  /** Lets the job of an earlier version count for this one, if it runs the same. */
  private keepJob(tx: WriteTx, owner: Service): void {
    const job = tx.byName('service', preStartJobName(owner))
    const spec = job && takeOverJob(job, owner, tx.tasksByService(job.id))
    if (job && spec) tryWriteSpec(tx, { cause: 'job-kept', service: job, spec, owner }, this.origin())
  }

  private removeJobOf(tx: WriteTx, id: ServiceId): void {
    for (const job of tx.list('service')) if (preStartOwnerOf(job) === id) this.removeWhenEnded(tx, job, id)
  }

  /** A migration that has begun runs to its end. Then the service with `waiterId` is looked at again. */
  private removeWhenEnded(tx: WriteTx, job: Service, waiterId: ServiceId): void {
    if (isRunningMigration(tx, job)) this.awaitingEnd.add(waiterId)
    else tx.remove('service', job.id)
  }

  /** The versions of the services whose updates replace the tasks of this one. */
  private versions(tx: ReadTx, { spec }: Service): Record<string, number> {
    const others = (spec.before?.dependsOn ?? []).filter(({ restart }) => restart)
    return Object.fromEntries(
      others.flatMap(({ service: name }) => {
        const other = tx.byName('service', name)
        return other ? [[other.id, other.specVersion]] : []
      }),
    )
  }

  /** Replaces the tasks after an update of a service that they depend on with `restart`. */
  private followUpdates(tx: WriteTx, service: Service): void {
    const { startOrder: order, updateStatus: status, spec, meta } = service
    const isBusy = status !== undefined && !isUpdateOver(status.state)
    // The version of a write that is under way is not known yet. Its end is a change too.
    if (!order || isBusy || service.stop || meta.version < 0) return
    // A restart would clear the status that keeps the job from running, and others from taking it for completed.
    if (isRolledBackJob(service)) return
    const changed = Object.entries(this.versions(tx, service)).filter(([id, version]) => {
      const other = tx.get('service', id)
      const state = other && !isRolledBackJob(other) ? other.updateStatus?.state : undefined
      return state !== undefined && isUpdateOver(state) && order.followed[id] !== version
    })
    if (changed.length === 0) return
    if (isRunningMigration(tx, service)) return void this.awaitingEnd.add(service.id)
    const followed = { ...order.followed, ...Object.fromEntries(changed) }
    writeSpec(
      tx,
      {
        cause: 'restart',
        // The new spec gets this version, and has nothing to wait for.
        service: { ...service, startOrder: { ...order, readyVersion: meta.version, followed } },
        spec: { ...spec, task: { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 } },
      },
      this.origin(),
    )
  }

  private origin(): Origin {
    return { actor: { kind: 'loop', name: this.name }, nowMs: this.deps.clock.nowMs() }
  }

  private write(tx: WriteTx, service: Service, startOrder: StartOrder): void {
    if (!deepEqual(service.startOrder, startOrder)) tx.update('service', { ...service, startOrder })
  }
}

function waitingFor(order: StartOrder, failure: Failure): StartOrder {
  return { ...order, waitsFor: failureMessage(failure), failure }
}

function mayEndMigration(change: StoreChange): boolean {
  if (change.table === 'task') return change.action === 'remove' || !isWanted(change.object) || isOver(change.object)
  return change.table === 'service' || change.table === 'node'
}

/** The loop for the order in which services start. Start it while leading. */
export function startOrderLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, StartOrderLoop)
}

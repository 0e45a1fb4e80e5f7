import { invalid, StatusError } from '#base/errors.js'
import { must } from '#base/assert.js'
import { withScaledReplicas } from '#model/autoscale.js'
import type { ServiceTaskCounts } from '#model/control.js'
import type { ServiceId } from '#model/ids.js'
import { isJobMode, type Service, type ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { runNow, withSchedule } from '../schedules/runs.js'
import { promoteCanary } from '../store/canary-phases.js'
import { madeFrom, missingReference, resolve } from '../store/resolve.js'
import { routeConflict } from '../store/route-conflicts.js'
import { stepForAWhile, type Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'
import { checkAutoscale } from './autoscale.js'
import { checkBackupLabels } from './backups.js'
import { checkCanary } from './canaries.js'
import { checkCopyLabels } from './copies.js'
import type { ControlDeps } from './deps.js'
import { useServiceFeatures } from './features.js'
import { checkHttpRoutes } from './http-routes.js'
import { findPresentVolumes, recordPresentVolumes } from './present-volumes.js'
import { checkFilesExist, checkIngress, checkPorts, checkStartOrder, withNetworks } from './service-conflicts.js'
import { withNewSpec } from './service-change.js'
import { validateService } from './service-validate.js'

/** How often an update waits for other writes to the same service before it competes with them. */
const settlingTriesMax = 20

/** The control API's methods for services. */
export class ServiceControl {
  constructor(private readonly deps: ControlDeps) {}

  list(): Service[] {
    return this.deps.store.view().list('service')
  }

  get(ref: string): Service {
    return resolve(this.deps.store.view(), 'service', ref)
  }

  async create(spec: ServiceSpec): Promise<Service> {
    const { store, clock, ids } = this.deps
    const id = ids.objectId() as ServiceId
    validateService(spec)
    const presentVolumes = await findPresentVolumes(this.deps, { id, spec: withScaledReplicas(spec) })
    return store.update((tx) => {
      const resolved = withNetworks(tx, withScaledReplicas(spec))
      checkIngress(tx, resolved)
      checkPorts(tx, resolved, id)
      checkHttpRoutes(tx, resolved, clock.nowMs())
      checkAutoscale(tx, resolved)
      checkCanary(resolved)
      checkFilesExist(tx, resolved)
      checkBackupLabels(tx, resolved)
      checkCopyLabels(resolved)
      checkStartOrder(tx, resolved)
      useServiceFeatures(tx, resolved)
      const service = {
        id,
        spec: resolved,
        specVersion: 0,
        pendingDelete: false,
        ...(isJobMode(spec.mode) && { jobStatus: { jobIteration: 0, lastExecutionMs: clock.nowMs() } }),
      }
      tx.create('service', withSchedule(tx, service, undefined, clock.nowMs()))
      recordPresentVolumes(tx, presentVolumes)
      return must(tx.get('service', id), 'a created service is there')
    })
  }

  /** Refuses and resets the same things as SwarmKit's control API. */
  async update(ref: string, version: number, spec: ServiceSpec, rollback: boolean): Promise<Service> {
    for (let tries = 1; ; tries++) {
      const updated = await this.deps.store.update((tx) => {
        const service = resolve(tx, 'service', ref)
        const changed = rollback ? this.rolledBack(tx, service) : this.updated(tx, service, spec)
        const next = withSchedule(tx, changed, service, this.deps.clock.nowMs())
        checkIngress(tx, next.spec)
        const seen = hasSeenSpec(service, version)
        // A write that is under way has no version yet, so wait for its result.
        if (seen && service.meta.version < 0 && tries < settlingTriesMax) return undefined
        if (!rollback) useServiceFeatures(tx, next.spec)
        tx.update('service', madeFrom(next, seen && version < service.meta.version ? service.meta.version : version))
        return must(tx.get('service', service.id), 'an updated service is there')
      })
      if (updated) return updated
    }
  }

  run(ref: string): Promise<Service> {
    return this.deps.store.update((tx) => runNow(tx, resolve(tx, 'service', ref), this.deps.clock.nowMs()))
  }

  async promote(ref: string): Promise<void> {
    const { store, clock } = this.deps
    await store.update((tx) => promoteCanary(tx, resolve(tx, 'service', ref), clock.nowMs(), 'a user asked for it'))
  }

  async remove(ref: string): Promise<void> {
    await this.deps.store.update((tx) => tx.remove('service', resolve(tx, 'service', ref).id))
  }

  /** In steps, because it looks at every task of the services. */
  async statuses(references: readonly string[]): Promise<Record<string, ServiceTaskCounts>> {
    const { store, clock } = this.deps
    const view = store.view()
    const counts: Record<string, ServiceTaskCounts> = {}
    const steps = (function* (): Steps {
      for (const ref of references) {
        const service = view.get('service', ref)
        if (service) counts[service.id] = countTasks(view, service)
        yield
      }
    })()
    while (!stepForAWhile(steps, clock)) await store.nextTurn()
    return counts
  }

  private updated(tx: ReadTx, service: Service, spec: ServiceSpec): Service {
    if (service.pendingDelete)
      throw invalid(`service ${service.spec.name} is being removed: wait for that, then create it again`)
    validateService(spec, service.spec)
    if (service.spec.mode.kind !== spec.mode.kind) {
      throw new StatusError('unsupported', 'service mode change is not allowed: remove the service and create it again')
    }
    if (service.spec.name !== spec.name) {
      throw new StatusError(
        'unsupported',
        'renaming services is not supported: create a new one and remove the old one',
      )
    }
    const resolved = withNetworks(tx, withScaledReplicas(spec, service.spec))
    checkPorts(tx, resolved, service.id)
    checkHttpRoutes(tx, resolved, this.deps.clock.nowMs(), service)
    checkAutoscale(tx, resolved)
    checkFilesExist(tx, resolved)
    checkBackupLabels(tx, resolved)
    checkCopyLabels(resolved)
    checkCanary(resolved)
    checkStartOrder(tx, resolved)
    return withNewSpec(tx, service, resolved, this.deps.clock.nowMs())
  }

  private rolledBack(tx: ReadTx, service: Service): Service {
    const { previousSpec, canary, ...rest } = service
    const { name } = service.spec
    if (!previousSpec) throw invalid(`service ${name} does not have a previous spec`)
    const missing = missingReference(tx, previousSpec.task)
    if (missing !== undefined)
      throw invalid(`service ${name} cannot be rolled back: its previous spec needs ${missing}, which was removed`)
    checkPorts(tx, previousSpec, service.id)
    const conflict = routeConflict(tx, previousSpec, service)
    if (conflict !== undefined) throw invalid(`service ${name} cannot be rolled back: ${conflict}`)
    return {
      ...rest,
      spec: withScaledReplicas(previousSpec, service.spec),
      specVersion: service.previousSpecVersion ?? 0,
      // A second rollback must not lead to a spec whose tasks failed, or that was never promoted.
      ...(!canary && service.updateStatus?.state !== 'paused' && { previousSpec: service.spec }),
      previousSpecVersion: service.specVersion,
      rollbackVersion: Math.max(0, service.meta.version),
      updateStatus: {
        state: 'rollback_started',
        startedAtMs: this.deps.clock.nowMs(),
        message: 'manually requested rollback',
      },
    }
  }
}

/**
 * Only the managers' own changes (addresses, the progress of an update, decisions) came after the version that the client
 * knows, so the update loses nothing. A rollback restores an old `specVersion`, so its own version counts.
 */
function hasSeenSpec(service: Service, version: number): boolean {
  const { specVersion, previousSpecVersion = 0, rollbackVersion = 0, updateStatus } = service
  // The rollback of a rollback puts the two spec versions in order again. Only the status tells of it.
  const isRolledBack = previousSpecVersion > specVersion || updateStatus?.state.startsWith('rollback') === true
  return isRolledBack ? rollbackVersion > 0 && version > rollbackVersion : version > specVersion
}

/** The counts that `service ls` prints. Tasks on nodes that are down do not count as running. */
function countTasks(view: ReadTx, service: Service): ServiceTaskCounts {
  const { mode } = service.spec
  const job = isJobMode(mode) || service.runs !== undefined
  const countsWanted = mode.kind === 'globalJob' || (job && !isJobMode(mode))
  const iteration = service.jobStatus?.jobIteration ?? 0
  const counts = { running: 0, desired: 0, completed: 0 }
  for (const task of view.tasksByService(service.id)) {
    if (job && (task.jobIteration ?? 0) !== iteration) continue
    if (task.status.state === TaskState.complete) counts.completed++
    const wanted = task.desiredState <= (job ? TaskState.complete : TaskState.running)
    if (wanted && (countsWanted ? task.status.state !== TaskState.complete : mode.kind === 'global')) counts.desired++
    const down = task.nodeId !== '' && view.get('node', task.nodeId)?.status.state === 'down'
    if (wanted && task.status.state === TaskState.running && !down) counts.running++
  }
  if (mode.kind === 'replicated' && !job) counts.desired = mode.replicas
  // Swarm mode shows the number that may run at once, also when all are done.
  if (mode.kind === 'replicatedJob')
    counts.desired = Math.min(mode.maxConcurrent || mode.totalCompletions, mode.totalCompletions)
  return counts
}

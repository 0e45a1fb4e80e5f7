import { unknownActor, type Actor } from '#model/access/actor.js'
import type { ServiceTaskCounts, WrittenService } from '#model/control.js'
import type { ServiceId } from '#model/ids.js'
import type { Site } from '#model/monitoring/site.js'
import { isJobMode, type Service, type ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import { getsTraffic, isBack, lacksPrimary, whyAway } from '#model/services/traffic.js'
import { listPrimaryPeers } from '../orchestrator/rules/primary-peers.js'
import type { Task } from '#model/task.js'
import type { ControlDeps } from './deps.js'
import { surveyVolumes, type VolumeSurvey } from './empty-volumes.js'
import { warnOfHeldPorts } from './held-ports.js'
import { withImpliedVolumes } from './implied-volumes.js'
import { recordPresentVolumes } from './present-volumes.js'
import { checkConsent, listRisks } from './risks/risks.js'
import { proceedWithoutMembers, withClusterWarnings } from '../activities/clusters/requests.js'
import { runNow } from '../activities/schedules/runs.js'
import { promoteCanary } from '../orchestrator/rules/canary-phases.js'
import { resolveOwn } from '../specs/access/refusal.js'
import { checkServiceAccess } from '../specs/access/services.js'
import { withMarkOfStack } from '../specs/defaults/mark.js'
import { fileOfDeployed } from '../specs/replaced-services.js'
import { createService, removeService, rollBackService, updateService } from '../specs/services.js'
import type { Origin, Written } from '../specs/write-spec.js'
import { askSitesBefore } from '../stacks/fault-origin.js'
import { describeNewHold } from '../stacks/holds.js'
import { isSameRevision, stackOf } from '../stacks/rules/members.js'
import { updateAndRecord } from '../stacks/record.js'
import { madeFrom, resolve } from '../store/resolve.js'
import { runSteps, type Steps } from '../store/steps.js'
import type { ReadTx, WriteTx } from '../store/store.js'

/** How often an update waits for other writes to the same service before it competes with them. */
const settlingTriesMax = 20

interface Survey extends VolumeSurvey {
  portWarnings: string[]
}

/** The control API's methods for services. */
export class ServiceControl {
  constructor(private readonly deps: ControlDeps) {}

  list(): Service[] {
    return this.deps.store.view().list('service')
  }

  get(ref: string): Service {
    return resolve(this.deps.store.view(), 'service', ref)
  }

  async create(given: ServiceSpec, actor: Actor = unknownActor, deployed: string[] = []): Promise<WrittenService> {
    const { ids } = this.deps
    const [spec = given] = deployed.length > 0 ? await withImpliedVolumes(this.deps, [given]) : []
    const id = ids.objectId() as ServiceId
    const survey = await this.survey(id, spec, actor)
    const file = fileOfDeployed(spec, deployed)
    const decide = (tx: WriteTx, origin: Origin): Written => {
      const created = createService(tx, id, spec, { ...origin, file })
      recordPresentVolumes(tx, survey.presentVolumes)
      checkConsent(listRisks(tx, { by: file ? 'docker-file' : 'edit', isRollback: false, survey }), undefined)
      return withClusterWarnings(tx, created)
    }
    const written = await updateAndRecord(this.deps, actor, decide, { isFromFile: file !== undefined })
    // Nobody is surprised by the empty volumes of a new service.
    const { notices: _, ...answer } = answerOf(this.deps.store.view(), written, survey)
    return answer
  }

  async update(
    ref: string,
    version: number,
    given: ServiceSpec,
    rollback: boolean,
    actor: Actor = unknownActor,
    deployed: string[] = [],
  ): Promise<WrittenService> {
    const [spec = given] = deployed.length > 0 ? await withImpliedVolumes(this.deps, [given]) : []
    const { id, spec: present, previousSpec = spec } = this.get(ref)
    const [survey, sitesBefore] = await Promise.all([
      this.survey(id, rollback ? previousSpec : spec, actor),
      rollback ? undefined : this.askSitesBefore(present, spec),
    ])
    const file = fileOfDeployed(spec, deployed)
    const intent = rollback ? { rolledBackServices: [present.name] } : { isFromFile: file !== undefined, sitesBefore }
    const before = this.deps.store.view()
    for (let tries = 1; ; tries++) {
      const decide = (tx: WriteTx, origin: Origin): Written | undefined => {
        const stored = resolveOwn(tx, actor, 'service', ref)
        const seen = hasSeenSpec(stored, version)
        // A write that is under way has no version yet, so wait for its result.
        if (seen && stored.meta.version < 0 && tries < settlingTriesMax) return undefined
        const service = seen && version < stored.meta.version ? stored : madeFrom(stored, version)
        const changed = rollback
          ? rollBackService(tx, service, origin)
          : updateService(tx, service, spec, { ...origin, file })
        checkConsent(listRisks(tx, { by: file ? 'docker-file' : 'edit', isRollback: rollback, survey }), undefined)
        return withClusterWarnings(tx, changed)
      }
      const written = await updateAndRecord(this.deps, actor, decide, intent)
      if (!written) continue
      const ofHold = rollback ? describeNewHold(before, this.deps.store.view(), stackOf(written.service)) : []
      return answerOf(this.deps.store.view(), { ...written, warnings: [...written.warnings, ...ofHold] }, survey)
    }
  }

  /** A scaling never waits for the sites, and neither does a request that joins the revision of an earlier one. */
  private async askSitesBefore(present: ServiceSpec, next: ServiceSpec): Promise<Site[] | undefined> {
    const { store, clock } = this.deps
    const stack = present.labels[stackLabel]
    if (stack === undefined || isSameRevision({ ...present, mode: next.mode }, next)) return undefined
    const { openUntilMs = 0, revisions = [] } = store.view().get('stack', stack) ?? {}
    if (openUntilMs > clock.nowMs() && !revisions.at(-1)?.isScaling) return undefined
    return askSitesBefore(this.deps, store.view(), stack, 'update')
  }

  run(ref: string, actor: Actor = unknownActor): Promise<Service> {
    return this.deps.store.update((tx) => runNow(tx, resolveToRun(tx, actor, ref), this.deps.clock.nowMs()))
  }

  async promote(ref: string, actor: Actor = unknownActor): Promise<void> {
    const { store, clock } = this.deps
    await store.update((tx) => promoteCanary(tx, resolveToRun(tx, actor, ref), clock.nowMs(), 'a user asked for it'))
  }

  async proceed(ref: string, actor: Actor = unknownActor): Promise<void> {
    const { store, clock } = this.deps
    await store.update((tx) => proceedWithoutMembers(tx, resolveToRun(tx, actor, ref), clock.nowMs()))
  }

  async remove(ref: string, actor: Actor = unknownActor): Promise<void> {
    await updateAndRecord(this.deps, actor, (tx, { nowMs }) =>
      removeService(tx, resolveOwn(tx, actor, 'service', ref), nowMs),
    )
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
    await runSteps(steps, clock, () => store.nextTurn())
    return counts
  }

  /** Asks the nodes about the service's volumes and ports. */
  private async survey(id: ServiceId, spec: ServiceSpec, actor: Actor): Promise<Survey> {
    const [ofVolumes, ofPorts] = await Promise.all([
      surveyVolumes(this.deps, [{ id, spec: withMarkOfStack(this.deps.store.view(), spec) }]),
      warnOfHeldPorts(this.deps, [spec], actor),
    ])
    return { ...ofVolumes, portWarnings: ofPorts.get(spec.name) ?? [] }
  }
}

/** Finds a service of which the actor is about to start tasks, without a new spec. */
function resolveToRun(tx: WriteTx, actor: Actor, ref: string): Service {
  const service = resolveOwn(tx, actor, 'service', ref)
  checkServiceAccess(tx, actor, service.spec, service)
  tx.actor = actor
  return service
}

function answerOf(
  view: ReadTx,
  { service, warnings: ofSpec }: Written,
  { remarks, portWarnings }: Survey,
): WrittenService {
  const { warnings: ofVolumes = [], notices = [] } = remarks.get(service.spec.name) ?? {}
  const warnings = [...ofSpec, ...portWarnings, ...ofVolumes]
  // A later write of the same transaction, such as the wait for a snapshot, leaves this object without a version.
  const stored = service.meta.version < 0 ? (view.get('service', service.id) ?? service) : service
  return { ...stored, ...(warnings.length > 0 && { warnings }), ...(notices.length > 0 && { notices }) }
}

/**
 * Only the managers' own changes (addresses, the progress of an update, decisions) came after the version that the client
 * knows, so the update loses nothing. A rollback restores an old `specVersion`, so its own version counts.
 */
function hasSeenSpec(service: Service, version: number): boolean {
  const { specVersion, previousSpecVersion = 0, rollbackVersion = 0, updateStatus } = service
  // The rollback of a rollback puts the two spec versions in order again. Only the status tells of it.
  const isRolledBack = previousSpecVersion > specVersion || updateStatus?.state.startsWith('rollback') === true
  // A rollback's status outlasts a scaling, so the spec may be newer than the rollback.
  return version > specVersion && (!isRolledBack || (rollbackVersion > 0 && version > rollbackVersion))
}

/** The counts that `service ls` prints. Tasks on nodes that are down do not count as running. */
export function countTasks(view: ReadTx, service: Service): ServiceTaskCounts {
  const { mode } = service.spec
  const job = isJobMode(mode) || service.runs !== undefined
  const countsWanted = mode.kind === 'globalJob' || (job && !isJobMode(mode))
  const isGlobal = mode.kind === 'global' || mode.kind === 'globalJob'
  const iteration = service.jobStatus?.jobIteration ?? 0
  const counts = { running: 0, desired: 0 }
  const running: Task[] = []
  // A job's task may complete on a node that is down, and its replacement too.
  const completed = new Set<string | number>()
  for (const task of view.tasksByService(service.id)) {
    if (job && (task.jobIteration ?? 0) !== iteration) continue
    if (task.status.state === TaskState.complete) completed.add(job ? (isGlobal ? task.nodeId : task.slot) : task.id)
    const wanted = task.desiredState <= (job ? TaskState.complete : TaskState.running)
    if (wanted && (countsWanted ? task.status.state !== TaskState.complete : mode.kind === 'global')) counts.desired++
    const down = task.nodeId !== '' && view.get('node', task.nodeId)?.status.state === 'down'
    if (wanted && task.status.state === TaskState.running && !down) running.push(task)
  }
  counts.running = running.length
  const hasNoPrimary = lacksPrimary(running) && !listPrimaryPeers(view, service.id).some(getsTraffic)
  const withoutTraffic = job ? 0 : (hasNoPrimary ? running : running.filter((task) => !isBack(task))).length
  if (mode.kind === 'replicated' && !job) counts.desired = mode.replicas
  // Swarm mode shows the number that may run at once, also when all are done.
  if (mode.kind === 'replicatedJob')
    counts.desired = Math.min(mode.maxConcurrent || mode.totalCompletions, mode.totalCompletions)
  if (service.stop) counts.desired = 0
  const away = withoutTraffic > 0 ? running.filter(whyAway).length : 0
  return {
    ...counts,
    completed: completed.size,
    ...(withoutTraffic > 0 && { withoutTraffic }),
    ...(away > 0 && { away }),
  }
}

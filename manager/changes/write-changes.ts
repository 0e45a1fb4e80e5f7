import { invalid, messageOf } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { autoscaleWarningsOf } from '#model/services/autoscale-warnings.js'
import { withNotes, type AppliedChange, type ApplyResult, type ChangeRequest } from '#model/stacks/change-plan.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import { deepEqual } from '#model/schema/equality.js'
import type { ServiceId } from '#model/ids.js'
import type { NetworkSpec } from '#model/network.js'
import { isHelperJob } from '#model/jobs/helper-job.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { limited } from '#model/settings/warnings.js'
import { describeForeignObject, stackLabel } from '#model/stacks/stack.js'
import { loginFor } from '#model/images/registry-login.js'
import { isImageFollower } from '#model/images/followed-image.js'
import { mention } from '#model/access/mention.js'
import type { ControlDeps } from '../control/deps.js'
import { summarizeNewVolumes } from '../control/empty-volumes.js'
import {
  isSameFile,
  restoreVersion,
  updateUsers,
  type ChangedFile,
  type FileSpec,
  type FileTable,
} from '../control/file-versions.js'
import { changeContent, createFile, relabelFile } from '../control/files.js'
import { createNetwork } from '../control/networks.js'
import { recordPresentVolumes } from '../control/present-volumes.js'
import { checkConsent, listRisks, type Asked, type Risk } from '../control/risks/risks.js'
import { listUsedPaths, markNewPaths } from '../data/rules/used-paths.js'
import { checkBuilds } from '../specs/access/builds.js'
import { checkFileAccess, checkNotOccupied } from '../specs/access/objects.js'
import { checkMayDeploy, checkOwns, joinRefusals, Refusal, resolveOwn } from '../specs/access/refusal.js'
import { withFollowedDigest } from '../specs/followed-images.js'
import { checkSealedFile } from '../specs/sealed.js'
import { createService, removeService, restoreService, rollBackService, updateService } from '../specs/services.js'
import { stopService } from '../specs/stops.js'
import { writeSpec, type Origin, type Written } from '../specs/write-spec.js'
import { recordInputs } from '../stacks/inputs.js'
import { recordOrigin } from '../stacks/origin.js'
import { recordReading } from '../stacks/reading.js'
import { recordChanges } from '../stacks/record.js'
import { hasDefaults, turnOnDefaults } from '../stacks/rules/defaults.js'
import { membersOf } from '../stacks/rules/members.js'
import { noteMissingBackups } from '../stack-copies/rules/missing-backups.js'
import { findBackupPlace } from '../stack-copies/rules/place.js'
import { findObstacle, listSteeringNotes } from '../stacks/steering.js'
import { withFileIds } from '../store/resolve.js'
import type { Steps } from '../store/steps.js'
import type { WriteTx } from '../store/store.js'
import { rightsOf } from '../users/rules/rights.js'
import type { Deployment } from './deployment.js'
import { createFirstTasks } from './first-tasks.js'
import { keepRuns } from './kept-runs.js'
import { describeLeftBehind } from './left-behind.js'
import { NetworkChanges } from './network-changes.js'
import { pruneUnused, recordOrigins, servicesToPrune } from './prune.js'
import { refuseRemovedMembers } from './removed-members.js'
import { planRollback } from './rollback.js'
import { withPrivatePorts } from '../specs/private-ports.js'
import { explainNewSpecs } from '../specs/new-spec.js'

/** The result of writing a request. With errors, only a plan may commit the transaction, to its copy of the store. */
export interface Outcome extends ApplyResult {
  /** The state before the request, by keys such as `service web`: a service's spec, another object's id, or '' if it is new. */
  bases: Record<string, ServiceSpec | string>
  /** Absent if there are errors. */
  risks?: Risk[]
  /** For a restore, which shows no other warning of a service that it creates: what has not gone back. */
  keptClosed?: string[]
}

/**
 * Writes all changes of a request into a transaction. It goes on after a refusal, to name all of them. Services are removed
 * first, and the others are written in the order of the request. In any order, one may take the ports and routes of another.
 * Throws `forbidden` with all that the actor has no right to, and `conflict` for concerns without consent.
 */
export function* writeChanges(
  tx: WriteTx,
  deployment: Deployment,
  { ids, images }: Pick<ControlDeps, 'ids' | 'images'>,
  origin: Origin,
): Steps<Outcome> {
  const { stack, rollbackTo, commit, subject, lifetime } = deployment.request
  checkMayDeploy(tx, origin.actor, stack)
  if (stack !== undefined && deployment.request.defaults) turnOnDefaults(tx, stack)
  const rollback =
    stack !== undefined && rollbackTo !== undefined
      ? yield* planRollback(tx, stack, rollbackTo, images, deployment.request.keptServices)
      : undefined
  const remarks = rollback && { ...(rollbackTo && { rollbackTo }), notes: rollback.notes }
  if (rollback?.errors.length) return { changes: [], errors: rollback.errors, bases: {}, ...remarks }
  const request = rollback?.request ?? deployment.request
  // The rollback of a service does not write the spec that the request has for it.
  const written = request.services.filter(({ name }) => !request.rolledBackServices?.includes(name))
  const alongside = new Map(
    written.map((spec) => [spec.name, withPrivatePorts(spec, tx.byName('service', spec.name)?.spec)]),
  )
  // A revision may have both names of a renamed service, so a rollback does not show that they share on purpose.
  // A new digest comes without the other services of the file.
  const isFile = stack !== undefined && !rollback && !isImageFollower(origin.actor)
  const file = isFile ? { stack, services: new Set(request.services.map(({ name }) => name)) } : undefined
  // Nobody is surprised by the empty volumes of a new stack.
  const isNew = stack !== undefined && hasDefaults(tx, stack) && membersOf(tx, stack, 'service').length === 0
  const ofVolumes = isNew ? summarizeNewVolumes(deployment) : { remarks: deployment.remarks, notes: [] }
  const writer = new ChangeWriter(
    tx,
    { ...deployment, request, remarks: ofVolumes.remarks },
    ids,
    {
      ...origin,
      alongside,
      file,
      keepsStops: request.stopped,
      takenOverNodes: origin.isRestore ? undefined : request.firstTasks?.map(({ nodeId }) => nodeId),
    },
    rollback?.untouched,
  )
  const obstacle = stack === undefined || rollback ? undefined : findObstacle(tx, stack, origin.actor)
  const outcome = yield* writer.write()
  if (obstacle !== undefined) outcome.errors.unshift(obstacle)
  // A deployer learns nothing about a volume that the admission has refused.
  if (outcome.errors.length === 0) outcome.errors.push(...deployment.missingVolumes)
  if (outcome.errors.length > 0) return { ...outcome, ...remarks }
  // A restore has a plan of its own.
  const risks = origin.isRestore ? [] : listRisks(tx, describeAsked({ ...deployment, request }, outcome, origin))
  const revision = yield* recordChanges(tx, origin, {
    sitesBefore: deployment.sitesBefore,
    deployment:
      stack === undefined ? undefined : { stack, commit, subject, rollbackTo, lifetime, isStopped: request.stopped },
    rolledBackServices: request.rolledBackServices,
    consent: deployment.consent,
    returnsData: deployment.request.returnsData,
  })
  // Nobody should be asked about a change that is refused anyway.
  checkConsent(risks, deployment.consent)
  if (stack !== undefined) {
    recordOrigin(tx, stack, deployment.request.origin)
    recordInputs(tx, stack, request, origin.isRestore)
    recordReading(tx, stack, request.reading)
  }
  const ofData = [...ofVolumes.notes, ...describeLeftBehind(tx.base, tx, request)]
  // A plain `stack deploy` prints what Docker's does, unless it takes over a project.
  const unsaved =
    isFile && (hasDefaults(tx, stack) || request.firstTasks?.length)
      ? noteMissingBackups(tx.base, tx, stack, !hasDefaults(tx.base, stack), origin.nowMs)
      : []
  const bringsData =
    Boolean(request.firstTasks?.length) ||
    deployment.presentVolumes.length > 0 ||
    Object.keys(request.filledVolumes ?? {}).length > 0
  // A stack that starts empty has nothing to lose yet, and `status` says that it has no backup.
  const isSetupDue = isNew && !bringsData && !findBackupPlace(tx)
  const said = withNotes(
    { ...remarks },
    [...(outcome.notes ?? []), ...listSteeringNotes(tx, request), ...ofData, ...unsaved],
    [...(rollback?.routineNotes ?? []), ...ofData, ...(isSetupDue ? unsaved : [])],
  )
  return { ...outcome, risks, ...said, ...(revision !== undefined && { revision }) }
}

function describeAsked(deployment: Deployment, { changes }: Outcome, { actor }: Origin): Asked {
  const { stack, prune, removedServices, rollbackTo, rolledBackServices = [], firstTasks = [] } = deployment.request
  return {
    by: stack === undefined ? 'edit' : 'file',
    isRollback: rollbackTo !== undefined || rolledBackServices.length > 0,
    // Following prunes whatever a commit lacks, and nobody has typed that.
    removals: (prune && actor.kind !== 'follower') || stack === undefined ? 'all' : removedServices,
    prunedSecrets: changes.flatMap(({ kind, action, name }) => (kind === 'secret' && action === 'remove' ? name : [])),
    survey: firstTasks.length > 0 ? undefined : deployment,
  }
}

class ChangeWriter {
  private readonly outcome: Outcome = { changes: [], errors: [], bases: {} }
  private readonly request: ChangeRequest
  /** The services that new content of a file does not update by itself. */
  private readonly serviceNames: string[]
  private readonly attempted = new Set<string>()
  private readonly refusals: Refusal[] = []
  private readonly networks: NetworkChanges

  constructor(
    private readonly tx: WriteTx,
    private readonly deployment: Deployment,
    private readonly ids: IdSource,
    private readonly origin: Origin,
    untouched: readonly string[] = [],
  ) {
    this.request = deployment.request
    this.networks = new NetworkChanges(tx, this.request, ids, origin)
    this.serviceNames = [...this.request.services.map(({ name }) => name), ...untouched]
  }

  *write(): Steps<Outcome> {
    const { tx, request } = this
    // Each service would be refused with the same words.
    const ofUpgrade = this.origin.isRestore ? undefined : explainNewSpecs(tx, request)
    if (ofUpgrade !== undefined) return { ...this.outcome, errors: [ofUpgrade] }
    this.attempt('builds', () => checkBuilds(tx, this.origin.actor, request))
    const removed = new Set([...request.removedServices, ...servicesToPrune(tx, request)])
    const leaving: Service[] = []
    for (const ref of removed)
      this.attempt(`service ${ref}`, () => leaving.push(resolveOwn(tx, this.origin.actor, 'service', ref)))
    this.outcome.errors.push(...refuseRemovedMembers(tx, leaving))
    for (const old of leaving) {
      this.attempt(`service ${old.spec.name}`, () => this.removeService(old.id))
      yield
    }
    yield* this.putFiles()
    for (const spec of this.networks.listWanted()) {
      this.putNetwork(spec)
      yield
    }
    const jobs: Service[] = []
    for (const spec of request.services) {
      const old = tx.byName('service', spec.name)
      if (old?.jobStatus) jobs.push(old)
      if (!this.isForeign('service', old)) this.attemptOnce(`service ${spec.name}`, () => this.putService(spec, old))
      yield
    }
    this.recordMoves()
    if (request.stack !== undefined) keepRuns(tx, request.stack, jobs, this.outcome)
    if (this.refusals.length > 0) throw joinRefusals(this.refusals)
    if (this.outcome.errors.length > 0) return this.outcome
    this.markNewPaths()
    recordOrigins(tx, request)
    this.outcome.changes.push(...(yield* pruneUnused(tx, request, rightsOf(tx, this.origin.actor))))
    return this.outcome
  }

  private markNewPaths(): void {
    const { tx, request } = this
    const { stack, file: { hostPaths } = {} } = request
    if (stack === undefined || !hostPaths) return
    const used = hostPaths.creatable.length > 0 ? listUsedPaths(tx.base, stack) : []
    for (const service of request.services.flatMap(({ name }) => tx.byName('service', name) ?? []))
      if (service.spec.defaults) markNewPaths(tx, service, hostPaths.creatable, used)
  }

  private removeService(ref: string): void {
    const old = resolveOwn(this.tx, this.origin.actor, 'service', ref)
    this.recordService('remove', removeService(this.tx, old, this.origin.nowMs, this.request), old)
  }

  /** Services outside the request get the new content too, each with one update for all files. */
  private *putFiles(): Steps {
    const changed: ChangedFile[] = []
    for (const table of ['secret', 'config'] as const)
      for (const spec of this.request[`${table}s`]) {
        this.attemptOnce(`${table} ${spec.name}`, () => {
          if (this.putFile(table, spec) === 'update') changed.push({ table, name: spec.name })
        })
        yield
      }
    this.attempt(changed.map(({ table, name }) => `${table} ${name}`).join(', '), () => {
      for (const { spec } of updateUsers(this.tx, changed, this.serviceNames, this.origin))
        this.outcome.bases[`service ${spec.name}`] = spec
    })
  }

  private putFile(table: FileTable, given: FileSpec): AppliedChange['action'] {
    const { tx, ids } = this
    const old = tx.byName(table, given.name)
    const spec = old && this.request.stack !== undefined ? withOwnerOf(old.spec, given) : given
    checkFileAccess(tx, this.origin.actor, table, spec, old)
    if (old && this.request.stack !== undefined) checkNotOccupied(tx, table, old, this.request.stack)
    if (old && !this.origin.isRestore) checkSealedFile(tx, table, old.spec, this.request.stack)
    let id: string
    if (!old) id = (restoreVersion(tx, table, spec) ?? createFile(tx, table, ids.objectId(), spec)).id
    else if (isSameFile(old.spec, spec)) {
      id = old.id
      // A write has all of the content.
      if (!deepEqual(old.spec.labels, spec.labels)) relabelFile(tx, table, old, spec)
    } else id = changeContent(tx, table, old, spec, ids.objectId(), this.serviceNames, this.origin.nowMs).id
    const action = !old ? 'create' : id === old.id ? 'unchanged' : 'update'
    const warnings = old && action === 'update' ? this.warnOfOtherUsers(table, old.id, spec.name) : []
    this.record({ kind: table, name: spec.name, id, action, warnings }, old?.id)
    return action
  }

  /** Two stacks can give their files one name by mistake. */
  private warnOfOtherUsers(table: FileTable, id: string, name: string): string[] {
    const { stack } = this.request
    if (stack === undefined) return []
    const sentences = this.tx
      .servicesUsing(table, id)
      .filter(({ spec }) => spec.labels[stackLabel] !== stack && !isHelperJob(spec))
      .map(
        ({ spec }) =>
          `${mention.service(spec.name)} is outside the stack ${stack}, but also gets the new content of ${table} ${name}`,
      )
    return limited(sentences, 'services get it')
  }

  private putNetwork(spec: NetworkSpec): void {
    const old = this.tx.byName('network', spec.name)
    if (this.isForeign('network', old)) return
    this.attempt(`network ${spec.name}`, () => {
      const { actor } = this.origin
      if (old) checkOwns(this.tx, actor, 'network', old, spec.name)
      const isFromFile = this.request.stack === undefined ? undefined : true
      if (old) return this.record(this.networks.update(old, spec), old.id)
      const { id } = createNetwork(this.tx, this.ids.objectId(), spec, actor, isFromFile)
      this.record({ kind: 'network', name: spec.name, id, action: 'create', warnings: [] }, undefined)
    })
  }

  /** The services on a replaced network change, also those that the request does not name. */
  private recordMoves(): void {
    const { tx, origin, request } = this
    for (const service of this.networks.listUnwritten()) {
      const { id, spec } = service
      const write = (): Written =>
        request.rollbackTo === undefined
          ? writeSpec(tx, { cause: 'new-file', service, spec }, origin)
          : restoreService(tx, id, service, spec, origin)
      this.attempt(`service ${spec.name}`, () => this.recordService('update', write(), service))
    }
    const { moved, errors } = this.networks.finish()
    this.outcome.errors.push(...errors)
    if (this.networks.notes.length > 0) this.outcome.notes = this.networks.notes
    this.noteKeptClosed(this.networks.notes)
    for (const { id, spec } of moved.filter((service) => !isHelperJob(service.spec))) {
      const { name } = spec
      if (!this.outcome.changes.some((change) => change.id === id))
        this.outcome.changes.push({ kind: 'service', name, id, action: 'update', warnings: [] })
      this.outcome.bases[`service ${name}`] = this.tx.base.get('service', id)?.spec ?? spec
    }
  }

  private putService(given: ServiceSpec, old: Service | undefined): void {
    const { tx, origin, deployment } = this
    if (old && this.request.rolledBackServices?.includes(given.name))
      return this.recordService('update', rollBackService(tx, old, origin), old)
    const spec = withFileIds(tx, this.networks.withNewNetworks(given))
    const id = old?.id ?? deployment.newServiceIds.get(spec.name) ?? (this.ids.objectId() as ServiceId)
    const next = old ? this.withKeptParts(withFollowedDigest(spec, old, origin.actor), old.spec) : spec
    recordPresentVolumes(
      tx,
      deployment.presentVolumes.filter(({ serviceId }) => serviceId === id),
    )
    if (this.request.rollbackTo !== undefined)
      return this.recordService(old ? 'update' : 'create', restoreService(tx, id, old, next, origin), old)
    const written = old ? updateService(tx, old, next, origin) : createService(tx, id, next, origin)
    const { service, warnings, keptClosed = [] } = written
    this.noteKeptClosed(keptClosed)
    if (!old && this.request.stopped) stopService(tx, service, { sinceMs: origin.nowMs, isNew: true })
    const firstTasks = this.request.firstTasks?.filter((task) => task.service === spec.name) ?? []
    if (firstTasks.length > 0) {
      if (old) throw invalid('it exists already, so it cannot get first tasks')
      if (!origin.isRestore && rightsOf(tx, origin.actor).role !== 'admin')
        throw invalid('only an admin may choose its first tasks')
      createFirstTasks(tx, { ids: this.ids, nowMs: () => origin.nowMs }, service, firstTasks)
    }
    // A file without `replicas` asks for one.
    const ofReplicas = slotCountOf(spec) === 1 ? [] : autoscaleWarningsOf(spec, service.spec, old?.spec)
    this.recordService(old ? 'update' : 'create', { service, warnings: [...warnings, ...ofReplicas] }, old)
  }

  /**
   * A service keeps its credentials unless it gets new ones, or its image moves to another registry. In a stack, it also
   * keeps the count of its forced updates, which no file has: a lower one would replace its tasks.
   */
  private withKeptParts(spec: ServiceSpec, { task: old }: ServiceSpec): ServiceSpec {
    const task = { ...spec.task }
    const registryAuth = task.container?.registryAuth ?? loginFor(old.container, task.container?.image ?? '')
    if (task.container && registryAuth !== undefined) task.container = { ...task.container, registryAuth }
    if (this.request.stack !== undefined) task.forceUpdate = Math.max(task.forceUpdate, old.forceUpdate)
    return { ...spec, task }
  }

  /** Records an error if the request is a stack's, and the object is somebody else's. */
  private isForeign(kind: 'network' | 'service', old: { spec: NetworkSpec | ServiceSpec } | undefined): boolean {
    const { stack } = this.request
    if (!old || stack === undefined || old.spec.labels[stackLabel] === stack) return false
    this.outcome.errors.push(describeForeignObject(kind, old.spec.name, stack))
    return true
  }

  private recordService(action: AppliedChange['action'], { service, warnings }: Written, old?: Service): void {
    const { name } = service.spec
    const ofData = action === 'remove' ? undefined : this.deployment.remarks.get(name)
    const ofPorts = this.deployment.portWarnings.get(name) ?? []
    const said = [...warnings, ...ofPorts, ...(ofData?.warnings ?? []), ...(ofData?.notices ?? [])]
    this.record({ kind: 'service', name, id: service.id, action, warnings: said }, old?.spec)
  }

  private noteKeptClosed(sentences: readonly string[]): void {
    if (this.origin.isRestore && sentences.length > 0) (this.outcome.keptClosed ??= []).push(...sentences)
  }

  private record(change: AppliedChange, base: ServiceSpec | string | undefined): void {
    this.outcome.changes.push(change)
    const key = `${change.kind} ${change.name}`
    this.outcome.bases[key] = base ?? this.outcome.bases[key] ?? ''
  }

  private attemptOnce(object: string, work: () => void): void {
    this.attempt(object, () => {
      // The store finds names regardless of case.
      if (this.attempted.has(object.toLowerCase())) throw invalid('it is given twice: give one of them another name')
      this.attempted.add(object.toLowerCase())
      work()
    })
  }

  private attempt(object: string, work: () => void): void {
    try {
      work()
    } catch (thrown) {
      if (thrown instanceof Refusal) this.refusals.push(thrown)
      else this.outcome.errors.push(`${object}: ${messageOf(thrown)}`)
    }
  }
}

/** A secret or config that somebody else made stays theirs: removing this stack must not remove it. */
function withOwnerOf(old: FileSpec, spec: FileSpec): FileSpec {
  const { [stackLabel]: _, ...labels } = spec.labels
  const owner = old.labels[stackLabel]
  return { ...spec, labels: owner === undefined ? labels : { ...labels, [stackLabel]: owner } }
}

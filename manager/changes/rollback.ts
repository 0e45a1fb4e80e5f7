import { invalid, kindOf, StatusError } from '#base/errors.js'
import { autoscaleOf } from '#model/services/autoscale.js'
import { emptyChangeRequest, type ChangeRequest } from '#model/stacks/change-plan.js'
import { deepEqual } from '#model/schema/equality.js'
import { currentNameOf } from '#model/services/file-version.js'
import { httpRoutesOf, secretsOf as routeSecretsOf } from '#model/http/http-route.js'
import { splitReference } from '#model/images/image-reference.js'
import { scheduleLabel } from '#model/jobs/job-runs.js'
import type { NetworkSpec } from '#model/network.js'
import { mountedIdsOf, pinnedIdsOf } from '#model/images/pinned-image.js'
import { awaitedNamesOf, isJobMode, type Service, type ServiceSpec } from '#model/service.js'
import { mayEnd, mayEndWell } from '#model/services/restart-policy.js'
import {
  describeKeptAccess,
  describeKeptPasswords,
  describeKeptSettings,
  narrowNetwork,
} from '#model/services/narrower-access.js'
import { isAsleep } from '#model/services/sleep.js'
import { commitOf, type StackEntry, type StoredRevision } from '#model/stacks/stack-record.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { listShippedMounts, shippedIdOf, shownSourceOf } from '#model/images/shipped-image.js'
import { listSome } from '#base/list-some.js'
import { findWayBack, isRemoval } from '../stack-copies/rules/way-back-advice.js'
import type { ControlDeps } from '../control/deps.js'
import { olderValueRemedy } from '../specs/older-secrets.js'
import { scheduleOf } from '../specs/schedule.js'
import { findRevision, storedRevisions } from '../stacks/history.js'
import { hasGoneBackTo, keepClosed, listPasswordsInUse } from '../stacks/rules/keep-closed.js'
import { isSameRevision, membersOf, stackOf } from '../stacks/rules/members.js'
import { obstacleToHistory } from '../stacks/record.js'
import { lastGoodRevision } from '../stacks/retention.js'
import { entriesOf, objectsAt } from '../stacks/rules/stack-entries.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'
import { chooseFileVersions } from './rollback-files.js'
import { isLive } from './task-forecast.js'

/** The changes that bring a revision back. */
export interface Rollback {
  request: ChangeRequest
  /** Names of the stack's services that must not be updated, also not for new content of their files. */
  untouched: string[]
  notes: string[]
  /** The `notes` about what every rollback does. */
  routineNotes?: string[]
  errors: string[]
}

/** The revision that a rollback to `number` means, where 0 is the default. Throws `notFound` or `invalid` if there is none. */
function findTarget(tx: ReadTx, stack: string, number: number): StoredRevision {
  const revisions = storedRevisions(tx, stack)
  if (number > 0) return findRevision(tx, stack, revisions, number)
  const good = lastGoodRevision(revisions)
  if (good) return good
  if (revisions.length === 0) throw invalid(`stack ${stack} has no history: ${obstacleToHistory(tx, stack)}`)
  if (revisions.length === 1)
    throw invalid(`stack ${stack} has no earlier revision to roll back to${describeFormerStack(tx, stack)}`)
  throw invalid(
    `no earlier revision of stack ${stack} has worked: see "skep stack history ${stack}", and name one with --to`,
  )
}

/** A pipeline may deploy a stack again before anybody has noticed its removal. */
function describeFormerStack(tx: ReadTx, stack: string): string {
  const former = findWayBack(tx, stack, isRemoval)
  if (!former?.data.length) return ''
  return `: it was removed at ${new Date(former.timeMs).toISOString()}, and then deployed as a new stack. If its volumes were removed too, ${former.command} brings them back with its code`
}

/** Works out the changes that give a stack the state of one of its revisions, except for the `kept` services. */
export function* planRollback(
  tx: ReadTx,
  stack: string,
  number: number,
  images: ControlDeps['images'],
  kept: readonly string[] = [],
): Steps<Rollback> {
  let target: StoredRevision
  try {
    target = findTarget(tx, stack, number)
  } catch (thrown) {
    if (!(thrown instanceof StatusError)) throw thrown
    return { request: emptyRollback(stack, number), untouched: [], notes: [], errors: [thrown.message] }
  }
  const commit = target.commit ?? commitOf(storedRevisions(tx, stack).filter((one) => one.number <= target.number))
  return yield* new RollbackPlanner(tx, stack, { number: target.number, commit }, images, kept).plan()
}

function emptyRollback(stack: string, rollbackTo: number): ChangeRequest {
  return { ...emptyChangeRequest(), stack, rollbackTo }
}

class RollbackPlanner {
  private readonly request: ChangeRequest
  private readonly untouched: string[] = []
  private readonly notes = new Set<string>()
  private readonly routineNotes: string[] = []
  private readonly errors = new Set<string>()
  private readonly deadEnds: string[] = []
  private readonly number: number

  constructor(
    private readonly tx: ReadTx,
    private readonly stack: string,
    { number, commit }: { number: number; commit: string | undefined },
    private readonly images: ControlDeps['images'],
    private readonly kept: readonly string[],
  ) {
    this.number = number
    this.request = { ...emptyRollback(stack, number), ...(commit !== undefined && { commit }), keptServices: [...kept] }
  }

  *plan(): Steps<Rollback> {
    // A stack without a record is still at its first revision.
    if (this.tx.get('stack', this.stack)) {
      this.restoreFiles()
      yield* this.restoreServices()
      this.reportDeadEnds()
    }
    const { request, untouched, routineNotes } = this
    return { request, untouched, notes: [...this.notes], routineNotes, errors: [...this.errors] }
  }

  private noteRoutine(note: string): void {
    this.notes.add(note)
    this.routineNotes.push(note)
  }

  /** Files that were added since stay. So does one that is somebody else's by now. */
  private restoreFiles(): void {
    const { tx, stack } = this
    const passwords = listPasswordsInUse(tx)
    for (const table of ['secret', 'config'] as const) {
      for (const { name, objectId } of objectsAt(tx, stack, table, this.number).values()) {
        const [kept, present] = [tx.get(table, objectId), tx.byName(table, name)]
        if (!kept || kept === present || (present && stackOf(present) !== stack)) continue
        if (table === 'secret' && present && passwords.has(name)) {
          this.notes.add(describeKeptPasswords(name))
          continue
        }
        this.request[`${table}s`].push({ ...kept.spec, name: currentNameOf(kept.spec.name) })
        if (table === 'secret' && kept.meta.createdAtMs <= (present?.meta.createdAtMs ?? Infinity))
          this.notes.add(
            `secret ${name} gets its older value of revision ${this.number} back. ${olderValueRemedy(name)}`,
          )
      }
    }
  }

  private *restoreServices(): Steps {
    const { tx, request } = this
    const wanted = objectsAt(tx, this.stack, 'service', this.number)
    const present = new Map(membersOf(tx, this.stack, 'service').map((service) => [service.spec.name, service]))
    const specs = [
      ...[...wanted.values()].map(({ service }) => service),
      ...[...present.values()].map(({ spec }) => spec),
    ]
    const awaited = new Set(specs.flatMap((spec) => (spec ? awaitedNamesOf(spec) : [])))
    this.untouched.push(...this.kept)
    const stopped = [...present].flatMap(([name, { stop }]) => (stop && wanted.has(name) ? name : []))
    if (stopped.length > 0) this.notes.add(`a rollback does not start what is stopped: ${listSome(stopped)}`)
    for (const name of present.keys())
      if (!wanted.has(name) && !this.kept.includes(name)) request.removedServices.push(name)
    for (const [name, entry] of wanted) {
      const [spec, service] = [entry.service, present.get(name)]
      if (!spec || this.kept.includes(name)) continue
      if (isJobMode(spec.mode) && service?.runs && !this.hasSchedule(spec)) {
        this.notes.add(
          `job ${name} gets the schedule "off", because it had no schedule in that revision and would run immediately`,
        )
        this.restoreService(entry, { ...spec, labels: { ...spec.labels, [scheduleLabel]: 'off' } }, service)
      } else if (service && awaited.has(name) && maySkipRun(spec, service)) this.restoreMigration(entry, spec, service)
      else if (this.wouldRunOnce(spec, service, awaited)) this.leaveJob(spec, service)
      else this.restoreService(entry, spec, service)
      yield
    }
  }

  private restoreMigration(entry: StackEntry, spec: ServiceSpec, service: Service): void {
    this.restoreService(entry, spec, service)
    if (!this.untouched.includes(spec.name))
      this.notes.add(`migration ${spec.name} does not run again, and its effects are not undone`)
  }

  /** Whether writing the spec would run a job, or a program that is used as one. */
  private wouldRunOnce(spec: ServiceSpec, service: Service | undefined, awaited: ReadonlySet<string>): boolean {
    if (this.hasSchedule(spec)) return false
    if (isJobMode(spec.mode) || awaited.has(spec.name)) return true
    if (!service || !(spec.defaults ? mayEndWell(spec) : spec.task.restart?.condition === 'none')) return false
    const tasks = this.tx.tasksByService(service.id)
    const isComplete = ({ status }: Task): boolean => status.state === TaskState.complete
    // A task that was stopped shows that an earlier version kept running.
    const wasRetried = (task: Task): boolean =>
      task.status.state === TaskState.failed &&
      tasks.some((one) => isComplete(one) && one.specVersion === task.specVersion)
    return tasks.length > 0 && tasks.every((task) => isComplete(task) || wasRetried(task))
  }

  private hasSchedule(spec: ServiceSpec): boolean {
    try {
      return scheduleOf(this.tx, { spec }) !== undefined
    } catch (thrown) {
      if (kindOf(thrown) !== 'invalid') throw thrown
      return false
    }
  }

  private leaveJob({ name }: ServiceSpec, service: Service | undefined): void {
    if (!service) this.notes.add(`job ${name} is not created again, because it would run`)
    else if (!service.runs && this.waitsToRun(service)) {
      this.request.removedServices.push(name)
      this.notes.add(`job ${name} is removed, because it still waits to run`)
    } else {
      this.untouched.push(name)
      this.notes.add(`job ${name} is not rolled back. It does not run again, and its effects are not undone`)
    }
  }

  /** Such a job would start once the rollback has mended what it waits for. */
  private waitsToRun(job: Service): boolean {
    const live = this.liveTasksOf(job)
    return live.length > 0 && !live.some(hasStarted)
  }

  private liveTasksOf({ id }: Service): Task[] {
    return this.tx.tasksByService(id).filter(isLive)
  }

  private restoreService(entry: StackEntry, recorded: ServiceSpec, service: Service | undefined): void {
    const { name } = recorded
    const spec = withNewerLogin(this.withFiles(this.withNetworks(recorded, entry), service), service?.spec)
    // Services that depend on it, and clients that wait, would take the status of a failed update for the present state.
    const hasSetback = /paused|rollback/.test(service?.updateStatus?.state ?? '')
    const narrowed = keepClosed(this.tx, spec)
    if (isSameRevision(narrowed.spec, service?.spec) && !hasSetback) {
      for (const note of describeKeptAccess(narrowed)) this.notes.add(note)
      return void this.untouched.push(name)
    }
    this.checkRouteSecrets(narrowed.spec)
    this.checkImage(spec, service?.spec)
    this.checkShippedFiles(spec, service?.spec)
    if (service && service.spec.mode.kind !== spec.mode.kind) this.request.removedServices.push(name)
    this.request.services.push(spec)
    const autoscale = autoscaleOf(spec)
    if (service && autoscale?.min === 0 && isAsleep(service.spec)) this.noteRoutine(`${name} stays asleep`)
    else if (service && autoscale) this.noteRoutine(`${name} keeps its current replicas, within its autoscaling limits`)
    if (spec.before?.preStart.length) this.noteRoutine(`${name} starts without its pre_start`)
  }

  /** Networks are found by name if they were made again. One that a deployment has pruned is made again now. */
  private withNetworks(spec: ServiceSpec, { networkNames }: StackEntry): ServiceSpec {
    const { tx, request } = this
    const networks = spec.task.networks.map((attachment) => {
      if (tx.get('network', attachment.target)?.pendingDelete === false) return attachment
      const name = networkNames[attachment.target] ?? attachment.target
      const present = tx.byName('network', name)
      const pruned = present ? undefined : this.findPrunedNetwork(name)
      if (!present && !pruned) this.refuse(spec, `network ${name}`, 'skep network create')
      if (pruned && !request.networks.some((one) => one.name === name)) request.networks.push(pruned)
      return { ...attachment, target: present?.id ?? name }
    })
    return { ...spec, task: { ...spec.task, networks } }
  }

  private findPrunedNetwork(name: string): NetworkSpec | undefined {
    const entries = entriesOf(this.tx, this.stack, 'network', name)
    if (!entries.at(-1)?.isPruned) return undefined
    const earlier = entries.findLast(({ revision }) => revision <= this.number)?.network
    if (!earlier) return undefined
    const spec = narrowNetwork(earlier, entries.findLast(({ network }) => network)?.network ?? earlier)
    for (const note of describeKeptSettings(spec, earlier)) this.notes.add(note)
    return spec
  }

  private withFiles(recorded: ServiceSpec, service: Service | undefined): ServiceSpec {
    const revision = { stack: this.stack, number: this.number }
    const { spec, notes, missing, deadEnd } = chooseFileVersions(this.tx, revision, recorded, service)
    for (const note of notes) this.notes.add(note)
    for (const { table, name } of missing) this.refuse(recorded, `${table} ${name}`, `skep ${table} create`)
    if (deadEnd !== undefined) this.deadEnds.push(deadEnd)
    return spec
  }

  /** A service that cannot be mended does not keep the others from their rollback. */
  private reportDeadEnds(): void {
    const { secrets, configs, services, removedServices } = this.request
    const changesSomething =
      secrets.length + configs.length + removedServices.length > 0 ||
      services.some((spec) => !hasGoneBackTo(this.tx.byName('service', spec.name)?.spec, spec))
    for (const sentence of this.deadEnds) (changesSomething ? this.notes : this.errors).add(sentence)
  }

  private checkRouteSecrets(spec: ServiceSpec): void {
    const { tx, request } = this
    for (const name of httpRoutesOf(spec.labels).flatMap(routeSecretsOf))
      if (!tx.byName('secret', name) && !request.secrets.some((secret) => secret.name === name))
        this.refuse(spec, `secret ${name}`, 'skep secret create')
  }

  private checkShippedFiles({ name, task }: ServiceSpec, present: ServiceSpec | undefined): void {
    const running = present ? mountedIdsOf(present.task) : []
    for (const mount of listShippedMounts(task)) {
      const id = shippedIdOf(mount) ?? ''
      if (running.includes(id) || this.images.holdersOf(id).length > 0) continue
      this.errors.add(
        this.images.isComplete
          ? `service ${name}: no node has ${shownSourceOf(mount)} as it was in revision ${this.number}. Deploy that version of the project, or choose another revision`
          : `service ${name}: no node has reported ${shownSourceOf(mount)} to the new leader yet: try again in a moment`,
      )
    }
  }

  /** The daemon that takes the request asks registries about their images. */
  private checkImage({ name, task }: ServiceSpec, present: ServiceSpec | undefined): void {
    const image = task.container?.image ?? ''
    const ids = pinnedIdsOf(task)
    if (present?.task.container?.image === image && deepEqual(ids, pinnedIdsOf(present.task))) return
    if (ids.length === 0) {
      if (!image.includes('@'))
        this.notes.add(
          `${name} gets the image that ${image} points to today, because revision ${this.number} recorded no digest`,
        )
    } else if (ids.every((id) => this.images.holdersOf(id).length === 0)) {
      const build = `build ${ids[0]?.replace('sha256:', '').slice(0, 12)} of image ${image}`
      this.errors.add(
        this.images.isComplete
          ? `service ${name}: revision ${this.number} needs ${build}, which no node has. Load it with "skep load", or choose another revision`
          : `service ${name}: no node has reported ${build} to the new leader yet: try again in a moment`,
      )
    }
  }

  private refuse({ name }: ServiceSpec, object: string, command: string): void {
    this.errors.add(
      `service ${name}: revision ${this.number} needs ${object}, which was removed. Create it again with "${command}", or choose another revision`,
    )
  }
}

function hasStarted({ status }: Task): boolean {
  return status.state >= TaskState.starting
}

/** Whether an awaited service can get the spec without a run, as `skipMigration` arranges it. */
function maySkipRun(spec: ServiceSpec, service: Service): boolean {
  return [spec, service.spec].every(({ mode }) => mode.kind === 'replicated') && mayEnd(spec.task)
}

/** The credentials of a revision may have expired. */
export function withNewerLogin(spec: ServiceSpec, present: ServiceSpec | undefined): ServiceSpec {
  const { container } = spec.task
  const { image = '', registryAuth } = present?.task.container ?? {}
  if (!container || registryAuth === undefined) return spec
  if (splitReference(image).name !== splitReference(container.image).name) return spec
  return { ...spec, task: { ...spec.task, container: { ...container, registryAuth } } }
}

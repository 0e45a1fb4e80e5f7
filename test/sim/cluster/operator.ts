import { kindOf, messageOf } from '#base/errors.js'
import { hasActivity } from '#model/services/activity.js'
import { autoscaleOf } from '#model/services/autoscale.js'
import { canarySettingsOf } from '#model/services/canary.js'
import type { Control } from '#model/control.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import { volumePolicyLabel } from '#model/data/volume-policy.js'
import { deepEqual } from '#model/schema/equality.js'
import { isJobMode, type Service, type ServiceSpec } from '#model/service.js'
import { preStartOwnerOf } from '#model/settings/own-labels.js'
import { TaskState } from '#model/task-state.js'
import type { SimCluster } from './cluster.js'
import { dependenciesOf, withCopies } from './features.js'
import { impossibleConstraint } from './mistakes.js'
import {
  anywhere,
  isInZoneA,
  isInZoneOf,
  isUsersService,
  kindOfImage,
  withImage,
  withLabels,
  withoutDemands,
} from './specs.js'

type Remedy = (control: Control) => Promise<unknown>

/** Does what a sensible operator would after the troubles, so that every service can run, and no more than that. */
export class Operator {
  private readonly corrected = new Set<string>()
  private readonly rolledBack = new Set<string>()
  /** The latest run of each job when the troubles ended. */
  private readonly runNumbers: ReadonlyMap<string, number>

  constructor(private readonly cluster: SimCluster) {
    this.runNumbers = new Map(cluster.services.map(({ id, jobStatus }) => [id, jobStatus?.jobIteration ?? 0]))
  }

  /** A failure from the time of trouble may be reported late, and a canary may roll back to a spec that cannot run. */
  get isNeeded(): boolean {
    return this.cluster.services.some((service) => this.remedyFor(service))
  }

  act(): Promise<void> {
    const { cluster } = this
    return ask(cluster, 'the wishes of the users can be met', async (control) => {
      for (const { name } of cluster.hosts.filter(({ gone }) => gone)) await removeNode(control, name)
      for (const { id, meta, spec } of await control.listNodes()) {
        const zone = isInZoneA(id) ? 'a' : 'b'
        if (spec.availability !== 'active' || spec.labels['zone'] !== zone)
          await control.updateNode(id, meta.version, { ...spec, availability: 'active', labels: { zone } })
      }
      for (const service of await control.listServices()) await this.remedyFor(service)?.(control)
    })
  }

  private remedyFor(service: Service): Remedy | undefined {
    const { cluster } = this
    const { id, meta, spec, canary, runs } = service
    if (!isUsersService(spec)) return undefined
    const remedy =
      (what: string, work: Remedy, done?: Set<string>): Remedy =>
      async (control) => {
        cluster.log.add(`operator: ${what} ${spec.name}`)
        await work(control)
        done?.add(id)
      }
    const write =
      (next: ServiceSpec): Remedy =>
      (control) =>
        control.updateService(id, meta.version, next, false)
    // A job with a schedule never comes to rest, and one whose schedule a rollback has turned off never runs.
    const hasRun = runs?.recent.some(
      ({ number, state }) => state === 'complete' && number > (this.runNumbers.get(id) ?? 0),
    )
    if (hasRun || runs?.schedule === 'off') return remedy('remove', (control) => control.removeService(id))
    const correction = this.corrected.has(id) ? undefined : correctionOf(cluster, service)
    if (correction && cluster.versions.hasFailedChange(service) && !this.rolledBack.has(id))
      return remedy('roll back', (control) => rollBackIfAdmitted(control, service), this.rolledBack)
    if (correction) return remedy('correct', write(correction), this.corrected)
    if (waitsForVolumeInVain(cluster, service))
      return remedy('give up the volumes of', write(withLabels(withCopies(spec, 1), { [volumePolicyLabel]: 'fresh' })))
    // No figures decide about these.
    if (canary?.isWaiting && (!canarySettingsOf(spec)?.limits || slotCountOf(spec) === 0))
      return remedy('promote', (control) => control.promoteService(id))
    return undefined
  }
}

/** Another service may have taken a port of the version that worked, or a user may have removed its secret. */
async function rollBackIfAdmitted(control: Control, { id, meta, spec }: Service): Promise<void> {
  await control.updateService(id, meta.version, spec, true).catch((thrown: unknown) => {
    if (kindOf(thrown) !== 'invalid') throw thrown
  })
}

/** Whether a task waits for a node that is gone for good, or that has no room for it or fails its constraints. */
function waitsForVolumeInVain(cluster: SimCluster, { id, spec }: Service): boolean {
  if (spec.labels[volumePolicyLabel] === 'fresh') return false
  // The job of a `pre_start` has the volumes and the policy of its service.
  const ids = [id, ...cluster.services.flatMap((job) => (preStartOwnerOf(job) === id ? job.id : []))]
  const tasks = ids.flatMap((one) => cluster.leader?.store.view().tasksByService(one) ?? [])
  return tasks.some(({ status, desiredState }) => {
    const [, target] = /^waits for .* (?:to|on) (\S+): \S+ is down/.exec(status.err) ?? []
    if (cluster.hosts.some(({ name, lost }) => name === target && lost)) return desiredState <= TaskState.complete
    const [, holder, problem] = /\((\S+) holds its volume \S+ but (.*)/.exec(status.err) ?? []
    if (problem === undefined || desiredState > TaskState.complete) return false
    return (
      /^(was removed|cannot take it)/.test(problem) || cluster.hosts.some(({ name, lost }) => name === holder && lost)
    )
  })
}

/**
 * The spec that a sensible user gives a service that cannot run as it is: an image that works, dependencies that can be met,
 * and no more than there is room for. Undefined if nothing has to change. A paused update and a slot that was given up need a
 * user too, and so does a rollback for which another service waits.
 */
function correctionOf(cluster: SimCluster, service: Service): ServiceSpec | undefined {
  const { spec, updateStatus } = service
  const isJob = isJobMode(spec.mode)
  const works = (isJob ? ['once'] : ['app', 'stubborn', 'buggy']).includes(kindOfImage(spec.task))
  const { restart } = spec.task
  const givesUp = restart?.condition !== 'any' || restart.maxAttempts > 0
  const isAwaited = (other: Service): boolean =>
    hasActivity(other, 'held') && other.spec.before?.dependsOn.some((one) => one.service === spec.name) === true
  const holdsOthers = updateStatus?.state.startsWith('rollback') === true && cluster.services.some(isAwaited)
  const next = withRoom(cluster, withSoundStartOrder(cluster, spec))
  if (works && !givesUp && !holdsOthers && !hasActivity(service, 'failed') && deepEqual(next, spec)) return undefined
  const task = {
    ...next.task,
    forceUpdate: spec.task.forceUpdate + 1,
    ...(restart && !isJob && { restart: { ...restart, condition: 'any' as const, maxAttempts: 0 } }),
  }
  return withImage({ ...next, task }, isJob ? 'once:9' : 'app:9')
}

function withSoundStartOrder({ services }: SimCluster, spec: ServiceSpec): ServiceSpec {
  if (!spec.before) return spec
  const canBeMet = (name: string): boolean =>
    dependenciesOf[spec.name]?.includes(name) === true && services.some((one) => one.spec.name === name && !one.runs)
  const dependsOn = spec.before.dependsOn.filter(({ service }) => canBeMet(service))
  const preStart = spec.before.preStart.filter(({ command }) => command[0] === 'once')
  return { ...spec, before: { dependsOn, preStart } }
}

function withRoom(cluster: SimCluster, spec: ServiceSpec): ServiceSpec {
  const hosts = cluster.members.flatMap(({ name, lost }) => (lost ? [] : name))
  const { placement = anywhere, resources } = spec.task
  const lacksNode =
    cluster.hosts.some(({ lost, stranded }) => lost || stranded) ||
    placement.constraints.includes(impossibleConstraint) ||
    !hosts.some((name) => isInZoneOf(spec, name))
  const reserves = (resources?.reservations?.nanoCpus ?? 0) > 0
  const hasHostPort = spec.endpoint?.ports.some((port) => port.publishMode === 'host') === true
  const isHungry = reserves || hasHostPort
  // A constraint may leave a single node, and hosts have room for two hungry tasks. Three services may be hungry.
  const isBound = placement.constraints.length > 0
  // The two others may fill two hosts, and the scheduler moves no running task. A host's port is for one task only.
  const hasOneNode = isBound || (reserves && hasHostPort && hosts.length < 4)
  const replicasMax = Math.min(hasOneNode ? 1 : 2, Math.floor((2 * hosts.length) / 3))
  const replicas = autoscaleOf(spec)?.max ?? slotCountOf(spec) ?? 0
  const isTooBig = spec.mode.kind === 'replicated' && replicas > replicasMax && (isHungry || placement.maxReplicas > 0)
  if (isTooBig && autoscaleOf(spec)) return withoutDemands(spec)
  return {
    ...spec,
    ...(isTooBig && { mode: { kind: 'replicated', replicas: replicasMax } }),
    ...(isBound && (lacksNode || isHungry) && { task: { ...spec.task, placement: { ...placement, constraints: [] } } }),
  }
}

/** Repeats what an operator does until it succeeds, with the newest state each time. */
export async function ask(cluster: SimCluster, what: string, work: (control: Control) => Promise<void>): Promise<void> {
  let done = false
  let failure = ''
  const attempt = (): void => {
    const control = cluster.leader?.control
    const again = (thrown?: unknown): void => {
      failure = messageOf(thrown)
      cluster.clock.setTimer(1_000, attempt)
    }
    if (control) work(control).then(() => (done = true), again)
    else again()
  }
  attempt()
  await cluster.until(
    what,
    90_000,
    () => done,
    () => `: ${failure}`,
  )
}

export async function removeNode(control: Control, name: string): Promise<void> {
  const node = (await control.listNodes()).find(({ id }) => id === name)
  if (!node) return
  // It left before its promotion was complete.
  if (node.spec.role === 'manager') await control.updateNode(name, node.meta.version, { ...node.spec, role: 'worker' })
  await control.removeNode(name, true)
}

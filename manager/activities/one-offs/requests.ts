import { must } from '#base/assert.js'
import { conflict, invalid, notFound } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { volumePolicyLabel, volumePolicyOf } from '#model/data/volume-policy.js'
import type { ServiceId, TaskId } from '#model/ids.js'
import { nodeName } from '#model/node.js'
import type { Annotations } from '#model/object.js'
import {
  isOneOff,
  isOtherImage,
  oneOffDetachedLabel,
  oneOffServiceId,
  oneOffServiceLabel,
  oneOffSharesLabel,
  type OneOff,
  type OneOffRenewal,
  type OneOffRequest,
  type OneOffStart,
} from '#model/jobs/one-off.js'
import { EndpointMode, type Service, type ServiceSpec, type TaskSpec } from '#model/service.js'
import type { Task } from '#model/task.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import { withAskedImage } from './image.js'
import { awaitsSnapshot } from '../../stack-copies/rules/snapshot-waiters.js'
import { awaitMoment } from './moment.js'
import { chooseMounts } from './mounts.js'
import { withOverrides } from './overrides.js'
import { describeVersion } from './versions.js'
import { listSlotsWithDefaultVolumes } from '../../data/rules/slot-order.js'
import { boundVolumes, ownLocation } from '../../data/rules/volume-homes.js'
import { commandTask } from '../../orchestrator/start-order/pre-start.js'
import { newTask, type TaskFactory } from '../../orchestrator/task-factory.js'
import { checkOwns, resolveOwn } from '../../specs/access/refusal.js'
import { writeSpec, type Origin } from '../../specs/write-spec.js'
import type { WriteTx } from '../../store/store.js'

/** With the suffix, the job's name stays within the 63 characters of a service's. */
const namePrefixLengthMax = 50

/** Creates the job of a one-off and its only task, which waits in the state `ready`. */
export function createOneOff(tx: WriteTx, factory: TaskFactory, request: OneOffRequest, actor: Actor): OneOff {
  const owner = resolveOwn(tx, actor, 'service', request.ref)
  if (request.command.length === 0 && !request.overrides) throw invalid('a one-off needs a command')
  if (isOneOff(owner.spec))
    throw invalid(`${owner.spec.name} is a one-off itself: name the service that it is made from`)
  checkOptions(request)
  const version = withAskedImage(tx, owner, request, actor)
  const [serviceId, taskId] = [factory.ids.objectId() as ServiceId, factory.ids.objectId() as TaskId]
  const name = `${owner.spec.name.slice(0, namePrefixLengthMax).replace(/[-_]+$/, '')}_run-${serviceId.slice(0, 8)}`
  const identity = {
    id: taskId,
    annotations: { name, labels: {} },
    serviceAnnotations: annotationsFor(owner, request),
  }
  const whole = taskSpecFor(withOverrides(tx, version, request, actor), request)
  // A single replica may have its default volumes in another slot than the first.
  const [slot = 1] = listSlotsWithDefaultVolumes(tx, owner)
  const user = { ...identity, spec: whole, serviceId, slot, nodeId: '' as const }
  const { mounts, nodeId, warnings } = chooseMounts(tx, user, request.sharesVolumes)
  const spec: ServiceSpec = {
    name,
    // Its volumes are those of the service, so it gets no records of its own.
    labels: {
      [oneOffServiceLabel]: owner.id,
      [volumePolicyLabel]: 'fresh',
      ...(request.isDetached && { [oneOffDetachedLabel]: 'true' }),
    },
    task: onNode({ ...whole, ...(whole.container && { container: { ...whole.container, mounts } }) }, nodeId),
    mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 },
    networks: [],
    endpoint: { mode: EndpointMode.dnsrr, ports: [] },
  }
  const { service: job } = writeSpec(
    tx,
    { cause: 'one-off', id: serviceId, spec, owner: version },
    { actor, nowMs: factory.nowMs() },
  )
  tx.create('task', { ...newTask(factory, tx.list('cluster')[0], job, { slot }, TaskState.ready), ...identity })
  const ofVersion = version === owner ? describeVersion(tx, owner) : []
  return { serviceId, taskId, warnings: [...ofVersion, ...warnings] }
}

/** Keeps a one-off from expiring. With `start`, its prepared task starts, unless the answer says what it waits for. */
export function renewOneOff(
  tx: WriteTx,
  id: string,
  { start, takesSnapshot, skipsSnapshot }: OneOffRenewal,
  { actor, nowMs }: Origin,
): OneOffStart {
  const job = tx.get('service', id)
  if (!job || !isOneOff(job.spec)) throw notFound(`one-off ${id} not found: it was removed, or has expired`)
  checkOwns(tx, actor, 'service', job, id)
  // The loop takes any write for a sign of life.
  tx.update('service', { ...job })
  const [task] = tx.tasksByService(id)
  const owner = tx.get('service', must(oneOffServiceId(job.spec), 'it is a one-off'))
  // Files can be copied into the volumes of a task that has not started.
  if (owner && task?.desiredState === TaskState.ready && task.status.state === TaskState.ready)
    recordNewVolumes(tx, owner, task)
  if (!(start || takesSnapshot) || task?.desiredState === TaskState.complete) return {}
  if (task?.desiredState !== TaskState.ready || task.status.state !== TaskState.ready) {
    const state = task && task.desiredState < TaskState.shutdown ? taskStateName(task.status.state) : 'stopped'
    throw conflict(`cannot start ${job.spec.name}: its task is ${state}, not ready`)
  }
  // The newest version of the service may itself have no moment yet.
  const isOtherVersion = owner && !skipsSnapshot && (awaitsSnapshot(owner) || isOtherImage(owner.spec.task, task.spec))
  const answer = isOtherVersion ? awaitMoment(tx, job, owner, actor, nowMs) : {}
  if (start && answer.waitsFor === undefined) tx.update('task', { ...task, desiredState: TaskState.complete })
  return answer
}

function checkOptions({ env = [], isDetached, openStdin }: OneOffRequest): void {
  if (isDetached && openStdin) throw invalid('a detached command has no input: leave out --interactive or --detach')
  // The value may be a password.
  if (env.some((entry) => !/^[^=]+=/.test(entry) || entry.includes('\0')))
    throw invalid('invalid environment variable: use NAME=value, without null bytes')
}

/** Templates see the name and the labels of the service. Its settings, such as routes, do not apply. */
function annotationsFor({ id, spec }: Service, { sharesVolumes }: OneOffRequest): Annotations {
  const labels = Object.fromEntries(Object.entries(spec.labels).filter(([key]) => !key.startsWith('skep.')))
  return {
    name: spec.name,
    labels: { ...labels, [oneOffServiceLabel]: id, ...(sharesVolumes && { [oneOffSharesLabel]: 'true' }) },
  }
}

function taskSpecFor(spec: ServiceSpec, { command, tty, openStdin, env = [] }: OneOffRequest): TaskSpec {
  const hook = { command, image: '', env, user: '', dir: '', privileged: false, perReplica: false }
  const networks = spec.task.networks.length > 0 ? spec.task.networks : spec.networks
  const task = commandTask({ ...spec.task, networks }, hook)
  if (!task.container) throw invalid(`service ${spec.name} has no container to run a command in`)
  // Other containers would find it by the service's host name.
  return { ...task, container: { ...task.container, tty, openStdin, hostname: '' } }
}

function onNode(task: TaskSpec, nodeId: string | undefined): TaskSpec {
  if (nodeId === undefined) return task
  const { placement = { constraints: [], preferences: [], maxReplicas: 0, platforms: [] } } = task
  return { ...task, placement: { ...placement, constraints: [...placement.constraints, `node.id==${nodeId}`] } }
}

/** A one-off may be the first to fill a volume of its service, whose tasks then have to find the data. */
function recordNewVolumes(tx: WriteTx, owner: Service, task: Task): void {
  const node = tx.get('node', task.nodeId)
  if (!node || volumePolicyOf(owner.spec) === 'fresh') return
  for (const { name: volume } of boundVolumes(tx, owner, task)) {
    if (ownLocation(tx, owner, volume)) continue
    const id = volumeLocationId(volume, owner.spec.name)
    const location = {
      id,
      volume,
      serviceId: owner.id,
      serviceName: owner.spec.name,
      slot: task.slot,
      nodeId: node.id,
      nodeName: nodeName(node),
      kind: 'unchecked' as const,
    }
    const earlier = tx.get('volumeLocation', id)
    if (earlier) tx.update('volumeLocation', { ...location, meta: earlier.meta })
    else tx.create('volumeLocation', location)
  }
}

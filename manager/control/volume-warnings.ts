import { atLargestScale } from '#model/services/autoscale.js'
import { boundPathsOf } from '#model/data/bound-paths.js'
import { handsDownVolumes, isDefaultVolume } from '#model/data/default-volumes.js'
import { listBoundParts } from '#model/data/directory-move.js'
import { localVolumesOf, slotCountOf, volumeUserOf, type VolumeUser } from '#model/data/local-volumes.js'
import { dataOf } from '#model/data/task-data.js'
import { explainGap } from '#model/data/path-gap.js'
import { hasEnded } from '#model/data/volume-move.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import { Availability, nodeName, NodeState } from '#model/node.js'
import { isJobMode, UpdateOrder, type Service, type ServiceSpec } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { countSleepingSlots } from '#model/services/sleep.js'
import { replacedPathLabel } from '#model/stacks/project-paths.js'
import { stackLabel } from '#model/stacks/stack.js'
import { replicasShareData } from '#model/stacks/task-groups.js'
import { isPlaced } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { failureMessage } from '#model/monitoring/failure-message.js'
import { mention } from '#model/access/mention.js'
import { foreseeSlots } from '../data/rules/slot-order.js'
import { describeDirectory, directoryHomeOf } from '../data/rules/directory-homes.js'
import { homeProblem, waitForHome } from '../data/rules/home-advice.js'
import { movesConcerning } from '../data/rules/moving-volumes.js'
import { findLackingNode } from '../data/rules/path-holds.js'
import { warnOfRivals } from '../data/rules/rival-writers.js'
import { boundVolumes, ownLocation, VolumeHomes, type VolumeHome } from '../data/rules/volume-homes.js'
import { hasVolumeEach } from '../orchestrator/rules/stop-budget.js'
import type { ReadTx } from '../store/store.js'

/** Warnings look at the first slots of a service only. */
const slotsMax = 20

/**
 * Says where the service's latest change puts the data of its local volumes at risk. A risk that the previous spec had too
 * was named then.
 */
export function volumeHazardsOf(tx: ReadTx, service: Service): string[] {
  if (volumePolicyOf(service.spec) === 'fresh') return warnOfNewFreshPolicy(tx, service)
  return [
    ...warnOfSharedUse(tx, service),
    ...warnOfPlacement(tx, service),
    ...warnOfDirectories(tx, service),
    ...warnOfReplacedDirectories(tx, service),
    ...warnOfStrayJobs(tx, service),
  ]
}

/** The hazards, and a hint for replicas that may be a cluster. */
export function volumeRisksOf(tx: ReadTx, service: Service): string[] {
  return [...volumeHazardsOf(tx, service), ...(volumePolicyOf(service.spec) === 'fresh' ? [] : suggestCluster(service))]
}

/** Only the change that gives the service three replicas with a volume each hears this. Fewer can form no useful quorum. */
function suggestCluster({ spec, previousSpec }: Service): string[] {
  const mayBeCluster = (one: ServiceSpec): boolean =>
    hasVolumeEach(withoutDefaultVolumes(one)) && (slotCountOf(one) ?? 0) >= 3
  if (!mayBeCluster(spec) || clusterOf(spec) || (previousSpec && mayBeCluster(previousSpec))) return []
  return [
    `the replicas of ${spec.name} have a volume each. If they form a quorum, set x-cluster: true or --cluster true, which keeps them on separate hosts and stops one at a time`,
  ]
}

/** The replicas of any image with a `VOLUME` have these, so they are no sign of a cluster. */
function withoutDefaultVolumes(spec: ServiceSpec): ServiceSpec {
  const { container } = spec.task
  const mounts = container?.mounts.filter((mount) => !isDefaultVolume(spec.name, mount)) ?? []
  return container ? { ...spec, task: { ...spec.task, container: { ...container, mounts } } } : spec
}

function warnOfNewFreshPolicy(tx: ReadTx, service: Service): string[] {
  const { spec, previousSpec } = service
  if (!previousSpec || volumePolicyOf(previousSpec) === 'fresh') return []
  return localVolumesOf(volumeUserOf(service, 1)).flatMap(({ name, isPerSlot }) => {
    const record = ownLocation(tx, service, name)
    if (!record || record.kind === 'mounted') return []
    if (isPerSlot && (slotCountOf(spec) ?? 0) > 1)
      return `with the volume policy fresh, every replica of ${spec.name} may start on another node without its data. To give up only one volume, set --volume-policy stay and run "skep volume restore VOLUME --empty --node NODE"`
    return `with the volume policy fresh, new tasks of ${spec.name} may start without the data of the volume ${name}, which is on ${record.nodeName}. Set --volume-policy stay once they run where they should`
  })
}

/** Warns of volumes that two tasks of the service may have open at once. */
function warnOfSharedUse(tx: ReadTx, service: Service): string[] {
  const known = service.previousSpec && findSharedUses(tx, { ...service, spec: service.previousSpec })
  return [...findSharedUses(tx, service)].flatMap(([cause, warning]) => (known?.has(cause) ? [] : warning))
}

/** The warnings by their causes, which stay the same when the number of replicas changes. */
function findSharedUses(tx: ReadTx, service: Service): Map<string, string> {
  const { spec } = service
  const replicas = slotCountOf(atLargestScale(spec)) ?? 0
  const order = findStartFirst(spec)
  const warnings = new Map<string, string>()
  for (const { name, isPerSlot, readOnly } of localVolumesOf(volumeUserOf(service, 1))) {
    if (ownLocation(tx, service, name)?.kind === 'mounted') continue
    const isShared = replicas > 1 && !isPerSlot
    if (isShared && replicasShareData(atLargestScale(spec))) continue
    if (isShared)
      warnings.set(
        `replicas ${name}`,
        `the ${replicas} replicas of ${spec.name} use the local volume ${name}, which is not shared between nodes. Replicas on different nodes see different data, and replicas on one node open the same files. For files that all need, such as uploads, use one replica, an NFS volume or object storage. For data of each replica's own, put {{.Task.Slot}} into its name. For a cache, set --volume-policy fresh`,
      )
    // Replicas that share the volume have it open together in any order.
    else if (order && !readOnly)
      warnings.set(
        `${order} ${name}`,
        `with start-first, two tasks of ${spec.name} will have the volume ${name} open at the same time. If it contains a database, use --${order}-order stop-first`,
      )
  }
  return warnings
}

/** The members of a cluster and tasks with default volumes stop first, whatever the order says. */
function findStartFirst(spec: ServiceSpec): 'update' | 'rollback' | undefined {
  if (clusterOf(spec) || handsDownVolumes(spec)) return undefined
  return (['update', 'rollback'] as const).find((kind) => spec[kind]?.order === UpdateOrder.startFirst)
}

/** Warns of tasks that stay on a drained node with their volume, and of those that start without it. */
function warnOfPlacement(tx: ReadTx, service: Service): string[] {
  const { spec } = service
  const homes = new VolumeHomes(tx)
  const tasks = firstTasks(tx, service)
  const stays = tasks.flatMap((task) => describeStay(task, homes.of(task)))
  const leftBehind = uniqueVolumes(tasks.flatMap((task) => homes.leftBehindBy(task))).map(
    ({ volume, nodeName: holder }) =>
      `${spec.name} starts without the data of the volume ${volume}, which is on ${holder}. Its constraints exclude that node: change them, or move the volume`,
  )
  return [...stays, ...leftBehind]
}

/** Warns of a task that will start away from its directory, or have it open together with its successor. */
function warnOfDirectories(tx: ReadTx, service: Service): string[] {
  const { spec, previousSpec, previousSpecVersion = 0 } = service
  const { name } = spec
  return firstTasks(tx, service).flatMap((task) => {
    const home = directoryHomeOf(tx, task)
    if (!home) return []
    const node = tx.get('node', home.nodeId)
    const isUsable = node?.spec.availability === Availability.active && node.status.state !== NodeState.down
    const isAllowed = new VolumeHomes(tx).allows(task, home.nodeId)
    const lacking = isUsable && isAllowed ? undefined : findLackingNode(tx, task, home.nodeId)
    if (lacking?.gap.cause === 'elsewhere' && (isAllowed || tx.tasksBySlot(service.id, task.slot).some(isPlaced)))
      return `new tasks of ${name} go to no other node: ${explainGap(name, nodeName(lacking.node), lacking.gap).join('. ')}`
    if (!home.isRequired && !(isUsable && isAllowed))
      return `new tasks of ${name} start without the data in ${describeDirectory(home)} on ${home.nodeName}, which cannot take them. With --volume-policy stay they wait for that node`
    // A directory is known only once a task has written there.
    const wasSaid = previousSpec?.update?.order === UpdateOrder.startFirst && home.meta.version < previousSpecVersion
    if (findStartFirst(spec) !== 'update' || wasSaid) return []
    return `with start-first, two tasks of ${name} will have ${describeDirectory(home)} open at the same time. If it contains a database, use --update-order stop-first`
  })
}

/** Warns of a new bind of a directory whose data has gone into a volume, as when a removed stack is deployed again. */
export function warnOfReplacedDirectories(tx: ReadTx, service: Service): string[] {
  const { spec, previousSpec } = service
  const user = volumeUserOf(service, 1)
  if (boundPathsOf(user).length === 0) return []
  const binds = (one: ServiceSpec | undefined, directory: string): boolean =>
    one !== undefined && listBoundParts(one.task, directory).length > 0
  return tx
    .list('directoryLocation')
    .filter(({ role, source }) => role === 'replaced' && binds(spec, source) && !binds(previousSpec, source))
    .filter(({ nodeId }) => new VolumeHomes(tx).allows(user, nodeId))
    .map(
      ({ source, nodeName: holder }) =>
        `${spec.name} binds ${source}, which has had no writes on ${holder} since it was turned into a volume. Mount that volume instead: it has the label ${replacedPathLabel}`,
    )
}

function warnOfStrayJobs(tx: ReadTx, service: Service): string[] {
  const { spec } = service
  // The job gets a node that suits its whole group.
  if (replicasShareData(spec) && stackLabel in spec.labels) return []
  return boundVolumes(tx, service, volumeUserOf(service, 1)).flatMap(({ name }) => {
    const job = ownLocation(tx, service, name) ? undefined : findStrayJob(tx, name, spec)
    if (!job) return []
    return `the ${mention.job(job.spec.name)} may fill the volume ${name} on a different node than ${spec.name}. Give the job the same constraints`
  })
}

/** A job with this volume that lacks a constraint of the service, and has no node yet. It may be placed first. */
function findStrayJob(tx: ReadTx, volume: string, { mode, task }: ServiceSpec): Service | undefined {
  const constraints = task.placement?.constraints ?? []
  if (mode.kind !== 'replicated' || constraints.length === 0) return undefined
  return tx.list('service').find((job) => {
    if (!isJobMode(job.spec.mode) && !job.runs) return false
    if (constraints.every((constraint) => job.spec.task.placement?.constraints.includes(constraint))) return false
    if (!localVolumesOf(volumeUserOf(job, 1)).some(({ name }) => name === volume)) return false
    const tasks = tx.tasksByService(job.id)
    // In the deployment that creates it, a job has no tasks yet.
    if (tasks.length === 0) return !job.runs
    return tasks.some(({ nodeId, desiredState }) => nodeId === '' && desiredState <= TaskState.complete)
  })
}

/** Says which tasks of the service wait for the node with their volume, and what can be done. */
export function volumeWaitsOf(tx: ReadTx, service: Service): string[] {
  return [...warnOfRivals(tx, service), ...describeWaits(tx, firstTasks(tx, service))]
}

/** Says which tasks wait for this node or stay on it because it holds their volumes. The node may have been removed. */
export function waitsForVolumesOn(tx: ReadTx, nodeId: string): string[] {
  const records = tx.list('volumeLocation').filter((record) => record.nodeId === nodeId)
  const tasks = tx.tasksByNode(nodeId).filter((task) => dataOf(task).length > 0)
  const slots = new Map(
    [...records, ...tasks].map(({ serviceId, slot }) => [`${serviceId} ${slot}`, { serviceId, slot }]),
  )
  const users = [...slots.values()].flatMap(({ serviceId, slot }) => {
    const service = tx.get('service', serviceId)
    if (!service) return []
    const isNeeded = slot <= countSleepingSlots(service.spec) || wantedSlots(tx.tasksBySlot(serviceId, slot)).length > 0
    return isNeeded ? volumeUserOf(service, slot) : []
  })
  return describeWaits(tx, users, nodeId)
}

function describeWaits(tx: ReadTx, tasks: readonly VolumeUser[], onlyNodeId?: string): string[] {
  const volumeHomes = new VolumeHomes(tx)
  return tasks.flatMap((task) => {
    const homes = volumeHomes.requiredBy(task)
    const [home] = homes
    if (!home || home.nodeId !== (onlyNodeId ?? home.nodeId)) return []
    const moves = movesConcerning(tx, task).filter(({ sourceId }) => sourceId === home.nodeId)
    // The task goes along with its volume.
    if (!moves.every(hasEnded)) return []
    if (onlyNodeId !== undefined && homes.some((one) => one.outlastsDrain)) return describeStay(task, homes)
    const problem =
      homeProblem(tx, homes, tx.get('node', home.nodeId), task) ??
      (volumeHomes.allows(task, home.nodeId)
        ? undefined
        : waitForHome(tx, task, home, 'does not meet its constraints', 'Change the service or that node'))
    return problem === undefined
      ? []
      : `new tasks of ${task.serviceAnnotations.name}.${task.slot} wait: ${failureMessage(problem)}`
  })
}

/** Says that a task goes on running on a drained node, because the move of its volume broke off. */
function describeStay({ serviceAnnotations, slot }: VolumeUser, homes: readonly VolumeHome[]): string[] {
  const home = homes.find(({ outlastsDrain, moveError }) => outlastsDrain && moveError !== undefined)
  if (!home) return []
  return [
    `${serviceAnnotations.name}.${slot} stays on the drained node ${home.nodeName}, because its volume ${home.volume} did not move: ${home.moveError}. Run "skep volume move ${home.volume} NODE" before you turn ${home.nodeName} off`,
  ]
}

/** The slots that the service has, and those that it is about to fill or fills when it wakes. */
function firstTasks(tx: ReadTx, service: Service): VolumeUser[] {
  const count = Math.min(slotsMax, slotCountOf(service.spec) || countSleepingSlots(service.spec))
  const taken = new Set(wantedSlots(tx.tasksByService(service.id)))
  return foreseeSlots(tx, service, taken, count).map((slot) => volumeUserOf(service, slot))
}

function wantedSlots(tasks: readonly { slot: number; desiredState: TaskState }[]): number[] {
  return tasks.filter(({ desiredState }) => desiredState <= TaskState.running).map(({ slot }) => slot)
}

function uniqueVolumes<T extends { volume: string }>(items: readonly T[]): T[] {
  return [...new Map(items.map((item) => [item.volume, item])).values()]
}

import { listSome } from '#base/list-some.js'
import { boundPathOfMount, boundPathsOf } from '#model/data/bound-paths.js'
import { directoryLocationPrefix } from '#model/data/directory-location.js'
import {
  isWithin,
  listBoundParts,
  partOfMount,
  partWithin,
  withVolumeForDirectory,
} from '#model/data/directory-move.js'
import { slotCountOf, volumeUserOf } from '#model/data/local-volumes.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { hasEnded, type VolumeMove } from '#model/data/volume-move.js'
import { isHelperJob } from '#model/jobs/helper-job.js'
import { nodeName, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { replacedPathLabel } from '#model/stacks/project-paths.js'
import { stackLabel } from '#model/stacks/stack.js'
import { replicasShareData } from '#model/stacks/task-groups.js'
import { isPlaced, isWanted } from '#model/task.js'
import { matchesPlacement } from '../../orchestrator/rules/placement.js'
import { replaceTaskSpecs } from '../../specs/rules/replace-task-specs.js'
import type { Subject } from '../../stacks/rules/operations/activities.js'
import { explainRefusal } from '../../stacks/rules/operations/turns.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { putDirectoryRecord } from '../locations/directory-recorder.js'
import { directoryHomeOf } from '../rules/directory-homes.js'
import { movesConcerning } from '../rules/moving-volumes.js'
import { lastStarted } from '../rules/volume-homes.js'

/* Checks and records the move that turns a directory of a node into a volume. */

export interface DirectoryMove {
  directory: string
  volume: string
  node: Node
  /** A stored move that is checked again, and so is not in its own way. */
  id?: string
}

/** Undefined for the move of a volume, and if the node is gone. */
export function directoryMoveOf(
  tx: ReadTx,
  { id, directory, volumes, sourceId }: VolumeMove,
): DirectoryMove | undefined {
  const node = tx.get('node', sourceId)
  return directory === undefined || !node ? undefined : { id, directory, volume: volumes[0] ?? '', node }
}

/** The services that bind the directory or a path in it. A service whose own directory is on another node is left out. */
function listDirectoryUsers(tx: ReadTx, { directory, node }: DirectoryMove): Service[] {
  return tx.list('service').filter((service) => {
    const tasks = tx.tasksByService(service.id).filter(({ spec }) => listBoundParts(spec, directory).length > 0)
    if (tasks.some((task) => isPlaced(task) && task.nodeId === node.id)) return true
    if (listBoundParts(service.spec.task, directory).length === 0) return false
    const home = directoryHomeOf(tx, volumeUserOf(service, 1))
    if (home) return home.nodeId === node.id
    // A job works on the data of others, wherever it has run last.
    const last = service.spec.mode.kind === 'replicated' && !service.runs ? lastStarted(tasks) : undefined
    return last ? last.nodeId === node.id : matchesPlacement(service.spec.task.placement, node)
  })
}

export function listUserNames(tx: ReadTx, move: DirectoryMove): string[] {
  return listDirectoryUsers(tx, move)
    .flatMap(({ spec }) => (isHelperJob(spec) ? [] : spec.name))
    .sort()
}

/** Lists the paths that the node has to find in the directory, and the labels of the new volume. */
export function describeNewVolume(
  tx: ReadTx,
  move: DirectoryMove,
): { parts: string[]; labels: Record<string, string> } {
  const users = listDirectoryUsers(tx, move)
  const parts = new Set(users.flatMap(({ spec }) => listBoundParts(spec.task, move.directory)))
  const [stack, other] = new Set(users.flatMap(({ spec }) => spec.labels[stackLabel] ?? []))
  return {
    parts: [...parts].filter((part) => part !== ''),
    labels: {
      [replacedPathLabel]: move.directory,
      ...(stack !== undefined && other === undefined && { [stackLabel]: stack }),
    },
  }
}

/** Explains why the directory cannot become this volume, with the remedy. Undefined if it can. */
export function findDirectoryProblem(tx: ReadTx, move: DirectoryMove): string | undefined {
  const { volume, node } = move
  const name = nodeName(node)
  const users = listDirectoryUsers(tx, move)
  if (users.length === 0) return `no service binds it on ${name}. Take its path from "skep volume copies"`
  const refusal = explainRefusal(tx, 'move', subjectOf(tx, move, users))
  if (refusal !== undefined) return refusal
  const isMounted = ({ spec }: Service): boolean =>
    spec.task.container?.mounts.some(({ source }) => source === volume) ?? false
  if (tx.list('service').some(isMounted) || tx.byIdPrefix('volumeLocation', volumeLocationId(volume), 1).length > 0)
    return `the swarm has a volume ${volume} already. Choose another name`
  const { labels } = describeNewVolume(tx, move)
  return users.flatMap((service) => findUserProblem(tx, service, move, labels[stackLabel]) ?? [])[0]
}

/** The services' other volumes count too, because their move would take the tasks away from the directory. */
function subjectOf(tx: ReadTx, { id, directory, volume, node }: DirectoryMove, users: readonly Service[]): Subject {
  const overlaps = (other: string): boolean => isWithin(other, directory) || isWithin(directory, other)
  const moves = [
    ...users.flatMap((service) => movesConcerning(tx, volumeUserOf(service, 1))),
    ...tx.movesOfVolume(volume),
    ...tx.list('volumeMove').filter((one) => one.directory !== undefined && overlaps(one.directory)),
  ].filter((one) => one.id !== id && !hasEnded(one))
  return { stack: users[0]?.spec.labels[stackLabel] ?? '', data: [directory, volume], nodeId: node.id, moves }
}

function findUserProblem(tx: ReadTx, service: Service, move: DirectoryMove, owner?: string): string | undefined {
  const { spec, confinement } = service
  const mounts = (spec.task.container?.mounts ?? []).filter((mount) => partOfMount(move.directory, mount) !== undefined)
  if (mounts.some((mount) => boundPathOfMount(mount)?.includes('{{')))
    return `${spec.name} binds a path in it by a template. Write that path out first`
  const slotCount = slotCountOf(spec)
  if (slotCount === undefined)
    return `${spec.name} is global, so it would get an empty volume on other nodes. Remove its mount first`
  const isConstrained =
    Boolean(spec.task.placement?.constraints.length) &&
    tx.list('node').every((node) => node.id === move.node.id || !matchesPlacement(spec.task.placement, node))
  if (slotCount > 1 && !isConstrained && !replicasShareData(spec))
    return `${spec.name} has ${slotCount} replicas, which would get empty volumes on other nodes. Scale it to 1, or constrain it to ${nodeName(move.node)}`
  if (tx.tasksByService(service.id).some((task) => isWanted(task) && isPlaced(task) && task.nodeId !== move.node.id))
    return `${spec.name} also runs on another node, with the directory of that node. Scale it to 1 first`
  if (!confinement) return undefined
  if (owner !== confinement.stack)
    return `a deployer's stack, ${confinement.stack}, shares it with another, and may mount only its own volumes. Remove the mount from one of them first`
  if (!move.volume.startsWith(`${owner}_`))
    return `the deployers of ${owner} may mount only volumes whose names begin with ${owner}_. Choose such a name`
  return undefined
}

/** Names the services that bind a parent of the directory, and so go on seeing the old files. */
export function warnOfParentBinds(tx: ReadTx, { directory, node }: Omit<DirectoryMove, 'volume'>): string[] {
  const bindsParent = (service: Service): boolean =>
    boundPathsOf(volumeUserOf(service, 1)).some(({ path }) => Boolean(partWithin(path, directory)))
  const names = tx
    .list('service')
    .filter((service) => bindsParent(service) && matchesPlacement(service.spec.task.placement, node))
    .map(({ spec }) => spec.name)
  if (names.length === 0) return []
  return [`a parent of ${directory} stays bound by ${listSome(names)}, where it will show the old files`]
}

/**
 * The one transaction after which the volume counts. It starts no update: the tasks have stopped, and their successors get
 * the volume at once. Through an update, one might start on the directory again.
 */
export function switchToVolume(tx: WriteTx, move: DirectoryMove): void {
  const { directory, volume, node } = move
  const place = { nodeId: node.id, nodeName: nodeName(node) }
  const mark = { ...place, source: directory, target: '', serviceName: '', role: 'replaced' as const }
  putDirectoryRecord(tx, { ...mark, id: directoryLocationPrefix(directory, '') + node.id })
  for (const service of listDirectoryUsers(tx, move)) {
    const { id: serviceId, spec } = service
    replaceTaskSpecs(tx, service, (task) => withVolumeForDirectory(task, spec.labels, move))
    if (isHelperJob(spec)) continue
    const id = volumeLocationId(volume, spec.name)
    const slot = tx.tasksByService(serviceId).find(isWanted)?.slot ?? 1
    tx.create('volumeLocation', { ...place, kind: 'local', id, volume, serviceId, serviceName: spec.name, slot })
    const targets = boundPathsOf(volumeUserOf(service, 1)).flatMap(({ path, target }) =>
      partWithin(directory, path) === undefined ? [] : target,
    )
    for (const record of tx.list('directoryLocation'))
      if (record.serviceName === spec.name && targets.includes(record.target)) tx.remove('directoryLocation', record.id)
  }
}

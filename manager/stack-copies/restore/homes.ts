/* Where a stack's data is at present, and who else uses it. */
import type { ServiceSlot } from '#model/backups/stack-restore.js'
import { boundPathsOf } from '#model/data/bound-paths.js'
import { isWithin } from '#model/data/directory-move.js'
import { localVolumesOf, type VolumeUser } from '#model/data/local-volumes.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { stackLabel } from '#model/stacks/stack.js'
import { isPlaced } from '#model/task.js'
import { directoryRecordsOf } from '../../data/rules/directory-homes.js'
import type { ReadTx } from '../../store/store.js'

export interface Home {
  nodeId: string
  nodeName: string
  serviceName: string
}

/** No volume has a slash in its name. */
export const isPath = (name: string): boolean => name.startsWith('/')

export function overlap(some: readonly string[], others: readonly string[]): boolean {
  return some.some((one) => others.some((other) => isWithin(one, other) || isWithin(other, one)))
}

function listHomes(tx: ReadTx, name: string): (Home & { slot?: number })[] {
  const directories = directoryRecordsOf(tx, name).filter(({ role }) => role === 'home')
  const volumes = isPath(name) ? [] : tx.byIdPrefix('volumeLocation', volumeLocationId(name), Infinity)
  return [...volumes.filter(({ kind }) => kind !== 'mounted'), ...directories]
}

/** The node on which the users have this volume or directory. A service of the stack may have been renamed since. */
export function findHome(tx: ReadTx, stack: string, name: string, users: readonly ServiceSlot[]): Home | undefined {
  const homes = listHomes(tx, name)
  const own = homes.filter(({ serviceName }) => users.some(({ service }) => service === serviceName))
  const isPresent = ({ serviceName }: Home): boolean =>
    tx.byName('service', serviceName)?.spec.labels[stackLabel] === stack
  return own.find(isPresent) ?? homes.find(isPresent) ?? own[0]
}

/** The present home of data that has left all of these nodes. */
export function findNewHome(
  tx: ReadTx,
  stack: string,
  name: string,
  users: readonly ServiceSlot[],
  nodeIds: readonly string[],
): Home | undefined {
  const home = findHome(tx, stack, name, users)
  const hasStayed = listHomes(tx, name).some(
    (one) => one.serviceName === home?.serviceName && nodeIds.includes(one.nodeId),
  )
  return hasStayed ? undefined : home
}

/** The services outside the stack that have some of the data on the node. */
export function listOtherUsers(tx: ReadTx, stack: string, nodeId: string, names: readonly string[]) {
  // A mount of a directory further up sees the new data, as that of a monitoring agent does.
  const uses = (task: VolumeUser): boolean =>
    localVolumesOf(task).some(({ name }) => names.includes(name)) ||
    boundPathsOf(task).some(({ path }) => names.some((name) => isWithin(name, path)))
  const running = tx
    .tasksByNode(nodeId)
    .filter((task) => isPlaced(task) && uses(task))
    .map(({ serviceAnnotations }) => serviceAnnotations.name)
  const recorded = names.flatMap((name) => listHomes(tx, name)).filter((home) => home.nodeId === nodeId)
  return [...new Set([...running, ...recorded.map(({ serviceName }) => serviceName)])]
    .flatMap((name) => tx.byName('service', name) ?? [])
    .filter(({ spec }) => spec.labels[stackLabel] !== stack)
}

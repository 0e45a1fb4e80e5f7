import { listSome } from '#base/list-some.js'
import type { WrittenService } from '#model/control.js'
import { withScaledReplicas } from '#model/services/autoscale.js'
import { needsExistingVolume } from '#model/data/external-volumes.js'
import { localVolumeMounts, localVolumesOf, slotCountOf, volumeUserOf } from '#model/data/local-volumes.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { hasEnded } from '#model/data/volume-move.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import { listShippedVolumes } from '#model/images/shipped-volume.js'
import { Availability, nodeName, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { limited } from '#model/settings/warnings.js'
import { isPlaced } from '#model/task.js'
import type { ChangeDeps } from './deps.js'
import { findOutsideWriters } from './outside-writers.js'
import { findPresentVolumes, nodesMax, slotsMax, type PresentVolume, type VolumesByNode } from './present-volumes.js'
import { foreseeSlots } from '../data/rules/slot-order.js'
import { hasVanished } from '../data/rules/vanished-volumes.js'
import { VolumeHomes } from '../data/rules/volume-homes.js'
import { isWellFormed } from '../specs/admit.js'
import { isAboutToBeAdopted } from '../specs/defaults/adopt-volumes.js'
import type { ReadTx } from '../store/store.js'

type WantedService = Pick<Service, 'id' | 'spec'>

/** A volume that a task is about to mount. */
interface Use {
  service: WantedService
  volume: string
  /** The nodes that may get the task. */
  nodes: Node[]
  /** Whether the swarm knows the volume, and leads the task to it. */
  hasHome: boolean
  isExternal: boolean
}

const namedNodesMax = 5
const namedVolumesMax = 10

export interface VolumeSurvey {
  /** The volumes of the new services that nodes have already. */
  presentVolumes: readonly PresentVolume[]
  /** The names of the services with a volume that will start empty. */
  startingEmpty: readonly string[]
  /** A sentence for each external volume that a node for its task lacks. That node would hold the task back. */
  missingVolumes: readonly string[]
  /** The names of the volumes that no node has ever had. The notices are about these. */
  newVolumes: readonly string[]
  /**
   * The remarks on unknown volumes and on those that were removed with their services. The swarm forgets the latter within a
   * minute, so such a warning may become a notice while somebody reads it.
   */
  passingRemarks: readonly string[]
  /** Warnings and notices about empty volumes and other writers, by service name. */
  remarks: ReadonlyMap<string, Pick<WrittenService, 'warnings' | 'notices'>>
}

export const emptySurvey: VolumeSurvey = {
  presentVolumes: [],
  startingEmpty: [],
  missingVolumes: [],
  newVolumes: [],
  passingRemarks: [],
  remarks: new Map(),
}

/**
 * Asks the nodes about the services' data. Call it before the services are written, whose tasks then create their volumes.
 * With `replacesWriters`, the client stops the data's present writers by itself. It fills the volumes in `filled` first.
 */
export async function surveyVolumes(
  deps: ChangeDeps,
  services: readonly WantedService[],
  replacesWriters = false,
  filled: readonly string[] = [],
): Promise<VolumeSurvey> {
  const [survey, ofWriters] = await Promise.all([
    findEmptyVolumes(deps, services, filled),
    findOutsideWriters(deps, replacesWriters ? [] : services),
  ])
  const remarks = new Map(survey.remarks)
  for (const [name, found] of ofWriters) {
    const { warnings = [], notices = [] } = remarks.get(name) ?? {}
    remarks.set(name, { warnings: [...warnings, ...found], notices })
  }
  return { ...survey, remarks }
}

async function findEmptyVolumes(
  deps: ChangeDeps,
  services: readonly WantedService[],
  filled: readonly string[],
): Promise<VolumeSurvey> {
  // The admission, which comes later, says what is wrong.
  const wanted = services.filter(({ spec }) => localVolumeMounts(spec.task).length > 0 && isWellFormed(spec))
  if (wanted.length === 0) return emptySurvey
  const view = deps.store.view()
  const uses = wanted
    .flatMap(({ id, spec }) => findUses(view, { id, spec: withScaledReplicas(spec) }))
    .filter(({ volume }) => !filled.includes(volume))
  // Data on a node that the task cannot go to is worth a mention.
  const allNodes = view.count('node') <= nodesMax ? view.list('node') : undefined
  const searches = uses.map(({ volume, nodes, hasHome }) => ({
    names: [volume],
    nodes: hasHome ? nodes : (allNodes ?? (nodes.length <= nodesMax ? nodes : [])),
  }))
  const created = wanted.filter(({ id }) => !view.get('service', id))
  const { present, found } = await findPresentVolumes(deps, created, searches)
  const unsettled = uses
    .filter(({ service, volume }) => !present.some((one) => one.serviceId === service.id && one.volume === volume))
    .filter((use) => !(getsShippedFiles(use) && isNewVolume(view, use, found)))
  const fresh = new Set(unsettled.filter((use) => isNewVolume(view, use, found)))
  const remarks = new Map(
    wanted.map(({ id, spec }) => {
      const own = unsettled.filter(({ service }) => service.id === id)
      const describe = (some: Use[]): string[] =>
        limited(
          some.flatMap((use) => describeUse(view, use, found) ?? []),
          `volumes of ${spec.name} start empty`,
        )
      const [warnings, notices] = [own.filter((use) => !fresh.has(use)), own.filter((use) => fresh.has(use))]
      return [spec.name, { warnings: describe(warnings), notices: describe(notices) }]
    }),
  )
  const startingEmpty = unsettled.flatMap((use) => (describeUse(view, use, found) ? use.service.spec.name : []))
  const newVolumes = [...new Set([...fresh].map(({ volume }) => volume))]
  const passingRemarks = unsettled
    .filter((use) => isUnknown(view, use, found) || isRemovedVolume(view, use) || isOwnOnEachNode(use))
    .flatMap((use) => describeUse(view, use, found) ?? [])
  const missingVolumes = unsettled.flatMap((use) => describeMissing(view, use, found) ?? [])
  return { presentVolumes: present, startingEmpty, missingVolumes, newVolumes, passingRemarks, remarks }
}

/** Replaces the notices, which come for each volume and each service that mounts it, with one note. */
export function summarizeNewVolumes({
  newVolumes,
  remarks,
}: VolumeSurvey): Pick<VolumeSurvey, 'remarks'> & { notes: string[] } {
  return {
    remarks: new Map([...remarks].map(([name, { warnings = [] }]) => [name, { warnings }])),
    notes: newVolumes.length === 0 ? [] : [`new volumes start empty: ${listSome(newVolumes, namedVolumesMax)}`],
  }
}

/** Leaves out the volumes that the service's tasks have already. */
function findUses(view: ReadTx, service: WantedService): Use[] {
  const placed = view.tasksByService(service.id).filter(isPlaced)
  const seen = new Set(placed.flatMap((task) => localVolumesOf(task).map(({ name }) => name)))
  const count = Math.min(slotsMax, slotCountOf(service.spec) ?? 1)
  const slots = foreseeSlots(view, service, new Set(placed.map(({ slot }) => slot)), count)
  const volumeHomes = new VolumeHomes(view, service)
  const uses: Use[] = []
  let allowed: Node[] | undefined
  for (const slot of slots) {
    const task = volumeUserOf(service, slot)
    const homes = volumeHomes.of(task)
    for (const { name: volume } of localVolumesOf(task)) {
      const home = homes.find((one) => one.volume === volume)
      const isOnItsWay =
        isAboutToBeAdopted(view, volume) || home?.restore !== undefined || !view.movesOfVolume(volume).every(hasEnded)
      if (isOnItsWay || (seen.has(volume) && !(home && hasVanished(view, home.nodeId, volume)))) continue
      seen.add(volume)
      const nodeId = (home ?? homes[0])?.nodeId
      allowed ??= view.list('node').filter(({ id }) => volumeHomes.allows(task, id))
      const nodes = allowed.filter(({ id }) => id === (nodeId ?? id))
      // Otherwise the task waits for a node, which other warnings say.
      if (nodes.length === 0 && nodeId !== undefined) continue
      uses.push({ service, volume, nodes, hasHome: home !== undefined, isExternal: needsExistingVolume(task, volume) })
    }
  }
  return uses
}

function getsShippedFiles({ service, volume }: Use): boolean {
  return listShippedVolumes(service.spec.task).some(({ source }) => source === volume)
}

/** Whether no data can be missing: the swarm has no record of the volume, and each node for the task says that it has none. */
function isNewVolume(view: ReadTx, use: Use, found: VolumesByNode): boolean {
  return isUnknown(view, use, found) && use.nodes.every((node) => found.has(node))
}

/** Whether neither the swarm nor a node that has answered knows of the volume. */
function isUnknown(view: ReadTx, { volume, nodes, hasHome }: Use, found: VolumesByNode): boolean {
  return (
    !hasHome &&
    !nodes.some((node) => hasVanished(view, node.id, volume)) &&
    ![...found.values()].some((names) => names.has(volume))
  )
}

/** A global service has a volume of that name on each node, so one that another node has is not the missing data. */
const isOwnOnEachNode = ({ service, hasHome }: Use): boolean => service.spec.mode.kind === 'global' && !hasHome

/** Whether only removed services have a record of the volume, and its node has not lost it by itself. */
function isRemovedVolume(view: ReadTx, { volume, nodes, hasHome }: Use): boolean {
  const records = view.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
  return (
    hasHome &&
    records.every(({ serviceId }) => !view.get('service', serviceId)) &&
    !nodes.some(({ id }) => hasVanished(view, id, volume))
  )
}

function describeUse(view: ReadTx, use: Use, found: VolumesByNode): string | undefined {
  const { service, volume, nodes, hasHome } = use
  const subject = `the volume ${volume} of ${service.spec.name}`
  const copies = `"skep volume copies ${volume}" lists its copies`
  const vanishedOn = nodes.filter(({ id }) => hasVanished(view, id, volume))
  const unasked = nodes.filter((node) => !found.has(node))
  const holders = [...found].flatMap(([node, names]) => (names.has(volume) ? node : []))
  const lacking = nodes.filter((node) => found.has(node) && !holders.includes(node))
  if (vanishedOn.length > 0) {
    const result = volumePolicyOf(service.spec) === 'fresh' ? 'it starts empty' : 'its task waits'
    return `${subject} has vanished from ${listNodes(vanishedOn)}, so ${result}: ${copies}`
  }
  if (hasHome)
    return lacking.length > 0
      ? `${subject} starts empty, because ${listNodes(lacking)} does not have it: ${copies}`
      : undefined
  // Not even the leader's own node has answered, so nothing is known.
  if (found.size === 0 && view.count('node') <= nodesMax) return undefined
  if (holders.length === 0)
    return `${subject} starts empty. If it should have data, check ${unasked.length > 0 ? `${listNodes(unasked)}, where it was not looked for` : 'its name'}`
  if (lacking.length === 0) return undefined
  const where = lacking.length === nodes.length ? '' : ` if its task goes to ${listNodes(lacking)}`
  return `${subject} starts empty${where}, though there is one of that name on ${listNodes(holders)}: to use that data, constrain the service to its node`
}

/** A volume that has vanished has a remedy of its own. */
function describeMissing(view: ReadTx, use: Use, found: VolumesByNode): string | undefined {
  const { service, volume, nodes, isExternal } = use
  const lacking = nodes.filter(
    (node) =>
      found.get(node)?.has(volume) === false &&
      node.spec.availability === Availability.active &&
      !hasVanished(view, node.id, volume),
  )
  if (!isExternal || lacking.length === 0) return undefined
  const holders = [...found].flatMap(([node, names]) => (names.has(volume) ? node : []))
  const create = `"skep volume create ${volume}" there`
  const remedy =
    holders.length === 0
      ? `Check its name, or run ${create}`
      : `Run ${create}, or constrain the service to ${listNodes(holders)}`
  return `the external volume ${volume} of ${service.spec.name} is missing on ${listNodes(lacking)}. ${remedy}`
}

function listNodes(nodes: readonly Node[]): string {
  return nodes.length > namedNodesMax ? `${nodes.length} nodes` : nodes.map(nodeName).sort().join(', ')
}

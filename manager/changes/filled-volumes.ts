/*
 * A client may copy files into a new volume before it deploys. The plan tells it the node, and the deployment ties the volume's
 * tasks to that node.
 */
import { localVolumesOf, slotCountOf, volumeUserOf } from '#model/data/local-volumes.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import { Availability, nodeName, NodeState } from '#model/node.js'
import type { Service } from '#model/service.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { replicasShareData } from '#model/stacks/task-groups.js'
import type { PresentVolume } from '../control/present-volumes.js'
import type { VolumeHomes } from '../data/rules/volume-homes.js'
import { isWellFormed } from '../specs/admit.js'
import type { ReadTx } from '../store/store.js'

type User = Pick<Service, 'id' | 'spec'>

/**
 * The node for each of the request's `filledVolumes`. `homes` knows where the forecast has placed the tasks. A volume is left
 * out if no node can take its tasks, or if they may run on several.
 */
export function chooseVolumeNodes(
  homes: VolumeHomes,
  { filledVolumes = {}, services }: ChangeRequest,
): Record<string, string> {
  const { view } = homes
  const written = services.flatMap(({ name }) => view.byName('service', name) ?? [])
  const chosen = Object.keys(filledVolumes).flatMap((volume): [string, string][] => {
    const users = usersOf(written, volume)
    const tasks = users.map((service) => volumeUserOf(service, 1))
    const nodes = view.list('node')
    const isSpread = (service: User): boolean =>
      !staysWithVolumes(service) && nodes.filter(({ id }) => homes.allows(volumeUserOf(service, 1), id)).length > 1
    if (users.some(isSpread)) return []
    const open = nodes.filter(
      ({ id, spec, status }) =>
        status.state === NodeState.ready &&
        spec.availability === Availability.active &&
        tasks.every((task) => homes.allows(task, id)),
    )
    const homeIds = new Set<string>(tasks.flatMap((task) => homes.requiredBy(task)).map(({ nodeId }) => nodeId))
    // A service without replicas, or with a schedule, has no task to place yet.
    const node = open.find(({ id }) => homeIds.has(id)) ?? (homeIds.size === 0 ? open[0] : undefined)
    return node ? [[volume, node.id]] : []
  })
  return Object.fromEntries(chosen)
}

/** The locations of the volumes that the client has filled. */
export function locateFilledVolumes(
  view: ReadTx,
  { filledVolumes = {} }: ChangeRequest,
  services: readonly User[],
): PresentVolume[] {
  return Object.entries(filledVolumes).flatMap(([volume, nodeId]) => {
    const node = view.get('node', nodeId)
    if (!node) return []
    const place = { slot: 1, nodeId: node.id, nodeName: nodeName(node), kind: 'unchecked' as const }
    return usersOf(services, volume)
      .filter(staysWithVolumes)
      .map(({ id: serviceId, spec: { name } }) => ({
        id: volumeLocationId(volume, name),
        volume,
        serviceId,
        serviceName: name,
        ...place,
      }))
  })
}

function usersOf(services: readonly User[], volume: string): User[] {
  return services.filter(
    (service) =>
      isWellFormed(service.spec) && localVolumesOf(volumeUserOf(service, 1)).some(({ name }) => name === volume),
  )
}

function staysWithVolumes({ spec }: User): boolean {
  return replicasShareData(spec) || ((slotCountOf(spec) ?? Infinity) <= 1 && volumePolicyOf(spec) !== 'fresh')
}

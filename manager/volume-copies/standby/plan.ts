import { copyEveryMsOf, mountsWithCopies } from '#model/data/copy-labels.js'
import { volumeUserOf } from '#model/data/local-volumes.js'
import { volumeLocationId, type VolumeLocation } from '#model/data/volume-location.js'
import type { VolumeStandby } from '#model/data/volume-standby.js'
import type { NodeId } from '#model/ids.js'
import { Availability, diskObstacleOf, hasFailedDisk, NodeState, nodeName, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { nodeReference } from '../../store/resolve.js'
import type { ReadTx } from '../../store/store.js'
import { involves, groupsOn, groupWith, isNameInUse, type VolumeGroup } from '../../data/moves/groups.js'
import { MovePlanner } from '../../data/moves/plan.js'
import { volumeOfMount } from '../../data/rules/backup-plans.js'
import { findRejoinedNode } from '../../data/rules/home-advice.js'
import { VolumeHomes } from '../../data/rules/volume-homes.js'

/** Volumes of one node for which a label asks for a standby copy, with those that their tasks use beside them. */
export interface WantedStandby {
  primaryId: NodeId
  primaryName: string
  group: VolumeGroup
  everyMs: number
  /** Why no copy can be made. Empty if one can. */
  problem: string
}

/** `services` are those whose mounts ask for copies. If the labels of a group differ, the shortest time counts. */
export function listWanted(tx: ReadTx, services: readonly Service[]): WantedStandby[] {
  const asked = new Map<NodeId, { name: string; volumes: Map<string, number> }>()
  const ask = (nodeId: NodeId, name: string, volume: string, everyMs: number): void => {
    const entry = asked.get(nodeId) ?? { name, volumes: new Map<string, number>() }
    asked.set(nodeId, entry)
    entry.volumes.set(volume, Math.min(everyMs, entry.volumes.get(volume) ?? Infinity))
  }
  const byId = new Map(services.map((service) => [service.id, service]))
  for (const { serviceId, slot, volume, nodeId, nodeName: name } of byId.size > 0 ? tx.list('volumeLocation') : []) {
    const service = byId.get(serviceId)
    for (const mount of service ? mountsWithCopies(service.spec.task) : [])
      if (service && volumeOfMount(service, mount, slot)?.name === volume)
        ask(nodeId, name, volume, copyEveryMsOf(mount.volume?.labels) ?? Infinity)
  }
  for (const node of tx.list('node'))
    for (const { name, everyMs } of node.description?.copied?.volumes ?? [])
      if (!isLeftBehind(tx, node, name)) ask(node.id, nodeName(node), name, everyMs)
  return [...asked].flatMap(([primaryId, { name, volumes }]) => {
    const node = tx.get('node', primaryId)
    const groups = groupsOn(tx, primaryId)
    const wanted = new Map<string, WantedStandby>()
    for (const [volume, everyMs] of volumes) {
      const group = groupWith(groups, [volume])
      const key = group.volumes.join()
      wanted.set(key, {
        primaryId,
        primaryName: node ? nodeName(node) : name,
        group,
        everyMs: Math.min(everyMs, wanted.get(key)?.everyMs ?? Infinity),
        problem: node ? findProblem(tx, node, volume) : '',
      })
    }
    return [...wanted.values()]
  })
}

/** The location on another node, if services use the volume of this name there and not on this node. */
function findOtherHome(tx: ReadTx, nodeId: string, volume: string): VolumeLocation | undefined {
  const records = tx.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
  if (records.some((record) => record.nodeId === nodeId)) return undefined
  return records.find(({ serviceId }) => tx.get('service', serviceId))
}

/** A node reports a volume that has gone to another node until it has set its data aside. */
function isLeftBehind(tx: ReadTx, node: Node, volume: string): boolean {
  const records = tx.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
  if (records.length === 0 || records.some(({ nodeId }) => nodeId === node.id)) return false
  // A host that has joined again has the very volume for which its former node's tasks wait.
  if (records.some((record) => findRejoinedNode(tx, record)?.id === node.id)) return true
  return node.status.state !== NodeState.ready || tx.movesOfVolume(volume).some((move) => involves(move, node.id))
}

function findProblem(tx: ReadTx, node: Node, volume: string): string {
  const home = findOtherHome(tx, node.id, volume)
  if (home === undefined) return ''
  return `services use the volume ${volume} of ${home.nodeName}, not this one. Run "skep --node ${nodeReference(tx, node.id, '')} volume update --copies 1 ${volume}" and "skep --node ${nodeReference(tx, home.nodeId, home.nodeName)} volume update --copies 2 ${volume}"`
}

export type Target = Pick<VolumeStandby, 'targetId' | 'targetName'>

/** Whether the node may go on getting copies. One that is paused or busy for a while does, so that the choice is stable. */
export function mayStay(tx: ReadTx, { primaryId, group }: WantedStandby, node: Node | undefined): node is Node {
  if (!node || node.id === primaryId || node.status.state === NodeState.down) return false
  if (node.spec.availability === Availability.drain || !node.description || hasFailedDisk(node)) return false
  // The copy could not be promoted there.
  if (isNameInUse(tx, node.id, group.volumes)) return false
  const homes = new VolumeHomes(tx)
  return group.slots.every(({ service, slot }) => homes.allows(volumeUserOf(service, slot), node.id))
}

/** The node to which the scheduler would move the volumes, or why there is none. */
export function chooseStandby(
  tx: ReadTx,
  primary: Node,
  wanted: WantedStandby,
  excludedIds: readonly string[],
): Node | string {
  const planner = MovePlanner.forDrain(tx, primary)
  const { group } = wanted
  if (group.slots.length > 0) {
    const { targetId, problem } = planner.chooseCopyTarget(
      group,
      excludedIds,
      () => `${nodeName(primary)} has the volume itself`,
    )
    return tx.get('node', targetId) ?? problem
  }
  const counts = new Map<string, number>()
  for (const { targetId } of tx.list('volumeStandby')) counts.set(targetId, (counts.get(targetId) ?? 0) + 1)
  const found = tx
    .list('node')
    .filter(({ id, status }) => status.state === NodeState.ready && !excludedIds.includes(id))
    .sort((a, b) => (counts.get(a.id) ?? 0) - (counts.get(b.id) ?? 0))
    .find((node) => diskObstacleOf(node) === undefined && planner.planTo(group.volumes, node).problem === '')
  return found ?? 'no other node is ready and active. Add one'
}

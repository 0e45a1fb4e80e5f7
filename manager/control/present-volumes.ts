import { withScaledReplicas } from '#model/services/autoscale.js'
import { localVolumeMounts, localVolumesOf, slotCountOf, volumeUserOf } from '#model/data/local-volumes.js'
import { volumeLocationId, type VolumeLocation, type VolumeKind } from '#model/data/volume-location.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import { nodeName, type Node } from '#model/node.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service } from '#model/service.js'
import { replicasShareData } from '#model/stacks/task-groups.js'
import type { ChangeDeps } from './deps.js'
import { VolumeHomes } from '../data/rules/volume-homes.js'
import { isWellFormed } from '../specs/admit.js'
import type { ReadTx, WriteTx, Store } from '../store/store.js'

/*
 * A volume may be older than its service: restored from a backup, or left by a Compose project. The swarm has no record
 * of it, so the nodes are asked before the service's first task is placed.
 */

/** If more nodes may get the task, none is asked. */
export const nodesMax = 100
export const slotsMax = 100
/** A node that is cut off must not hold up a deployment. */
const quickVolumeKinds = { ...questions.volumeKinds, timeoutMs: 2_000 }

type NewService = Pick<Service, 'id' | 'spec'>
export type PresentVolume = Omit<VolumeLocation, 'meta'>

/**
 * The volumes of new services that the swarm does not know, and that exactly one of the nodes open to their service has.
 * `found` also has the answers to the `others`.
 */
export async function findPresentVolumes(
  deps: ChangeDeps,
  services: readonly NewService[],
  others: readonly VolumeSearch[],
): Promise<{ present: PresentVolume[]; found: VolumesByNode }> {
  const view = deps.store.view()
  const searches = services.flatMap((service) => searchFor(view, service) ?? [])
  const own = searches.map(({ nodes, volumes }) => ({ nodes, names: volumes.map(({ volume }) => volume) }))
  const { found, shares } = await askForVolumes(deps, [...own, ...others])
  const present = searches.flatMap(({ service: { id: serviceId, spec }, nodes, volumes }) =>
    volumes.flatMap(({ volume, slot }) => {
      const [node, second] = nodes.filter((one) => found.get(one)?.has(volume))
      // Replicas need not wait for their first task to learn that they may spread.
      const isShare = shares.has(volume) && replicasShareData(spec)
      if (!node || (second && !isShare)) return []
      return {
        id: volumeLocationId(volume, spec.name),
        volume,
        serviceId,
        serviceName: spec.name,
        slot,
        nodeId: node.id,
        nodeName: nodeName(node),
        kind: isShare ? ('mounted' as const) : ('unchecked' as const),
      }
    }),
  )
  return { present, found }
}

interface VolumeSearch {
  nodes: readonly Node[]
  names: readonly string[]
}

/** The volumes that each node has, among those that it was asked for. Nodes that did not answer are left out. */
export type VolumesByNode = ReadonlyMap<Node, ReadonlySet<string>>

/** Each node gets one question. `shares` are the volumes that no node has on its own disk, and some node has mounted. */
async function askForVolumes(
  deps: AskDeps,
  searches: readonly VolumeSearch[],
): Promise<{ found: VolumesByNode; shares: Set<string> }> {
  const namesByNode = new Map<Node, Set<string>>()
  for (const { nodes, names } of searches) {
    for (const node of nodes.filter((one) => canAnswer(one))) {
      const all = namesByNode.get(node) ?? new Set()
      for (const name of names) all.add(name)
      namesByNode.set(node, all)
    }
  }
  const found = new Map<Node, Set<string>>()
  const seen = { local: new Set<string>(), mounted: new Set<string>(), missing: new Set<string>() }
  const findOn = async ([node, names]: [Node, Set<string>]): Promise<void> => {
    const kinds = await askVolumeKinds(deps, node, [...names])
    for (const [at, name] of [...names].entries()) seen[kinds[at] ?? 'missing'].add(name)
    if (kinds.length === names.size) found.set(node, new Set([...names].filter((_, at) => kinds[at] !== 'missing')))
  }
  await Promise.all([...namesByNode].map(findOn))
  return { found, shares: new Set([...seen.mounted].filter((name) => !seen.local.has(name))) }
}

/** The unknown volumes of a new service, and the nodes to ask for them. */
function searchFor(view: ReadTx, { id, spec: given }: NewService) {
  // The admission, which comes later, says what is wrong.
  if (localVolumeMounts(given.task).length === 0 || !isWellFormed(given)) return undefined
  const service = { id, spec: withScaledReplicas(given) }
  const volumes = unknownVolumes(view, service)
  if (volumes.length === 0) return undefined
  const homes = new VolumeHomes(view)
  const task = volumeUserOf(service, 1)
  const nodes = view.list('node').filter((node) => canAnswer(node) && homes.allows(task, node.id))
  return nodes.length > nodesMax ? undefined : { service, nodes, volumes }
}

/** The ids of the nodes that say that they have the volume. Empty if there are too many to ask. */
export async function findNodesWithVolume(deps: AskDeps & { store: Store }, volume: string): Promise<string[]> {
  const nodes = deps.store
    .view()
    .list('node')
    .filter((node) => canAnswer(node))
  if (nodes.length > nodesMax) return []
  const answers = await Promise.all(nodes.map((node) => askVolumeKinds(deps, node, [volume])))
  return nodes.filter((_, at) => ['local', 'mounted'].includes(answers[at]?.[0] ?? '')).map(({ id }) => id)
}

/** Ties the new service to the nodes on which its volumes were found. */
export function recordPresentVolumes(tx: WriteTx, locations: readonly PresentVolume[]): void {
  for (const location of locations) {
    // The volume may have moved since the nodes answered.
    if (tx.byIdPrefix('volumeLocation', volumeLocationId(location.volume), 1).length > 0) continue
    tx.create('volumeLocation', location)
  }
}

function unknownVolumes(tx: ReadTx, service: NewService): { volume: string; slot: number }[] {
  const count = slotCountOf(service.spec)
  if (count === undefined || volumePolicyOf(service.spec) === 'fresh') return []
  const isKnown = (name: string): boolean =>
    tx.byIdPrefix('volumeLocation', volumeLocationId(name), 1).length > 0 || tx.tasksWithLocalVolume(name).length > 0
  // A service that starts with no replica gets its first one later.
  const slots = Array.from({ length: Math.min(slotsMax, Math.max(1, count)) }, (_, at) => at + 1)
  return slots.flatMap((slot) =>
    localVolumesOf(volumeUserOf(service, slot))
      .filter(
        ({ name, isPerSlot }) =>
          (isPerSlot || count <= 1 || (slot === 1 && replicasShareData(service.spec))) && !isKnown(name),
      )
      .map(({ name }) => ({ volume: name, slot })),
  )
}

/** Empty if the node does not answer. */
function askVolumeKinds(deps: AskDeps, node: Node, names: string[]): Promise<VolumeKind[]> {
  return ask(deps, node.id, quickVolumeKinds, names).catch(() => [])
}

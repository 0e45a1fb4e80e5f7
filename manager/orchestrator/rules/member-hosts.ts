import { volumeUserOf } from '#model/data/local-volumes.js'
import { isBeforeSwitch } from '#model/data/volume-move.js'
import { isRebooting } from '#model/hosts/reboot.js'
import { Availability, NodeState, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { isPlaced } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import type { Member } from './members.js'
import { matchesPlacement } from './placement.js'
import { budgetOf, membersIn, type Budget } from './stop-budget.js'
import { VolumeHomes } from '../../data/rules/volume-homes.js'
import type { ReadTx } from '../../store/store.js'

export interface ServiceSlot {
  service: Service
  slot: number
}

export const slotName = ({ service, slot }: ServiceSlot): string => `${service.spec.name}.${slot}`

/**
 * Says which nodes the members of clusters are on, or are bound for. It also knows replicas with a volume each. A plan
 * adds its own decisions with `assume`.
 */
export class MemberHosts {
  /** For each budget, by the id of its first service: the nodes of its members, by their names. */
  private readonly known = new Map<string | undefined, Map<string, string[]>>()

  constructor(private readonly tx: ReadTx) {}

  /** The names of the members on each node, sorted. `except` is left out. */
  byNode(service: Service, except = ''): Map<string, string[]> {
    const byNode = new Map<string, string[]>()
    for (const [name, nodeIds] of [...this.hostsOf(service)].sort(([a], [b]) => (a < b ? -1 : 1)))
      for (const id of name === except ? [] : nodeIds) byNode.set(id, [...(byNode.get(id) ?? []), name])
    return byNode
  }

  /** The other members on the node. */
  othersOn(slot: ServiceSlot, nodeId: string): string[] {
    return this.byNode(slot.service, slotName(slot)).get(nodeId) ?? []
  }

  /** Empty for a member that has no place yet, and for a slot that is no member. */
  nodesOf(slot: ServiceSlot): string[] {
    return this.hostsOf(slot.service).get(slotName(slot)) ?? []
  }

  assume(slot: ServiceSlot, nodeId: string): void {
    const hosts = this.hostsOf(slot.service)
    if (hosts.has(slotName(slot))) hosts.set(slotName(slot), [nodeId])
  }

  /**
   * Whether a member that has to leave the node for a while stays away, rather than share a host. If the node has more
   * members than may be away, the first ones do share, or the node could never be emptied.
   */
  prefersAbsence(slot: ServiceSlot, nodeId: string): boolean {
    const budget = budgetOf(this.tx, slot.service)
    return budget?.isDeclared === true && this.othersOn(slot, nodeId).length < budget.maxAway
  }

  private hostsOf(service: Service): Map<string, string[]> {
    const budget = budgetOf(this.tx, service)
    if (!budget) return new Map()
    const key = budget.services[0]?.id
    const hosts = this.known.get(key) ?? this.readHosts(budget)
    this.known.set(key, hosts)
    return hosts
  }

  private readHosts(budget: Budget): Map<string, string[]> {
    const homes = new VolumeHomes(this.tx)
    return new Map(membersIn(this.tx, budget).map((member) => [member.name, findNodes(this.tx, homes, member)]))
  }
}

/** The node of the slot's newest task that has had one. */
export function lastNodeOf(tx: ReadTx, { service, slot }: ServiceSlot): Node | undefined {
  const tasks = tx.tasksBySlot(service.id, slot).filter(({ nodeId }) => nodeId !== '')
  const [newest] = tasks.sort((a, b) => b.meta.createdAtMs - a.meta.createdAtMs || b.meta.version - a.meta.version)
  return newest && tx.get('node', newest.nodeId)
}

/** A member has two nodes while an update prepares its next task on another one. */
function findNodes(tx: ReadTx, homes: VolumeHomes, { service, key, nodeId }: Member): string[] {
  if (service.spec.mode.kind !== 'replicated') return [nodeId]
  const slot = Number(key)
  const [home] = homes.requiredBy(volumeUserOf(service, slot))
  if (home) {
    const move = tx.movesOfVolume(home.volume).find((one) => one.sourceId === home.nodeId && isBeforeSwitch(one))
    return [move?.targetId ?? home.nodeId]
  }
  const placed = tx
    .tasksBySlot(service.id, slot)
    .filter((task) => isPlaced(task) && task.desiredState <= TaskState.running)
  if (placed.length > 0) return [...new Set(placed.map((task) => task.nodeId))]
  const last = lastNodeOf(tx, { service, slot })
  if (last && (last.spec.availability === Availability.drain || isRebooting(last))) return [last.id]
  // Another member that is placed first must not take the only node that this one may have.
  const { placement } = service.spec.task
  const allowed = placement?.constraints.length
    ? tx.list('node').filter((node) => matchesPlacement(placement, node))
    : []
  const [only, second] = allowed.filter(({ status }) => status.state !== NodeState.down)
  return only && !second ? [only.id] : []
}

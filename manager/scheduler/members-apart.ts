import { groupBy } from '#base/group.js'
import { isRebooting } from '#model/hosts/reboot.js'
import { Availability, nodeName, referenceTo } from '#model/node.js'
import { clusterOf } from '#model/services/service-cluster.js'
import type { Task } from '#model/task.js'
import { isWorthWaitingFor } from './directory-preference.js'
import type { NodeInfo } from './node-info.js'
import type { NodeSet } from './node-set.js'
import type { Decision, PlaceAmong } from './place.js'
import { lastNodeOf, slotName, type MemberHosts, type ServiceSlot } from '../orchestrator/rules/member-hosts.js'
import type { ReadTx } from '../store/store.js'

/**
 * Places a member of a cluster on a node with as few other members as possible. That comes before preferences and load.
 * Undefined if no node with up to `othersMax` of them takes it.
 */
export function placeApart(
  hosts: MemberHosts,
  slot: ServiceSlot,
  nodes: readonly NodeInfo[],
  placeAmong: PlaceAmong,
  othersMax = Infinity,
): Decision | undefined {
  const others = hosts.byNode(slot.service, slotName(slot))
  const byCount = groupBy(nodes, ({ node }) => others.get(node.id)?.length ?? 0)
  for (const [count, candidates] of [...byCount].sort(([a], [b]) => a - b)) {
    const decision = count <= othersMax ? placeAmong(candidates) : undefined
    if (decision?.nodeId !== undefined) return decision
  }
  return undefined
}

/**
 * Decides about a task that no volume ties to a node. Undefined unless it is a member of a cluster. A member waits for its
 * last node, rather than join another member, if it gets that node back soon or the user has drained it.
 */
export function placeMember(
  { tx, hosts, nodes }: { tx: ReadTx; hosts: MemberHosts; nodes: NodeSet },
  task: Task,
  placeAmong: PlaceAmong,
): Decision | undefined {
  const service = tx.get('service', task.serviceId)
  const cluster = service && clusterOf(service.spec)
  if (!service || !cluster) return undefined
  const slot = { service, slot: task.slot }
  const last = lastNodeOf(tx, slot)
  const isDrained = last?.spec.availability === Availability.drain && !isRebooting(last)
  const waits = last && (isDrained ? hosts.prefersAbsence(slot, last.id) : isWorthWaitingFor(task, nodes.get(last.id)))
  const othersMax = !waits ? Infinity : isDrained ? 0 : hosts.othersOn(slot, last.id).length
  const decision = placeApart(hosts, slot, nodes.all(), placeAmong, othersMax)
  if (decision?.nodeId !== undefined) hosts.assume(slot, decision.nodeId)
  if (decision || !waits) return decision ?? placeAmong(nodes.all())
  const name = nodeName(last)
  const remedy = isDrained
    ? `Run "skep node update --availability active ${referenceTo(last, tx.list('node'))}"`
    : `Wait for ${name}`
  const state = isDrained ? 'is drained' : 'cannot take it yet'
  const detail = `${name} ${state}, and no other node without a member of ${cluster.name} can take it`
  return { task, nodeId: undefined, why: { kind: 'unschedulable', detail, remedy: `${remedy}, or add a node` } }
}

import { getOrCreate } from '#base/get-or-create.js'
import type { ClusterNetwork } from '#agent/network/tables/cluster-tables.js'
import { portOfTask } from '#model/http/task-routes.js'
import type { HealthWitness, ProxyRoute } from './proxy-state.js'

export const witnessesMax = 3

/** The services that have a serving task on one node, and one of those tasks. */
interface NodeTasks {
  serviceIds: Set<string>
  witness: HealthWitness
}

/**
 * Chooses the tasks on other nodes of which one has to answer, or else the health path fails. Without any, it passes.
 *
 * A node cannot tell whether it is cut off or the others have died, and a wrong guess takes the last sites down. So it
 * needs witnesses only if clients lose nothing by avoiding it: another node has tasks of all its services, and of more.
 * That never holds for all nodes. A node that still serves something also needs two silent nodes, so that the survivor
 * of a pair goes on.
 */
export function chooseWitnesses(table: ClusterNetwork, routes: readonly ProxyRoute[], nodeId: string): HealthWitness[] {
  const byNode = groupTasks(table, routes)
  const own = [...(byNode.get(nodeId)?.serviceIds ?? [])]
  byNode.delete(nodeId)
  const hasMore = ({ serviceIds }: NodeTasks): boolean =>
    serviceIds.size > own.length && own.every((id) => serviceIds.has(id))
  if (![...byNode.values()].some(hasMore)) return []
  if (own.length > 0 && byNode.size < 2 && !hasLostSeveralAndAll(table, nodeId)) return []
  // Each node begins with those that follow it, so that no task gets the probes of all.
  const rankOf = (id: string): number => 2 * Number(table.lost.has(id)) + Number(id < nodeId)
  return [...byNode]
    .sort(([a], [b]) => rankOf(a) - rankOf(b) || (a < b ? -1 : 1))
    .slice(0, witnessesMax)
    .map(([, { witness }]) => witness)
}

/** A service does not count if its visitors need no task, or if no node has one for them. */
function groupTasks({ services, byService }: ClusterNetwork, routes: readonly ProxyRoute[]): Map<string, NodeTasks> {
  const ports = new Map<string, number>()
  for (const { serviceId, route, maintenance } of routes)
    if (!maintenance && route.redirectsTo === undefined && services.get(serviceId)?.sleep !== 'asleep')
      ports.set(serviceId, route.port)
  const byNode = new Map<string, NodeTasks>()
  for (const [serviceId, port] of ports) {
    for (const { nodeId, serving, addresses, ownPorts } of byService.get(serviceId) ?? []) {
      const [address] = addresses
      if (!serving || address === undefined) continue
      const create = (): NodeTasks => ({
        serviceIds: new Set(),
        witness: { address, port: portOfTask(ownPorts, port) },
      })
      getOrCreate(byNode, nodeId, create).serviceIds.add(serviceId)
    }
  }
  return byNode
}

/** The nodes' own endpoints are those without a service. */
function hasLostSeveralAndAll({ byService, lost }: ClusterNetwork, nodeId: string): boolean {
  return lost.size > 1 && [...(byService.get('') ?? [])].every((one) => one.nodeId === nodeId || lost.has(one.nodeId))
}

import { isHttpNetwork } from '#model/http/http-network.js'
import { stripPrefixLength } from '#model/networks/address-text.js'
import type { NetworkEndpoint, NetworkService, NetworkSlot } from '#model/networks/network-table.js'
import { foreseeHostnames, hostnameOf, isHostname } from '#model/networks/task-hostnames.js'
import type { Node } from '#model/node.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { clusterOf, isOneMember } from '#model/services/service-cluster.js'
import type { TemplateNode } from '#model/services/task-template-values.js'
import { trafficCheckOf } from '#model/services/traffic.js'
import { serviceSettings } from '#model/settings/service-settings.js'
import { valueOf } from '#model/settings/setting.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { containerNameOf } from '#model/stacks/container-name.js'
import { stackLabel } from '#model/stacks/stack.js'
import { replicaNamesOf } from './replica-names.js'
import type { ReadTx } from '../store/store.js'

/* The fields of the network tables that only the nodes' name servers read. */

/** Adds them to a task's rows, except on the networks of published ports and of routes, which have no names. */
export function addTaskNames(tx: ReadTx, task: Task, rows: readonly NetworkEndpoint[]): void {
  const named = rows.filter(({ networkId }) =>
    task.networks.some(({ network: { id, spec } }) => id === networkId && !spec.ingress && !isHttpNetwork(spec)),
  )
  const service = named.length > 0 ? tx.get('service', task.serviceId) : undefined
  if (!service) return
  const hostname = hostnameOf(task, service.spec, templateNodeOf(task.nodeId, tx.get('node', task.nodeId)))
  const isStopping = task.desiredState >= TaskState.shutdown
  // It is listed before its container runs, so that a program finds itself among the tasks from its first moment.
  const isListed = task.desiredState >= TaskState.running && !isStopping && listsStartingTasks(service.spec)
  for (const row of named) {
    if (hostname !== undefined) row.hostname = hostname
    if (isStopping) row.stopping = true
    if (isListed && !row.serving) row.starting = true
  }
}

/** Whether `tasks.NAME` lists tasks before they are healthy. */
export function listsStartingTasks(spec: ServiceSpec): boolean {
  return asksForStartingTasks(spec) || clusterOf(spec) !== undefined
}

/** The fields of a service's row. */
export function serviceNamesOf(service: Service, networkId: string): Pick<NetworkService, 'names'> {
  const { spec } = service
  const slots = slotsOf(service, networkId)
  // A traffic check decides alone where the service's name leads.
  const listsStarting = asksForStartingTasks(spec) && !trafficCheckOf({ spec: spec.task })
  const isInCluster = clusterOf(spec) !== undefined
  if (slots.length === 0 && !listsStarting && !isInCluster) return {}
  return { names: { slots, listsStarting, isInCluster, isMember: isOneMember(spec) } }
}

function slotsOf({ spec, slotAddresses }: Service, networkId: string): NetworkSlot[] {
  const slots = new Map<string, NetworkSlot>()
  for (const [at, hostname] of foreseeHostnames(spec).entries())
    if (isHostname(hostname)) slots.set(String(at + 1), { slot: String(at + 1), hostname, addresses: [] })
  const replicas = spec.mode.kind === 'replicated' ? spec.mode.replicas : 0
  for (const { slot, networkId: id, addresses } of slotAddresses?.kept ?? []) {
    // A slot that was scaled away keeps its addresses, but its names lead nowhere.
    if (id === networkId && Number(slot) <= replicas)
      slots.set(slot, { slot, hostname: slots.get(slot)?.hostname ?? '', addresses: addresses.map(stripPrefixLength) })
  }
  return [...slots.values()]
}

function asksForStartingTasks({ labels }: ServiceSpec): boolean {
  return valueOf(serviceSettings.startingTasks, labels) === true
}

function templateNodeOf(id: string, node: Node | undefined): TemplateNode {
  const { hostname = '', platform = { os: '', architecture: '' } } = node?.description ?? {}
  return { id, hostname, platform }
}

/** `aliases` are those on the row's network, and absent if the service's spec does not name that network. */
export function stackNamesOf(
  spec: Service['spec'],
  aliases: readonly string[] | undefined,
): Pick<NetworkService, 'stack' | 'nameInStack' | 'replicaNames'> {
  const [stack, name] = [spec.labels[stackLabel], containerNameOf(spec)]
  if (stack === undefined || !aliases) return {}
  const isWithheld = name !== undefined && !aliases.some((alias) => alias.toLowerCase() === name)
  return { stack, ...(isWithheld && { nameInStack: name }), ...replicaNamesOf(spec, aliases) }
}

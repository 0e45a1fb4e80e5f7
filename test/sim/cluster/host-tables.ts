import type { NetworkConsumer, NetworkUpdate } from '#agent/network-stream.js'
import type { SleepState } from '#model/networks/network-table.js'
import type { NetworkChange } from '#wire/services/dispatcher-service.js'

/** The network tables that a host's kernel would have. A restart of the daemon keeps them until new ones arrive. */
export class HostTables implements NetworkConsumer {
  private readonly rows = new Map<string, NetworkChange>()

  onNetworks({ kind, changes }: NetworkUpdate): void {
    if (kind === 'complete') this.rows.clear()
    for (const change of changes) {
      if (change.action === 'update') this.rows.set(keyOf(change), change)
      else {
        this.rows.delete(keyOf(change))
        if (change.network) this.forget(change.network.id)
      }
    }
  }

  has(networkId: string): boolean {
    return this.rows.has(`network ${networkId}`)
  }

  /** The ids of the tasks on the network to which the host leads new connections. */
  endpointsOn(networkId: string): string[] {
    return [...this.rows.values()].flatMap(({ endpoint }) =>
      endpoint?.networkId === networkId && endpoint.serving ? endpoint.taskId : [],
    )
  }

  /** Whether the host knows a serving task of the service on the network, but not the service. */
  lacksName(networkId: string, serviceId: string): boolean {
    if (this.rows.has(`service ${networkId} ${serviceId}`)) return false
    const { taskIds } = this.serviceOf(serviceId)
    return this.endpointsOn(networkId).some((id) => taskIds.includes(id))
  }

  /** Whether the service sleeps, and its tasks to which the host leads new connections. */
  serviceOf(id: string): { sleep: SleepState | undefined; taskIds: string[] } {
    const rows = [...this.rows.values()]
    return {
      sleep: rows.find(({ service }) => service?.serviceId === id)?.service?.sleep,
      taskIds: rows.flatMap(({ endpoint }) => (endpoint?.serviceId === id && endpoint.serving ? endpoint.taskId : [])),
    }
  }

  private forget(networkId: string): void {
    for (const [key, { endpoint, service }] of this.rows)
      if (endpoint?.networkId === networkId || service?.networkId === networkId) this.rows.delete(key)
  }
}

function keyOf({ network, endpoint, service, peer }: NetworkChange): string {
  if (network) return `network ${network.id}`
  if (endpoint) return `endpoint ${endpoint.networkId} ${endpoint.taskId}`
  if (service) return `service ${service.networkId} ${service.serviceId}`
  return `peer ${peer?.nodeId ?? ''}`
}

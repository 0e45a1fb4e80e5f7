import type { NetworkEndpoint, NetworkService } from '#model/networks/network-table.js'
import { ClusterTables, preferReachable, type ClusterNetwork, type TableRow } from './cluster-tables.js'
import { localScope, type NameScope } from '#engine/network/dns/names.js'
import type { OverlayNames } from '#engine/network/dns/overlay-names.js'

/** The managers' tables as a record. After an upgrade a newer release reads it, so fields may only be added. */
interface SavedTables {
  rows: TableRow[]
  /** The nodes that did not answer on the data path. */
  lost: string[]
}

/** Gives the engine's name server the names of services and tasks from the managers' tables. */
export class ClusterNames implements OverlayNames {
  constructor(private readonly tables = new ClusterTables()) {}

  get isComplete(): boolean {
    return this.tables.isComplete
  }

  scopeOf(networkId: string): NameScope | undefined {
    const table = this.tables.networks.get(networkId)
    // Tasks cannot reach each other on the ingress network, so it has no names, as in Docker.
    if (table?.network.spec.ingress) return localScope(table.network.spec.name, [])
    return table && clusterScope(table)
  }

  watch(onChange: () => void): void {
    this.tables.onChange = onChange
  }

  toRecord(networkIds: readonly string[]): SavedTables {
    const rows = networkIds.flatMap((id): TableRow[] => {
      const table = this.tables.networks.get(id)
      if (!table) return []
      return [
        { action: 'update', network: table.network },
        ...[...table.services.values()].map((service): TableRow => ({ action: 'update', service })),
        ...[...table.endpoints.values()].map((endpoint): TableRow => ({ action: 'update', endpoint })),
      ]
    })
    return { rows, lost: [...this.tables.lost] }
  }

  fromRecord({ rows = [], lost = [] }: Partial<SavedTables> = {}): ClusterNames {
    const tables = new ClusterTables()
    tables.apply('complete', rows)
    tables.setLostNodes(new Set(lost))
    return new ClusterNames(tables)
  }
}

/** The addresses of a cluster network's names, for one version of its table. */
interface ClusterIndex {
  version: number
  services: Map<string, NetworkService[]>
  tasks: Map<string, NetworkEndpoint[]>
  byAddress: Map<string, string>
}

const indexes = new WeakMap<ClusterNetwork, ClusterIndex>()

/**
 * The names on a cluster network: services and their aliases (the virtual IP, or all tasks without one),
 * `tasks.<service>`, tasks, and standalone containers.
 */
export function clusterScope(table: ClusterNetwork): NameScope {
  const index = indexOf(table)
  const backends = ({ serviceId }: NetworkService): string[] =>
    tasksOf(table, serviceId).flatMap(({ addresses }) => addresses)
  const startingAddresses = ({ serviceId }: NetworkService): string[] =>
    [...(table.byService.get(serviceId) ?? [])].flatMap((endpoint) => (endpoint.starting ? endpoint.addresses : []))
  return {
    networkName: table.network.spec.name,
    lookup(name) {
      const services = index.services.get(name)
      if (services)
        return {
          addresses: services.flatMap((service) =>
            service.virtualIp === '' && service.virtualIpv6 === ''
              ? backends(service)
              : [service.virtualIp, service.virtualIpv6].filter((one) => one !== ''),
          ),
          shuffle: true,
        }
      const all = name.startsWith('tasks.') ? index.services.get(name.slice('tasks.'.length)) : undefined
      if (all)
        return {
          addresses: all.flatMap((service) => [...backends(service), ...startingAddresses(service)]),
          shuffle: true,
        }
      const tasks = index.tasks.get(name)
      return tasks && { addresses: tasks.flatMap(({ addresses }) => addresses), shuffle: true }
    },
    reverse: (address) => index.byAddress.get(address),
    lookupSrv(port, protocol, name) {
      const services = index.services.get(name)
      if (!services) return undefined
      const found = services.flatMap((service) => {
        const target = service.ports.find(
          (one) => one.protocol === protocol && (one.name.toLowerCase() === port || String(one.targetPort) === port),
        )?.targetPort
        if (target === undefined) return []
        return tasksOf(table, service.serviceId).map(({ taskName, addresses }) => ({
          target: `${taskName}.${table.network.spec.name}`,
          port: target,
          addresses,
        }))
      })
      return found.length === 0 ? undefined : found
    },
  }
}

function tasksOf(table: ClusterNetwork, serviceId: string): readonly NetworkEndpoint[] {
  return preferReachable(
    [...(table.byService.get(serviceId) ?? [])].filter(({ serving }) => serving),
    table.lost,
  )
}

function indexOf(table: ClusterNetwork): ClusterIndex {
  const present = indexes.get(table)
  if (present?.version === table.version) return present
  const index: ClusterIndex = { version: table.version, services: new Map(), tasks: new Map(), byAddress: new Map() }
  for (const service of table.services.values()) {
    for (const name of new Set([service.name, ...service.aliases].map((one) => one.toLowerCase())))
      append(index.services, name, service)
    for (const address of [service.virtualIp, service.virtualIpv6])
      if (address !== '') index.byAddress.set(address, service.name)
  }
  for (const endpoint of table.endpoints.values()) {
    // Aliases of a service's tasks belong to the service, and lead to its virtual IP.
    const names = endpoint.serviceId === '' ? [endpoint.taskName, ...endpoint.aliases] : [endpoint.taskName]
    for (const name of new Set(names.map((one) => one.toLowerCase()))) append(index.tasks, name, endpoint)
    for (const address of endpoint.addresses) index.byAddress.set(address, endpoint.taskName)
  }
  indexes.set(table, index)
  return index
}

function append<T>(map: Map<string, T[]>, key: string, value: T): void {
  const list = map.get(key)
  if (list) list.push(value)
  else map.set(key, [value])
}

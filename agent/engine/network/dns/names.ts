import type { NetworkEndpoint, NetworkService } from '#model/network-table.js'
import { preferReachable } from '../cluster/cluster-tables.js'
import type { ClusterNetwork } from '../cluster/cluster-tables.js'
import type { Endpoint } from '../endpoint.js'

/** The addresses of a name on one network. */
export interface NamedAddresses {
  /** The addresses of both families. */
  addresses: string[]
  /** Whether to shuffle the addresses for each answer. */
  shuffle: boolean
}

/** One target of a service's port: the data of an SRV record. */
export interface ServedPort {
  target: string
  port: number
  addresses: string[]
}

/** The names on one network that a container on it can look up: in lower case, without a final dot. */
export interface NameScope {
  networkName: string
  /** Undefined for an unknown name. */
  lookup(name: string): NamedAddresses | undefined
  /** The name of an address, without the network's name. */
  reverse(address: string): string | undefined
  /** `_http._tcp.web`. Undefined without such a service or port. */
  lookupSrv(port: string, protocol: string, name: string): ServedPort[] | undefined
}

/** The names on a network of this host only: containers, their aliases and short ids. */
export function localScope(networkName: string, endpoints: readonly Endpoint[]): NameScope {
  const findByName = (name: string): Endpoint[] =>
    endpoints.filter(
      (endpoint) =>
        endpoint.containerName.toLowerCase() === name || endpoint.aliases.some((alias) => alias.toLowerCase() === name),
    )
  return {
    networkName,
    lookup(name) {
      const found = findByName(name)
      return found.length === 0 ? undefined : { addresses: found.flatMap(addressesOf), shuffle: true }
    },
    reverse: (address) => endpoints.find((endpoint) => addressesOf(endpoint).includes(address))?.containerName,
    lookupSrv: () => undefined,
  }
}

/** A network's names plus one container's own names for others on it. */
export function withLinks(scope: NameScope, links: Readonly<Record<string, string>>): NameScope {
  const targets = new Map(Object.entries(links).map(([alias, name]) => [alias.toLowerCase(), name.toLowerCase()]))
  if (targets.size === 0) return scope
  return { ...scope, lookup: (name) => scope.lookup(targets.get(name) ?? name) }
}

function addressesOf({ ipv4Address, ipv6Address }: Endpoint): string[] {
  return [ipv4Address, ipv6Address].filter((address) => address !== '')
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

import { networkInterfaces } from 'node:os'
import type { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import type { UserFiles } from '#engine/containers/files/user-files.js'
import { isLoopbackHost, serverOf, type RepositoryServer } from '#model/data/repository-server.js'
import { httpLabel, httpRoutesOf } from '#model/http/http-route.js'
import type { NetworkService } from '#model/networks/network-table.js'
import { resolveHostName } from '#sys/host-lookup.js'

export interface RepositoryPlaceDeps {
  files: Pick<UserFiles, 'isOnOwnDisk'>
  tables: Pick<ClusterTables, 'networks' | 'peers' | 'backends'>
  /** Undefined outside a swarm. */
  nodeId: string | undefined
}

/** Whether backups in this directory, or on this server, would be lost with this host. */
export async function isStoredOnThisHost(deps: RepositoryPlaceDeps, repository: string): Promise<boolean> {
  const server = serverOf(repository)
  if (!server) return deps.files.isOnOwnDisk(repository)
  const addresses = await resolveHostName(server.host)
  const own = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address))
  const isOwn = addresses.some((address) => isLoopbackHost(address) || own.includes(address))
  const isNode = isOwn || [...deps.tables.peers.values()].some(({ address }) => addresses.includes(address))
  const nodeIds = listServingNodeIds(deps.tables, server, isNode)
  return nodeIds.length > 0 ? nodeIds.every((id) => id === deps.nodeId) : isOwn
}

/** A server that is a service of the swarm answers on every node, by its route or published port. Its tasks have the data. */
function listServingNodeIds(
  tables: RepositoryPlaceDeps['tables'],
  { host, port }: RepositoryServer,
  isNode: boolean,
): string[] {
  const serves = ({ http, ...service }: NetworkService): boolean =>
    httpRoutesOf({ [httpLabel]: http?.label ?? '' }).some(({ name }) => name === host && [80, 443].includes(port)) ||
    (isNode &&
      service.ports.some(
        (one) => one.publishMode === 'ingress' && one.protocol === 'tcp' && one.publishedPort === port,
      ))
  return [...tables.networks].flatMap(([networkId, { services }]) =>
    [...services.values()]
      .filter(serves)
      .flatMap(({ serviceId }) => tables.backends(networkId, serviceId).map(({ nodeId }) => nodeId)),
  )
}

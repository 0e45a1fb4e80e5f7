import { readIfPresent } from '#sys/files.js'
import { chownSync, existsSync, writeFileSync } from 'node:fs'
import { rootOwner, type FileOwner } from '#model/containers/id-mapping.js'
import { httpNetworkName } from '#model/http/http-network.js'
import { formatHostsFile, hostNames } from '../../network/dns/hosts-file.js'
import { gatewayNetworkName } from '../../network/predefined.js'
import type { EndpointInfo } from '../../network/types.js'
import type { BundleMount } from '../../runtime/bundle/mounts.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { linkHosts, linkParents } from '../net/links.js'
import { updateLines, writeGenerated } from './generated-file.js'
import { writeResolvConf } from './resolv-conf.js'

/**
 * Writes a container's /etc/hosts, /etc/hostname and /etc/resolv.conf, and returns their mounts. A container in another
 * one's network uses the other's files.
 */
export async function writeEtcFiles(
  context: EngineContext,
  container: Container,
  endpoints: readonly EndpointInfo[],
): Promise<BundleMount[]> {
  const { id } = container
  const owner = fileOwner(context, container)
  if (owner === id) {
    writeFileSync(context.paths.hostname(id), `${container.record.config.Hostname ?? ''}\n`)
    writeHosts(context, container, endpoints)
    await writeResolvConf(context, container, endpoints)
    const { idMapping } = container.record.state
    if (idMapping) giveEtcFiles(context, id, rootOwner(idMapping))
  }
  const readOnly = container.record.hostConfig.ReadonlyRootfs ?? false
  return listEtcMounts(context, container, owner).map(({ source, target }) => etcMount(source, target, readOnly))
}

/** Gives a container's files to its root while it runs, who may edit them, and afterwards to the host's. */
export function giveEtcFiles({ paths }: EngineContext, id: string, { uid, gid }: FileOwner): void {
  for (const path of [paths.hostname(id), paths.hosts(id), paths.resolvConf(id)])
    if (existsSync(path)) chownSync(path, uid, gid)
}

/**
 * The location of these files for a stopped container: as its last start wrote them. Before the first start, the
 * image's files, or empty ones if `inImage` says that it has none.
 */
export function keptEtcFiles(
  context: EngineContext,
  container: Container,
  inImage: (target: string) => boolean,
): { source: string; target: string }[] {
  let owner = container.id
  try {
    owner = fileOwner(context, container)
  } catch {
    // The container whose network it shared was removed, with its files.
  }
  return listEtcMounts(context, container, owner).filter(({ source, target }) => {
    if (existsSync(source)) return true
    if (inImage(target)) return false
    writeFileSync(source, '')
    return true
  })
}

function listEtcMounts(
  { paths }: EngineContext,
  container: Container,
  owner: string,
): { source: string; target: string }[] {
  return [
    { source: paths.resolvConf(owner), target: '/etc/resolv.conf' },
    { source: paths.hostname(owner), target: '/etc/hostname' },
    { source: paths.hosts(owner), target: '/etc/hosts' },
  ].filter(({ target }) => !container.record.mounts.some((own) => own.destination === target))
}

/** Writes /etc/hosts. In a running container, the user's own lines stay. */
export function writeHosts(context: EngineContext, container: Container, endpoints: readonly EndpointInfo[]): void {
  const write = container.isUp ? updateLines : writeGenerated
  write(context.paths.hosts(container.id), hostsText(context, container, endpoints))
}

function hostsText(context: EngineContext, container: Container, endpoints: readonly EndpointInfo[]): string {
  const { config, hostConfig } = container.record
  const extraHosts = hostConfig.ExtraHosts ?? []
  const shared = {
    extraHosts,
    hostGateways: extraHosts.some((entry) => entry.endsWith('host-gateway')) ? hostGateways(context) : [],
    ipv6: hostConfig.Sysctls?.['net.ipv6.conf.all.disable_ipv6'] !== '1',
  }
  const links = linkHosts(context, container).map(([address, words]) => `${address}\t${words}\n`)
  if (hostConfig.NetworkMode === 'host') {
    return (
      (readIfPresent('/etc/hosts') ?? '') +
      formatHostsFile({ addresses: [], names: [], withoutLoopback: true, ...shared })
    )
  }
  const addresses = listNamedEndpoints(endpoints).flatMap(({ ipv4Address, ipv6Address }) =>
    [ipv4Address, ipv6Address].filter((address) => address !== ''),
  )
  const names = hostNames(config.Hostname ?? '', config.Domainname ?? '')
  return [formatHostsFile({ addresses, names, ...shared }), ...links].join('')
}

/** The endpoints of a container's host name. Programs listen on the first address, or expect only one. */
function listNamedEndpoints(endpoints: readonly EndpointInfo[]): EndpointInfo[] {
  const main = endpoints.find(({ role }) => role === 'main')
  // Only the HTTP proxies reach a task on their network.
  if (!main) return endpoints.filter(({ networkName }) => networkName !== httpNetworkName)
  return [main, ...endpoints.filter(({ role, networkName }) => !role && networkName !== gatewayNetworkName)]
}

/** The container's addresses or name changed: updates /etc/hosts of containers that are linked to it. */
export function updateLinkedHosts(context: EngineContext, container: Container): void {
  for (const parent of linkParents(context, container)) writeHosts(context, parent, parent.record.endpoints)
}

/** The container that owns these files. */
function fileOwner(context: EngineContext, container: Container): string {
  const mode = container.record.hostConfig.NetworkMode ?? ''
  if (!mode.startsWith('container:')) return container.id
  return fileOwner(context, context.store.find(mode.slice('container:'.length)))
}

/** The addresses for `host-gateway`: the configured ones, or the default bridge's addresses, IPv4 first. */
export function hostGateways({ settings, network }: Pick<EngineContext, 'settings' | 'network'>): readonly string[] {
  if (settings.hostGateways.length > 0) return settings.hostGateways
  return network
    .find('bridge')
    .ipam.config.map((config) => config.gateway)
    .filter((gateway) => gateway !== '')
}

function etcMount(source: string, target: string, readOnly: boolean): BundleMount {
  return {
    kind: 'bind',
    source,
    target,
    readOnly,
    propagation: 'rprivate',
    recursive: true,
    recursiveReadOnly: false,
  }
}

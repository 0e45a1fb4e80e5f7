import { join } from 'node:path'
import { LinkBatch, Links } from '../kernel/link.js'
import { createNetns, deleteNetns, isNetns, listNetns, Netns } from '../kernel/netns.js'
import type { OpenSandbox } from './driver.js'
import { gatewayEndpoint } from './endpoint.js'
import type { Endpoint } from './endpoint.js'
import { switchIpv6 } from './interface-ipv6.js'

/** The namespaces of containers. Each is kept by a file, named after the container, in one directory. */
export class ContainerNamespaces {
  constructor(private readonly folder: string) {}

  path(containerId: string): string {
    return join(this.folder, containerId)
  }

  /** Creates a namespace with `lo` up, or keeps the new one of the file `made`. Releases an old one with this name. */
  create(containerId: string, made?: string): string {
    const path = this.path(containerId)
    deleteNetns(path)
    createNetns(path, made)
    return path
  }

  exists(containerId: string): boolean {
    return isNetns(this.path(containerId))
  }

  remove(containerId: string): void {
    deleteNetns(this.path(containerId))
  }

  /** The container ids of the files in the directory. */
  list(): string[] {
    return listNetns(this.folder)
  }

  /** Runs `act` synchronously with the namespace and a socket in it. Throws ENOENT if it does not exist. */
  with<T>(containerId: string, act: (sandbox: OpenSandbox) => T): T {
    using netns = Netns.open(this.path(containerId))
    using links = netns.run(() => Links.open())
    return act({ netns, links })
  }

  /** As `with`, and does nothing if the namespace does not exist. */
  withExisting(containerId: string, act: (sandbox: OpenSandbox) => void): void {
    if (this.exists(containerId)) this.with(containerId, act)
  }
}

/**
 * Sets the default routes of both families to the gateways of these endpoints, or with `only` the routes that lead
 * through that endpoint. An interface that the container has taken down gets none. The kernel removes the routes of a
 * removed endpoint with its interface.
 */
export function setDefaultRoutes(links: Links, endpoints: readonly Endpoint[], only?: Endpoint): void {
  const usable = endpoints.flatMap((endpoint) => {
    const link = endpoint.interfaceName === '' ? undefined : links.find(endpoint.interfaceName)
    return link?.up ? [{ ...endpoint, index: link.index }] : []
  })
  const batch = new LinkBatch()
  for (const family of [4, 6] as const) {
    const destination = family === 4 ? '0.0.0.0/0' : '::/0'
    const chosen = gatewayEndpoint(usable, family)
    if (!chosen || (only && only.endpointId !== chosen.endpointId)) continue
    const gateway = family === 4 ? chosen.ipv4Gateway : chosen.ipv6Gateway
    batch.setRoute({ family, destination, ...(gateway !== '' && { gateway }), index: chosen.index })
  }
  links.apply(batch)
}

/** Gives the endpoint's interface the link-local addresses that its user asked for, with Docker's prefix lengths. */
export function addLinkLocalAddresses(sandbox: OpenSandbox, { interfaceName, linkLocalAddresses }: Endpoint): void {
  if (!linkLocalAddresses || interfaceName === '') return
  const index = sandbox.links.find(interfaceName)?.index
  if (index === undefined) return
  if (linkLocalAddresses.some((address) => address.includes(':'))) switchIpv6(sandbox, interfaceName, true)
  const batch = new LinkBatch()
  for (const address of linkLocalAddresses)
    batch.addAddress({ index, address, prefixLength: address.includes(':') ? 64 : 16 })
  sandbox.links.apply(batch)
}

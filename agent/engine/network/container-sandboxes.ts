import { conflict, internal, messageOf } from '#base/errors.js'
import type { ContainerConnections } from './container-connections.js'
import type { ContainerPorts } from './ports/container-ports.js'
import type { EndpointTable } from './endpoint-table.js'
import type { Endpoint, Sandbox } from './endpoint.js'
import type { Networks } from './networks.js'
import type { SandboxWatchers } from './sandbox-watchers.js'
import type { ContainerNamespaces } from './container-namespaces.js'
import type { SandboxInfo, SandboxMode } from './types.js'

/** With fewer containers on the host, the kernel destroys a namespace quickly. */
export const manySandboxes = 64

export interface ContainerSandboxesDeps {
  networks: Networks
  endpoints: EndpointTable
  namespaces: ContainerNamespaces
  ports: ContainerPorts
  connections: ContainerConnections
  watchers: SandboxWatchers
  /** The namespace file of the host's network, unless it is the daemon's own. */
  hostNetns?: string
}

/** Creates and removes the sandbox of a container: its network namespace, with endpoints and published ports. */
export class ContainerSandboxes {
  constructor(private readonly deps: ContainerSandboxesDeps) {}

  /**
   * Creates the container's network namespace, replacing one that was left over. `made` is the file of a new namespace
   * for it. Throws `conflict` if the container whose namespace is shared has none.
   */
  async create(containerId: string, mode: SandboxMode, made?: string): Promise<SandboxInfo> {
    const { endpoints, namespaces } = this.deps
    const removed = this.remove(containerId)
    if (mode.kind === 'container' && !endpoints.sandbox(mode.containerId)) {
      await removed
      throw conflict(`cannot join network of a non running container: ${mode.containerId}`)
    }
    const sandbox: Sandbox = { containerId, mode, published: [], bindings: [] }
    // Save the record first, so that a start after a crash knows what to clean up.
    const saved = endpoints.saveSandbox(sandbox)
    try {
      if (mode.kind === 'own' || mode.kind === 'none') namespaces.create(containerId, made)
    } catch (thrown) {
      await saved
      await endpoints.deleteSandbox(containerId)
      throw internal(`cannot make a network namespace for container ${containerId}: ${messageOf(thrown)}`, thrown)
    }
    await Promise.all([removed, saved])
    return { containerId, mode, path: this.pathOf(sandbox) }
  }

  /** The sandbox of a running container, else undefined. */
  get(containerId: string): SandboxInfo | undefined {
    const sandbox = this.deps.endpoints.sandbox(containerId)
    return sandbox && { containerId, mode: sandbox.mode, path: this.pathOf(sandbox) }
  }

  /**
   * Tells plugins that the container leaves their networks, while its namespace is still there. Undefined if it is on
   * none.
   */
  leavePlugins(containerId: string): Promise<unknown> | undefined {
    const { networks, endpoints } = this.deps
    const notifications = endpoints.ofContainer(containerId).flatMap((endpoint) => {
      const network = endpoint.plugin && networks.get(endpoint.networkId)
      return (network && networks.driverOf(network).beforeLeave?.(endpoint)) ?? []
    })
    return notifications.length > 0 ? Promise.all(notifications) : undefined
  }

  /** Removes the container's ports, endpoints and namespace, if there are any. */
  async remove(containerId: string): Promise<void> {
    const { networks, endpoints, namespaces, ports, connections, watchers } = this.deps
    const sandbox = endpoints.sandbox(containerId)
    if (!sandbox) return
    const connected = endpoints.ofContainer(containerId)
    watchers.removed(containerId)
    ports.withdraw(sandbox, connected)
    for (const endpoint of connected) {
      const network = networks.get(endpoint.networkId)
      if (!network) continue
      const driver = networks.driverOf(network)
      if (driver.release)
        void networks.attempt(network, () =>
          namespaces.withExisting(containerId, (opened) => driver.release?.(endpoint, opened)),
        )
    }
    const isHeld = this.holdIfCrowded(containerId, connected)
    const deleted = [
      ...connected.map((endpoint) => {
        const network = networks.get(endpoint.networkId)
        return connections.retire(endpoint, () =>
          network && !isHeld ? networks.driverOf(network).cleanUpEndpoint?.(network, endpoint) : undefined,
        )
      }),
      endpoints.deleteSandbox(containerId),
    ]
    // The kernel removes the interfaces with the namespace in the background, which is faster than to delete them. It
    // comes last, because all other changes of interfaces and neighbours wait for that work.
    namespaces.remove(containerId)
    await Promise.all([...deleted, ...connected.map(({ networkId }) => connections.applyLinks(networkId))])
    networks.changed()
  }

  /** Restores the ports and interfaces of a container that ran on while the daemon was away. Throws if it cannot. */
  adopt(sandbox: Sandbox): void {
    const { networks, endpoints, namespaces, ports, connections } = this.deps
    const { containerId, mode } = sandbox
    ports.adopt(sandbox)
    if (mode.kind !== 'own') return
    if (!namespaces.exists(containerId)) throw conflict(`the network namespace ${namespaces.path(containerId)} is gone`)
    for (const endpoint of endpoints.ofContainer(containerId)) {
      const network = networks.get(endpoint.networkId)
      if (network) connections.join(network, endpoint)
    }
  }

  /**
   * Hands the namespace to `EndedNamespaces` on a host with many containers. Only one with nothing but veth pairs on
   * bridges, because other drivers' interfaces occupy an address or a device for as long as they exist.
   */
  private holdIfCrowded(containerId: string, connected: readonly Endpoint[]): boolean {
    const { networks, endpoints, namespaces } = this.deps
    const { endedNamespaces: ended, name: bridge } = networks.bridgeDriver
    if (endpoints.sandboxCount + ended.count < manySandboxes || connected.length === 0) return false
    if (connected.some(({ networkId }) => networks.get(networkId)?.driver !== bridge)) return false
    if (!namespaces.exists(containerId)) return false
    const hostLinks = connected.map(({ hostLink }) => hostLink)
    return ended.hold(namespaces.path(containerId), hostLinks)
  }

  private pathOf(sandbox: Sandbox): string | undefined {
    const { mode, containerId } = sandbox
    if (mode.kind === 'host') return this.deps.hostNetns
    if (mode.kind !== 'container') return this.deps.namespaces.path(containerId)
    const other = this.deps.endpoints.sandbox(mode.containerId)
    return other && this.pathOf(other)
  }
}

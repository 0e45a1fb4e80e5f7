import type { ResolverSettings } from './types.js'
import type { EndpointTable } from './endpoint-table.js'
import type { Endpoint } from './endpoint.js'
import type { ContainerNamespaces } from './container-namespaces.js'

/** An observer of the containers on this host's networks. It is called synchronously, after a kernel change. */
export interface SandboxWatcher {
  /** Called with the container's current endpoints, also for each container that is adopted at start. */
  changed(
    containerId: string,
    path: string,
    endpoints: readonly Endpoint[],
    resolver: ResolverSettings | undefined,
  ): void
  /** Resolves when the last update for the container is applied. Without this method, that is at once. */
  ready?(containerId: string): Promise<void>
  /** Called when an interface of the container was created again, and so has lost its routes and settings. */
  rejoined?(containerId: string): void
  /** Called before its namespace is removed or released. */
  removed(containerId: string): void
}

/** Informs the observers of the containers on this host's networks, in the order of their registration. */
export class SandboxWatchers {
  private readonly watchers: SandboxWatcher[] = []

  constructor(
    private readonly endpoints: EndpointTable,
    private readonly namespaces: ContainerNamespaces,
  ) {}

  /** Adds an observer without informing it of existing containers yet. */
  add(watcher: SandboxWatcher): void {
    this.watchers.push(watcher)
  }

  /** Adds an observer and informs it at once of existing containers with their own namespace. */
  follow(watcher: SandboxWatcher): void {
    this.add(watcher)
    for (const { containerId, mode } of this.endpoints.allSandboxes()) {
      if (mode.kind === 'own' && this.namespaces.exists(containerId)) this.notify(watcher, containerId)
    }
  }

  changed(containerId: string): void {
    for (const watcher of this.watchers) this.notify(watcher, containerId)
  }

  rejoined(containerId: string): void {
    for (const watcher of this.watchers) watcher.rejoined?.(containerId)
  }

  notify(watcher: SandboxWatcher, containerId: string): void {
    watcher.changed(
      containerId,
      this.namespaces.path(containerId),
      this.endpoints.ofContainer(containerId),
      this.endpoints.sandbox(containerId)?.resolver,
    )
  }

  /** Resolves when all observers have applied the last update for the container. */
  async ready(containerId: string): Promise<void> {
    await Promise.all(this.watchers.flatMap((watcher) => (watcher.ready ? [watcher.ready(containerId)] : [])))
  }

  removed(containerId: string): void {
    for (const watcher of this.watchers) watcher.removed(containerId)
  }
}

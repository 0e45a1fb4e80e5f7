import { conflict } from '#base/errors.js'
import type { NamespaceKind } from '#model/containers/shared-namespaces.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'

/** The ids of the containers whose namespaces another one joins. */
export type NamespaceOwners = Partial<Record<NamespaceKind, string>>

/**
 * Sets whose namespaces a container joins at its next start. A task's container is created before it is known which those
 * are. Throws `conflict` if it runs, and `notFound` for a missing owner.
 */
export function joinNamespaces(context: EngineContext, container: Container, owners: NamespaceOwners): Promise<void> {
  return container.exclusive(async () => {
    if (container.isUp) throw conflict(`container ${container.name} cannot join other namespaces while it runs`)
    const { config, hostConfig } = container.record
    if (owners.network !== undefined) {
      // The owner's /etc/hosts has only this name.
      config.Hostname = context.store.find(owners.network).record.config.Hostname ?? ''
      hostConfig.NetworkMode = `container:${owners.network}`
    }
    if (owners.pid !== undefined) hostConfig.PidMode = `container:${owners.pid}`
    if (owners.ipc !== undefined) hostConfig.IpcMode = `container:${owners.ipc}`
    await context.store.save(container)
  })
}

import { hostnameLabel } from '#model/settings/own-labels.js'
import type { Container } from './container.js'
import type { ContainerStore } from './container-store.js'

/**
 * Finds a container as `ContainerStore.find` does, or else the running replica with this host name. Programs with the
 * engine's socket inspect themselves by their host name, which under Docker is the start of their container's id.
 */
export function findByRefOrHostname(store: ContainerStore, ref: string): Container {
  const isNamed = ({ isUp, record: { config } }: Container): boolean =>
    isUp && config.Hostname === ref && config.Labels?.[hostnameLabel] === ref
  // While two tasks of a replica overlap, the one that asks is most likely the one that starts.
  const findNewest = (): Container | undefined =>
    store
      .all()
      .filter(isNamed)
      .sort((a, b) => b.record.createdMs - a.record.createdMs)[0]
  return store.findIfThere(ref) ?? findNewest() ?? store.find(ref)
}

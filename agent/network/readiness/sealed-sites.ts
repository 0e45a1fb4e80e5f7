import { isEntry } from '#model/networks/main-network.js'
import { serviceSettings } from '#model/settings/service-settings.js'
import { valueOf } from '#model/settings/setting.js'
import { sealedSitesOf, type SealedSites } from '#model/stacks/sealed-sites.js'
import type { Task } from '#model/task.js'

/**
 * The sites that a task of a sealed copy has to open, as it would in the original. A program that cannot do so while it is
 * sealed off has the label that expects errors.
 */
export function listAwaitedSealedSites({ confinement, serviceAnnotations: { labels } }: Task): SealedSites {
  const isAwaited = confinement?.isSealed && valueOf(serviceSettings.expectsErrors, labels) !== true
  return isAwaited ? sealedSitesOf(labels) : { routes: [], ports: [] }
}

/** The address at which such a task is asked. It has none on the networks of the proxies and the routing mesh. */
export function sealedAddressOf({ networks }: Task): string | undefined {
  return networks.find((one) => !isEntry(one))?.addresses[0]?.split('/')[0]
}

import { isHelperJob } from '#model/jobs/helper-job.js'
import type { NetworkService } from '#model/networks/network-table.js'
import type { ServiceSpec } from '#model/service.js'
import { shortName, stackLabel } from '#model/stacks/stack.js'

/**
 * The field of a service's row that makes Compose's names of containers resolve, such as `shop-db-1`. A copy of a stack has
 * its original's `shop_db` among its aliases, and so answers to those names too.
 */
export function replicaNamesOf(spec: ServiceSpec, aliases: readonly string[]): Pick<NetworkService, 'replicaNames'> {
  if (!spec.defaults || isHelperJob(spec)) return {}
  const key = shortName(spec.labels[stackLabel], spec.name)
  const prefixes = [spec.name, ...aliases]
    .filter((name) => name.endsWith(`_${key}`))
    .map((name) => `${name.slice(0, -key.length - 1)}-${key}`.toLowerCase())
  const { mode } = spec
  return { replicaNames: { prefixes, isSingle: mode.kind !== 'replicated' || mode.replicas <= 1 } }
}

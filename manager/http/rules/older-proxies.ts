import { conflict } from '#base/errors.js'
import { httpOptionsSince, httpRoutesSince, newerOptionOf } from '#model/http/http-route.js'
import { newerSettingOf } from '#model/http/http-settings.js'
import { NodeState, type Node } from '#model/node.js'
import { runsAtLeast } from '#model/release.js'
import { listWithReleases } from '../../store/releases.js'
import type { ReadTx } from '../../store/store.js'

/** Such a node ignores the newer settings, and drops all routes of a service that has a newer option. */
const hasOlderProxy = (node: Node): boolean =>
  runsAtLeast(node, httpRoutesSince) && !runsAtLeast(node, httpOptionsSince)

/** Says what the node's release does not serve as it is asked to. */
export function olderProxyProblem(tx: ReadTx, node: Node): string | undefined {
  if (!hasOlderProxy(node)) return undefined
  const explain = (effect: string): string =>
    `it runs skep ${node.description?.engineVersion}, which ${effect}: upgrade it to ${httpOptionsSince}`
  const service = tx.servicesWithRoute('any', '').find(({ spec }) => newerOptionOf(spec.labels) !== undefined)
  if (service)
    return explain(
      `serves no route of ${service.spec.name}, because it does not know ${newerOptionOf(service.spec.labels)}`,
    )
  const setting = newerSettingOf(tx.list('cluster')[0]?.spec.http)
  return setting && explain(`ignores ${setting}`)
}

/** Throws `conflict` with the nodes to upgrade. A node that joins or returns later is reported as a problem instead. */
export function checkProxiesHave(tx: ReadTx, feature: string): void {
  const older = tx.list('node').filter((node) => node.status.state !== NodeState.down && hasOlderProxy(node))
  if (older.length > 0)
    throw conflict(`${feature} needs skep ${httpOptionsSince} on all nodes: first upgrade ${listWithReleases(older)}`)
}

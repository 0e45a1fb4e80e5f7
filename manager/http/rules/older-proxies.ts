import { conflict } from '#base/errors.js'
import { httpOptionsSince, httpRoutesSince } from '#model/http-route.js'
import { NodeState, type Node } from '#model/node.js'
import { runsAtLeast } from '#model/release.js'
import { listWithReleases } from '../../store/releases.js'
import type { ReadTx } from '../../store/store.js'

/** Such a node ignores the newer settings, and drops all routes of a service that has a newer option. */
export const hasOlderProxy = (node: Node): boolean =>
  runsAtLeast(node, httpRoutesSince) && !runsAtLeast(node, httpOptionsSince)

/** Throws `conflict` with the nodes to upgrade. A node that joins or returns later is reported as a problem instead. */
export function checkProxiesHave(tx: ReadTx, feature: string): void {
  const older = tx.list('node').filter((node) => node.status.state !== NodeState.down && hasOlderProxy(node))
  if (older.length > 0)
    throw conflict(`${feature} needs skep ${httpOptionsSince} on all nodes: first upgrade ${listWithReleases(older)}`)
}

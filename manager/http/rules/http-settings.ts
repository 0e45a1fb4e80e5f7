import { listSome } from '#base/list-some.js'
import { trustedOnlyFeature, type HttpRoute } from '#model/http/http-route.js'
import { httpSettingsOf, type HttpSettings } from '#model/http/http-settings.js'
import { nodeName, NodeState } from '#model/node.js'
import { runsAtLeast } from '#model/release.js'
import type { ReadTx } from '../../store/store.js'

/** The swarm's settings for HTTP routes. */
export const httpSettingsIn = (tx: ReadTx): HttpSettings => httpSettingsOf(tx.list('cluster')[0]?.spec)

/** Why a route with `trusted-proxy-only` serves nobody, if that is so. */
export function trustedOnlyFault(tx: ReadTx, { isTrustedOnly }: HttpRoute): string | undefined {
  if (!isTrustedOnly || httpSettingsIn(tx).trustedProxies.length > 0) return undefined
  return 'trusted-proxy-only admits nobody, because the swarm trusts no proxy: run "skep swarm update --http-trusted-proxy SUBNET"'
}

/** Why some nodes that are up would serve none of a service's routes, if that is so. */
export function olderNodesFault(tx: ReadTx, routes: readonly HttpRoute[]): string | undefined {
  if (!routes.some((route) => route.isTrustedOnly)) return undefined
  const { name, since } = trustedOnlyFeature
  const older = tx
    .list('node')
    .filter((node) => node.description && node.status.state !== NodeState.down && !runsAtLeast(node, since))
  if (older.length === 0) return undefined
  return `${name} needs skep ${since} on all nodes: first upgrade ${listSome(older.map(nodeName))}`
}

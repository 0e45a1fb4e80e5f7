import type { HttpRoute } from '#model/http/http-route.js'
import { httpSettingsOf, type HttpSettings } from '#model/http/http-settings.js'
import type { ReadTx } from '../../store/store.js'

/** The swarm's settings for HTTP routes. */
export const httpSettingsIn = (tx: ReadTx): HttpSettings => httpSettingsOf(tx.list('cluster')[0]?.spec)

/** Why a route with `trusted-proxy-only` serves nobody, if that is so. */
export function trustedOnlyFault(tx: ReadTx, { isTrustedOnly }: HttpRoute): string | undefined {
  if (!isTrustedOnly || httpSettingsIn(tx).trustedProxies.length > 0) return undefined
  return 'trusted-proxy-only admits nobody, because the swarm trusts no proxy: run "skep swarm update --http-trusted-proxy SUBNET"'
}

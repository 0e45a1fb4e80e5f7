import { invalid } from '#base/errors.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import { httpSettingsOf, type HttpConfig } from '#model/http/http-settings.js'
import type { SecretSpec } from '#model/secret.js'
import { mention } from '#model/access/mention.js'
import { checkSecrets, checkValidNow } from '../specs/http-routes.js'
import { publisherOf } from '../specs/route-conflicts.js'
import type { ReadTx } from '../store/store.js'

/** Throws `invalid` if a route uses the secret. */
export function checkUnusedByRoutes(tx: ReadTx, name: string): void {
  const [user] = tx.servicesWithRoute('secret', name.toLowerCase(), 1)
  if (user) throw invalid(`secret '${name}' is in use by an HTTP route of ${mention.service(user.spec.name)}`)
}

/**
 * Throws `invalid` if a route could not use the new version of a secret. The services in `except` are about to get new
 * specs, perhaps with other names, so only the form of the content counts for them.
 */
export function checkNewRouteSecret(tx: ReadTx, secret: SecretSpec, except: readonly string[], nowMs: number): void {
  const key = secret.name.toLowerCase()
  for (const { spec } of tx.servicesWithRoute('secret', key)) {
    const routes = httpRoutesOf(spec.labels)
    checkSecrets(routes, (name) => (name.toLowerCase() === key ? secret : undefined), !except.includes(spec.name))
    if (routes.some(({ certificateSecret }) => certificateSecret?.toLowerCase() === key)) checkValidNow(secret, nowMs)
  }
}

/** Throws `invalid` if the proxy would move to a port that a service publishes. Without routes there is no proxy. */
export function checkProxyPorts(tx: ReadTx, before: HttpConfig | undefined, next: HttpConfig): void {
  const [old, ports] = [httpSettingsOf({ ...(before && { http: before }) }), httpSettingsOf({ http: next })]
  if (old.httpPort === ports.httpPort && old.httpsPort === ports.httpsPort) return
  const found = tx.servicesWithRoute('any', '', 1).length > 0 ? publisherOf(tx, ports) : undefined
  if (found)
    throw invalid(
      `port '${found.port}' is already in use by service '${found.service.spec.name}' (${found.service.id}): choose another port for the proxy`,
    )
}

import { rfc3339 } from '#base/clock.js'
import { invalid, messageOf } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { dnsPortRemedy, publishesDnsPort } from '#model/http/dns-challenge.js'
import { httpLabel, httpRoutesOf, namesOf, routeAddress, type HttpRoute } from '#model/http/http-route.js'
import type { SecretSpec } from '#model/secret.js'
import type { ServiceSpec } from '#model/service.js'
import { checkCoversName } from '#pki/own-certificate.js'
import { backdateMs } from '#pki/root-ca.js'
import { forEach, once, type Check, type FormCheck } from './check.js'
import { trustedOnlyFault } from '../http/rules/http-settings.js'
import { certificateIn, findChainGap, usersIn } from '../http/rules/route-secrets.js'
import type { ReadTx } from '../store/store.js'

const routesOf = ({ labels }: ServiceSpec): readonly HttpRoute[] => httpRoutesOf(labels)

export const routeFormChecks: readonly FormCheck[] = [
  once(({ task }) => {
    if (task.container?.labels[httpLabel] !== undefined)
      throw invalid(
        `${httpLabel} is a label of services, not of containers: use --http, or in a stack file "x-http" or "deploy.labels"`,
      )
  }),
  forEach(routesOf, checkWildcard),
]

/** The secrets of the routes have what the routes need. */
export const routeSecretChecks: readonly Check[] = [
  forEach(routesOf, (route, _spec, { tx }) => checkSecrets([route], (name) => tx.byName('secret', name)?.spec)),
  forEach(routesOf, ({ certificateSecret: name }, _spec, { tx, nowMs }) => {
    const secret = name === undefined ? undefined : tx.byName('secret', name)
    if (secret) checkValidNow(secret.spec, nowMs)
  }),
]

/** What the spec puts at risk of the routes and their certificates. */
export function routeWarnings(tx: ReadTx, spec: ServiceSpec): string[] {
  return [...chainWarnings(tx, spec), ...dnsPortWarnings(tx, spec), ...trustedOnlyWarnings(tx, spec)]
}

function trustedOnlyWarnings(tx: ReadTx, spec: ServiceSpec): string[] {
  return routesOf(spec).flatMap((route) => {
    const fault = trustedOnlyFault(tx, route)
    return fault === undefined ? [] : `HTTP route ${routeAddress(route)}: ${fault}`
  })
}

function dnsPortWarnings(tx: ReadTx, spec: ServiceSpec): string[] {
  if (!publishesDnsPort(spec)) return []
  const delegated = tx.list('httpCertificate').filter((record) => record.delegation && record.unusedSinceMs === 0)
  if (delegated.length === 0) return []
  return [
    `service ${spec.name} publishes port 53, on which nodes answer the DNS challenge of ${listSome(delegated.map(({ id }) => id))}, and only one of the two can work on a node: ${dnsPortRemedy}`,
  ]
}

/** A warning for each own certificate whose chain may be incomplete. */
function chainWarnings(tx: ReadTx, spec: ServiceSpec): string[] {
  const names = new Set(routesOf(spec).flatMap(({ certificateSecret }) => certificateSecret ?? []))
  const secrets = [...names].flatMap((name) => tx.byName('secret', name) ?? [])
  return secrets.flatMap((secret) => findChainGap(secret.spec)?.message ?? [])
}

/** Browsers and OpenSSL match a wildcard in a certificate only if two labels follow it. */
function checkWildcard(route: HttpRoute): void {
  const name = namesOf(route).find((one) => /^\*\.[^.]+$/.test(one))
  if (route.https !== 'off' && name !== undefined)
    throw invalid(
      `clients accept no certificate for ${name}: use a longer name such as *.app${name.slice(1)}, list the names, or add https=off`,
    )
}

/** An own certificate replaces the one in use on all nodes at once, so a file from last year would break a working site. */
export function checkValidNow(secret: SecretSpec, nowMs: number): void {
  const { notBeforeMs, notAfterMs } = certificateIn(secret)
  if (nowMs + backdateMs >= notBeforeMs && nowMs < notAfterMs) return
  throw invalid(
    `the certificate in secret ${secret.name} is valid from ${rfc3339(notBeforeMs)} to ${rfc3339(notAfterMs)}, and it is ${rfc3339(nowMs)}: use a current one`,
  )
}

/** Throws `invalid` if a route cannot use the content of one of its secrets. */
export function checkSecrets(
  routes: readonly HttpRoute[],
  findSecret: (name: string) => SecretSpec | undefined,
  checksNames = true,
): void {
  for (const route of routes) {
    const useSecret = (name: string | undefined, use: (secret: SecretSpec) => void): void => {
      const secret = name === undefined ? undefined : findSecret(name)
      try {
        if (secret) use(secret)
      } catch (thrown) {
        throw invalid(`HTTP route ${routeAddress(route)} cannot use secret ${name}: ${messageOf(thrown)}`, thrown)
      }
    }
    useSecret(route.basicAuthSecret, usersIn)
    useSecret(route.certificateSecret, (secret) => {
      const { leaf } = certificateIn(secret)
      if (checksNames) for (const name of namesOf(route)) checkCoversName(leaf, name)
    })
  }
}

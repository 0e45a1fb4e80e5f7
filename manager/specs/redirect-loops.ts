import { wildcardOf } from '#model/http/http-certificate.js'
import { httpRoutesOf, namesOf, type HttpRoute } from '#model/http/http-route.js'
import { finalSpecOf, listing, type Check } from './check.js'

/** Browsers give up after 20 redirects ("HTTP-redirect fetch" in the Fetch standard). */
const redirectsMax = 20

/** The names to which each name or wildcard redirects. */
type Redirects = ReadonlyMap<string, ReadonlySet<string>>

/**
 * No `redirect-to` leads back to its own name. Paths and the routes that take a part of the requests are ignored, so
 * that removing a route cannot close a loop. `redirect-from` alone forms none, because its target has tasks.
 */
export const checkRedirectLoops: Check = listing(function* (spec, context) {
  const own = httpRoutesOf(spec.labels)
  if (own.every((route) => sourcesOf(route).length === 0)) return
  const others = context.tx.servicesWithRoute('any', '').filter(({ id }) => id !== context.id)
  const routes = [...own, ...others.flatMap((other) => httpRoutesOf(finalSpecOf(other, context).labels))]
  const redirects = new Map<string, Set<string>>()
  for (const route of routes)
    for (const name of sourcesOf(route))
      redirects.set(name, (redirects.get(name) ?? new Set<string>()).add(route.redirectsTo ?? route.name))
  for (const route of routes)
    if (isEndless(route, redirects))
      yield `the redirect from ${route.name} to ${route.redirectsTo} can lead into a loop: remove one of the redirects, or use redirect-from between the swarm's own names`
})

const sourcesOf = (route: HttpRoute): string[] =>
  route.redirectsTo === undefined ? route.redirectedNames : namesOf(route)

function isEndless(route: HttpRoute, redirects: Redirects): boolean {
  if (route.redirectsTo === undefined) return false
  const sources = sourcesOf(route)
  // The iteration also visits the names that it adds.
  const reached = new Map([[route.redirectsTo, 1]])
  for (const [name, count] of reached) {
    for (const source of [name, wildcardOf(name)]) {
      if (sources.includes(source) || count > redirectsMax) return true
      for (const next of redirects.get(source) ?? []) if (!reached.has(next)) reached.set(next, count + 1)
    }
  }
  return false
}

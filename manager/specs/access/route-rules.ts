import { covers, type Grant } from '#model/access/grant.js'
import { httpRoutesOf, namesOf, type HttpRoute } from '#model/http/http-route.js'
import { grantsOf } from './owners.js'
import { ownerOf } from '../../stacks/rules/owner.js'
import { secretByName } from './references.js'
import { checkedAbove, fields, open, type Need, type Rule } from './rules.js'

/** What a deployer needs for each option of a route. The open ones affect only the requests that its tasks would get. */
const optionsRule = fields<HttpRoute>({
  name: checkedAbove,
  path: checkedAbove,
  redirectedNames: checkedAbove,
  basicAuthSecret: secretByName,
  certificateSecret: secretByName,
  // The target gets neither a route nor a certificate, and a task could send the same redirect.
  redirectsTo: open,
  port: open,
  stripsPrefix: open,
  https: open,
  addsSlash: open,
  usesTls: open,
  compresses: open,
  responseHeaders: open,
  usesHttp2: open,
  isSticky: open,
  hstsSeconds: open,
  allowedSubnets: open,
  isTrustedOnly: open,
  stripsAuth: open,
  passesPreflights: open,
  idleTimeoutMs: open,
})

/** The wildcard that serves a name without a route of its own. It stands for one label. */
export function wildcardOver(name: string): string {
  return name.replace(/^[^.]*/, '*')
}

/** A pattern does not cover a name that another stack serves: a path there gets its cookies, and can get its certificate. */
export const routesRule: Rule<readonly HttpRoute[]> = (wanted, context) => {
  const { tx, stack } = context
  const [served, taken] = [new Set<string>(), new Set<string>()]
  for (const service of tx.servicesWithRoute('any', ''))
    for (const name of httpRoutesOf(service.spec.labels).flatMap(namesOf))
      (ownerOf(tx, service) === stack ? served : taken).add(name)
  // A pattern that is narrower than another stack's wildcard, as `pr-*.a.test` is, was meant to take names from it.
  const isUnderWildcard = (name: string, path: string): boolean => {
    const wildcard = wildcardOver(name)
    if (!taken.has(wildcard) || served.has(name)) return false
    const allows = (grant: Grant, one: string): boolean => covers(grant, { kind: 'route', value: one + path })
    return !grantsOf(tx, [stack]).some((grant) => allows(grant, name) && !allows(grant, wildcard))
  }
  return wanted.flatMap((route) => {
    // A certificate serves all paths of its name.
    const path = route.certificateSecret === undefined ? route.path : ''
    return [
      ...namesOf(route).map(
        (name): Need => ({
          kind: 'route',
          value: name + path,
          isExact: taken.has(name) || isUnderWildcard(name, path),
        }),
      ),
      ...optionsRule(route, context),
    ]
  })
}

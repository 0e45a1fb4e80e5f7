import { httpRoutesOf, namesOf, type HttpRoute } from '#model/http/http-route.js'
import { ownerOf } from './owners.js'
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
  stripsAuth: open,
  passesPreflights: open,
  idleTimeoutMs: open,
})

/** A pattern does not cover a name that another stack serves: a path there gets its cookies, and can get its certificate. */
export const routesRule: Rule<readonly HttpRoute[]> = (wanted, context) => {
  const { tx, stack } = context
  const others = tx.servicesWithRoute('any', '').filter((service) => ownerOf(tx, service) !== stack)
  const taken = new Set(others.flatMap(({ spec }) => httpRoutesOf(spec.labels).flatMap(namesOf)))
  return wanted.flatMap((route) => {
    // A certificate serves all paths of its name.
    const path = route.certificateSecret === undefined ? route.path : ''
    return [
      ...namesOf(route).map((name): Need => ({ kind: 'route', value: name + path, isExact: taken.has(name) })),
      ...optionsRule(route, context),
    ]
  })
}

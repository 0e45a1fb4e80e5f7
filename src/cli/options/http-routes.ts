import { invalid, messageOf } from '#base/errors.js'
import { httpLabel, parseHttpRoute, parseHttpRoutes, parseRouteAddress, routeAddress } from '#model/http/http-route.js'
import { splitHttpRoutes } from '#model/http/http-route-text.js'
import { respellRoutes } from '#model/settings/spelling.js'

type Labels = Record<string, string>

/** The values of `--http`, `--http-add` and `--http-rm`. */
interface RouteEdits {
  replacing: readonly string[]
  added: readonly string[]
  removed: readonly string[]
}

/** The labels after the edits. Routes keep their spelling, and the label goes with the last route. Throws `invalid`. */
export function withEditedRoutes(
  labels: Labels | undefined,
  { replacing, added, removed }: RouteEdits,
): Labels | undefined {
  if (replacing.length + added.length + removed.length === 0) return labels
  const { [httpLabel]: label = '', ...others } = labels ?? {}
  const routes = new Map(replacing.length > 0 ? routesByAddress(replacing) : presentRoutes(label))
  const had = [...routes.keys()]
  for (const text of removed.flatMap(splitHttpRoutes)) {
    const address = routeAddress(parseRouteAddress(text.split(/[=\s]/, 1)[0] ?? ''))
    // A misspelt name would leave the route open without a warning.
    if (!had.includes(address))
      throw invalid(`the service has no HTTP route ${address}: it has ${had.join(', ') || 'none'}`)
    routes.delete(address)
  }
  for (const [address, text] of routesByAddress(added)) routes.set(address, text)
  return routes.size === 0 ? others : { ...others, [httpLabel]: [...routes.values()].join(', ') }
}

/** Throws `invalid` unless the value of a flag is a list of routes. */
export function checkRoutes(text: string): void {
  parseHttpRoutes(respellRoutes(text))
}

function routesByAddress(values: readonly string[]): [address: string, text: string][] {
  const label = respellRoutes(values.join(','))
  parseHttpRoutes(label)
  return splitHttpRoutes(label).map((text) => [routeAddress(parseHttpRoute(text)), text])
}

function presentRoutes(label: string): [address: string, text: string][] {
  try {
    return routesByAddress([label])
  } catch (thrown) {
    throw invalid(`cannot edit the label ${httpLabel}, so replace it with --http: ${messageOf(thrown)}`, thrown)
  }
}

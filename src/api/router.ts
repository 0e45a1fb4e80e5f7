import findMyWay from 'find-my-way'
import { invalid } from '#base/errors.js'
import { actionOf, type AuditedAction } from './audit/actions.js'
import type { Handler, Method, Route } from './route.js'

export interface Match {
  handle: Handler
  takesConnection: boolean
  asksForBody: boolean
  action: AuditedAction
  params: Record<string, string | undefined>
}

/** Ends of paths after a name that may contain slashes: `/images/registry:5000/team/app/json`. */
const slashedNames: readonly { prefix: string; suffixes: readonly string[] }[] = [
  { prefix: '/images/', suffixes: ['/json', '/attestations', '/history', '/push', '/tag', '/get'] },
  { prefix: '/skep/v1/images/', suffixes: ['/packages', '/scan', '/manifests', '/signatures', '/verify'] },
  // Names of links: `app/db`.
  { prefix: '/containers/', suffixes: ['/json'] },
  { prefix: '/distribution/', suffixes: ['/json'] },
  { prefix: '/plugins/', suffixes: ['/json', '/enable', '/disable', '/upgrade', '/push', '/set'] },
]

/** Finds the handler for a path without a version. */
export class Router {
  private readonly tree = findMyWay({ maxParamLength: 4096, ignoreTrailingSlash: true })
  private readonly routes = new Map<string, Route & Pick<Match, 'action'>>()

  constructor(routes: readonly Route[]) {
    for (const route of routes) {
      const { method, path } = route
      this.routes.set(`${method} ${path}`, { ...route, action: actionOf(route) })
      this.tree.on(method, path, () => undefined, { method, path })
    }
  }

  /** Undefined for an unknown path. Throws `invalid` if it cannot be decoded. */
  find(method: string, path: string): Match | undefined {
    try {
      decodeURIComponent(path)
    } catch (cause) {
      throw invalid(`invalid path '${path}': it is not percent-encoded UTF-8`, cause)
    }
    const found = this.tree.find(method as Method, encodeSlashedName(method, path))
    if (!found) return undefined
    const store = found.store as { method: Method; path: string }
    const route = this.routes.get(`${store.method} ${store.path}`)
    if (!route) return undefined
    const { handle, action, takesConnection = false, asksForBody = false } = route
    return { handle, action, takesConnection, asksForBody, params: found.params }
  }
}

/** Looks up `/images/a/b/json` as `/images/a%2Fb/json`. */
function encodeSlashedName(method: string, path: string): string {
  for (const { prefix, suffixes } of slashedNames) {
    if (!path.startsWith(prefix)) continue
    const suffix = suffixes.find((one) => path.endsWith(one) && path.length > prefix.length + one.length)
    if (suffix === undefined && method !== 'DELETE') return path
    const name = path.slice(
      prefix.length,
      path.length - (suffix !== undefined && method !== 'DELETE' ? suffix.length : 0),
    )
    return `${prefix}${name.replaceAll('/', '%2F')}${method === 'DELETE' ? '' : (suffix ?? '')}`
  }
  return path
}

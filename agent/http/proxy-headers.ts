import { routeField } from './proxy-maps.js'
import { hasFlag } from './proxy-syntax.js'

/** `CDN-Cache-Control` (RFC 9213) and its vendors' variants outrank `Cache-Control`. */
const controlsCaches = (name: string): boolean => /(cache|surrogate)-control$|expires$/.test(name)

/**
 * The frontend's last rules for responses, also for the proxy's own. HAProxy takes no variable for the name of a header, so
 * each name has its rules. The values stay in the map of routes.
 */
export function responseHeaderRules(names: readonly string[]): string[] {
  const hsts = 'set-header strict-transport-security max-age=%[var(txn.hsts)] if { var(txn.hsts) -m found }'
  if (names.length === 0) return [hsts]
  return [
    // The common request has left before its flags were read, so it pays for one rule either way.
    `allow unless ${hasFlag('hsts', 'setsHeaders')}`,
    hsts,
    `allow unless ${hasFlag('setsHeaders')}`,
    `set-var(txn.headers) ${routeField('headers')}`,
    ...names.filter((name) => !controlsCaches(name)).flatMap(headerRules),
    // With the route's lifetime, caches would keep the proxy's 503 long after the tasks are back.
    'allow if { status ge 400 } { res.hdr(cache-control) -m str no-store } || { var(txn.to_name) -m found }',
    ...names.filter(controlsCaches).flatMap(headerRules),
  ]
}

function headerRules(name: string): string[] {
  return [
    `set-header ${name} '%[var(txn.headers),regsub("^.*[.]${name}:([^.]*).*$","\\1"),b64dec]' if { var(txn.headers) -m sub .${name}: }`,
    `del-header ${name} if { var(txn.headers) -m sub .${name}! }`,
  ]
}

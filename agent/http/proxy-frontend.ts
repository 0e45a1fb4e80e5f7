import { accessLogFormat } from './access-log-format.js'
import { answeringTask, attemptIdLine, isRepeatable, otherBackendRules } from './proxy-attempts.js'
import { certificateListFile } from './proxy-certificates.js'
import { challengeRules, type ChallengeInput } from './proxy-challenge.js'
import { clientAddressOf, clientOf, connectionLines, forwardingRules, trustedOnlyRule } from './proxy-forwarding.js'
import { responseHeaderRules } from './proxy-headers.js'
import { healthRules } from './proxy-health.js'
import { accessRules, stripAuthRules } from './proxy-logins.js'
import { mapFiles, routeField, routeFlags } from './proxy-maps.js'
import { maintenanceRules, pageBackendRule } from './proxy-pages.js'
import { redirectRules } from './proxy-redirects.js'
import { wakeRules } from './proxy-sleep.js'
import type { ProxySettings } from './proxy-state.js'
import { hasFlag, page, section } from './proxy-syntax.js'
import type { UserLists } from './proxy-users.js'
import { visitRules } from './proxy-visits.js'

const stickyCookie = 'skep_task'

export interface FrontendInput extends ChallengeInput {
  settings: ProxySettings
  listenAddresses: readonly string[]
  users: UserLists
  /** The response headers that any route sets or removes. */
  headerNames: readonly string[]
  hasDefaultCertificate: boolean
}

export function frontend(input: FrontendInput): string {
  const { settings } = input
  const client = clientOf(settings)
  const bind = (port: number): string =>
    `bind ${input.listenAddresses.map((address) => `${address}:${port}`).join(',')} v6only`
  const requestRules = [
    // An old worker knows neither today's tasks nor today's routes. It passes requests on to the current one.
    'allow if { stopping }',
    ...forwardingRules(settings),
    // RFC 9113, section 3.1 retires this upgrade. After it, a client's requests would reach the task unseen by any rule.
    'del-header upgrade if { req.hdr(upgrade) -i -m beg h2 }',
    ...lookUpRules,
    // Each rule costs CPU, so the common request leaves here: an exact name, a plain path, and a route without options.
    `allow if https { var(txn.route) -m beg ${routeFlags.httpsOnly}| } plain_path !bad_host || { var(txn.route) -m beg -- -| } plain_path !bad_host`,
    ...challengeRules(input),
    ...lateLookUpRules,
    ...visitRules(settings),
    ...healthRules,
    ...routeRules(),
    ...ambiguousPathRules(),
    trustedOnlyRule,
    // Behind a trusted proxy that ends TLS, a route needs no certificate to serve visitors who use HTTPS.
    `return ${page(404)} if tls https ${hasFlag('httpOnly')}`,
    `set-var(txn.hsts) ${routeField('hstsSeconds')} if https ${hasFlag('hsts')}`,
    ...redirectRules(settings),
    ...accessRules(input.users, clientAddressOf(settings)),
    ...maintenanceRules(),
    ...wakeRules(),
    ...stripAuthRules,
    ...optionRules(),
  ]
  return section('frontend http from proxy', [
    bind(settings.httpPort),
    `${bind(settings.httpsPort)} ssl crt-list ${certificateListFile} alpn h2,http/1.1${input.hasDefaultCertificate ? '' : ' strict-sni'}`,
    ...['http', 'https'].map((scheme) => `bind unix@run/handover-${scheme}.sock mode 600 accept-proxy name ${scheme}`),
    'log global',
    `log-format "${accessLogFormat(client)}"`,
    attemptIdLine,
    'option http-ignore-probes',
    'option idle-close-on-response',
    // An idle client keeps no HTTP/2 connection to a task, because a task that stops waits for its connections.
    'max-session-srv-conns 0',
    // It limits the headers, not the body.
    'timeout http-request 30s',
    // Longer than the idle timeout of common load balancers.
    'timeout http-keep-alive 2m',
    ...connectionLines(settings),
    `acl plain_path path -m reg '^(?:/[^/.%;#A-Z\\x5c][^/%;#A-Z\\x5c]*+)*+/?$'`,
    // A slash in the name would pass for a part of the path.
    'acl bad_host var(txn.host) -m sub /',
    'acl routed var(txn.route) -m found',
    // No rule uses it: it only loads the map.
    `acl slots str(-),map_str(${mapFiles.slots}) -m found`,
    ...requestRules.map((rule) => `http-request ${rule}`),
    // In later versions, the task's timeout no longer runs while a request arrives.
    '.if version_atleast(2.9)',
    'http-request set-timeout client var(txn.timeout) if { var(txn.timeout) -m found }',
    '.endif',
    `http-response add-header set-cookie "${stickyCookie}=%[${answeringTask}]; Path=%[var(txn.cookie_path)]; HttpOnly; SameSite=Lax" if { var(txn.cookie_path) -m found } !{ ${answeringTask},strcmp(txn.task) eq 0 }`,
    ...responseHeaderRules(input.headerNames).map((rule) => `http-after-response ${rule}`),
    pageBackendRule,
    `use_backend %[${routeField('readingBackend')}] if routed ${isRepeatable}`,
    ...otherBackendRules(`use_backend %[${routeField('otherBackend')}] if routed`),
    'use_backend handover-https if tls',
    'default_backend handover-http',
  ])
}

const wildcardOfHost = `var(txn.host),regsub("^[^.]+","*")`
const lookUpRoute = `concat(,txn.path,/),map_beg(${mapFiles.routes})`

export const lookUpRules = [
  'set-var(txn.host) req.fhdr(host),field(1,:),lower,rtrim(.)',
  'set-var(txn.path) path',
  `set-var(txn.route) var(txn.host),${lookUpRoute}`,
]

/** The routes of IPv6 addresses and wildcards. */
export const lateLookUpRules = [
  `set-var(txn.host) 'req.fhdr(host),lower,regsub(":[0-9]*$","")' if { var(txn.host) -m beg [ } !{ req.fhdr(host) -m sub / }`,
  `set-var(txn.route) var(txn.host),${lookUpRoute} unless routed`,
  `set-var(txn.route) '${wildcardOfHost},${lookUpRoute}' unless routed`,
]

function routeRules(): string[] {
  return [
    `return ${page(400)} if bad_host || !{ var(txn.path) -m beg / }`,
    `return ${page(404)} unless routed`,
    `set-var(txn.flags) ${routeField('flags')}`,
  ]
}

/**
 * Tasks get the path as it was sent, and many read `//admin`, `/%61dmin`, `/admin;x` or `/ADMIN` as `/admin`. So a path
 * is refused if a lenient reading of it has dot segments, or belongs to a guarded route that outranks the matched one.
 */
function ambiguousPathRules(): string[] {
  // No step makes the text longer, which could overflow HAProxy's buffer.
  const decode = 'regsub("%(?![0-9a-f]{2})","_",gi),regsub("%00",";",g),url_dec,regsub("[\\x5c]","/",g)'
  const dropParameters = 'regsub("[;#][^/]*","",g)'
  const lookUp = `concat(,txn.reading,/),map_beg_int(${mapFiles.guarded})`
  const checkReading = (steps: string, condition: string): string[] => [
    `unset-var(txn.reading) if ${condition}`,
    `set-var(txn.reading) 'var(txn.path),${steps},regsub("//+","/",g),lower' if ${condition}`,
    `return ${page(400)} if ${condition} !{ var(txn.reading) -m found } || { var(txn.reading) -m reg '/[.][.]?(/|$)' }`,
    `set-var(txn.guard) '${wildcardOfHost},${lookUp}' if ${condition}`,
    `set-var(txn.guard) var(txn.host),${lookUp} if ${condition}`,
    `return ${page(400)} if { var(txn.guard) -m found } { ${routeField('rank')},sub(txn.guard) -m int lt 0 }`,
  ]
  return [
    'set-var(txn.unusual) bool(1) unless plain_path',
    ...checkReading(`${decode},${dropParameters}`, '{ var(txn.unusual) -m found }'),
    // Servlet containers drop parameters before they decode.
    ...checkReading(`${dropParameters},${decode}`, '{ var(txn.path) -m sub ; }'),
  ]
}

export function optionRules(): string[] {
  const [strips, sticky] = [hasFlag('strips'), hasFlag('sticky')]
  return [
    `set-var(txn.timeout) ${routeField('idleTimeoutMs')} if ${hasFlag('ownTimeout')}`,
    `set-var(txn.cookie_path) ${routeField('prefix')} if ${sticky}`,
    // Browsers send the cookie with the longest path first, and req.cook would take the last.
    `set-var(txn.task) 'req.fhdr(cookie,1),regsub("^(?:(?:.*?; *)??${stickyCookie}=([^;]*))?.*$","\\1")' if ${sticky}`,
    `set-header x-forwarded-prefix %[${routeField('prefix')}] if ${strips}`,
    // `/api|/api/users` becomes `/users`: HAProxy 2.6 cannot cut a variable number of bytes.
    `set-path '%[${routeField('prefix')},concat(|,txn.path),regsub("^([^|]*)[|]\\1/?","/")]' if ${strips}`,
  ]
}

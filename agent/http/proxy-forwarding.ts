import { parseSubnet, prefixText } from '#model/networks/subnet.js'
import type { ProxySettings } from './proxy-state.js'
import { hasFlag, page } from './proxy-syntax.js'

// The frontend finds out a request's client, scheme, host and port once, and writes all forwarding headers from these four.

/** The most trusted proxies in a row between a client and this proxy. */
const trustedHopsMax = 4
const portPattern = '[1-9][0-9]{0,4}'
const hostPattern = `^([\\w.-]{1,254}|\\[[0-9A-Fa-f:.]{2,45}\\])(:${portPattern})?$`

/** HAProxy's converter that leaves the name or the bracketed address of a `Host` header. */
export const withoutPort = 'regsub("^([[].*?[]]|[^:]*).*$","\\1")'

/** Without trusted proxies, all requests of a connection have the same client and scheme. */
const scopeOf = ({ trustedProxies }: ProxySettings): string => (trustedProxies.length > 0 ? 'txn' : 'sess')

/** HAProxy's expression for the client's address as text. It is `unknown` if a trusted proxy sent an unreadable one. */
export const clientOf = (settings: ProxySettings): string => `var(${scopeOf(settings)}.client)`

/** HAProxy's expression for the scheme that the client used. */
export const schemeOf = (settings: ProxySettings): string => `var(${scopeOf(settings)}.scheme)`

/** HAProxy's expression for the client as an IP address. It has no value for an unknown client. */
export const clientAddressOf = ({ trustedProxies }: ProxySettings): string =>
  trustedProxies.length > 0 ? 'var(txn.address)' : 'src'

/** The frontend's ACLs, and its rules for new connections. */
export function connectionLines(settings: ProxySettings): string[] {
  const { trustedProxies, proxyProtocolSources = [] } = settings
  const subnetAcl = (head: string, subnets: readonly string[]): string[] =>
    subnets.map((subnet) => `acl ${head} -m ip ${prefixText(parseSubnet(subnet))}`)
  const sessionRules = [
    'set-var(sess.scheme) str(http)',
    'set-var(sess.scheme) str(https) if tls',
    'set-var-fmt(sess.client) %[src]',
    // A router may map ports, so the port of the connection says nothing about the one that the client used.
    'set-var(sess.port) str(80)',
    'set-var(sess.port) str(443) if tls',
    // RFC 7239, section 6.
    'set-var-fmt(sess.forwarded) for=%[src];proto=%[var(sess.scheme)]',
    `set-var-fmt(sess.forwarded) 'for="[%[src]]";proto=%[var(sess.scheme)]' if { src -m sub : }`,
    ...(trustedProxies.length > 0 ? ['set-var(sess.trusted) bool(1) if trusted_peer'] : []),
  ]
  return [
    'acl tls ssl_fc',
    'acl tls so_name https',
    `acl https ${schemeOf(settings)} -m str https`,
    'acl trusted var(sess.trusted) -m found',
    ...subnetAcl('trusted_peer src', trustedProxies),
    ...subnetAcl('trusted_client var(txn.client)', trustedProxies),
    ...subnetAcl('sends_proxy src', proxyProtocolSources),
    ...(proxyProtocolSources.length > 0 ? ['tcp-request connection expect-proxy layer4 if sends_proxy'] : []),
    ...sessionRules.map((rule) => `tcp-request session ${rule}`),
  ]
}

/** The frontend's rules that write the forwarding headers. Only a trusted proxy's own headers count. */
export function forwardingRules({ trustedProxies }: ProxySettings): string[] {
  if (trustedProxies.length === 0) return directRules
  return [
    'set-var(txn.scheme) var(sess.scheme)',
    'set-var(txn.client) var(sess.client)',
    'set-var(txn.address) src',
    ...onlyIf('!trusted', directRules),
    ...onlyIf('trusted', [...translationRules, ...clientRules, ...originRules, ...rewritingRules]),
  ]
}

/** The frontend's rule for `trusted-proxy-only`. No connection is trusted in a swarm without trusted proxies. */
export const trustedOnlyRule = `return ${page(403)} if ${hasFlag('trustedOnly')} !trusted`

/** Adds a condition to rules whose own conditions have no `||`. */
const onlyIf = (condition: string, rules: readonly string[]): string[] =>
  rules.map((rule) => (rule.includes(' if ') ? rule.replace(' if ', ` if ${condition} `) : `${rule} if ${condition}`))

/** The headers in which proxies, CDNs and balancers tell a program who the visitor is, and what it has asked for. */
const forwardingHeaders = [
  // `Forwarded`, `X-Forwarded-For`, `X-Original-Forwarded-For`, `CloudFront-Forwarded-Proto`
  '(.*-)?forwarded(-.*)?',
  // `X-Real-IP`, `True-Client-IP`, `X-Azure-ClientIP`, `CF-Connecting-IPv6`
  '(.*-)?(client|connecting|originating|real|remote|socket|(proxy)?user)-?ip(v6)?',
  '(x-)?remote-addr',
  'cf-(pseudo-ipv4|ip.*|visitor|access-authenticated-user-email)',
  'cloudfront-viewer-.*',
  'x-(original-(for|host|proto|ur[il])|rewrite-url|(url-)?scheme|arr-ssl|envoy-external-address)',
  'front-end-https',
  'x-host',
  // CGI turns it into HTTP_PROXY, which sends the program's own requests to the visitor's server.
  'proxy',
]

const directRules = [
  // CGI, PHP and WSGI read an underscore in a name as a hyphen.
  `del-header '^(${forwardingHeaders.join('|').replaceAll('-', '[-_]')})$' -m reg`,
  'add-header x-forwarded-for %[var(sess.client)]',
  'add-header x-forwarded-proto %[var(sess.scheme)]',
  'add-header x-forwarded-host %[req.fhdr(host)]',
  'add-header x-real-ip %[var(sess.client)]',
  'add-header forwarded %[var(sess.forwarded)]',
  // With the scheme's port appended, `a:8443:443` gives 8443 and `a:443` gives 443. The bracket ends an IPv6 address.
  `add-header x-forwarded-port '%[req.fhdr(host),concat(:,sess.port),field(-1,"]"),field(2,:)]'`,
]

const has = (header: string): string => `{ req.fhdr(${header}) -m found }`

/** A proxy that sends no `X-Forwarded-For` may name the client in `X-Real-IP`, or everything in `Forwarded` (RFC 7239). */
const translationRules = [
  `set-header x-forwarded-for %[req.fhdr(x-real-ip)] if !${has('x-forwarded-for')} ${has('x-real-ip')}`,
  `set-var(txn.forwarded) req.fhdr(forwarded),lower if !${has('x-forwarded-for')}`,
  ...['for', 'proto', 'host'].flatMap((key) =>
    onlyIf(`{ var(txn.forwarded) -m sub ${key}= }`, [
      `set-header x-forwarded-${key} %[var(txn.forwarded)] if !${has(`x-forwarded-${key}`)}`,
      `replace-value x-forwarded-${key} '^(?:.*; *)?${key}="?([^";]*).*$' '\\1'`,
    ]),
  ),
]

const hasHop = (hop: number): string => `{ var(txn.hops) -m int ge ${hop} } trusted_client`

/**
 * Reads what one trusted proxy says of its peer, counted from the last proxy. Some append to the scheme and port too, as
 * in `https, http`. Where a list is shorter, the variable keeps its value.
 */
const hopRules = (hop: number): string[] => [
  ...['proto', 'port'].map(
    (key) => `set-var(txn.told_${key}) req.hdr(x-forwarded-${key},-${hop})${hop > 1 ? ` if ${hasHop(hop)}` : ''}`,
  ),
  // An entry that is no address gives an empty text, which ends the walk.
  `set-var-fmt(txn.client) %[req.hdr_ip(x-forwarded-for,-${hop}),set-var(txn.address)] if ${hasHop(hop)}`,
]

/** The client is the last address in the chain that is not trusted. It may have written all entries before its own. */
const clientRules = [
  // Some balancers add the client's port, as in `[2001:db8::1]:5123`.
  `replace-value x-forwarded-for '^(?|\\[(.*)\\](?::[0-9]+)?|([0-9.]+):[0-9]+)$' '\\1'`,
  'set-var(txn.hops) req.hdr_cnt(x-forwarded-for)',
  ...Array.from({ length: trustedHopsMax }, (_, at) => hopRules(at + 1)).flat(),
  `set-var(txn.client) str(unknown) if ${hasHop(trustedHopsMax + 1)}`,
  'set-var(txn.client) str(unknown) if { var(txn.client) -m len le 1 }',
  'unset-var(txn.address) if { var(txn.client) -m str unknown }',
]

/** The port is the one in `X-Forwarded-Host`, else `X-Forwarded-Port`, else the one in `Host`, else the scheme's own. */
const originRules = [
  'set-var(txn.scheme) str(https) if !https { var(txn.told_proto) -i -m str https wss }',
  'set-var(txn.scheme) str(http) if tls { var(txn.told_proto) -i -m str http ws }',
  `set-var(txn.origin) req.fhdr(host) if { req.fhdr(host) -m reg '${hostPattern}' }`,
  `set-var(txn.origin) req.hdr(x-forwarded-host,-1) if { req.hdr(x-forwarded-host,-1) -m reg '${hostPattern}' }`,
  `set-var(txn.port) var(txn.origin),field(-1,:) if { var(txn.origin) -m reg ':[0-9]+$' }`,
  `set-var(txn.origin) 'var(txn.origin),${withoutPort}' if { var(txn.port) -m found }`,
  `set-var(txn.port) var(txn.told_port) if { var(txn.told_port) -m reg '^${portPattern}$' } !{ req.hdr(x-forwarded-host,-1) -m reg ':[0-9]+$' }`,
  // Port 80 with https describes a hop behind the one that ended TLS.
  'unset-var(txn.port) if { var(txn.port) -m str 80 443 }',
  'set-var(txn.origin) var(txn.origin),concat(:,txn.port) if { var(txn.port) -m found }',
  'set-var(txn.port) str(443) if !{ var(txn.port) -m found } https',
  'set-var(txn.port) str(80) if !{ var(txn.port) -m found }',
]

const hasOneChain = '{ req.fhdr_cnt(x-forwarded-for) eq 1 }'
const isIpv6 = '{ var(txn.client) -m sub : }'
const forwardedOrigin = 'proto=%[var(txn.scheme)];host="%[var(txn.origin)]"'

/** A proxy passes on the headers that it does not know, so any of these may be the client's own. */
const rewritingRules = [
  "del-header '^(x-forwarded-(proto|host|port)$|x_forwarded[-_]|x-forwarded_|x[-_]real[-_]ip$|forwarded$)' -m reg",
  `set-header x-forwarded-for "%[req.fhdr(x-forwarded-for)], %[var(sess.client)]" if ${hasOneChain}`,
  `add-header x-forwarded-for %[var(sess.client)] if !${hasOneChain}`,
  'add-header x-forwarded-proto %[var(txn.scheme)]',
  'add-header x-forwarded-host %[var(txn.origin)]',
  'add-header x-forwarded-port %[var(txn.port)]',
  'add-header x-real-ip %[var(txn.client)] if !{ var(txn.client) -m str unknown }',
  `add-header forwarded 'for=%[var(txn.client)];${forwardedOrigin}' if !${isIpv6}`,
  `add-header forwarded 'for="[%[var(txn.client)]]";${forwardedOrigin}' if ${isIpv6}`,
]

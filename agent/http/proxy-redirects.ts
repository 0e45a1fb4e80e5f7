import { withoutPort } from './proxy-forwarding.js'
import { routeField } from './proxy-maps.js'
import type { ProxySettings } from './proxy-state.js'
import { hasFlag } from './proxy-syntax.js'

/** The frontend's redirects. They read the forwarding headers, which by now say where the client sent its request. */
export function redirectRules({ httpPort, httpsPort, proxyProtocolSources = [] }: ProxySettings): string[] {
  const redirects = '{ var(txn.to_name) -m found }'
  const needsHttps = `!https ${hasFlag('httpsOnly')}`
  const hasOwnPort = `{ req.fhdr(x-forwarded-port) -m reg '^(?!80$|443$)[0-9]+$' }`
  const staysInSwarm = `${redirects} !${hasFlag('redirectsAway')}`
  // Nothing maps the ports of a client that names one, or that comes straight to the proxy's own port 80.
  const isDirect = proxyProtocolSources.length > 0 ? '!trusted !{ fc_rcvd_proxy }' : '!trusted'
  const needsHttpsPort = [hasOwnPort, ...(httpPort === 80 ? [isDirect] : [])]
    .map((condition) => `${staysInSwarm} ${needsHttps} ${condition}`)
    .join(' || ')
  // A CDN may pass on a client's own `X-Forwarded-Host`, so it must not keep the answer for other clients.
  const redirect = (scheme: string): string =>
    `return status 308 hdr location ${scheme}://%[var(txn.to_name)]%[pathq] hdr cache-control private`
  return [
    `set-var(txn.to_name) 'req.fhdr(x-forwarded-host),${withoutPort},lower,rtrim(.)' if ${needsHttps}`,
    `set-var(txn.to_name) ${routeField('redirectsTo')} if ${hasFlag('redirects')}`,
    ...(httpsPort === 443 ? [] : [`set-var(txn.to_name) var(txn.to_name),concat(:${httpsPort}) if ${needsHttpsPort}`]),
    `${redirect('https')} if ${needsHttps}`,
    `set-var-fmt(txn.to_name) %[var(txn.to_name)]:%[req.fhdr(x-forwarded-port)] if ${staysInSwarm} ${hasOwnPort}`,
    `${redirect('%[req.fhdr(x-forwarded-proto)]')} if ${redirects}`,
    `return status 308 hdr location '%[pathq,regsub("^([^?]*)","\\1/")]' if ${hasFlag('addsSlash')} { ${routeField('prefix')},strcmp(txn.path) eq 0 }`,
  ]
}

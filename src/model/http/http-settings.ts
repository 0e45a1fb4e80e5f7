import { invalid } from '#base/errors.js'
import { defaults } from '../defaults.js'
import { parseClientSubnet, type HttpRoute } from './http-route.js'
import { count32, flag, text, texts } from '../schema/kinds.js'
import { field, message, type ModelOf } from '../schema/message.js'

/** The swarm's settings for routes as a user gave them. Empty fields stand for the defaults of `httpSettingsOf`. */
export const httpConfig = message('HttpConfig', {
  httpPort: field(1, 'HTTPPort', count32),
  httpsPort: field(2, 'HTTPSPort', count32),
  /** The subnets of proxies whose `X-Forwarded-*` headers are believed. */
  trustedProxies: field(3, 'TrustedProxies', texts),
  acmeDirectoryUrl: field(4, 'ACMEDirectory', text),
  /** Roots that are trusted for the connection to the directory. */
  acmeRootPem: field(5, 'ACMECACert', text),
  acmeEmail: field(6, 'ACMEEmail', text),
  /** Chooses the staging directory of Let's Encrypt. */
  acmeStaging: field(7, 'ACMEStaging', flag),
  /** External account binding (RFC 8555, section 7.3.4). */
  acmeEabKeyId: field(8, 'ACMEEABKeyID', text),
  /** The MAC key in base64url. Clients can set it, but never read it. */
  acmeEabKey: field(9, 'ACMEEABKey', { ...text, toJson: () => '' }),
  /** Orders without first fetching a token through the name, for nodes that cannot reach their own public address. */
  acmeSkipCheck: field(10, 'ACMESkipCheck', flag),
  /** The subnets of load balancers whose connections begin with the PROXY protocol. */
  proxyProtocolSources: field(11, 'ProxyProtocolFrom', texts),
  /** The size of all headers of a request or response that is sure to fit. */
  headerBytesMax: field(12, 'MaxHeaderBytes', count32),
})
export interface HttpConfig extends ModelOf<typeof httpConfig.fields> {}

/** The settings in force: the ports, the size of headers and the directory are filled in, and the subnets are canonical. */
export type HttpSettings = Omit<HttpConfig, 'acmeStaging'>

/** From https://letsencrypt.org/docs/staging-environment/ and /getting-started/. */
const letsEncryptUrl = 'https://acme-v02.api.letsencrypt.org/directory'
export const letsEncryptStagingUrl = 'https://acme-staging-v02.api.letsencrypt.org/directory'

export const headerBytesDefault = 32 * 1024

const trustedProxiesMax = 256
const rootLengthMax = 64 * 1024
const textLengthMax = 1024

/** The settings of a swarm with this spec. They include the key of the external account, which nodes must not get. */
export function httpSettingsOf(spec: { http?: HttpConfig } | undefined): HttpSettings {
  const { acmeStaging, ...config } = spec?.http ?? httpConfig.zero()
  return {
    ...config,
    httpPort: config.httpPort || 80,
    httpsPort: config.httpsPort || 443,
    trustedProxies: config.trustedProxies.map(parseClientSubnet),
    proxyProtocolSources: config.proxyProtocolSources.map(parseClientSubnet),
    headerBytesMax: config.headerBytesMax || headerBytesDefault,
    acmeDirectoryUrl: config.acmeDirectoryUrl || (acmeStaging ? letsEncryptStagingUrl : letsEncryptUrl),
  }
}

/** Throws `invalid` for the first wrong setting. */
export function checkHttpConfig(config: HttpConfig): void {
  const { acmeDirectoryUrl, acmeRootPem, acmeEmail, acmeEabKeyId, acmeEabKey } = config
  if (Math.max(config.trustedProxies.length, config.proxyProtocolSources.length) > trustedProxiesMax)
    throw invalid(`a swarm can have at most ${trustedProxiesMax} trusted proxies: use subnets`)
  const { httpPort, httpsPort, headerBytesMax } = httpSettingsOf({ http: config })
  if (headerBytesMax < 16 * 1024 || headerBytesMax > 256 * 1024)
    throw invalid(`invalid size of headers, ${headerBytesMax} bytes: set --http-max-header-size from 16k to 256k`)
  for (const port of [httpPort, httpsPort])
    if (port > 65535) throw invalid(`invalid port ${port} for the proxy: use a number from 1 to 65535`)
  const { dynamicPortFirst: first, dynamicPortLast: last } = defaults
  const dynamic = [httpPort, httpsPort].find((port) => port >= first && port <= last)
  if (dynamic !== undefined)
    throw invalid(`the proxy cannot use port ${dynamic}: managers give the ports ${first} to ${last} to services`)
  if (httpPort === httpsPort) throw invalid(`HTTP and HTTPS cannot share the port ${httpPort}: change one of them`)
  if ([acmeDirectoryUrl, acmeEmail, acmeEabKeyId, acmeEabKey].some(({ length }) => length > textLengthMax))
    throw invalid(`the ACME directory, e-mail address, key ID and key can have at most ${textLengthMax} characters`)
  if (acmeRootPem.length > rootLengthMax)
    throw invalid(`the root of the ACME directory can have at most ${rootLengthMax} bytes`)
  if (acmeRootPem !== '' && (!acmeRootPem.includes('BEGIN CERTIFICATE') || acmeRootPem.includes('PRIVATE KEY')))
    throw invalid('the root of the ACME directory must be certificates in PEM, without a key')
  if (acmeDirectoryUrl !== '' && !(acmeDirectoryUrl.startsWith('https://') && URL.canParse(acmeDirectoryUrl)))
    throw invalid(`invalid ACME directory ${JSON.stringify(acmeDirectoryUrl)}: use a URL that begins with https://`)
  if (acmeDirectoryUrl !== '' && config.acmeStaging)
    throw invalid(
      `--acme-staging chooses a directory of Let's Encrypt, but ${acmeDirectoryUrl} is set: use --acme-staging=false or --acme-directory ""`,
    )
  if (acmeEmail !== '' && !/^[\w.+'=-]+@[a-z0-9-]+(\.[a-z0-9-]+)+$/i.test(acmeEmail))
    throw invalid(`invalid ACME e-mail address ${JSON.stringify(acmeEmail)}: use one such as ops@example.com`)
  if ((acmeEabKeyId === '') !== (acmeEabKey === ''))
    throw invalid('external account binding needs both --acme-eab-kid and --acme-eab-key-file')
  if (acmeEabKey !== '' && !/^[\w+/-]+={0,2}$/.test(acmeEabKey))
    throw invalid('the key for external account binding must be in base64url, as the authority gave it')
}

/** The URL under which users reach the route. If only another proxy can use its ports, users come to that one's. */
export function routeUrl(
  { name, path, https, isTrustedOnly }: Pick<HttpRoute, 'name' | 'path' | 'https' | 'isTrustedOnly'>,
  { httpPort, httpsPort }: Pick<HttpSettings, 'httpPort' | 'httpsPort'>,
): string {
  const [scheme, port, usualPort] = https === 'off' ? ['http', httpPort, 80] : ['https', httpsPort, 443]
  return `${scheme}://${name.includes(':') ? `[${name}]` : name}${port === usualPort || isTrustedOnly ? '' : `:${port}`}${path}`
}

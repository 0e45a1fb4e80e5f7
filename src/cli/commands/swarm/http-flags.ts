import { invalid, messageOf } from '#base/errors.js'
import { flag, type FlagValues } from '#base/flags.js'
import type { SwarmSpec } from '#model/engine-api/swarm.js'
import { readTextFile } from '#sys/read-text.js'
import { defined } from '../../compose/defined.js'

/** The swarm's settings for HTTP routes. An empty value restores the default. */
export const httpFlags = {
  'acme-ca-cert': flag.string('File with the root certificate of the ACME directory, in PEM', { valueName: 'file' }),
  'acme-directory': flag.string("URL of the ACME directory that issues certificates (default Let's Encrypt)", {
    valueName: 'url',
  }),
  'acme-eab-key-file': flag.string('File with the key for external account binding', { valueName: 'file' }),
  'acme-eab-kid': flag.string('Key ID for external account binding'),
  'acme-email': flag.string('Contact address of the ACME account'),
  'acme-skip-check': flag.bool('Order certificates without first checking that the domain reaches the swarm'),
  'acme-staging': flag.bool("Order test certificates from the staging directory of Let's Encrypt"),
  'http-max-header-size': flag.bytes(
    'Maximum size of the headers of a request or response, from 16k to 256k (default 32k)',
  ),
  'http-port': flag.int('HTTP port of the reverse proxy (default 80)', { valueName: 'port' }),
  'http-proxy-protocol-from': flag.list('Addresses or subnets of load balancers that send the PROXY protocol'),
  'http-trusted-proxy': flag.list('Addresses or subnets of proxies whose X-Forwarded-* headers are trusted'),
  'https-port': flag.int('HTTPS port of the reverse proxy (default 443)', { valueName: 'port' }),
} as const

/** Applies the given flags to a spec. The daemon keeps the settings that the spec leaves out. */
export function applyHttpFlags(
  spec: SwarmSpec,
  flags: Partial<FlagValues<typeof httpFlags>>,
  given: ReadonlySet<string>,
): void {
  if (!Object.keys(httpFlags).some((name) => given.has(name))) return
  for (const name of ['http-port', 'https-port'] as const) {
    const port = flags[name] ?? 1
    if (port < 1 || port > 65535) throw invalid(`invalid argument "${port}" for "--${name}" flag: use 1 to 65535`)
  }
  const keyId = flags['acme-eab-kid']
  if (keyId && !given.has('acme-eab-key-file')) throw invalid('--acme-eab-kid needs --acme-eab-key-file')
  const ifGiven = <T>(name: keyof typeof httpFlags, value: T): T | undefined => (given.has(name) ? value : undefined)
  const subnetsOf = (name: 'http-trusted-proxy' | 'http-proxy-protocol-from'): string[] | undefined =>
    ifGiven(
      name,
      flags[name]?.flatMap((list) => list.split(/[,\s]+/)).filter((one) => one !== ''),
    )
  const changes = defined({
    HTTPPort: flags['http-port'],
    HTTPSPort: flags['https-port'],
    TrustedProxies: subnetsOf('http-trusted-proxy'),
    ProxyProtocolFrom: subnetsOf('http-proxy-protocol-from'),
    MaxHeaderBytes: flags['http-max-header-size'],
    ACMEDirectory: flags['acme-directory'],
    ACMECACert: readIfNamed('acme-ca-cert', flags['acme-ca-cert']),
    ACMEEmail: flags['acme-email'],
    ACMEStaging: ifGiven('acme-staging', flags['acme-staging']),
    ACMESkipCheck: ifGiven('acme-skip-check', flags['acme-skip-check']),
    ACMEEABKeyID: keyId,
    ACMEEABKey: keyId === '' ? '' : readIfNamed('acme-eab-key-file', flags['acme-eab-key-file'])?.trim(),
  })
  spec.Skep = { ...spec.Skep, HTTP: { ...spec.Skep?.HTTP, ...changes } }
}

function readIfNamed(flagName: string, path: string | undefined): string | undefined {
  try {
    return path ? readTextFile(path) : path
  } catch (thrown) {
    throw invalid(`cannot read the file of --${flagName}: ${messageOf(thrown)}`, thrown)
  }
}

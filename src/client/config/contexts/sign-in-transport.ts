import { readFile } from 'node:fs/promises'
import tls from 'node:tls'
import { readBody, Transport, type Trust } from '#registry/transport.js'
import { systemAuthorities } from '#registry/trust-store.js'
import { version } from '#sys/version.js'

const answerBytesMax = 1024 * 1024

/** For a client's requests to an issuer. It uses the proxies of the environment. */
export function createSignInTransport(environment: NodeJS.ProcessEnv): Transport {
  const read = (name: string): string => environment[name] || environment[name.toLowerCase()] || ''
  const proxies = { httpProxy: read('HTTP_PROXY'), httpsProxy: read('HTTPS_PROXY'), noProxy: read('NO_PROXY') }
  return new Transport({ userAgent: `skep/${version}`, proxies })
}

/** Sends one request with a bearer token, and follows no redirect. */
export async function getWithToken(
  url: string,
  token: string,
  environment: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<{ status: number; text: string }> {
  using transport = createSignInTransport(environment)
  const [headers, trust] = [{ Authorization: `Bearer ${token}` }, await readClientTrust(environment)]
  const answer = await transport.send({ method: 'GET', url: new URL(url), headers, trust, signal })
  return { status: answer.status, text: (await readBody(answer, answerBytesMax)).toString() }
}

/** The CAs of the system, which the managers trust too, and those of Node.js and of the usual variables. */
export async function readClientTrust(environment: NodeJS.ProcessEnv): Promise<Trust> {
  const paths = [environment['SSL_CERT_FILE'], environment['NODE_EXTRA_CA_CERTS']]
  // OpenSSL and Node.js also go on without a file that they cannot read.
  const named = await Promise.all(paths.flatMap((path) => (path ? readFile(path, 'utf8').catch(() => '') : [])))
  // The stores of macOS and Windows are not files. Node.js reads them from version 22.15.
  const { getCACertificates } = tls as { getCACertificates?: (type: 'system') => string[] }
  const lists = [await systemAuthorities(), getCACertificates?.('system') ?? [], tls.rootCertificates, named]
  return { id: 'client', insecure: false, ca: [...new Set(lists.flat())].filter((pem) => pem !== '') }
}

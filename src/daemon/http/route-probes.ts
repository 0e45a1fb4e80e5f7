import type { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { request, type IncomingHttpHeaders, type IncomingMessage } from 'node:http'
import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { unlessAborted } from '#base/abort.js'
import { TimeLimit, type Clock } from '#base/clock.js'
import { errnoOf, messageOf } from '#base/errors.js'
import { readAtMost } from '#base/streams.js'
import { isAddressName } from '#model/http/http-route.js'
import { version } from '#sys/version.js'

export interface ProbeDeps {
  /** The addresses of a name as this host's programs get them. Empty if it has none. */
  lookUp: (name: string) => Promise<string[]>
  clock: Clock
}

export interface ProbeFailure {
  /** The reason in a few words. */
  failure: string
  /** What is lacking: a route from this host, the connection with its TLS handshake, or an answer on it. */
  stage: 'route' | 'connection' | 'answer'
}

export type Probed<T> = { value: T } | ProbeFailure

const timeoutMs = 3_000
const bodyBytesMax = 1_024

/** Browsers and curl send `*.localhost` to loopback without asking a name server (RFC 6761, section 6.3). */
export function resolveName(deps: ProbeDeps, name: string, signal: AbortSignal): Promise<Probed<string[]>> {
  return probe(deps, signal, async (limit) => {
    if (isAddressName(name)) return [name]
    if (/(^|\.)localhost$/.test(name)) return ['127.0.0.1']
    return [...new Set(await unlessAborted(deps.lookUp(name), limit))].sort()
  })
}

export interface Reply {
  status: number
  headers: IncomingHttpHeaders
  /** Empty if it is longer than any answer of the proxy itself. */
  body: string
  certificate: X509Certificate | undefined
}

export const portOf = ({ port, protocol }: URL): number => Number(port) || (protocol === 'https:' ? 443 : 80)

/** Sends one request for the URL to the address. */
export async function probeRequest(
  deps: ProbeDeps,
  { method, url, address: host }: { method: string; url: URL; address: string },
  signal: AbortSignal,
): Promise<Probed<Reply>> {
  const [name, port] = [url.hostname.replace(/^\[|\]$/g, ''), portOf(url)]
  // The caller judges the certificate, and nothing confidential is sent.
  const secured =
    url.protocol === 'https:'
      ? connectTls({ host, port, rejectUnauthorized: false, ...(!isAddressName(name) && { servername: name }) })
      : undefined
  const socket = (secured ?? connect({ host, port })).on('error', () => undefined)
  let isConnected = false
  try {
    const result = await probe(deps, signal, async (limit) => {
      await once(socket, secured ? 'secureConnect' : 'connect', { signal: limit })
      isConnected = true
      const certificate = secured?.getPeerX509Certificate()
      const options = {
        method,
        path: url.pathname + url.search,
        headers: { Host: url.host, 'User-Agent': `skep/${version}` },
      }
      const sent = request({ ...options, createConnection: () => socket }).on('error', () => undefined)
      const [response] = (await once(sent.end(), 'response', { signal: limit })) as [IncomingMessage]
      const reading = readAtMost(response, bodyBytesMax, () => new Error('too long')).catch(() => '')
      const body = String(await unlessAborted(reading, limit))
      return { status: response.statusCode ?? 0, headers: response.headers, body, certificate }
    })
    return 'failure' in result && isConnected ? { ...result, stage: 'answer' } : result
  } finally {
    socket.destroy()
  }
}

async function probe<T>(
  { clock }: ProbeDeps,
  signal: AbortSignal,
  attempt: (limit: AbortSignal) => Promise<T>,
): Promise<Probed<T>> {
  using limit = new TimeLimit(clock, timeoutMs, () => new Error('timeout'), signal)
  try {
    return { value: await attempt(limit.signal) }
  } catch (thrown) {
    signal.throwIfAborted()
    if (limit.signal.aborted) return { failure: `no answer within ${timeoutMs / 1000} s`, stage: 'connection' }
    const code = errnoOf(thrown)
    const failure = code === 'ECONNREFUSED' ? 'connection refused' : (code ?? messageOf(thrown))
    return {
      failure,
      stage: ['ENETUNREACH', 'EADDRNOTAVAIL', 'EAFNOSUPPORT'].includes(code ?? '') ? 'route' : 'connection',
    }
  }
}

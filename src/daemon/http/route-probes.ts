import type { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { connect, type Socket } from 'node:net'
import { networkInterfaces } from 'node:os'
import { connect as connectTls } from 'node:tls'
import { unlessAborted } from '#base/abort.js'
import { TimeLimit, type Clock } from '#base/clock.js'
import { errnoOf, messageOf } from '#base/errors.js'
import { isAddressName } from '#model/http/http-route.js'

export interface ProbeDeps {
  /** The addresses of a name as this host's programs get them. Empty if it has none. */
  lookUp: (name: string) => Promise<string[]>
  clock: Clock
}

/** The result of a probe, or the reason for its failure in a few words. */
export type Probed<T> = { value: T } | { failure: string }

const timeoutMs = 3_000

export function isAddressOfThisHost(address: string): boolean {
  const own = Object.values(networkInterfaces()).flatMap((list) => list ?? [])
  return address.startsWith('127.') || own.some((one) => one.address === address)
}

/** Browsers and curl send `*.localhost` to loopback without asking a name server (RFC 6761, section 6.3). */
export function resolveName(deps: ProbeDeps, name: string, signal: AbortSignal): Promise<Probed<string[]>> {
  return probe(deps, signal, async (limit) => {
    if (isAddressName(name)) return [name]
    if (/(^|\.)localhost$/.test(name)) return ['127.0.0.1']
    return [...new Set(await unlessAborted(deps.lookUp(name), limit))].sort()
  })
}

export interface Target {
  name: string
  address: string
  port: number
  usesTls: boolean
}

/** Connects, and returns the server's certificate if the target uses TLS. */
export function probePort(
  deps: ProbeDeps,
  target: Target,
  signal: AbortSignal,
): Promise<Probed<X509Certificate | undefined>> {
  return probe(deps, signal, (limit) => withConnection(target, limit, async (_, certificate) => certificate))
}

/** The status of the answer to a HEAD request. */
export function probeAnswer(deps: ProbeDeps, target: Target, url: URL, signal: AbortSignal): Promise<Probed<number>> {
  return probe(deps, signal, (limit) =>
    withConnection(target, limit, async (socket) => {
      const options = { method: 'HEAD', path: url.pathname, headers: { Host: url.host } }
      const sent = request({ ...options, createConnection: () => socket }).on('error', () => undefined)
      const [response] = (await once(sent.end(), 'response', { signal: limit })) as [IncomingMessage]
      return response.statusCode ?? 0
    }),
  )
}

async function withConnection<T>(
  { name, address: host, port, usesTls }: Target,
  signal: AbortSignal,
  use: (socket: Socket, certificate: X509Certificate | undefined) => Promise<T>,
): Promise<T> {
  // The caller compares the certificate with the store's, and nothing confidential is sent.
  const secured = usesTls
    ? connectTls({ host, port, rejectUnauthorized: false, ...(!isAddressName(name) && { servername: name }) })
    : undefined
  const socket = (secured ?? connect({ host, port })).on('error', () => undefined)
  try {
    await once(socket, secured ? 'secureConnect' : 'connect', { signal })
    return await use(socket, secured?.getPeerX509Certificate())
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
    if (limit.signal.aborted) return { failure: `no answer within ${timeoutMs / 1000} s` }
    const code = errnoOf(thrown)
    return { failure: code === 'ECONNREFUSED' ? 'connection refused' : (code ?? messageOf(thrown)) }
  }
}

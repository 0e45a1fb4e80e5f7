import { createSocket } from 'node:dgram'
import { Socket } from 'node:net'
import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { ErrorBoundary } from '#base/error-boundary.js'
import { anyAddress, familyOf } from '#base/ip-family.js'
import { openSocket } from '../../kernel/socket.js'
import { ResponseCode, responseCodeOf } from './message.js'
import type { Upstream } from '../types.js'
import { LengthPrefixed, withLength } from './tcp-frames.js'

const upstreamPort = 53
/** As many as resolv.conf(5) takes. */
const upstreamsMax = 3
/** The query is sent again, or to another server too, after this long without an answer. */
const retryAfterMs = 2_000
const rounds = 2

/** Runs an action in a network namespace. */
export type Within = <T>(upstream: Upstream, act: () => T) => T

/**
 * Forwards a query unchanged and returns the first answer. The servers are queried one after another, twice, and a late
 * answer still counts, because a server may need seconds to look up a name. A server that cannot help (SERVFAIL,
 * REFUSED) is not queried again, and its answer is used only if no other server has a better one. Returns undefined if
 * none answers in time.
 */
export async function forward(
  query: Uint8Array,
  protocol: 'udp' | 'tcp',
  upstreams: readonly Upstream[],
  within: Within,
  clock: Clock,
  signal: AbortSignal,
): Promise<Buffer | undefined> {
  const open = new Map<Upstream, Exchange>()
  const unable = new Set<Upstream>()
  let excuse: Buffer | undefined
  let found: Buffer | undefined
  let wake: () => void = () => undefined
  /** Resolves with the answer, after a delay, or when `over` resolves. */
  const wait = async (over: Promise<unknown>): Promise<void> => {
    const woken = new Promise<void>((resolve) => (wake = resolve))
    const timer = clock.setTimer(retryAfterMs, wake)
    using _aborted = onAbort(signal, wake)
    await Promise.race([woken, over])
    timer.cancel()
  }
  /** Resolves when the server will send nothing more. */
  const ask = async (upstream: Upstream): Promise<void> => {
    let exchange = open.get(upstream)
    try {
      if (exchange) exchange.repeat()
      else open.set(upstream, (exchange = (protocol === 'udp' ? askUdp : askTcp)(query, upstream, within)))
      const answer = await exchange.answer
      if (!cannotHelp(answer)) found ??= answer
      else {
        unable.add(upstream)
        excuse = answer
      }
      wake()
    } catch {
      // Refused or unreachable: the next server may answer.
      if (!exchange || open.get(upstream) !== exchange) return
      open.delete(upstream)
      exchange.close()
    }
  }
  const asked: Promise<void>[] = []
  try {
    for (let round = 0; round < rounds; round++) {
      for (const upstream of upstreams.slice(0, upstreamsMax)) {
        if (found || signal.aborted) return found
        if (unable.has(upstream)) continue
        const over = ask(upstream)
        asked.push(over)
        await wait(over)
      }
    }
    if (!found) await wait(Promise.all(asked))
    return found ?? excuse
  } finally {
    const left = [...open.values()]
    open.clear()
    for (const exchange of left) exchange.close()
  }
}

function cannotHelp(answer: Uint8Array): boolean {
  const code = responseCodeOf(answer)
  return code === ResponseCode.serverFailure || code === ResponseCode.refused
}

/** A query that was sent to one server. */
interface Exchange {
  /** Rejects if the server cannot be reached, or does not answer in time. */
  answer: Promise<Buffer>
  /** Sends the query again, in case it was lost. */
  repeat(): void
  close(): void
}

function askUdp(query: Uint8Array, upstream: Upstream, within: Within): Exchange {
  const family = familyOf(upstream.address)
  // Use a new socket for each query, because its random port makes forged answers harder.
  const fd = within(upstream, () =>
    openSocket({ protocol: 'udp', family, bind: { address: anyAddress[family], port: 0 } }),
  )
  const socket = createSocket(`udp${family}`)
  let isConnected = false
  const send = (): void => {
    if (isConnected) socket.send(query)
  }
  const answer = new Promise<Buffer>((resolve, reject) => {
    new ErrorBoundary(reject).watch(socket)
    socket.on('error', reject)
    socket.on('close', () => reject(new Error('given up')))
    socket.on('message', (message) => {
      if (message.length >= 12 && message[0] === query[0] && message[1] === query[1]) resolve(message)
    })
    // A callback for "connect" would be called for a failure too; without one that is an "error" event.
    socket.once('connect', () => {
      isConnected = true
      send()
    })
    // Connect the socket, so that only this server's answers are accepted and a refusal is noticed at once.
    socket.bind({ fd }, () => socket.connect(upstreamPort, upstream.address))
  })
  return { answer, repeat: send, close: () => socket.close() }
}

function askTcp(query: Uint8Array, upstream: Upstream, within: Within): Exchange {
  const socket = new Socket({
    fd: within(upstream, () => openSocket({ protocol: 'tcp', family: familyOf(upstream.address) })),
  })
  const answer = new Promise<Buffer>((resolve, reject) => {
    const frames = new LengthPrefixed()
    new ErrorBoundary(reject).watch(socket)
    socket.on('error', reject)
    socket.on('close', () => reject(new Error('the name server closed the connection')))
    socket.on('data', (chunk: Buffer) => {
      const [first] = frames.push(chunk)
      if (first) resolve(first)
    })
    socket.connect(upstreamPort, upstream.address, () => socket.write(withLength(query)))
  })
  return { answer, repeat: () => undefined, close: () => socket.destroy() }
}

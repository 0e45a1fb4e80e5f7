import type { Http2Session, SessionOptions } from 'node:http2'
import type { Socket } from 'node:net'
import type { Clock, Timer } from '#base/clock.js'

// A tunnel lets a manager open byte streams to a node, which may be behind NAT:
// 1. The manager asks the node the question `tunnel` through the leader. The body is the manager's node id.
// 2. The node connects to that manager's cluster port with mutual TLS, no ALPN, and `tunnelServerName`.
// 3. They speak HTTP/2 on it with the roles reversed: the manager is the client. Each request is one stream, whose path
//    names a service of the node. The status 200 accepts it, and any other comes with `errorHeader`.

export const tunnelServerName = 'swarm-tunnel'
/** The `ApiUser` for whom the manager acts, as percent-encoded JSON. */
export const userHeader = 'skep-user'
/** Why a stream is refused, percent-encoded. */
export const errorHeader = 'skep-error'

/** The services of a node. `api` is its Engine API. */
export type TunnelService = 'api'

/** The most open streams of a tunnel. */
export const streamsMax = 1_000
/** What a slow reader leaves in memory for each stream. */
const streamWindowBytes = 1024 * 1024
const sessionWindowBytes = 16 * streamWindowBytes

export const sessionOptions: SessionOptions = {
  settings: { initialWindowSize: streamWindowBytes, maxFrameSize: 64 * 1024, enablePush: false },
  // MB. Beyond it, new streams are refused.
  maxSessionMemory: 256,
}

const pingPeriodMs = 2_000
/** Periods are counted, because this host may freeze too. */
const silentPeriodsMax = 5

/** Prepares either end of a tunnel, and breaks it when the other end stays silent. */
export function superviseSession(session: Http2Session, socket: Socket, clock: Clock): void {
  let timer: Timer
  let bytesRead = 0
  let silentPeriods = 0
  const checkPeer = (): void => {
    if (session.destroyed) return
    // Any bytes count, because the answer to a ping may wait behind much data.
    silentPeriods = socket.bytesRead === bytesRead ? silentPeriods + 1 : 0
    bytesRead = socket.bytesRead
    if (silentPeriods >= silentPeriodsMax) return breakSession(session, socket, 'it shows no sign of life')
    session.ping(() => undefined)
    timer = clock.setTimer(pingPeriodMs, checkPeer)
  }
  timer = clock.setTimer(pingPeriodMs, checkPeer)
  // Its streams report the failure.
  session.on('error', () => undefined)
  session.once('connect', () => session.destroyed || session.setLocalWindowSize(sessionWindowBytes))
  session.once('close', () => timer.cancel())
}

/** Without an error, the streams would seem complete. The session alone would wait for the peer to close the socket. */
export function breakSession(session: Http2Session, socket: Socket, reason: string): void {
  session.destroy(new Error(reason))
  socket.destroy()
}

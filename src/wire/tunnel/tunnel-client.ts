import { connect, type ClientHttp2Session, type IncomingHttpHeaders } from 'node:http2'
import type { Socket } from 'node:net'
import { unescape } from 'node:querystring'
import type { Duplex } from 'node:stream'
import { unlessAborted } from '#base/abort.js'
import { TimeLimit, type Clock, type Timer } from '#base/clock.js'
import { StatusError, unavailable, type ErrorKind } from '#base/errors.js'
import type { ApiUser } from '#model/access/api-user.js'
import {
  breakSession,
  errorHeader,
  sessionOptions,
  superviseSession,
  userHeader,
  type TunnelService,
} from './tunnel-session.js'
import { TunnelStream } from './tunnel-stream.js'

interface TunnelClientDeps {
  /** Asks the node to connect to this manager. Rejects with the reason why it does not. */
  askToDial(nodeId: string, signal: AbortSignal): Promise<unknown>
  clock: Clock
}

export interface StreamRequest {
  nodeId: string
  /** For errors. */
  nodeName: string
  service: TunnelService
  user: ApiUser
}

interface Tunnel {
  session: ClientHttp2Session
  socket: Socket
  streams: number
  idleTimer?: Timer
}

/** The time to open a stream, with the tunnel if there is none. Users get their error within 3 s. */
const openTimeoutMs = 2_500
const closeAfterIdleMs = 30_000

/** The node does not open a stream. The message names it. */
export class TunnelError extends StatusError {
  constructor(kind: ErrorKind, nodeName: string, predicate: string) {
    super(kind, `node ${nodeName} ${predicate}`)
  }
}

/** A manager's end of the tunnels to nodes. A tunnel is made for the first stream, and closed when it is idle. */
export class TunnelClient implements Disposable {
  /** The tunnels for new streams, by node id. */
  private readonly current = new Map<string, Promise<Tunnel>>()
  private readonly all = new Set<Tunnel>()
  /** The nodes that were asked to connect. */
  private readonly expected = new Map<string, (socket: Socket) => void>()
  private readonly closed = new AbortController()

  constructor(private readonly deps: TunnelClientDeps) {}

  /** Throws `deadline` if the node does not answer, and the node's reason if it refuses. */
  async open(request: StreamRequest): Promise<Duplex> {
    const { nodeId, nodeName } = request
    const late = (): Error => new TunnelError('deadline', nodeName, `did not answer in ${openTimeoutMs} ms`)
    using limit = new TimeLimit(this.deps.clock, openTimeoutMs, late, this.closed.signal)
    const connecting = this.current.get(nodeId) ?? this.connect(nodeId, limit.signal)
    this.current.set(nodeId, connecting)
    const forget = (): void => {
      if (this.current.get(nodeId) === connecting) this.current.delete(nodeId)
    }
    try {
      const tunnel = await connecting
      if (!tunnel.session.closed && !tunnel.session.destroyed) return await this.request(tunnel, request, limit.signal)
    } catch (thrown) {
      // Its other streams continue. The node may have restarted, so the next stream gets a new tunnel.
      forget()
      throw thrown
    }
    forget()
    return this.open(request)
  }

  /** Takes the connection of a node, whose certificate was verified. One that was not asked for is closed. */
  accept(nodeId: string, socket: Socket): void {
    const resolve = this.expected.get(nodeId)
    this.expected.delete(nodeId)
    if (resolve) resolve(socket)
    else socket.destroy()
  }

  /** Breaks all streams. */
  [Symbol.dispose](): void {
    this.closed.abort(unavailable('this manager is shutting down'))
    for (const { session, socket } of this.all) breakSession(session, socket, 'the manager stops')
  }

  private async connect(nodeId: string, signal: AbortSignal): Promise<Tunnel> {
    signal.throwIfAborted()
    const arrived = new Promise<Socket>((resolve, reject) => {
      this.expected.set(nodeId, resolve)
      this.deps.askToDial(nodeId, signal).catch(reject)
    })
    const socket = await unlessAborted(arrived, signal).finally(() => this.expected.delete(nodeId))
    const session = connect('http://node', { ...sessionOptions, createConnection: () => socket })
    superviseSession(session, socket, this.deps.clock)
    const tunnel: Tunnel = { session, socket, streams: 0 }
    const entry = this.current.get(nodeId)
    this.all.add(tunnel)
    session.once('close', () => {
      tunnel.idleTimer?.cancel()
      this.all.delete(tunnel)
      if (this.current.get(nodeId) === entry) this.current.delete(nodeId)
    })
    return tunnel
  }

  private async request(tunnel: Tunnel, request: StreamRequest, signal: AbortSignal): Promise<Duplex> {
    const { nodeName, service, user } = request
    const inner = tunnel.session.request({
      ':method': 'POST',
      ':path': `/${service}`,
      [userHeader]: encodeURIComponent(JSON.stringify(user)),
    })
    const stream = new TunnelStream(inner, `node ${nodeName}`)
    this.closeWhenIdle(tunnel, stream)
    const answered = new Promise<IncomingHttpHeaders>((resolve, reject) => {
      inner.once('response', resolve)
      stream.once('error', reject)
    })
    try {
      const headers = await unlessAborted(answered, signal)
      if (Number(headers[':status']) === 200) return stream
      throw new TunnelError('unavailable', nodeName, `refuses the request: ${unescape(String(headers[errorHeader]))}`)
    } catch (thrown) {
      stream.destroy()
      throw thrown
    }
  }

  private closeWhenIdle(tunnel: Tunnel, stream: Duplex): void {
    const { session, socket } = tunnel
    tunnel.streams++
    tunnel.idleTimer?.cancel()
    stream.once('close', () => {
      if (--tunnel.streams > 0 || session.destroyed) return
      tunnel.idleTimer = this.deps.clock.setTimer(closeAfterIdleMs, () => breakSession(session, socket, 'it is idle'))
    })
  }
}

import { createServer, Socket } from 'node:net'
import type { Server } from 'node:net'
import type { Clock } from '#base/clock.js'
import { ErrorBoundary } from '#base/error-boundary.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { proxyHeader } from './proxy-header.js'

export interface ProxyTarget {
  address: string
  port: number
}

export interface TcpProxyDeps {
  /** Opens an unconnected socket that can reach the target. */
  open: (target: ProxyTarget) => number
  /** Sets the targets of new connections. */
  targets: () => readonly ProxyTarget[]
  /** Whether to serve a client with this address. Rules keep the others away, unless another program has removed them. */
  accepts?: (client: string) => boolean
  /** Resolves to whether a new connection may go on. Its data stays in the kernel meanwhile. */
  admit?: (left: AbortSignal) => Promise<boolean>
  /** Whether to start each connection with a PROXY protocol v2 header. */
  header: boolean
  clock: Clock
  rng: Rng
  log: Logger
}

const connectTimeoutMs = 2_000
/** How long to wait before another target is tried. */
const targetsTriedMax = 3
const keepAliveDelayMs = 60_000
/** The most connections of one port. More wait in the kernel's queue. */
const connectionsMax = 20_000

/**
 * Accepts connections and opens new ones to a target, for what the kernel cannot do: add a header, or change the IP
 * family. They end with the daemon. Each direction can end on its own.
 */
export class TcpProxy implements Disposable {
  private readonly servers: Server[] = []
  private readonly sockets = new Set<Socket>()
  private readonly clients = new Set<Socket>()

  constructor(private readonly deps: TcpProxyDeps) {}

  /** Accepts connections from a listening socket, which this object then owns. */
  listen(fd: number): void {
    const server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (client) => this.take(client))
    server.maxConnections = connectionsMax
    server.on('error', (err) => this.deps.log.warn('a published port cannot accept a connection', { err }))
    server.listen({ fd })
    this.servers.push(server)
  }

  /** Accepts no new connections. Existing ones continue. */
  stop(): void {
    for (const server of this.servers) server.close()
    this.servers.length = 0
  }

  get hasClients(): boolean {
    return this.clients.size > 0
  }

  /** Resets the connections that `isMeant` selects by their two addresses. */
  reset(isMeant: (local: string, client: string) => boolean): void {
    for (const client of this.clients)
      if (isMeant(client.localAddress ?? '', client.remoteAddress ?? '')) client.resetAndDestroy()
  }

  /** Ends all connections. */
  [Symbol.dispose](): void {
    this.stop()
    for (const socket of this.sockets) socket.destroy()
  }

  private take(client: Socket): void {
    const sockets = [client]
    const boundary = new ErrorBoundary((err) => {
      this.deps.log.error('a connection to a published port failed and is closed', { err })
      for (const socket of sockets) socket.destroy()
    })
    this.follow(boundary.watch(client))
    this.clients.add(client.once('close', () => this.clients.delete(client)))
    this.connect(client).then(
      boundary.guard((upstream) => {
        sockets.push(boundary.watch(upstream))
        this.join(client, upstream)
      }),
      (thrown: unknown) => {
        this.deps.log.debug('cannot forward a connection to a published port', { err: messageOf(thrown) })
        client.resetAndDestroy()
      },
    )
  }

  private async connect(client: Socket): Promise<Socket> {
    if (this.deps.accepts?.(client.remoteAddress ?? '') === false) throw new Error('the port does not admit the client')
    if (this.deps.admit) {
      const closed = new AbortController()
      client.once('close', () => closed.abort())
      if (!(await this.deps.admit(closed.signal))) throw new Error('the service has not woken')
    }
    const left = [...this.deps.targets()]
    let failure: unknown = new Error('no task serves')
    for (let tried = 0; tried < targetsTriedMax && left.length > 0 && !client.destroyed; tried++) {
      const [target] = left.splice(this.deps.rng.below(left.length), 1)
      if (!target) break
      try {
        return await this.connectTo(target)
      } catch (thrown) {
        failure = thrown
      }
    }
    throw failure
  }

  private connectTo(target: ProxyTarget): Promise<Socket> {
    const { clock, open } = this.deps
    return new Promise((resolve, reject) => {
      const socket = new Socket({ fd: open(target), allowHalfOpen: true })
      const timer = clock.setTimer(connectTimeoutMs, () =>
        socket.destroy(new Error(`${target.address} did not answer in time`)),
      )
      const fail = (err: Error): void => {
        timer.cancel()
        reject(err)
      }
      socket.once('error', fail)
      socket.once('close', () => fail(new Error('closed')))
      socket.connect({ host: target.address, port: target.port }, () => {
        timer.cancel()
        socket.off('error', fail)
        resolve(socket)
      })
    })
  }

  private join(client: Socket, upstream: Socket): void {
    this.follow(upstream)
    if (client.destroyed) return void upstream.destroy()
    const { remoteAddress, remotePort, localAddress, localPort } = client
    if (this.deps.header && remoteAddress !== undefined && localAddress !== undefined) {
      upstream.write(
        proxyHeader({
          sourceAddress: remoteAddress,
          sourcePort: remotePort ?? 0,
          destinationAddress: localAddress,
          destinationPort: localPort ?? 0,
        }),
      )
    }
    for (const [one, other] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      one.setNoDelay(true)
      one.setKeepAlive(true, keepAliveDelayMs)
      one.on('close', (failed) => {
        // A reset on one side resets the other.
        if (failed || !one.readableEnded) other.resetAndDestroy()
      })
      one.pipe(other)
    }
  }

  private follow(socket: Socket): void {
    this.sockets.add(socket)
    socket.on('error', () => undefined)
    socket.on('close', () => this.sockets.delete(socket))
  }
}

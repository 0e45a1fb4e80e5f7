import { createSocket } from 'node:dgram'
import type { RemoteInfo, Socket } from 'node:dgram'
import type { Clock, Timer } from '#base/clock.js'
import { ErrorBoundary } from '#base/error-boundary.js'
import type { Logger } from '#base/log.js'
import { familyOf } from '#base/ip-family.js'
import type { ProxyTarget } from './tcp-proxy.js'

export interface UdpRelayDeps {
  /** Opens a socket that can reach the target, bound to any port. */
  open: (target: ProxyTarget) => number
  target: () => ProxyTarget
  /** Whether to serve a client with this address. */
  accepts?: (client: string) => boolean
  clock: Clock
  log: Logger
}

export interface ServedSocket {
  fd: number
  family: 4 | 6
}

interface Client {
  upstream: Socket
  peer: RemoteInfo
  lastMs: number
}

/** The time after which connection tracking forgets a flow of datagrams. */
const idleMs = 120_000
const sweepPeriodMs = 30_000
/** The most clients of one port. A new one replaces the client that was silent the longest. */
const clientsMax = 1_024

/** Receives datagrams and sends them to a target of the other IP family, with one socket for each client. */
export class UdpRelay implements Disposable {
  private socket: Socket | undefined
  /** The client that was silent the longest comes first. */
  private readonly clients = new Map<string, Client>()
  private timer: Timer | undefined

  /** A datagram that fails is lost, as on any network. */
  private readonly boundary = new ErrorBoundary((err) =>
    this.deps.log.debug('cannot forward a datagram to a published port', { err }),
  )

  constructor(private readonly deps: UdpRelayDeps) {}

  /** Receives datagrams from a bound socket, which this object then owns. */
  listen({ fd, family }: ServedSocket): void {
    const socket = this.boundary.watch(createSocket(`udp${family}`))
    socket.on('error', (err) => this.deps.log.warn('a published port cannot receive a datagram', { err }))
    socket.on('message', (message, peer) => this.take(message, peer))
    socket.bind({ fd })
    this.socket = socket
  }

  stop(): void {
    this[Symbol.dispose]()
  }

  [Symbol.dispose](): void {
    this.timer?.cancel()
    this.timer = undefined
    this.socket?.close()
    this.socket = undefined
    for (const key of [...this.clients.keys()]) this.drop(key)
  }

  private take(message: Buffer, peer: RemoteInfo): void {
    const key = `${peer.address} ${peer.port}`
    if (!this.clients.has(key) && this.deps.accepts?.(peer.address) === false) return
    const client = this.clients.get(key) ?? this.open(key, peer)
    this.touch(key, client)
    const { address, port } = this.deps.target()
    client.upstream.send(message, port, address, () => undefined)
  }

  private open(key: string, peer: RemoteInfo): Client {
    const [oldest] = this.clients.keys()
    if (this.clients.size >= clientsMax && oldest !== undefined) this.drop(oldest)
    const target = this.deps.target()
    const upstream = this.boundary.watch(createSocket(`udp${familyOf(target.address)}`))
    const client: Client = { upstream, peer, lastMs: 0 }
    upstream.on('error', () => this.drop(key))
    upstream.on('message', (message, { address, port }) => {
      const { address: wanted, port: wantedPort } = this.deps.target()
      if (address !== wanted || port !== wantedPort) return
      this.touch(key, client)
      this.socket?.send(message, peer.port, peer.address, () => undefined)
    })
    upstream.bind({ fd: this.deps.open(target) })
    this.timer ??= this.deps.clock.setTimer(sweepPeriodMs, () => this.sweep())
    return client
  }

  private touch(key: string, client: Client): void {
    client.lastMs = this.deps.clock.monotonicMs()
    this.clients.delete(key)
    this.clients.set(key, client)
  }

  private drop(key: string): void {
    const client = this.clients.get(key)
    this.clients.delete(key)
    client?.upstream.close()
  }

  private sweep(): void {
    const nowMs = this.deps.clock.monotonicMs()
    for (const [key, { lastMs }] of this.clients) if (nowMs - lastMs >= idleMs) this.drop(key)
    this.timer = this.clients.size > 0 ? this.deps.clock.setTimer(sweepPeriodMs, () => this.sweep()) : undefined
  }
}

import { readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import type { Clock } from '#base/clock.js'
import { internal } from '#base/errors.js'
import { PortSocket } from '#engine/kernel/socket.js'
import type { HeldPort, HoldPort } from '#engine/network/ports/port-allocator.js'
import { checkPort } from './published-ports.js'

export interface PastaPortsDeps {
  /** The directory in /proc with the sockets of the host's network. */
  hostSockets: string
  /** Older releases look for new ports of TCP only. */
  findsUdp: boolean
  /** Lower ports of the host belong to root. */
  firstPort: number
  clock: Clock
}

/** pasta looks once a second, so it may have a port for this long after the socket inside was closed. */
const lingerMs = 5_000
/** The states in /proc/net/tcp and /proc/net/udp of sockets that wait for clients. */
const waiting = { tcp: '0A', udp: '07' } as const

/**
 * Published ports of a daemon without root behind pasta. It takes no commands: it listens on the host at the ports of
 * the sockets that it finds in the namespace (pasta(1), `--tcp-ports auto`), and says nothing if it cannot.
 */
export class PastaPorts {
  /** Ports whose socket on the host may be pasta's: until when, by protocol and port. */
  private readonly own = new Map<string, number>()
  /** Until the running containers have their ports, pasta may still have the ports of the last daemon. */
  private isRestoring = true

  constructor(private readonly deps: PastaPortsDeps) {}

  /** Throws errors with the codes of bind(2), or `internal`. */
  readonly hold: HoldPort = (protocol, hostIp, port) => {
    if (hostIp === '::') return { close: () => undefined }
    checkPort('pasta', protocol, hostIp, port, this.deps.firstPort)
    const forwarded = this.forward(protocol, hostIp, port)
    try {
      const socket = PortSocket.hold(protocol, hostIp, port)
      // Only a socket that listens is found. The rules take its clients to a container; without one, they are turned away.
      const refusing = protocol === 'tcp' ? createServer((client) => client.resetAndDestroy()) : undefined
      refusing?.on('error', () => undefined).listen({ fd: socket.serve() })
      return {
        serve: () => {
          refusing?.close()
          return socket.serve()
        },
        close: () => [refusing, socket, forwarded].forEach((one) => one?.close()),
      }
    } catch (thrown) {
      forwarded.close()
      throw thrown
    }
  }

  /** Throws if pasta will not pass the port on. */
  forward(protocol: 'tcp' | 'udp', hostIp: string, port: number): HeldPort {
    const { findsUdp, clock } = this.deps
    if (protocol === 'udp' && !findsUdp)
      throw internal(
        `UDP port ${port} cannot be opened: this pasta is too old; install one of 2024 or later, or slirp4netns`,
      )
    if (hostIp !== '0.0.0.0' && hostIp !== '127.0.0.1')
      throw internal(
        `pasta cannot open a port at ${hostIp} alone: use all addresses or 127.0.0.1, or install slirp4netns`,
      )
    for (const [known, untilMs] of this.own) if (untilMs <= clock.monotonicMs()) this.own.delete(known)
    const key = `${protocol} ${port}`
    // With a TCP port, pasta also takes the UDP port of that number.
    const isOwn = this.isRestoring || this.own.has(key) || this.own.has(`tcp ${port}`)
    if (!isOwn && this.isTaken(protocol, port))
      throw Object.assign(new Error(`bind ${hostIp}:${port}/${protocol}: address already in use`), {
        code: 'EADDRINUSE',
      })
    this.own.set(key, Infinity)
    return { close: () => void this.own.set(key, clock.monotonicMs() + lingerMs) }
  }

  /** Call it when the running containers have their ports. */
  markRestored(): void {
    this.deps.clock.setTimer(lingerMs, () => (this.isRestoring = false))
  }

  private isTaken(protocol: 'tcp' | 'udp', port: number): boolean {
    const hex = port.toString(16).toUpperCase().padStart(4, '0')
    const line = new RegExp(`^ *\\d+: [0-9A-F]+:${hex} \\S+ ${waiting[protocol]} `, 'm')
    return [protocol, `${protocol}6`].some((name) => {
      try {
        return line.test(readFileSync(`${this.deps.hostSockets}/${name}`, 'latin1'))
      } catch {
        // The host has no IPv6.
        return false
      }
    })
  }
}

import { errnoOf, invalid, StatusError } from '#base/errors.js'
import type { Protocol } from '../types.js'

/** Reserves a port until it is closed. Throws errors with errno codes. */
export interface HeldPort {
  close(): void
  /** A descriptor that can serve the port. */
  serve?(): number
}
/** With `isAwaited`, the host need not have the address yet. */
export type HoldPort = (protocol: Protocol, hostIp: string, port: number, isAwaited?: boolean) => HeldPort

export interface PortRange {
  first: number
  last: number
}

/** An allocated port. Call `release` once. */
export interface PortLease {
  protocol: Protocol
  hostIp: string
  hostPort: number
  /** A descriptor that can serve the port on the host itself. Undefined if another program has the socket. */
  serve(): number | undefined
  release(): void
}

interface Taken {
  hostIp: string
  held: HeldPort | undefined
}

/**
 * The host ports that this daemon allocated, with a check of other programs' ports. A wildcard address conflicts with
 * every address of its family.
 */
export class PortAllocator {
  private readonly taken = new Map<string, Taken[]>()
  private next: number

  constructor(
    /** The range for ports that the user leaves open. */
    private readonly ephemeral: PortRange,
    private readonly hold: HoldPort,
  ) {
    this.next = ephemeral.first
  }

  /**
   * The first free port of `range`. Throws `internal` with Docker's texts: "port is already allocated" for another
   * container's port, "address already in use" for another program's.
   */
  fromRange(protocol: Protocol, hostIp: string, range: PortRange, isAwaited = false): PortLease {
    let refusal: unknown
    for (let port = range.first; port <= range.last; port++) {
      try {
        return this.take(protocol, hostIp, port, isAwaited)
      } catch (thrown) {
        if (errnoOf(thrown) !== undefined && errnoOf(thrown) !== 'EADDRINUSE') throw thrown
        refusal ??= thrown
      }
    }
    if (range.first === range.last) throw refusal
    throw new StatusError(
      'internal',
      `Bind for ${hostIp}:${range.first}-${range.last} failed: all ports are allocated`,
      { cause: refusal },
    )
  }

  /** A free ephemeral port. Each search starts after the last result, so that a port rests before it is used again. */
  ephemeralPort(protocol: Protocol, hostIp: string, isAwaited = false): PortLease {
    const { first, last } = this.ephemeral
    for (let tried = 0; tried <= last - first; tried++) {
      const port = this.next
      this.next = port === last ? first : port + 1
      try {
        return this.take(protocol, hostIp, port, isAwaited)
      } catch (thrown) {
        if (errnoOf(thrown) !== undefined && errnoOf(thrown) !== 'EADDRINUSE') throw thrown
      }
    }
    throw new StatusError('exhausted', `all ports from ${first} to ${last} of ${hostIp} are allocated`)
  }

  /**
   * Restores a port that a container had before a restart of the daemon. It succeeds even if another program has taken
   * the port since, because the rules redirect packets before sockets get them.
   */
  adopt(protocol: Protocol, hostIp: string, hostPort: number, isAwaited = false): PortLease & { stolen: boolean } {
    try {
      return { ...this.take(protocol, hostIp, hostPort, isAwaited), stolen: false }
    } catch (thrown) {
      if (errnoOf(thrown) === undefined) throw thrown
      return { ...this.record(protocol, hostIp, hostPort, undefined), stolen: true }
    }
  }

  private take(protocol: Protocol, hostIp: string, port: number, isAwaited: boolean): PortLease {
    const others = this.taken.get(`${protocol} ${port}`) ?? []
    if (others.some((other) => clash(other.hostIp, hostIp))) {
      throw new StatusError('internal', `Bind for ${hostIp}:${port} failed: port is already allocated`)
    }
    let held: HeldPort | undefined
    try {
      held = this.hold(protocol, hostIp, port, isAwaited)
    } catch (thrown) {
      // A kernel without SCTP sockets can still forward SCTP.
      if (protocol !== 'sctp' || !['EPROTONOSUPPORT', 'ESOCKTNOSUPPORT'].includes(errnoOf(thrown) ?? '')) throw thrown
    }
    return this.record(protocol, hostIp, port, held)
  }

  private record(protocol: Protocol, hostIp: string, hostPort: number, held: HeldPort | undefined): PortLease {
    const key = `${protocol} ${hostPort}`
    const entry: Taken = { hostIp, held }
    this.taken.set(key, [...(this.taken.get(key) ?? []), entry])
    const release = (): void => {
      const left = (this.taken.get(key) ?? []).filter((other) => other !== entry)
      if (left.length > 0) this.taken.set(key, left)
      else this.taken.delete(key)
      entry.held?.close()
    }
    return { protocol, hostIp, hostPort, serve: () => held?.serve?.(), release }
  }
}

/** Whether two sockets cannot have one port at these addresses. */
export function clash(a: string, b: string): boolean {
  if (a.includes(':') !== b.includes(':')) return false
  return a === b || isWildcard(a) || isWildcard(b)
}

export const isWildcard = (address: string): boolean => address === '0.0.0.0' || address === '::'

/** Parses `8080` or `8000-8010`. Undefined for any port: empty or `0`. Throws `invalid` otherwise. */
export function parseHostPort(text: string): PortRange | undefined {
  if (text === '' || text === '0') return undefined
  const match = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(text)
  const first = Number(match?.[1])
  const last = match?.[2] === undefined ? first : Number(match[2])
  if (!match || first < 1 || last > 65_535 || last < first) {
    throw invalid(`invalid port specification: "${text}": give a port from 1 to 65535, or a range like 8000-8010`)
  }
  return { first, last }
}

import { internal, messageOf, StatusError } from '#base/errors.js'
import type { HoldPort } from '#engine/network/ports/port-allocator.js'
import type { Protocol } from '#engine/network/types.js'
import { inside } from './helpers.js'
import type { RouterProgram } from './requirements.js'

/** A port that slirp4netns forwards (slirp4netns(1), "API socket"). */
interface Forward {
  id: number
  proto: string
  host_addr: string
  host_port: number
}

/**
 * Published ports of a daemon without root. slirp4netns listens on the host and passes connections into the network
 * namespace, with the client's own address. It goes on while no daemon runs.
 */
export class PublishedPorts implements Disposable {
  /** By protocol and port: inside, there is only one address for all of the host's. */
  private readonly taken = new Map<string, { protocol: Protocol; hostIp: string; port: number; id: number }>()
  private isEnding = false

  constructor(
    /** Sends a command to slirp4netns. */
    private readonly ask: (command: string) => string,
    /** Lower ports of the host belong to root. */
    private readonly firstPort: number,
  ) {}

  /** Throws errors with the codes of bind(2), or `internal`. */
  readonly hold: HoldPort = (protocol, hostIp, port) => {
    if (hostIp === '::') return { close: () => undefined }
    checkPort('slirp4netns', protocol, hostIp, port, this.firstPort)
    const key = `${protocol} ${port}`
    if (this.taken.has(key))
      throw internal(
        `Bind for ${hostIp}:${port} failed: port is already allocated. Without root, a port can only be published once, whatever its address is`,
      )
    const { id } = this.findForward(protocol, hostIp, port) ?? this.forward(protocol, hostIp, port)
    const one = { protocol, hostIp, port, id }
    this.taken.set(key, one)
    return {
      close: () => {
        if (this.isEnding || !this.taken.delete(key)) return
        this.run('remove_hostfwd', { id: one.id })
      },
    }
  }

  /** Call it when the running containers have their ports: others ended while no daemon ran. */
  removeLeftovers(): void {
    const used = new Set([...this.taken.values()].map((one) => one.id))
    for (const { id } of this.all()) if (!used.has(id)) this.run('remove_hostfwd', { id })
  }

  /** Forwards all ports again after slirp4netns was started again. Returns how many there are. */
  restore(): number {
    for (const one of this.taken.values()) {
      const { protocol, hostIp, port } = one
      one.id = (this.findForward(protocol, hostIp, port) ?? this.forward(protocol, hostIp, port)).id
    }
    return this.taken.size
  }

  /** From now on, closed ports stay published: containers run on without the daemon. */
  [Symbol.dispose](): void {
    this.isEnding = true
  }

  /** A forward that an earlier daemon has left, for a container that still runs. */
  private findForward(protocol: Protocol, hostIp: string, port: number): Forward | undefined {
    return this.all().find((one) => one.proto === protocol && one.host_addr === hostIp && one.host_port === port)
  }

  private all(): Forward[] {
    return (this.run('list_hostfwd') as { entries?: Forward[] }).entries ?? []
  }

  private forward(protocol: Protocol, hostIp: string, port: number): { id: number } {
    try {
      return this.run('add_hostfwd', {
        proto: protocol,
        host_addr: hostIp,
        host_port: port,
        guest_addr: inside.ownAddress,
        guest_port: port,
      }) as { id: number }
    } catch (thrown) {
      // It does not tell why it cannot listen. That another program does is by far the most frequent reason.
      if (thrown instanceof RefusedError)
        throw Object.assign(new Error(messageOf(thrown), { cause: thrown }), { code: 'EADDRINUSE' })
      throw thrown
    }
  }

  private run(execute: string, args?: object): unknown {
    let answer: { return?: unknown; error?: { desc?: string } }
    try {
      answer = JSON.parse(this.ask(JSON.stringify({ execute, ...(args && { arguments: args }) }))) as typeof answer
    } catch (thrown) {
      throw new StatusError(
        'internal',
        `slirp4netns, which publishes ports, does not answer: ${messageOf(thrown)}; restart skepd`,
        { cause: thrown },
      )
    }
    if (answer.error) throw new RefusedError(answer.error.desc ?? 'slirp4netns refuses')
    // Some of its versions leave the outer object out, against their documentation.
    return answer.return ?? answer
  }
}

/** Throws `internal` for a port that cannot be published without root. Ports below `firstPort` belong to root. */
export function checkPort(
  program: RouterProgram,
  protocol: Protocol,
  hostIp: string,
  port: number,
  firstPort: number,
): asserts protocol is 'tcp' | 'udp' {
  if (protocol === 'sctp') throw internal(`SCTP ports cannot be published without root: ${program} has TCP and UDP`)
  if (hostIp.includes(':'))
    throw internal(`a port cannot be published at ${hostIp} without root: ${program} listens on IPv4 addresses`)
  if (port < firstPort)
    throw internal(
      `cannot expose privileged port ${port}, you can add 'net.ipv4.ip_unprivileged_port_start=${port}' to /etc/sysctl.conf (currently ${firstPort}), or choose a larger port number (>= ${firstPort})`,
    )
}

class RefusedError extends Error {}

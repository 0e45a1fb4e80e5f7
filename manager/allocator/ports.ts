import { conflict, StatusError } from '#base/errors.js'
import { defaults } from '#model/defaults.js'
import { portsClash } from '#model/networks/port-access.js'
import { PublishMode, type PortConfig, type Protocol } from '#model/service.js'
import { mention } from '#model/access/mention.js'

/** Identifies a service in error messages. */
export interface PortOwner {
  id: string
  name: string
}

interface Holding {
  owner: PortOwner
  port: PortConfig
}

/** Ports published in ingress mode. At each address, a port belongs to one service on every node. */
export class PortSpace {
  private readonly owners = new Map<string, Holding[]>()
  private readonly cursors = new Map<Protocol, number>()

  constructor(
    private readonly first: number = defaults.dynamicPortFirst,
    private readonly last: number = defaults.dynamicPortLast,
  ) {}

  /**
   * The service's ports with all numbers filled in. Where the spec leaves the choice, ports keep their numbers; ports
   * that the spec no longer names become free. Throws `conflict` with the service that holds a port, or `exhausted`,
   * without changing anything.
   */
  allocate(owner: PortOwner, wanted: readonly PortConfig[], held: readonly PortConfig[]): PortConfig[] {
    const taken = new Map<string, PortConfig[]>()
    const spare = held.filter((port) => port.publishMode === PublishMode.ingress && port.publishedPort !== 0)
    const fixed = wanted.map((port) => {
      if (port.publishMode !== PublishMode.ingress || port.publishedPort === 0) return port
      this.check(owner, port, taken)
      return port
    })
    const ports = fixed.map((port) => {
      if (port.publishMode !== PublishMode.ingress || port.publishedPort !== 0) return port
      const usable = spare.filter(
        (old) =>
          isSame(old, port) &&
          !taken.has(key(old)) &&
          this.isFreeFor(owner, { ...port, publishedPort: old.publishedPort }),
      )
      const kept = usable.find(({ access }) => access?.address === port.access?.address) ?? usable[0]
      const chosen = { ...port, publishedPort: kept?.publishedPort ?? this.choose(owner, port.protocol, taken) }
      taken.set(key(chosen), [chosen])
      return chosen
    })
    this.release(owner.id)
    this.claim(owner, [...taken.values()].flat())
    return ports
  }

  /** Takes over a service's ports from the store. Returns those that another service holds already. */
  claim(owner: PortOwner, ports: readonly PortConfig[]): PortConfig[] {
    return ports.filter((port) => {
      if (port.publishMode !== PublishMode.ingress || port.publishedPort === 0) return false
      if (!this.isFreeFor(owner, port)) return true
      this.owners.set(key(port), [...(this.owners.get(key(port)) ?? []), { owner, port }])
      return false
    })
  }

  /** The services that hold the port at some of its addresses. */
  holdersOf(port: PortConfig): PortOwner[] {
    const holdings = port.publishMode === PublishMode.ingress ? (this.owners.get(key(port)) ?? []) : []
    return holdings.filter((one) => portsClash(one.port, port)).map(({ owner }) => owner)
  }

  release(serviceId: string): void {
    const isOwn = ({ owner }: Holding): boolean => owner.id === serviceId
    for (const [name, holdings] of this.owners) {
      if (holdings.every(isOwn)) this.owners.delete(name)
      else if (holdings.some(isOwn))
        this.owners.set(
          name,
          holdings.filter((one) => !isOwn(one)),
        )
    }
  }

  private check(owner: PortOwner, port: PortConfig, taken: Map<string, PortConfig[]>): void {
    const alike = taken.get(key(port)) ?? []
    if (alike.some((one) => portsClash(one, port)))
      throw conflict(`port ${key(port)} is published twice by service ${owner.name}`)
    const holder = this.holdersOf(port).find(({ id }) => id !== owner.id)
    if (holder) {
      throw conflict(
        `port '${port.publishedPort}' is already in use by ${mention.quotedService(holder.name)} (${holder.id}) as an ingress port`,
      )
    }
    taken.set(key(port), [...alike, port])
  }

  private isFreeFor(owner: PortOwner, port: PortConfig): boolean {
    return this.holdersOf(port).every(({ id }) => id === owner.id)
  }

  private choose(owner: PortOwner, protocol: Protocol, taken: Map<string, PortConfig[]>): number {
    const size = this.last - this.first + 1
    const cursor = this.cursors.get(protocol) ?? this.first
    for (let i = 0; i < size; i++) {
      const publishedPort = this.first + ((cursor - this.first + i) % size)
      const name = `${publishedPort}/${protocol}`
      if (this.owners.has(name) || taken.has(name)) continue
      this.cursors.set(protocol, publishedPort === this.last ? this.first : publishedPort + 1)
      return publishedPort
    }
    throw new StatusError(
      'exhausted',
      `no port from ${this.first} to ${this.last} is free for service ${owner.name}: name a published port, or remove services that publish some`,
    )
  }
}

function key(port: PortConfig): string {
  return `${port.publishedPort}/${port.protocol}`
}

function isSame(a: PortConfig, b: PortConfig): boolean {
  return a.protocol === b.protocol && a.targetPort === b.targetPort && a.name === b.name
}

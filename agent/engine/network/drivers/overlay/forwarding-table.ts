import { TimeSlice } from '#base/time-slice.js'
import { LinkBatch } from '../../../kernel/link.js'
import type { Links } from '../../../kernel/link.js'
import type { Neighbour } from '../../../kernel/netlink-route.js'
import { change, missingEntries, wantedEntries } from './forwarding.js'
import type { ForwardingDevices, Reachable } from './forwarding.js'

/** The number of changes that are sent to the kernel at once: its answers must fit its buffer. */
const requestsPerBatch = 100

/**
 * The reachable endpoints of one network, and the kernel's entries for them. Thousands of endpoints are loaded in
 * chunks, so that the event loop is not blocked. Each chunk uses the data as it is at its turn. This host's own
 * endpoints are loaded at once.
 */
export class ForwardingTable {
  /** By endpoint id, or by a port's own name for the host. */
  private readonly locals = new Map<string, Reachable>()
  private readonly localByMac = new Map<string, Reachable>()
  private remotes: Map<string, Reachable>
  /** The kernel's entries for each MAC address. */
  private readonly programmed = new Map<string, Reachable>()
  /** MAC addresses whose endpoints changed since. */
  private readonly pending = new Set<string>()
  /** Keys of entries from an earlier daemon that are not confirmed yet. */
  private readonly stale: Set<string>
  private work: Promise<void> | undefined
  private closed = false

  constructor(
    private readonly links: Links,
    private readonly devices: ForwardingDevices,
    /** The entries that the kernel already has, by key. */
    private readonly present: Map<string, Neighbour>,
    remotes: Map<string, Reachable>,
    /** Whether the managers have sent the remote endpoints. Until then, entries from an earlier daemon stay. */
    private informed: boolean,
  ) {
    this.stale = new Set(present.keys())
    this.remotes = remotes
    for (const mac of remotes.keys()) this.pending.add(mac)
  }

  get localCount(): number {
    return this.locals.size
  }

  /** Takes over this host's endpoints from the table of another VXLAN device. Throws the kernel's error. */
  copyLocals(other: ForwardingTable): void {
    for (const [key, endpoint] of other.locals) this.setLocal(key, endpoint)
  }

  hasLocal(key: string): boolean {
    return this.locals.has(key)
  }

  /** Adds an endpoint on this host, which works when this returns. Throws the kernel's error. */
  setLocal(key: string, endpoint: Reachable): void {
    if (this.locals.get(key)?.mac !== endpoint.mac) this.deleteLocal(key)
    this.locals.set(key, endpoint)
    this.localByMac.set(endpoint.mac, endpoint)
    this.syncEntries([endpoint.mac])
  }

  /** False if the key is unknown. */
  deleteLocal(key: string): boolean {
    const endpoint = this.locals.get(key)
    if (!endpoint) return false
    this.locals.delete(key)
    if (this.localByMac.get(endpoint.mac) === endpoint) this.localByMac.delete(endpoint.mac)
    this.syncEntries([endpoint.mac])
    return true
  }

  /** Sets the map of all remote endpoints by MAC address. The caller may change the map and then call `touch`. */
  setRemotes(remotes: Map<string, Reachable>): void {
    for (const mac of this.remotes.keys()) if (!remotes.has(mac)) this.pending.add(mac)
    for (const [mac, endpoint] of remotes)
      if (!isSameEndpoint(this.programmed.get(mac), endpoint)) this.pending.add(mac)
    this.remotes = remotes
    this.informed = true
  }

  /** Marks these MAC addresses as changed in the map of remote endpoints. */
  touch(macs: Iterable<string>): void {
    for (const mac of macs) this.pending.add(mac)
  }

  /**
   * Resolves when the kernel has everything. A few changes are applied before this returns. Rejects with the kernel's
   * error.
   */
  settle(): Promise<void> {
    this.work ??= this.settleAll().finally(() => (this.work = undefined))
    return this.work
  }

  /** The entries that were set for these devices, and that the kernel no longer has. */
  findMissing(devices: ReadonlySet<number>): Neighbour[] {
    return missingEntries(this.links, this.present.values(), devices)
  }

  /** Moves the entries to a VXLAN device that was created again. They are then missing. */
  replaceVxlan(index: number): void {
    for (const [key, entry] of this.present)
      if (entry.index === this.devices.vxlan) this.present.set(key, { ...entry, index })
    this.devices.vxlan = index
  }

  /** The VXLAN device has become too small for IPv6, so the kernel has dropped those neighbours, and refuses new ones. */
  dropIpv6(): void {
    this.devices.ipv6 = false
    for (const [key, { bridge, address }] of this.present)
      if (!bridge && address?.includes(':')) this.present.delete(key)
  }

  /** Sets the missing entries again. Throws the kernel's error. */
  restore(devices: ReadonlySet<number>): void {
    const missing = this.findMissing(devices)
    for (let at = 0; at < missing.length; at += requestsPerBatch) {
      const batch = new LinkBatch()
      for (const entry of missing.slice(at, at + requestsPerBatch)) batch.setNeighbour(entry)
      this.links.apply(batch)
    }
  }

  /** Stops all changes in the kernel. */
  close(): void {
    this.closed = true
  }

  private async settleAll(): Promise<void> {
    const slice = new TimeSlice()
    let failure: { thrown: unknown } | undefined
    const attempt = (act: () => void): void => {
      try {
        act()
      } catch (thrown) {
        failure ??= { thrown }
      }
    }
    const refused: string[] = []
    while (!this.closed) {
      const macs = this.take()
      if (macs.length > 0) {
        attempt(() => {
          refused.push(...macs)
          this.syncEntries(macs)
          refused.length -= macs.length
        })
      } else if (this.informed && this.stale.size > 0) attempt(() => this.sweep())
      else break
      const pause = slice.pause()
      if (pause) await pause
    }
    // The next change tries again.
    this.touch(refused)
    if (failure) throw failure.thrown
  }

  private take(): string[] {
    const macs: string[] = []
    for (const mac of this.pending) {
      macs.push(mac)
      // An endpoint usually has three entries.
      if (3 * macs.length >= requestsPerBatch) break
    }
    for (const mac of macs) this.pending.delete(mac)
    return macs
  }

  private syncEntries(macs: readonly string[]): void {
    const batch = new LinkBatch()
    const known = new Map<string, Neighbour | undefined>()
    for (const mac of macs) {
      // A task that moved here is on this host, even if the managers' last message is older.
      const endpoint = this.localByMac.get(mac) ?? this.remotes.get(mac)
      const before = this.programmed.get(mac)
      const gone = before ? wantedEntries([before], this.devices) : none
      const come = endpoint ? wantedEntries([endpoint], this.devices) : none
      for (const key of [...gone.keys(), ...come.keys()]) if (!known.has(key)) known.set(key, this.present.get(key))
      change(batch, this.present, gone, come, this.stale)
    }
    try {
      if (batch.requests.length > 0) this.links.apply(batch)
    } catch (thrown) {
      // Try all of it again: entries that the kernel already has do no harm.
      for (const [key, entry] of known) {
        if (entry) this.present.set(key, entry)
        else this.present.delete(key)
      }
      throw thrown
    }
    for (const mac of macs) {
      const endpoint = this.localByMac.get(mac) ?? this.remotes.get(mac)
      if (endpoint) this.programmed.set(mac, endpoint)
      else this.programmed.delete(mac)
    }
  }

  /**
   * Keeps an earlier daemon's entries for a port that still exists: its user, such as the host itself, will confirm
   * them soon, and until then its packets continue. The kernel removes its own entry with the port.
   */
  private sweep(): void {
    const ports = new Set(this.links.list().map(({ index }) => index))
    const atPort = new Set(
      [...this.present.values()].flatMap(({ bridge, index, mac }) =>
        bridge === 'master' && index !== this.devices.vxlan && ports.has(index) ? [mac] : [],
      ),
    )
    const batch = new LinkBatch()
    for (const key of this.stale) {
      const entry = this.present.get(key)
      this.stale.delete(key)
      if (entry && atPort.has(entry.mac)) continue
      if (entry) batch.deleteNeighbour(entry)
      this.present.delete(key)
      if (batch.requests.length >= requestsPerBatch) break
    }
    if (batch.requests.length > 0) this.links.apply(batch)
  }
}

const none: ReadonlyMap<string, Neighbour> = new Map()

function isSameEndpoint(a: Reachable | undefined, b: Reachable): boolean {
  if (!a || a.addresses.join() !== b.addresses.join()) return false
  return 'node' in a.via ? 'node' in b.via && a.via.node === b.via.node : 'port' in b.via && a.via.port === b.via.port
}

import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '#base/clock.js'
import type { HostKernel } from '../../host-kernel.js'
import type { Slot, StoredKey } from './key-store.js'
import { choosePort, interfaceName, isFree, removeInterface, Tunnel, type OpenTunnel } from './tunnel.js'
import { removeTunnelSpace, TunnelSpace } from './tunnel-space.js'

/** Creates tunnels. */
export interface Tunnels {
  /** The namespace inside the tunnels, from the first `open` or `openSpace` to `end`. */
  readonly space: TunnelSpace | undefined
  openSpace(): TunnelSpace
  /** A free UDP port that is not in this list. Throws `unsupported` if there is none. */
  choosePort(taken: readonly number[]): number
  /** Whether a key's interface exists, or its port is free for it. */
  hasRoomFor(key: StoredKey): boolean
  /** Adopts or creates an interface. Rejects with `unsupported` and the reason if this host cannot. */
  open(key: StoredKey, mtu: number): Promise<OpenTunnel>
  /** Routes packets for another node's key through a tunnel. */
  route(destination: string, tunnel: OpenTunnel): void
  unroute(destination: string): void
  /** The routed destinations, including routes that an earlier daemon set. */
  routed(): string[]
  remove(slot: Slot): Promise<void>
  /** Removes everything, including what an earlier daemon left. */
  end(): Promise<void>
  /** Closes sockets. */
  close(): void
}

export interface HostTunnelsDeps {
  kernel: HostKernel
  clock: Clock
  /** A directory that is empty after a reboot. */
  folder: string
  /** The path of wireguard-go. Undefined if it is not installed. */
  program: () => Promise<string | undefined>
}

/** The tunnels of this host. */
export class HostTunnels implements Tunnels {
  private opened: TunnelSpace | undefined
  private readonly exposed = new Map<Slot, ReturnType<HostKernel['expose']>>()

  constructor(private readonly deps: HostTunnelsDeps) {}

  get space(): TunnelSpace | undefined {
    return this.opened
  }

  openSpace(): TunnelSpace {
    mkdirSync(this.deps.folder, { recursive: true, mode: 0o700 })
    return (this.opened ??= TunnelSpace.open(this.path))
  }

  choosePort(taken: readonly number[]): number {
    return choosePort(this.deps.kernel, taken)
  }

  hasRoomFor({ slot, port }: StoredKey): boolean {
    return (
      this.openSpace().links.find(interfaceName(this.deps.folder, slot)) !== undefined || isFree(this.deps.kernel, port)
    )
  }

  async open(key: StoredKey, mtu: number): Promise<OpenTunnel> {
    const tunnel = await Tunnel.open(key, mtu, { ...this.deps, space: this.openSpace() })
    try {
      this.expose(key)
    } catch (thrown) {
      tunnel.close()
      throw thrown
    }
    return tunnel
  }

  route(destination: string, { name, address }: OpenTunnel): void {
    this.opened?.route(destination, name, address)
  }

  unroute(destination: string): void {
    this.opened?.unroute(destination)
  }

  routed(): string[] {
    return this.opened?.routed() ?? []
  }

  remove(slot: Slot): Promise<void> {
    this.exposed.get(slot)?.close()
    this.exposed.delete(slot)
    return removeInterface(interfaceName(this.deps.folder, slot), {
      ...this.deps,
      ...(this.opened && { space: this.opened }),
    })
  }

  async end(): Promise<void> {
    for (const slot of ['a', 'b'] as const) await this.remove(slot)
    this.close()
    removeTunnelSpace(this.path)
  }

  close(): void {
    this.opened?.close()
    this.opened = undefined
  }

  private get path(): string {
    return join(this.deps.folder, 'netns')
  }

  /** Without root, the packets of other nodes have to be passed in. */
  private expose({ slot, port }: StoredKey): void {
    if (this.exposed.has(slot)) return
    this.exposed.set(slot, this.deps.kernel.expose('udp', '0.0.0.0', port))
  }
}

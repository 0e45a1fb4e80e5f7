import { createHash } from 'node:crypto'
import { closeSync, existsSync } from 'node:fs'
import { errnoOf, messageOf, StatusError } from '#base/errors.js'
import { LinkBatch } from '../../../kernel/link.js'
import { openSocket } from '../../../kernel/socket.js'
import { KernelWireguard } from '../../../kernel/wireguard-netlink.js'
import type { HostKernel } from '../../host-kernel.js'
import { isEmpty, peerChanges } from './device.js'
import type { DeviceState, Peer, TunnelDevice } from './device.js'
import { KernelDevice } from './kernel-device.js'
import type { Slot, StoredKey } from './key-store.js'
import { tunnelAddressOf } from './keys.js'
import type { TunnelSpace } from './tunnel-space.js'
import {
  endUserspace,
  findUserspace,
  startUserspace,
  waitUntilIdle,
  widenSockets,
  type UserspaceDeps,
} from './userspace.js'

/** One of a node's WireGuard interfaces, with one key, to all other nodes. */
export interface OpenTunnel {
  readonly key: StoredKey
  readonly name: string
  /** Its address in the tunnels. */
  readonly address: string
  /** Resolves when the interface ends on its own. Undefined if that cannot happen. */
  readonly ended: Promise<void> | undefined
  /** Whether the interface existed before, and so has kept its sessions. */
  readonly isAdopted: boolean
  /** The public keys of the peers that should start the handshake. */
  readonly quietPeers: readonly string[]
  read(): Promise<DeviceState>
  /** Adds peers, and updates those that moved. Others stay. */
  add(wanted: readonly Peer[]): Promise<void>
  /** Removes all other peers. */
  keepOnly(wanted: readonly Peer[]): Promise<void>
  /** Starts the handshake with these quiet peers, unless they have done so, and sends them keepalives from now on. */
  startHandshakes(peerKeys: readonly string[]): Promise<void>
  /** Closes sockets. The interface and its flows continue. */
  close(): void
}

export interface TunnelDeps extends UserspaceDeps {
  space: TunnelSpace
}

/** The length of the headers around a packet in a tunnel: outer IP, UDP, WireGuard's own and its authentication tag. */
const overheadBytes = { ipv4: 60, ipv6: 80 }
const usualPort = 51_820
const portsTried = 20

/**
 * Interfaces accept the outer packets of a network with IPv6's smallest MTU, even if those then travel in fragments.
 */
const interfaceMtuMin = 1280 + 70
/** WireGuard pads packets to a multiple of this, unless they would exceed the interface's MTU. */
export const paddingBytes = 16

/** The largest packet in a tunnel that crosses a device with this MTU without fragments. */
export function tunnelMtu(underlayMtu: number, address: string): number {
  const mtu = underlayMtu - tunnelOverheadBytes(address)
  return mtu < interfaceMtuMin ? paddedTunnelMtu(underlayMtu, address) : mtu
}

/** Like `tunnelMtu`, for an interface with a larger MTU, where the padding has to fit too. */
export function paddedTunnelMtu(underlayMtu: number, address: string): number {
  const mtu = underlayMtu - tunnelOverheadBytes(address)
  return mtu - (mtu % paddingBytes)
}

export function tunnelOverheadBytes(address: string): number {
  return address.includes(':') ? overheadBytes.ipv6 : overheadBytes.ipv4
}

/** The MTU of the interface of a tunnel that carries packets of this size. */
export function interfaceMtuOf(mtu: number): number {
  return Math.max(mtu, interfaceMtuMin)
}

/**
 * A name that no other daemon on this kernel uses, even in another network namespace, because sockets are named after
 * it.
 */
export function interfaceName(folder: string, slot: Slot): string {
  return `skwg${createHash('sha256').update(folder).digest('hex').slice(0, 8)}${slot}`
}

/** One of this host's WireGuard interfaces. */
export class Tunnel implements OpenTunnel {
  readonly address: string
  /** The last configured peers by public key. Undefined if the interface must be read. */
  private peers: Map<string, Peer> | undefined

  private constructor(
    readonly key: StoredKey,
    readonly name: string,
    private readonly device: TunnelDevice,
    readonly ended: Promise<void> | undefined,
    readonly isAdopted = false,
  ) {
    this.address = tunnelAddressOf(key.publicKey)
  }

  /**
   * Adopts an earlier daemon's interface if it has this key, else creates one. Rejects with `unsupported` and the
   * reason if this host has no working WireGuard.
   */
  static async open(key: StoredKey, mtu: number, deps: TunnelDeps): Promise<Tunnel> {
    const name = interfaceName(deps.folder, key.slot)
    const found = await Tunnel.adopt(key, name, deps)
    if (found) return found
    await removeInterface(name, deps)
    if (!existsSync('/proc/net/if_inet6'))
      throw new StatusError(
        'unsupported',
        'this kernel runs without IPv6, which is needed inside of tunnels: start it without ipv6.disable=1',
      )
    try {
      const tunnel = await Tunnel.make(key, name, interfaceMtuOf(mtu), deps)
      await tunnel.device.configure({ settings: { privateKey: key.privateKey, port: key.port } })
      deps.space.bringUp(name, tunnel.address)
      if (tunnel.ended) await widenSockets(name, key.port, deps)
      tunnel.peers = new Map()
      return tunnel
    } catch (thrown) {
      await removeInterface(name, deps)
      throw thrown
    }
  }

  read(): Promise<DeviceState> {
    return this.device.read()
  }

  async add(wanted: readonly Peer[]): Promise<void> {
    await this.syncPeers(wanted, true)
  }

  async keepOnly(wanted: readonly Peer[]): Promise<void> {
    await this.syncPeers(wanted, false)
  }

  get quietPeers(): string[] {
    return [...(this.peers?.values() ?? [])].flatMap(({ publicKey, quiet }) => (quiet ? [publicKey] : []))
  }

  async startHandshakes(peerKeys: readonly string[]): Promise<void> {
    const quiet = peerKeys.flatMap((key) => this.peers?.get(key) ?? []).map((peer) => ({ ...peer, quiet: false }))
    if (quiet.length === 0) return
    await this.device.configure({ set: quiet })
    for (const peer of quiet) this.peers?.set(peer.publicKey, peer)
  }

  close(): void {
    this.device.close()
  }

  private async syncPeers(wanted: readonly Peer[], keepStale: boolean): Promise<void> {
    const { peers } = this
    try {
      if (peers) await this.change(peers, wanted, keepStale)
      else {
        const state = await this.device.read()
        const started = new Set(state.peers.filter((one) => one.keepaliveSeconds > 0).map((one) => one.publicKey))
        const next = wanted.map((peer) => (started.has(peer.publicKey) ? peer : this.asNewPeer(peer)))
        const change = peerChanges(state, next, keepStale)
        if (!isEmpty(change)) await this.device.configure(change)
        this.peers = new Map(next.map((peer) => [peer.publicKey, peer]))
        // Other peers are found when they should be removed.
        if (keepStale) this.peers = undefined
      }
    } catch (thrown) {
      this.peers = undefined
      throw thrown
    }
  }

  private async change(peers: Map<string, Peer>, wanted: readonly Peer[], keepStale: boolean): Promise<void> {
    const names = new Set(wanted.map(({ publicKey }) => publicKey))
    const removed = keepStale ? [] : [...peers.keys()].filter((publicKey) => !names.has(publicKey))
    const set = wanted.flatMap((peer) => {
      const before = peers.get(peer.publicKey)
      if (before) return before.address === peer.address && before.port === peer.port ? [] : [peer]
      return [this.asNewPeer(peer)]
    })
    if (removed.length + set.length === 0) return
    await this.device.configure({ removed, set })
    for (const publicKey of removed) peers.delete(publicKey)
    for (const peer of set) peers.set(peer.publicKey, peer)
  }

  /** The end with the lower key starts the handshake. `QuietPeers` says why only one may. */
  private asNewPeer(peer: Peer): Peer {
    return { ...peer, quiet: this.key.publicKey > peer.publicKey }
  }

  private static async adopt(key: StoredKey, name: string, deps: TunnelDeps): Promise<Tunnel | undefined> {
    const link = deps.space.links.find(name)
    if (!link?.up) return undefined
    const kernel = link.kind === 'wireguard' ? deps.space.netns.run(() => KernelWireguard.open()) : undefined
    const userspace = kernel ? undefined : await findUserspace(name, deps)
    const device = kernel ? new KernelDevice(kernel, deps.space.links, name) : userspace
    if (!device) return undefined
    const state = await device.read().catch(() => undefined)
    if (state?.publicKey === key.publicKey && state.port === key.port) {
      deps.space.bringUp(name, tunnelAddressOf(key.publicKey))
      return new Tunnel(key, name, device, userspace?.closed, true)
    }
    device.close()
    return undefined
  }

  private static async make(key: StoredKey, name: string, mtu: number, deps: TunnelDeps): Promise<Tunnel> {
    const { kernel, space } = deps
    if (tryCreateInKernel(name, mtu, deps)) {
      const wireguard = space.netns.run(() => KernelWireguard.open())
      if (wireguard) return new Tunnel(key, name, new KernelDevice(wireguard, space.links, name), undefined)
    }
    const connection = await startUserspace(name, deps)
    const index = kernel.links.find(name)?.index
    if (index === undefined) throw new StatusError('unsupported', `the WireGuard program made no interface ${name}`)
    // The program reads the MTU in its own namespace, so the interface moves afterwards. With its default MTU it would pad
    // packets beyond the path's. Its encrypted packets stay there.
    kernel.links.apply(new LinkBatch().setLink(index, { mtu }))
    await waitUntilIdle(name, deps)
    kernel.links.apply(new LinkBatch().setLink(index, { netnsFd: space.netns.fd }))
    return new Tunnel(key, name, connection, connection.closed)
  }
}

/** False if the kernel has no WireGuard. Created in the host's namespace, where its encrypted packets stay. */
function tryCreateInKernel(name: string, mtu: number, { kernel, space }: TunnelDeps): boolean {
  try {
    kernel.links.apply(new LinkBatch().addLink({ name, mtu, netnsFd: space.netns.fd }, { kind: 'wireguard' }))
    return true
  } catch (thrown) {
    if (['EOPNOTSUPP', 'ENOTSUP', 'ENODEV', 'EAFNOSUPPORT'].includes(errnoOf(thrown) ?? '')) return false
    throw new StatusError('unsupported', `the kernel's WireGuard does not work: ${messageOf(thrown)}`, {
      cause: thrown,
    })
  }
}

/** Removes an interface, wherever an interrupted start left it. */
export async function removeInterface(
  name: string,
  deps: Pick<TunnelDeps, 'kernel' | 'clock' | 'folder'> & { space?: TunnelSpace },
): Promise<void> {
  await endUserspace(name, deps)
  for (const links of [deps.kernel.links, deps.space?.links]) {
    const index = links?.find(name)?.index
    if (index !== undefined) links?.apply(new LinkBatch().deleteLink(index))
  }
}

/** The first free UDP port from WireGuard's default one on, except these. */
export function choosePort(kernel: HostKernel, taken: readonly number[]): number {
  for (let port = usualPort; port < usualPort + portsTried; port++)
    if (!taken.includes(port) && isFree(kernel, port)) return port
  throw new StatusError(
    'unsupported',
    `the UDP ports ${usualPort} to ${usualPort + portsTried - 1} are all in use on this host: free one of them for encrypted networks`,
  )
}

export function isFree(kernel: HostKernel, port: number): boolean {
  try {
    for (const address of ['0.0.0.0', '::']) {
      const family = address === '::' ? 6 : 4
      closeSync(kernel.run(() => openSocket({ protocol: 'udp', family, bind: { address, port } })))
    }
    kernel.expose('udp', '0.0.0.0', port)?.close()
    return true
  } catch (thrown) {
    // Without IPv6 there can be no conflict.
    return errnoOf(thrown) === 'EAFNOSUPPORT'
  }
}

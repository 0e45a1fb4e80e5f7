import { withTimeout, type Clock, type Timer } from '#base/clock.js'
import { messageOf, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import type { NodeEncryption } from '#model/networks/network-table.js'
import type { Peer, PeerState } from './device.js'
import {
  choosePaths,
  findDependents,
  findUrgentKeys,
  isUnderWay,
  nextStep,
  type EncryptedNode,
  type Handshakes,
  type Paths,
} from './handover.js'
import { HandshakeAges } from './handshake-ages.js'
import type { Tunnels } from './host-tunnels.js'
import { interfaceMtuOf, type OpenTunnel } from './tunnel.js'
import { KeyStore, type StoredKey } from './key-store.js'
import { newKeyPair, tunnelAddressOf } from './keys.js'
import { QuietPeers } from './quiet-peers.js'
import type { TunnelSpace } from './tunnel-space.js'
import { usableNodes } from './usable-nodes.js'

export interface EncryptionDeps {
  tunnels: Tunnels
  clock: Clock
  log: Logger
  /** The file of private keys. */
  keyFile: string
  /** How long a key is used. */
  rotationMs: number
  /** Encryption ends after this long without an encrypted network. The replacement of a task leaves a gap. */
  idleMs?: number
}

/** Receives changes of this node's keys and of the routes to others. */
export interface EncryptionListener {
  /** This node's public keys changed: the managers need them. */
  announce(): void
  /** Packets to some nodes need another route. Resolves when they use it. */
  moved(): Promise<void>
}

/** How often a failed encryption set-up is retried while a network needs it. */
const retryMs = 5_000
const handoverCheckPeriodMs = 500
/** Reject-After-Time of WireGuard's paper, section 6.1. With keepalives, a tunnel that works has a new handshake before. */
const handshakeGoodForSeconds = 180
const defaultIdleMs = 30_000
const announceMaxMs = 5_000
const graceMaxMs = 30_000
/** The minimum, because other nodes need time to follow even with a short key period. */
const graceMinMs = 1_000
/** How long an unused key is still accepted, for packets and nodes that are late. */
const peerGraceMs = 5_000
/** The longest delay that `setTimeout` takes. */
const timerMaxMs = 2 ** 31 - 1

/**
 * This node's encryption of overlay networks: WireGuard interfaces to all other nodes with encrypted networks. They
 * exist from the first encrypted network here until after the last, but not before the swarm has another node. Changes run
 * one after another.
 */
export class Encryption implements Disposable {
  private readonly store: KeyStore
  /** In the order of the stored keys, oldest first. */
  private tunnels: OpenTunnel[] = []
  private nodes: readonly EncryptedNode[] = []
  /** Keys that nodes had recently, by public key. */
  private readonly leaving = new Map<string, { peer: Peer; nodeId: string; untilMs: number }>()
  /** Our public keys that every node knows. */
  private announcedKeys: readonly string[] = []
  private paths: Paths = { keys: new Map(), tunnels: new Map() }
  /** The tunnel for packets to each other node's key, by public key. Unchanged ones are not touched. */
  private readonly routed = new Map<string, OpenTunnel>()
  private handshakes: Handshakes = () => 0
  private readonly ages: HandshakeAges
  private readonly quietPeers: QuietPeers
  /** Tunnels that have no peers yet, although other nodes may still send to them in sessions of a lost interface. */
  private readonly recreated = new WeakSet<OpenTunnel>()
  private readonly users = new Set<string>()
  private readonly awaitingAnnouncement = new Set<() => void>()
  private listener: EncryptionListener | undefined
  private mtu = 0
  private wanted = false
  private hasCompany = false
  private closed = false
  private withdrawn = false
  private settledAtMs: number | undefined
  private oldestReceivedBytes = 0
  private readonly keyTimes = new WeakMap<OpenTunnel, number>()
  /** Whether the managers have sent the other nodes. */
  private informed = false
  /** Whether an earlier daemon's routes to removed keys were removed. */
  private swept = false
  private readonly work = new Sequencer()
  private ticker: Timer | undefined
  private idleTimer: Timer | undefined
  private handshakeTimer: Timer | undefined

  constructor(private readonly deps: EncryptionDeps) {
    this.ages = new HandshakeAges(deps.clock)
    this.quietPeers = new QuietPeers(deps.clock)
    this.store = KeyStore.open(deps.keyFile, deps.log)
  }

  listen(listener: EncryptionListener): void {
    this.listener = listener
  }

  /** This node's data for the others. Undefined while it has no tunnels. */
  get announcement(): NodeEncryption | undefined {
    const keys = this.tunnels.map(({ key: { publicKey, port } }) => ({ publicKey, port }))
    if (keys.length === 0) return undefined
    return { keys: this.withdrawn ? keys.slice(-1) : keys }
  }

  /** The namespace for VXLAN sockets of encrypted networks. Without tunnels, nothing leaves it. */
  inside(): { space: TunnelSpace } {
    return { space: this.deps.tunnels.openSpace() }
  }

  /** The address of a node in the tunnels. Undefined for nodes without an encrypted network. */
  addressOf(nodeId: string): string | undefined {
    const key = this.paths.keys.get(nodeId)
    return key === undefined ? undefined : tunnelAddressOf(key)
  }

  /**
   * Makes sure that this node can encrypt, unless it is alone. `mtu` is the MTU inside the tunnels. Rejects with `unsupported` and the
   * reason if it cannot.
   */
  async use(mtu: number): Promise<void> {
    this.mtu = mtu
    this.wanted = true
    this.awaitUsers()
    await this.exclusively(() => this.begin())
  }

  /** Resolves when the managers have sent this node's keys to every node, or after a limited time. */
  async untilAnnounced(): Promise<void> {
    if (this.isAnnounced()) return
    let resolve: () => void = () => undefined
    const announced = new Promise<void>((settle) => this.awaitingAnnouncement.add((resolve = settle)))
    await withTimeout(this.deps.clock, announceMaxMs, announced, () => unavailable('late')).catch(() => undefined)
    this.awaitingAnnouncement.delete(resolve)
  }

  /** The ids of the nodes with which a tunnel has a handshake that is still good. */
  listNodesWithHandshake(): Promise<string[]> {
    return this.exclusively(async () => {
      await this.readHandshakes()
      const hasHandshake = (peerKey: string): boolean =>
        this.tunnels.some(({ key }) => this.ages.ageMs(`${key.publicKey} ${peerKey}`) < handshakeGoodForSeconds * 1_000)
      return this.nodes
        .filter(({ keys }) => keys.some(({ publicKey }) => hasHandshake(publicKey)))
        .map(({ nodeId }) => nodeId)
    })
  }

  /** The ids of the other nodes with tunnels that have none, as behind a firewall. */
  async listNodesWithoutHandshake(): Promise<string[]> {
    const reached = new Set(await this.listNodesWithHandshake())
    return this.tunnels.length === 0 ? [] : this.nodes.map(({ nodeId }) => nodeId).filter((id) => !reached.has(id))
  }

  /** Describes the first difference between the tunnels and the kernel. `mtu` is as for `use`. */
  findDrift(mtu = this.mtu): string | undefined {
    for (const tunnel of this.tunnels) {
      const destinations = [...this.routed].flatMap(([key, via]) => (via === tunnel ? [tunnelAddressOf(key)] : []))
      const drift = this.deps.tunnels.space?.findDrift(tunnel.name, interfaceMtuOf(mtu), tunnel.address, destinations)
      if (drift !== undefined) return drift
    }
    return undefined
  }

  /** Restores the interfaces with their MTU, addresses and routes. Rejects with the reason if it cannot. */
  repair(mtu = this.mtu): Promise<void> {
    this.mtu = mtu
    return this.exclusively(async () => {
      if (!this.wanted) return
      const { space } = this.deps.tunnels
      for (const tunnel of this.tunnels) {
        if (space?.resize(tunnel.name, interfaceMtuOf(mtu))) space.bringUp(tunnel.name, tunnel.address)
        else {
          this.tunnels = this.tunnels.filter((one) => one !== tunnel)
          tunnel.close()
          await this.deps.tunnels.remove(tunnel.key.slot)
        }
      }
      await this.begin()
      for (const [key, tunnel] of this.routed) this.deps.tunnels.route(tunnelAddressOf(key), tunnel)
    })
  }

  /** Sets whether the swarm has another node. Call it before `use`. */
  expectOthers(hasCompany: boolean): void {
    this.hasCompany = hasCompany
  }

  /** A network with devices here needs encryption. */
  hold(networkId: string): void {
    this.users.add(networkId)
    this.idleTimer?.cancel()
  }

  /** The network no longer needs encryption. */
  release(networkId: string): void {
    if (this.users.delete(networkId)) this.awaitUsers()
  }

  /** After a start, removes what an earlier daemon left, unless a network uses it. */
  async removeLeftovers({ keepsKeys }: { keepsKeys: boolean }): Promise<void> {
    if (this.users.size === 0 && !this.wanted) await this.exclusively(() => this.tearDown(keepsKeys))
  }

  /** Removes everything, including the keys. */
  async end(): Promise<void> {
    this.wanted = false
    this.users.clear()
    this.idleTimer?.cancel()
    await this.exclusively(() => this.tearDown())
  }

  /** Sets the nodes with encrypted networks, this one included. Resolves when everything possible is applied. */
  async setNodes(nodes: readonly EncryptedNode[], ownNodeId: string): Promise<void> {
    this.informed = true
    this.announcedKeys = nodes.find(({ nodeId }) => nodeId === ownNodeId)?.keys.map(({ publicKey }) => publicKey) ?? []
    if (this.isAnnounced()) {
      for (const resolve of this.awaitingAnnouncement) resolve()
      this.awaitingAnnouncement.clear()
    }
    const own = new Set(this.store.keys.map(({ publicKey }) => publicKey))
    const { usable, refused } = usableNodes(
      nodes.filter(({ nodeId }) => nodeId !== ownNodeId),
      own,
      this.nodes,
    )
    for (const line of refused) this.deps.log.warn(line)
    if (this.tunnels.length > 0) this.retainLeavingKeys(usable)
    this.nodes = usable
    if (this.tunnels.length > 0) await this.exclusively(() => this.reconcileTunnels())
  }

  /** Closes sockets and timers. Tunnels and their flows continue. */
  [Symbol.dispose](): void {
    this.closed = true
    for (const timer of [this.ticker, this.idleTimer, this.handshakeTimer]) timer?.cancel()
    for (const tunnel of this.tunnels) tunnel.close()
    this.deps.tunnels.close()
  }

  private exclusively<T>(act: () => Promise<T>): Promise<T> {
    return this.work.run(() => {
      if (this.closed) throw unavailable('this daemon is stopping')
      return act()
    })
  }

  private isAnnounced(): boolean {
    const announced = this.announcement?.keys.map(({ publicKey }) => publicKey) ?? []
    return announced.join() === this.announcedKeys.join()
  }

  /** Creates missing interfaces for the stored keys, or for a first key. */
  private async begin(): Promise<void> {
    if (this.tunnels.length > 0 && this.tunnels.length === this.store.keys.length) return
    if (this.store.keys.length === 0 && !this.hasCompany) return
    if (this.store.keys.length === 0) await this.store.save([this.newKey([])])
    try {
      for (const key of this.store.keys) {
        if (this.tunnels.some((one) => one.key.publicKey === key.publicKey)) continue
        const tunnel = await this.openTunnel(key)
        if (!tunnel.isAdopted) this.recreated.add(tunnel)
      }
    } catch (thrown) {
      if (this.tunnels.length === 0) await this.tearDown()
      throw thrown
    }
    this.deps.log.info('encrypted networks are ready', {
      keys: this.tunnels.map(({ key, name }) => `${key.publicKey} on ${name}`),
    })
    this.listener?.announce()
    await this.reconcileTunnels()
  }

  private async openTunnel(stored: StoredKey): Promise<OpenTunnel> {
    const { tunnels, log } = this.deps
    let key = stored
    if (!tunnels.hasRoomFor(key)) {
      // Another program took the port while the interface did not exist.
      key = { ...key, port: tunnels.choosePort(this.store.keys.map(({ port }) => port)) }
      await this.store.save(this.store.keys.map((one) => (one.publicKey === key.publicKey ? key : one)))
    }
    const tunnel = await tunnels.open(key, this.mtu)
    this.tunnels = this.store.keys.flatMap(({ publicKey }) => {
      const found = publicKey === key.publicKey ? tunnel : this.tunnels.find((one) => one.key.publicKey === publicKey)
      return found ? [found] : []
    })
    void tunnel.ended?.then(() => {
      if (this.closed || !this.tunnels.includes(tunnel)) return
      log.error('the WireGuard program ended and is started again', { interface: tunnel.name })
      this.tunnels = this.tunnels.filter((one) => one !== tunnel)
      this.scheduleCheck(0)
    })
    return tunnel
  }

  private newKey(present: readonly StoredKey[]): StoredKey {
    const { tunnels, clock } = this.deps
    const port = tunnels.choosePort(present.map((one) => one.port))
    return {
      ...newKeyPair(),
      slot: present.some(({ slot }) => slot === 'a') ? 'b' : 'a',
      port,
      createdAtMs: clock.nowMs(),
    }
  }

  private async tearDown(keepsKeys = false): Promise<void> {
    const { tunnels } = this
    const had = tunnels.length > 0
    this.tunnels = []
    this.ticker?.cancel()
    this.handshakeTimer?.cancel()
    for (const tunnel of tunnels) tunnel.close()
    // The namespace has the sockets of the networks that still run.
    if (this.users.size === 0) await this.deps.tunnels.end()
    else for (const slot of ['a', 'b'] as const) await this.deps.tunnels.remove(slot)
    this.routed.clear()
    this.leaving.clear()
    if (!keepsKeys) await this.store.clear()
    Object.assign(this, {
      paths: { keys: new Map(), tunnels: new Map() },
      handshakes: () => 0,
      withdrawn: false,
      swept: false,
      settledAtMs: undefined,
    })
    if (had) this.listener?.announce()
  }

  /**
   * Updates interfaces, routes and paths to the current nodes. New ones are added first, and unused ones removed last.
   */
  private async reconcileTunnels(): Promise<void> {
    try {
      if (this.informed) {
        const peers = this.peers()
        for (const tunnel of this.tunnels) await tunnel.add(peers)
        await this.updatePaths()
        const kept = [...peers, ...this.leavingPeers()]
        for (const tunnel of this.tunnels) await tunnel.keepOnly(kept)
        this.updateQuietPeers()
      }
      this.scheduleNextStep()
      this.scheduleHandshakes()
    } catch (err) {
      this.deps.log.error('cannot update the paths of encrypted networks', { err })
      this.scheduleCheck(retryMs)
    }
  }

  private updateQuietPeers(): void {
    const names = this.tunnels.map(({ key }) => key.publicKey)
    const urgent = findUrgentKeys(names, this.nodes, this.handshakes)
    for (const tunnel of this.tunnels) {
      const isRecreated = this.recreated.delete(tunnel)
      this.quietPeers.update(tunnel, (peerKey) => isRecreated || urgent.has(peerKey))
    }
  }

  private scheduleHandshakes(): void {
    this.handshakeTimer?.cancel()
    const delayMs = this.quietPeers.nextDelayMs(this.tunnels)
    if (delayMs === undefined || this.closed) return
    this.handshakeTimer = this.deps.clock.setTimer(delayMs, () => {
      this.exclusively(async () => {
        for (const tunnel of this.tunnels) await this.quietPeers.startDue(tunnel)
        this.scheduleHandshakes()
      }).catch((thrown: unknown) => this.deps.log.debug(`cannot start the WireGuard handshake: ${messageOf(thrown)}`))
    })
  }

  private peers(): Peer[] {
    return this.nodes.flatMap(peersOf)
  }

  /** Accepts the old keys of existing nodes a little longer. Keys of removed nodes go at once. */
  private retainLeavingKeys(next: readonly EncryptedNode[]): void {
    const untilMs = this.deps.clock.monotonicMs() + peerGraceMs
    const there = new Set(next.map(({ nodeId }) => nodeId))
    const used = new Set(next.flatMap(({ keys }) => keys.map(({ publicKey }) => publicKey)))
    for (const [publicKey, { nodeId }] of this.leaving)
      if (!there.has(nodeId) || used.has(publicKey)) this.leaving.delete(publicKey)
    for (const node of this.nodes) {
      if (!there.has(node.nodeId)) continue
      for (const peer of peersOf(node))
        if (!used.has(peer.publicKey)) this.leaving.set(peer.publicKey, { peer, nodeId: node.nodeId, untilMs })
    }
  }

  private leavingPeers(): Peer[] {
    const nowMs = this.deps.clock.monotonicMs()
    for (const [publicKey, { untilMs }] of this.leaving) if (untilMs <= nowMs) this.leaving.delete(publicKey)
    return [...this.leaving.values()].map(({ peer }) => peer)
  }

  /** Chooses the paths again. Resolves when packets use them. */
  private async updatePaths(): Promise<void> {
    const { tunnels } = this
    if (tunnels.length === 0) return
    const names = tunnels.map(({ key }) => key.publicKey)
    const before = this.paths
    const changing = tunnels.length > 1 || this.nodes.some(({ keys }) => keys.length > 1)
    if (changing) await this.readHandshakes()
    const paths = choosePaths(names, this.nodes, this.handshakes, before)
    for (const [peerKey, name] of paths.tunnels) {
      const tunnel = tunnels.find(({ key }) => key.publicKey === name)
      if (!tunnel || this.routed.get(peerKey) === tunnel) continue
      this.deps.tunnels.route(tunnelAddressOf(peerKey), tunnel)
      this.routed.set(peerKey, tunnel)
    }
    this.paths = paths
    if (differs(before.keys, paths.keys)) await this.listener?.moved()
    for (const peerKey of this.routed.keys()) {
      if (paths.tunnels.has(peerKey)) continue
      this.deps.tunnels.unroute(tunnelAddressOf(peerKey))
      this.routed.delete(peerKey)
    }
    this.sweep()
  }

  /** Routes of keys that were removed while no daemon ran may still exist. */
  private sweep(): void {
    if (this.swept || !this.informed) return
    const known = new Set([...this.routed.keys()].map(tunnelAddressOf))
    for (const destination of this.deps.tunnels.routed())
      if (!known.has(destination)) this.deps.tunnels.unroute(destination)
    this.swept = true
  }

  private async readHandshakes(): Promise<void> {
    const seen = new Map<string, number>()
    for (const tunnel of this.tunnels) {
      const { peers } = await tunnel.read()
      if (tunnel === this.tunnels[0]) this.extendGraceIfUsed(peers)
      for (const { publicKey, lastHandshakeSeconds } of peers)
        seen.set(`${tunnel.key.publicKey} ${publicKey}`, lastHandshakeSeconds)
    }
    this.ages.update(seen)
    this.handshakes = (tunnel, peerKey) => seen.get(`${tunnel} ${peerKey}`) ?? 0
  }

  /**
   * A withdrawn key stays while packets arrive for it. WireGuard makes the handshake with the new key on its own, also on
   * a node whose daemon is not there to move the traffic.
   */
  private extendGraceIfUsed(peers: readonly PeerState[]): void {
    const receivedBytes = peers.reduce((sum, peer) => sum + peer.receivedBytes, 0)
    if (this.withdrawn && receivedBytes > this.oldestReceivedBytes) this.settledAtMs = undefined
    this.oldestReceivedBytes = receivedBytes
  }

  /** Checks again when a change is possible. */
  private scheduleNextStep(): void {
    const step = this.rotationStep()
    const waitMs = step.step === 'wait' ? step.forMs : 0
    const names = this.tunnels.map(({ key }) => key.publicKey)
    const leavingMs = Math.min(
      ...[...this.leaving.values()].map(({ untilMs }) => untilMs - this.deps.clock.monotonicMs()),
    )
    this.scheduleCheck(
      Math.max(
        0,
        Math.min(
          leavingMs,
          isUnderWay(names, this.nodes, this.paths) ? Math.min(handoverCheckPeriodMs, waitMs) : waitMs,
        ),
      ),
    )
  }

  private scheduleCheck(afterMs: number): void {
    this.ticker?.cancel()
    if (this.closed || !this.wanted) return
    this.ticker = this.deps.clock.setTimer(Math.min(afterMs, timerMaxMs), () => {
      this.exclusively(() => this.checkTunnels()).catch((err: unknown) => {
        if (this.closed) return
        this.deps.log.error('encrypted networks do not work on this node', { err })
        this.scheduleCheck(retryMs)
      })
    })
  }

  private async checkTunnels(): Promise<void> {
    if (!this.wanted) return
    if (this.tunnels.length === 0 || this.tunnels.length < this.store.keys.length) return this.begin()
    if ([...this.leaving.values()].some(({ untilMs }) => untilMs <= this.deps.clock.monotonicMs()))
      await this.reconcileTunnels()
    else if (this.informed) await this.updatePaths()
    const { step } = this.rotationStep()
    if (step === 'begin') await this.beginRotation()
    else if (step === 'withdraw') this.withdraw()
    else if (step === 'finish') await this.finishRotation()
    this.scheduleNextStep()
  }

  private rotationStep(): ReturnType<typeof nextStep> {
    const { clock, rotationMs } = this.deps
    const nowMs = clock.monotonicMs()
    const [oldest, newest] = [this.tunnels[0], this.tunnels.at(-1)]
    const overlap = oldest !== undefined && newest !== undefined && oldest !== newest
    const independent =
      !overlap ||
      findDependents(oldest.key.publicKey, newest.key.publicKey, this.nodes, this.handshakes, clock.nowMs()).length ===
        0
    const announced = this.isAnnounced()
    if (overlap && announced && (independent || this.withdrawn)) this.settledAtMs ??= nowMs
    else this.settledAtMs = undefined
    const state = {
      createdAtMs: newest ? this.createdAtMs(newest) : nowMs,
      overlap,
      announced,
      independent,
      settledAtMs: this.settledAtMs,
      withdrawn: this.withdrawn,
    }
    return nextStep(
      state,
      { periodMs: rotationMs, graceMs: Math.max(graceMinMs, Math.min(graceMaxMs, rotationMs / 4)) },
      nowMs,
    )
  }

  /** The monotonic time at which a key was made, read once: the wall clock may be set while the key is used. */
  private createdAtMs(tunnel: OpenTunnel): number {
    const { clock, rotationMs } = this.deps
    let atMs = this.keyTimes.get(tunnel)
    if (atMs === undefined) {
      const ageMs = Math.min(rotationMs, Math.max(0, clock.nowMs() - tunnel.key.createdAtMs))
      this.keyTimes.set(tunnel, (atMs = clock.monotonicMs() - ageMs))
    }
    return atMs
  }

  private async beginRotation(): Promise<void> {
    this.deps.log.info('changing the encryption key')
    this.settledAtMs = undefined
    const key = this.newKey(this.store.keys)
    await this.store.save([...this.store.keys, key])
    await this.openTunnel(key)
    // Our interfaces accept all peers before another node learns the key.
    await this.reconcileTunnels()
    this.listener?.announce()
  }

  private withdraw(): void {
    this.withdrawn = true
    this.settledAtMs = undefined
    this.listener?.announce()
  }

  private async finishRotation(): Promise<void> {
    const [old, ...rest] = this.tunnels
    if (!old || rest.length === 0) return
    this.tunnels = rest
    // Other nodes already use the new key. Move the remaining routes first.
    await this.updatePaths()
    old.close()
    await this.deps.tunnels.remove(old.key.slot)
    await this.store.save(rest.map(({ key }) => key))
    this.withdrawn = false
    this.settledAtMs = undefined
    this.deps.log.info('the encryption key has changed', { key: rest.at(-1)?.key.publicKey })
  }

  /** Ends encryption after a while without users. */
  private awaitUsers(): void {
    this.idleTimer?.cancel()
    if (this.users.size > 0 || this.closed) return
    this.idleTimer = this.deps.clock.setTimer(this.deps.idleMs ?? defaultIdleMs, () => {
      if (this.users.size === 0)
        this.end().catch((err: unknown) => this.deps.log.warn('cannot end encryption', { err }))
    })
  }
}

function peersOf({ address, keys }: EncryptedNode): Peer[] {
  return keys.map(({ publicKey, port }) => ({
    publicKey,
    address,
    port,
    allowedIp: `${tunnelAddressOf(publicKey)}/128`,
  }))
}

function differs(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean {
  return a.size !== b.size || [...a].some(([key, value]) => b.get(key) !== value)
}

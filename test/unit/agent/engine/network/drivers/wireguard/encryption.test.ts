import { strict as assert } from 'node:assert'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { DeviceState, Peer } from '#engine/network/drivers/wireguard/device.js'
import { Encryption } from '#engine/network/drivers/wireguard/encryption.js'
import type { Tunnels } from '#engine/network/drivers/wireguard/host-tunnels.js'
import type { OpenTunnel } from '#engine/network/drivers/wireguard/tunnel.js'
import type { Slot, StoredKey } from '#engine/network/drivers/wireguard/key-store.js'
import { newKeyPair, tunnelAddressOf } from '#engine/network/drivers/wireguard/keys.js'
import type { TunnelSpace } from '#engine/network/drivers/wireguard/tunnel-space.js'
import { nullLogger } from '#base/log.js'
import { eventually } from '#test/support/eventually.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'

const hourMs = 3_600_000

/** A tunnel in memory. Two tunnels that know each other's keys have had a handshake. */
class WiredTunnel implements OpenTunnel {
  readonly address: string
  readonly name: string
  readonly peers = new Map<string, Peer>()
  readonly ended: Promise<void>
  end: () => void = () => undefined
  isAdopted = false
  receivedBytes = 0
  /** The public keys of the peers with which this end has started a handshake. */
  readonly started = new Set<string>()

  constructor(
    readonly key: StoredKey,
    private readonly wire: Wire,
  ) {
    this.name = key.slot
    this.address = tunnelAddressOf(key.publicKey)
    this.ended = new Promise((resolve) => (this.end = resolve))
  }

  knows(other: WiredTunnel): boolean {
    return this.peers.has(other.key.publicKey) && other.peers.has(this.key.publicKey)
  }

  async read(): Promise<DeviceState> {
    const peers = [...this.peers.values()].map(({ publicKey, address, port, allowedIp }) => {
      const other = this.wire.tunnels.get(publicKey)
      const lastHandshakeSeconds =
        other && this.knows(other) ? (this.wire.closedAtMs ?? this.wire.clock.nowMs()) / 1000 : 0
      return {
        publicKey,
        endpoint: { address, port },
        allowedIps: [allowedIp],
        keepaliveSeconds: 25,
        lastHandshakeSeconds,
        receivedBytes: this.receivedBytes,
      }
    })
    return { publicKey: this.key.publicKey, port: this.key.port, peers }
  }
  async add(wanted: readonly Peer[]): Promise<void> {
    for (const peer of wanted) this.peers.set(peer.publicKey, peer)
  }
  async keepOnly(wanted: readonly Peer[]): Promise<void> {
    for (const name of this.peers.keys())
      if (!wanted.some(({ publicKey }) => publicKey === name)) this.peers.delete(name)
  }
  get quietPeers(): string[] {
    return [...this.peers.keys()].filter((key) => !this.started.has(key))
  }
  async startHandshakes(peerKeys: readonly string[]): Promise<void> {
    for (const key of peerKeys) this.started.add(key)
  }
  close(): void {}
}

class Wire {
  readonly tunnels = new Map<string, WiredTunnel>()
  /** When a firewall began to drop the handshakes. */
  closedAtMs: number | undefined
  constructor(readonly clock: ManualClock) {}
}

class WiredTunnels implements Tunnels {
  readonly routes = new Map<string, OpenTunnel>()
  readonly space = {} as TunnelSpace
  failure: Error | undefined
  opened = 0
  routings = 0
  constructor(private readonly wire: Wire) {}

  openSpace(): TunnelSpace {
    return this.space
  }
  choosePort(taken: readonly number[]): number {
    return taken.includes(51_820) ? 51_821 : 51_820
  }
  hasRoomFor(): boolean {
    return true
  }
  async open(key: StoredKey): Promise<OpenTunnel> {
    if (this.failure) throw this.failure
    this.opened++
    const tunnel = this.wire.tunnels.get(key.publicKey) ?? new WiredTunnel(key, this.wire)
    tunnel.isAdopted = this.own.has(tunnel)
    this.wire.tunnels.set(key.publicKey, tunnel)
    this.own.add(tunnel)
    return tunnel
  }
  route(destination: string, tunnel: OpenTunnel): void {
    this.routings++
    this.routes.set(destination, tunnel)
  }
  unroute(destination: string): void {
    this.routes.delete(destination)
  }
  routed(): string[] {
    return [...this.routes.keys()]
  }
  async remove(slot: Slot): Promise<void> {
    for (const tunnel of this.own) {
      if (tunnel.key.slot !== slot) continue
      this.own.delete(tunnel)
      this.wire.tunnels.delete(tunnel.key.publicKey)
    }
  }
  async end(): Promise<void> {
    for (const slot of ['a', 'b'] as const) await this.remove(slot)
    this.routes.clear()
  }
  close(): void {}

  readonly own = new Set<WiredTunnel>()
}

interface Member {
  id: string
  encryption: Encryption
  tunnels: WiredTunnels
  keyFile: string
  /** Whether it is cut off from the managers, so that nothing is exchanged with them. */
  cutOff: boolean
  announced: readonly { publicKey: string; port: number }[]
}

describe('the encryption of a node', () => {
  let folder: string
  let clock: ManualClock
  let wire: Wire
  let members: Member[]
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-encryption-'))
    clock = new ManualClock()
    wire = new Wire(clock)
    members = []
  })
  afterEach(() => {
    // Keys that are still on their way must not reach a node that has ended.
    for (const { encryption } of members.splice(0)) encryption[Symbol.dispose]()
    rmSync(folder, { recursive: true })
  })

  const create = (id: string, tunnels = new WiredTunnels(wire), rotationMs = hourMs): Member => {
    const keyFile = join(folder, `${id}.json`)
    const encryption = new Encryption({ tunnels, clock, log: nullLogger, keyFile, rotationMs })
    encryption.expectOthers(true)
    const member: Member = { id, encryption, tunnels, keyFile, cutOff: false, announced: [] }
    encryption.listen({ announce: () => void distributeKeys(), moved: () => Promise.resolve() })
    return member
  }
  /** Sends the announced keys of all nodes to every node, as the managers do. */
  const distributeKeys = async (): Promise<void> => {
    await settle()
    for (const member of members) if (!member.cutOff) member.announced = member.encryption.announcement?.keys ?? []
    const nodes = members.map(({ id, announced }) => ({ nodeId: id, address: '192.0.2.1', keys: announced }))
    for (const { id, encryption, cutOff } of members) if (!cutOff) await encryption.setNodes(nodes, id)
  }
  const startTwo = async (): Promise<[Member, Member]> => {
    const two = [create('n1'), create('n2')] as [Member, Member]
    members = [...two]
    for (const { encryption } of two) {
      await encryption.use(1_440)
      encryption.hold('secret')
    }
    await distributeKeys()
    return two
  }
  /** Asserts that packets can pass from one node to another: both ends of the tunnel know each other's key. */
  const assertReaches = (from: Member, to: Member): void => {
    const address = from.encryption.addressOf(to.id) ?? 'nowhere'
    const through = from.tunnels.routes.get(address) as WiredTunnel | undefined
    const end = [...to.tunnels.own].find((tunnel) => tunnel.address === address)
    assert(through && from.tunnels.own.has(through), `${from.id} has a route to ${to.id}`)
    assert(end && through.knows(end), `${to.id} accepts packets from ${from.id}`)
  }
  /** Advances the clock in steps, in which files are written, and asserts after each that all nodes are connected. */
  const passTime = async (ms: number, stepMs: number): Promise<void> => {
    for (let done = 0; done < ms; done += stepMs) {
      await clock.advance(stepMs)
      for (let turn = 0; turn < 4; turn++) await new Promise((resolve) => setTimeout(resolve, 1))
      await distributeKeys()
      for (const from of members) for (const to of members) if (from !== to) assertReaches(from, to)
    }
  }

  it('changes keys by the monotonic clock, without interrupting connections', async () => {
    const [one, two] = await startTwo()
    const first = one.encryption.announcement
    assert.equal(first?.keys.length, 1)
    clock.setWall(-365 * 24 * hourMs)
    await passTime(hourMs - 1_000, (hourMs - 1_000) / 4)
    assert.deepEqual(one.encryption.announcement, first)
    await passTime(90_000, 500)
    const second = one.encryption.announcement
    assert.equal(second?.keys.length, 1)
    assert.notDeepEqual(second, first)
    assert.equal(second?.keys[0]?.port, 51_821)
    for (const { tunnels } of [one, two]) assert.equal(tunnels.own.size, 1)
  }).timeout(20_000)

  it('names a node whose handshakes have ended', async () => {
    const [one] = await startTwo()
    wire.closedAtMs = clock.nowMs()
    await clock.advance(170_000)
    assert.deepEqual(await one.encryption.listNodesWithoutHandshake(), [])
    await clock.advance(20_000)
    assert.deepEqual(await one.encryption.listNodesWithoutHandshake(), ['n2'])
  })

  it('keeps the old key for a node that has not received the new one', async () => {
    const [one, two] = await startTwo()
    const [first] = one.encryption.announcement?.keys ?? []
    two.cutOff = true
    await passTime(hourMs + 200_000, 100_000)
    assert.deepEqual(one.encryption.announcement?.keys[0], first)
    assert.equal(one.tunnels.own.size, 2)
    two.cutOff = false
    await passTime(150_000, 2_000)
    assert(!one.encryption.announcement?.keys.some(({ publicKey }) => publicKey === first?.publicKey))
  }).timeout(20_000)

  it('keeps the old key while packets arrive for it, as from a node whose daemon ended before it switched', async () => {
    const [one] = await startTwo()
    const [old] = one.tunnels.own
    assert(old)
    await clock.advance(hourMs)
    await eventually('the old key is withdrawn', async () => {
      await passTime(10_000, 10_000)
      return one.announced[0]?.publicKey !== old.key.publicKey
    })
    for (let round = 0; round < 10; round++) {
      old.receivedBytes += 100
      await passTime(10_000, 10_000)
    }
    assert(one.tunnels.own.has(old), 'the old interface still exists')
    await eventually('the old interface is removed', async () => {
      await passTime(10_000, 10_000)
      return !one.tunnels.own.has(old)
    })
    await eventually('the old key is deleted', () => !readFileSync(one.keyFile, 'utf8').includes(old.key.privateKey))
  })

  it('continues with the same keys after a restart, even during a key change', async () => {
    const [one] = await startTwo()
    await passTime(hourMs - 1_000, (hourMs - 1_000) / 4)
    await eventually('there is a second key', async () => {
      await clock.advance(500)
      return one.encryption.announcement?.keys.length === 2
    })
    const keys = one.encryption.announcement?.keys
    one.encryption[Symbol.dispose]()
    const again = create('n1', one.tunnels)
    members[0] = again
    await again.encryption.use(1_440)
    again.encryption.hold('secret')
    await distributeKeys()
    assert.deepEqual(again.encryption.announcement?.keys, keys)
    await passTime(90_000, 2_000)
    assert.equal(again.encryption.announcement?.keys.length, 1)
    assert.deepEqual(again.encryption.announcement?.keys[0], keys?.[1])
  }).timeout(20_000)

  it('accepts a replaced key for a moment, but not the key of a removed node', async () => {
    const [one, two] = await startTwo()
    const three = create('n3')
    members.push(three)
    await three.encryption.use(1_440)
    three.encryption.hold('secret')
    await distributeKeys()
    const [tunnel] = [...one.tunnels.own]
    const [old] = two.encryption.announcement?.keys ?? []
    const [gone] = three.encryption.announcement?.keys ?? []
    assert(tunnel && old && gone)
    const nodeWith = (id: string, publicKey: string) => ({
      nodeId: id,
      address: '192.0.2.1',
      keys: [{ publicKey, port: 51_820 }],
    })
    const own = nodeWith('n1', tunnel.key.publicKey)
    await one.encryption.setNodes([own, nodeWith('n2', newKeyPair().publicKey)], 'n1')
    assert.deepEqual([tunnel.peers.has(old.publicKey), tunnel.peers.has(gone.publicKey)], [true, false])
    await clock.advance(4_000)
    assert(tunnel.peers.has(old.publicKey))
    await eventually('the old key is no longer accepted', async () => {
      await clock.advance(1_000)
      return !tunnel.peers.has(old.publicKey)
    })
    assert.equal(tunnel.peers.size, 1)
    // All keys of a removed node are dropped at once.
    await one.encryption.setNodes([own, nodeWith('n2', newKeyPair().publicKey)], 'n1')
    assert.equal(tunnel.peers.size, 2)
    await one.encryption.setNodes([own], 'n1')
    assert.equal(tunnel.peers.size, 0)
  })

  it('gives other nodes time to receive a new key, however short the period of a key is', async () => {
    const nodes = [create('n1', undefined, 400), create('n2', undefined, 400)]
    members = nodes
    for (const { encryption } of nodes) {
      await encryption.use(1_440)
      encryption.hold('secret')
    }
    await distributeKeys()
    const [one] = nodes
    await eventually('there is a second key', async () => {
      await clock.advance(100)
      return one?.encryption.announcement?.keys.length === 2
    })
    await distributeKeys()
    await passTime(600, 100)
    assert.equal(one?.encryption.announcement?.keys.length, 2)
  })

  describe('with a peer that should start the handshake', () => {
    const offerSecondKey = (member: Member): string => {
      const { publicKey } = newKeyPair()
      member.cutOff = true
      member.announced = [...member.announced, { publicKey, port: 51_821 }]
      return publicKey
    }
    const quietPeersAfter = async (ms: number, { tunnels }: Member): Promise<string[]> => {
      await distributeKeys()
      await clock.advance(ms)
      await settle()
      return [...tunnels.own].flatMap(({ quietPeers }) => quietPeers)
    }

    it('waits only a moment if there is no other path', async () => {
      const [one] = await startTwo()
      assert.equal((await quietPeersAfter(100, one)).length, 1)
      assert.deepEqual(await quietPeersAfter(100, one), [])
    })

    it('waits 30 s while an older key carries the traffic, however often the tables change', async () => {
      const [one, two] = await startTwo()
      const key = offerSecondKey(two)
      assert.deepEqual(await quietPeersAfter(29_000, one), [key])
      assert.deepEqual(await quietPeersAfter(1_000, one), [])
    })

    for (const isLost of [false, true]) {
      it(`waits ${isLost ? 'only a moment after a restart that lost' : 'on after a restart that kept'} the sessions`, async () => {
        const [one, two] = await startTwo()
        const key = offerSecondKey(two)
        await quietPeersAfter(200, one)
        one.encryption[Symbol.dispose]()
        if (isLost) await one.tunnels.end()
        const again = create('n1', one.tunnels)
        members[0] = again
        await again.encryption.use(1_440)
        assert.deepEqual(await quietPeersAfter(200, again), isLost ? [] : [key])
      })
    }
  })

  it('does not set existing routes again', async () => {
    const [one, two] = await startTwo()
    assert.equal(one.tunnels.routings, 1)
    const three = create('n3')
    members.push(three)
    await three.encryption.use(1_440)
    await distributeKeys()
    assert.equal(one.tunnels.routings, 2)
    members = [one, two]
    await distributeKeys()
    assert.deepEqual([one.tunnels.routings, one.tunnels.routes.size], [2, 1])
    three.encryption[Symbol.dispose]()
  })

  it('opens a tunnel again if its program ended', async () => {
    const [one] = await startTwo()
    const [tunnel] = [...one.tunnels.own]
    assert(tunnel)
    await one.tunnels.remove('a')
    tunnel.end()
    await eventually('it is opened again', async () => {
      await clock.advance(100)
      return one.tunnels.opened === 2
    })
    await eventually('packets go through the new one', () => one.tunnels.routings === 2)
    await passTime(2_000, 500)
  })

  it('ends some time after its last use, and deletes its keys', async () => {
    const [one] = await startTwo()
    members = [one]
    one.encryption.release('secret')
    await clock.advance(29_000)
    assert(existsSync(one.keyFile))
    one.encryption.hold('secret')
    await clock.advance(60_000)
    assert(existsSync(one.keyFile))
    one.encryption.release('secret')
    await eventually('it has ended', async () => {
      await clock.advance(10_000)
      return !existsSync(one.keyFile)
    })
    assert.equal(one.encryption.announcement, undefined)
  })

  it('needs no tunnel while its node is alone', async () => {
    const { encryption, tunnels } = create('n1')
    encryption.expectOthers(false)
    await encryption.use(1_440)
    assert.deepEqual([tunnels.opened, encryption.announcement], [0, undefined])
    encryption.expectOthers(true)
    await encryption.use(1_440)
    assert.equal(tunnels.opened, 1)
    encryption[Symbol.dispose]()
  })

  it('fails with the reason, leaves nothing behind, and can be tried again', async () => {
    const one = create('n1')
    members = [one]
    one.tunnels.failure = new Error('no tunnels here')
    await assert.rejects(() => one.encryption.use(1_440), /no tunnels here/)
    assert.equal(one.encryption.announcement, undefined)
    assert.equal(existsSync(one.keyFile), false)
    one.tunnels.failure = undefined
    await one.encryption.use(1_440)
    const announced = one.encryption.announcement as { keys: unknown[] } | undefined
    assert.equal(announced?.keys.length, 1)
  })
})

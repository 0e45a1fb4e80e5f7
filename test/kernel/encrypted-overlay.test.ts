import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { createServer, Socket, type Server } from 'node:net'
import { join } from 'node:path'
import { DeviceAttributes } from '#engine/kernel/device-attribute.js'
import { LinkBatch, Links } from '#engine/kernel/link.js'
import { inNetns, Netns } from '#engine/kernel/netns.js'
import { Nft } from '#engine/kernel/nft.js'
import { openSocket } from '#engine/kernel/socket.js'
import type { TableRow } from '#agent/network/tables/cluster-tables.js'
import { tunnelAddressOf } from '#engine/network/drivers/wireguard/keys.js'
import { interfaceName } from '#engine/network/drivers/wireguard/tunnel.js'
import { UapiConnection } from '#engine/network/drivers/wireguard/uapi-connection.js'
import { socketPathOf } from '#engine/network/drivers/wireguard/userspace.js'
import type { Network } from '#model/network.js'
import { byDefault, changeoverOption } from '#model/networks/encrypted-option.js'
import { systemClock } from '#sys/system-clock.js'
import { EncryptedNode, encryptedNetwork, type EncryptedNodeSettings } from '../support/networks/encrypted-node.js'
import { eventually } from '../support/eventually.js'
import { NetworkHost } from '../support/networks/network-host.js'
import { clusterNetwork, endpointRow } from '../support/networks/network-rows.js'
import { NumberedDatagrams } from '../support/networks/numbered-datagrams.js'
import { PacketCapture } from '../support/networks/packet-capture.js'
import { frameToUdp, vxlanPacket } from '../support/networks/vxlan-packet.js'

const vni = 4097
const secret = encryptedNetwork('secret', vni)
const plain: Network = {
  ...clusterNetwork('plain', {}, '10.0.2.0/24'),
  driverState: { name: 'overlay', options: { 'com.docker.network.driver.overlay.vxlanid_list': '4098' } },
}
const word = 'a-word-that-nobody-may-read'

describe('encrypted overlay networks in the kernel', function () {
  this.timeout(60_000)
  let hosts: NetworkHost
  let nodes: EncryptedNode[]
  let forwarding: Promise<void>
  let stopped: boolean
  let networks: Network[]
  const servers: { close(): void }[] = []

  const rows = (): TableRow[] => [
    ...nodes.map((node): TableRow => {
      const encryption = node.controller?.encryption.announcement
      return {
        action: 'update',
        peer: { nodeId: node.id as never, hostname: node.id, address: node.address, ...(encryption && { encryption }) },
      }
    }),
    ...networks.map((network): TableRow => ({ action: 'update', network })),
    ...nodes.flatMap((node, n) => [
      {
        action: 'update' as const,
        endpoint: endpointRow('secret', `s${n}`, `10.0.1.${n + 3}`, {
          nodeId: node.id as never,
          nodeAddress: node.address,
          serviceId: '',
        }),
      },
      {
        action: 'update' as const,
        endpoint: endpointRow('plain', `p${n}`, `10.0.2.${n + 3}`, {
          nodeId: node.id as never,
          nodeAddress: node.address,
          serviceId: '',
        }),
      },
    ]),
  ]
  /** The managers, which forward each node's information to all nodes. */
  const forwardToNodes = (): void => {
    forwarding = forwarding.then(async () => {
      if (!stopped) for (const node of nodes) await node.apply('incremental', rows())
    })
  }
  const begin = async (
    settings: EncryptedNodeSettings = {},
    addresses = ['192.0.2.1', '192.0.2.2'],
  ): Promise<[EncryptedNode, EncryptedNode]> => {
    for (const node of nodes) await node.clean()
    const [one, two] = addresses.map(
      (address, n) =>
        new EncryptedNode(`n${n + 1}`, address, n === 0 ? hosts.host : hosts.client, hosts.folder, settings),
    ) as [EncryptedNode, EncryptedNode]
    nodes = [one, two]
    for (const node of nodes) await node.start(forwardToNodes)
    for (const node of nodes) await node.apply('complete', rows())
    return [one, two]
  }
  const listen = async (netns: string, port: number, answer: (socket: Socket) => void): Promise<void> => {
    const server: Server = createServer((socket) => answer(socket.on('error', () => undefined)))
    const fd = inNetns(netns, () =>
      openSocket({ protocol: 'tcp', family: 4, bind: { address: '0.0.0.0', port, reuseAddress: true }, backlog: 16 }),
    )
    await new Promise<void>((resolve) => server.listen({ fd }, resolve))
    servers.push(server)
  }
  const flow = (from: string, to: string, address: string): NumberedDatagrams => {
    const datagrams = new NumberedDatagrams(from, to, address, 7)
    servers.push(datagrams)
    return datagrams
  }

  beforeEach(() => {
    hosts = new NetworkHost()
    nodes = []
    forwarding = Promise.resolve()
    stopped = false
    networks = [secret, plain]
  })
  afterEach(async () => {
    stopped = true
    for (const server of servers.splice(0)) server.close()
    for (const node of nodes) node.stop()
    await forwarding.catch(() => undefined)
    for (const node of nodes) await node.clean()
    hosts[Symbol.dispose]()
  })

  for (const [family, addresses] of [
    ['IPv4', ['192.0.2.1', '192.0.2.2']],
    ['IPv6', ['2001:db8::1', '2001:db8::2']],
  ] as const) {
    it(`carry everything over ${family}, and nothing of it can be read on the way`, async () => {
      const [one, two] = await begin({}, [...addresses])
      const [a, b] = [await one.container('s0', secret, '10.0.1.3'), await two.container('s1', secret, '10.0.1.4')]
      const [c, d] = [await one.container('p0', plain, '10.0.2.3'), await two.container('p1', plain, '10.0.2.4')]
      // 64 KiB at once are fragmented for the smallest MTU on the path.
      const large = word.repeat(Math.ceil(65_536 / word.length))
      for (const netns of [b, d]) await listen(netns, 80, (socket) => socket.end(large))
      using capture = new PacketCapture(hosts.host)
      assert.equal(await hosts.ask(c, '10.0.2.4', 80), large)
      assert.equal(capture.holds(word), true, 'what is not encrypted is seen')
      assert.equal(await hosts.ask(a, '10.0.1.4', 80), large)
      const seen = capture.take().filter((frame) => frame.length > 1_000)
      assert(seen.length > 40, `${seen.length} large packets`)
      assert.deepEqual(
        seen.filter((frame) => frame.includes(word)),
        [],
      )
      assert(
        seen.every((frame) => frame.length <= 1_514),
        'none is larger than the wire takes',
      )
      using links = inNetns(a, () => Links.open())
      const mtu = links.find('eth0')?.mtu
      assert.equal(mtu, family === 'IPv4' ? 1_500 - 60 - 70 : 1_500 - 80 - 70)
      // The largest datagram without fragmentation, and one that needs it.
      for (const bytes of [mtu - 28, mtu, 8_000])
        await flow(a, b, '10.0.1.4').exchange(word.repeat(1_000).slice(0, bytes))
      assert.equal(capture.holds(word), false)
    })
  }

  it('work over devices with an MTU of 1280, which leaves less than IPv6 needs in the tunnels', async () => {
    for (const netns of [hosts.host, hosts.client]) {
      using links = inNetns(netns, () => Links.open())
      for (const { index, kind } of links.list())
        if (kind === 'veth') links.apply(new LinkBatch().setLink(index, { mtu: 1_280 }))
    }
    const [one, two] = await begin()
    const [a, b] = [await one.container('s0', secret, '10.0.1.3'), await two.container('s1', secret, '10.0.1.4')]
    const large = word.repeat(3_000)
    await listen(b, 80, (socket) => socket.end(large))
    assert.equal(await hosts.ask(a, '10.0.1.4', 80), large)
    using links = inNetns(a, () => Links.open())
    assert.equal(links.find('eth0')?.mtu, 1_216 - 70)
  })

  it('combine packets of a stream, which the program decrypts one by one', async () => {
    const [one] = await begin()
    await one.container('s0', secret, '10.0.1.3')
    await one.container('p0', plain, '10.0.2.3')
    const waitNs = (id: string): number =>
      inNetns(join(one.overlayDir, id), () => {
        using attributes = DeviceAttributes.open()
        return Number(attributes.read('vxlan0', 'gro_flush_timeout'))
      })
    assert.equal(waitNs('plain'), 0)
    assert(waitNs('secret') > 0)
  })

  it('accept no packets from outside of a tunnel', async () => {
    const [one, two] = await begin()
    await one.container('s0', secret, '10.0.1.3')
    const [b, d] = [await two.container('s1', secret, '10.0.1.4'), await two.container('p1', plain, '10.0.2.4')]
    const received: string[] = []
    for (const [netns, name] of [
      [b, 'secret'],
      [d, 'plain'],
    ] as const)
      hosts.udpSocket(netns, 9).on('message', () => received.push(name))
    const attacker = hosts.udpSocket(hosts.host, 0)
    const send = (id: number, source: string, destination: string): void =>
      attacker.send(vxlanPacket(id, frameToUdp({ source, destination, port: 9, text: word })), 4789, '192.0.2.2')
    await eventually('a plain packet for the plain network arrives', () => {
      send(vni, '10.0.1.3', '10.0.1.4')
      send(4098, '10.0.2.3', '10.0.2.4')
      return received.includes('plain')
    })
    assert(!received.includes('secret'), 'never one for the encrypted network')
  })

  it('do not let a node send as another', async () => {
    const [one, two] = await begin()
    await one.container('s0', secret, '10.0.1.3')
    await two.container('s1', secret, '10.0.1.4')
    const [inOne, inTwo] = [join(one.tunnelDir, 'netns'), join(two.tunnelDir, 'netns')]
    const [mine = '', yours = ''] = [two, one].map(({ keys }) => tunnelAddressOf(keys[0] ?? ''))
    const stranger = 'fd73:6b65:7000::77'
    using links = inNetns(inTwo, () => Links.open())
    const index = links.find(interfaceName(two.tunnelDir, 'a'))?.index ?? 0
    links.apply(new LinkBatch().addAddress({ index, address: stranger, prefixLength: 128 }))
    const received: string[] = []
    const datagrams = new NumberedDatagrams(inTwo, inOne, yours, 9)
    servers.push(datagrams)
    datagrams.onRequest((from) => received.push(from))
    const [honest, forged] = [datagrams.sender(mine), datagrams.sender(stranger)]
    await eventually('what the node says as itself arrives', () => {
      forged()
      honest()
      return received.includes(mine)
    })
    forged()
    honest()
    const count = received.length
    await eventually('what was sent after it too', () => {
      honest()
      return received.length > count + 1
    })
    assert.deepEqual([...new Set(received)], [mine])
  })

  it('change their keys under a flow that loses nothing', async () => {
    // A node that learns of a key late has a quarter of its period left, which is enough on a busy machine.
    const [one, two] = await begin({ rotationMs: 10_000 })
    const [a, b] = [await one.container('s0', secret, '10.0.1.3'), await two.container('s1', secret, '10.0.1.4')]
    const first = new Set([...one.keys, ...two.keys])
    const oldIndexes = nodes.map(interfaceIndexes)
    const datagrams = flow(a, b, '10.0.1.4')
    await datagrams.begin()
    const old = (node: EncryptedNode): boolean => node.keys.some((key) => first.has(key))
    await eventually('both have other keys', () => !old(one) && !old(two), { timeoutMs: 40_000 })
    await eventually(
      'the interfaces of the old keys are gone',
      () => nodes.every((node, n) => !interfaceIndexes(node).some((index) => oldIndexes[n]?.includes(index))),
      { timeoutMs: 20_000 },
    )
    await datagrams.atLeast(100)
    assert.deepEqual((await datagrams.end()).lost, [])
  })

  it('work without a daemon, and the next one adopts them unchanged', async () => {
    const [one, two] = await begin()
    const [a, b] = [await one.container('s0', secret, '10.0.1.3'), await two.container('s1', secret, '10.0.1.4')]
    const process = (node: EncryptedNode): string =>
      readFileSync(join(node.tunnelDir, `${interfaceName(node.tunnelDir, 'a')}.process`), 'utf8')
    const [keys, processes] = [nodes.flatMap((node) => node.keys), nodes.map(process)]
    const datagrams = flow(a, b, '10.0.1.4')
    await datagrams.begin()
    for (const node of nodes) node.stop()
    await datagrams.more(20)
    await one.start(forwardToNodes, ['s0'])
    await two.start(forwardToNodes, ['s1'])
    await datagrams.more(20)
    for (const node of nodes) await node.apply('complete', rows())
    await datagrams.more(20)
    assert.deepEqual([nodes.flatMap((node) => node.keys), nodes.map(process)], [keys, processes])
    assert.deepEqual((await datagrams.end()).lost, [])
  })

  it('leave the handshake of a new key to one end, also after a restart', async () => {
    const [one, two] = await begin()
    const [a, b] = [await one.container('s0', secret, '10.0.1.3'), await two.container('s1', secret, '10.0.1.4')]
    await flow(a, b, '10.0.1.4').exchange(word)
    await forwarding
    stopped = true
    const [lowest, highest] = [`${'+'.repeat(42)}A=`, `${'z'.repeat(42)}A=`]
    // The first daemon finds no such peers on the interface, and the second finds what the first has set.
    for (let restarts = 0; restarts < 2; restarts++) {
      one.stop()
      await one.start(forwardToNodes, ['s0'])
      const table = rows()
      const offered = table.find(({ peer }) => peer?.nodeId === two.id)?.peer?.encryption?.keys
      offered?.push(...[lowest, highest].map((publicKey) => ({ publicKey, port: 51_821 })))
      await one.apply('complete', table)
      const device = await UapiConnection.open(socketPathOf(interfaceName(one.tunnelDir, 'a')), systemClock)
      servers.push(device)
      const { peers } = await device.read()
      // WireGuard starts a handshake as soon as a peer gets keepalives.
      assert.deepEqual(
        [lowest, highest].map((key) => peers.find(({ publicKey }) => publicKey === key)?.keepaliveSeconds),
        [0, 25],
      )
    }
  })

  it('have no ways left to keys that went while no daemon was there', async () => {
    const [one, two] = await begin()
    await one.container('s0', secret, '10.0.1.3')
    await two.container('s1', secret, '10.0.1.4')
    await forwarding
    const listRoutes = (): string[] =>
      inNetns(join(one.tunnelDir, 'netns'), () => {
        using links = Links.open()
        return links
          .routes()
          .flatMap(({ family, destination, source }) => (family === 6 && source !== undefined ? [destination] : []))
      })
    const before = two.keys.map((key) => `${tunnelAddressOf(key)}/128`)
    assert.deepEqual(listRoutes(), before)
    one.stop()
    await two.controller?.removeSandbox('s1')
    await two.cluster?.end()
    await one.start(forwardToNodes, ['s0'])
    assert.deepEqual(listRoutes(), before, 'until the managers have sent the endpoints')
    await one.apply('complete', rows())
    assert.deepEqual(listRoutes(), [])
  })

  it('recover when the program is killed', async () => {
    const [one, two] = await begin()
    const [a, b] = [await one.container('s0', secret, '10.0.1.3'), await two.container('s1', secret, '10.0.1.4')]
    await hosts.serve(b, 80, 'hello')
    assert.match((await hosts.ask(a, '10.0.1.4', 80)) ?? '', /^hello/)
    const { pid } = JSON.parse(
      readFileSync(join(one.tunnelDir, `${interfaceName(one.tunnelDir, 'a')}.process`), 'utf8'),
    ) as { pid: number }
    process.kill(pid, 'SIGKILL')
    await eventually('it answers again', async () => /^hello/.test((await hosts.ask(a, '10.0.1.4', 80, 500)) ?? ''), {
      timeoutMs: 20_000,
    })
  })

  it('take a node in again with another key', async () => {
    const [one, two] = await begin()
    const a = await one.container('s0', secret, '10.0.1.3')
    await two.container('s1', secret, '10.0.1.4')
    const before = two.keys
    await two.controller?.removeSandbox('s1')
    await two.cluster?.end()
    assert.deepEqual(two.keys, [])
    two.stop()
    await two.start(forwardToNodes)
    await two.apply('complete', rows())
    const b = await two.container('s1', secret, '10.0.1.4')
    assert.notDeepEqual(two.keys, before)
    await hosts.serve(b, 80, 'again')
    await eventually('it answers', async () => /^again/.test((await hosts.ask(a, '10.0.1.4', 80, 1_000)) ?? ''))
  })

  describe('that were plain', () => {
    const plainWith = (options: Record<string, string>): Network => ({
      ...plain,
      driverState: { name: 'overlay', options: { ...plain.driverState?.options, ...options } },
    })
    const [accepting, sending] = ['accept', 'send'].map((step) => plainWith({ [changeoverOption]: step })) as [
      Network,
      Network,
    ]
    const encrypted = plainWith({ encrypted: byDefault })
    const large = word.repeat(3_000)
    const stepsOf = (node: EncryptedNode): string => node.tables.changeoverSteps().join()

    async function beginPlain(): Promise<[EncryptedNode, EncryptedNode, string, string]> {
      networks = [plain]
      const [one, two] = await begin()
      const [a, b] = [await one.container('p0', plain, '10.0.2.3'), await two.container('p1', plain, '10.0.2.4')]
      await listen(b, 80, (socket) => socket.end(large))
      return [one, two, a, b]
    }
    async function takeStep(network: Network, step: string): Promise<void> {
      networks = [network]
      forwardToNodes()
      await forwarding
      await eventually(`both have taken the step ${step}`, () => nodes.every((node) => stepsOf(node) === step))
    }

    it('change over under a connection, whichever node takes a step first', async () => {
      const [one, two, a, b] = await beginPlain()
      await listen(b, 7, (socket) => socket.pipe(socket))
      const client = new Socket({ fd: inNetns(a, () => openSocket({ protocol: 'tcp', family: 4 })) })
      servers.push({ close: () => client.destroy() })
      client.connect(7, '10.0.2.4')
      const exchange = async (text: string): Promise<void> => {
        client.write(text)
        for (let got = 0; got < text.length;) got += ((await once(client, 'data')) as [Buffer])[0].length
      }
      await exchange(large)
      await takeStep(accepting, 'plain accept')
      await exchange(large)
      networks = [sending]
      await one.apply('incremental', rows())
      await exchange(word)
      assert.equal(await hosts.ask(a, '10.0.2.4', 80), large)
      await takeStep(sending, 'plain send')
      using capture = new PacketCapture(hosts.host)
      await exchange(large)
      networks = [encrypted]
      await two.apply('incremental', rows())
      await exchange(large)
      await takeStep(encrypted, '')
      await exchange(large)
      // A task that was created before the change still has the network as it was.
      await one.container('late', plain, '10.0.2.9')
      await flow(a, b, '10.0.2.4').exchange(large.slice(0, 8_000))
      assert.equal(capture.holds(word), false)
      for (const { overlayDir } of nodes) {
        using links = inNetns(join(overlayDir, 'plain'), () => Links.open())
        const vxlans = links.list().filter(({ kind }) => kind === 'vxlan')
        assert.deepEqual(
          vxlans.map(({ mtu, hasSource }) => [mtu, hasSource]),
          [[1_370, undefined]],
        )
      }
    })

    it('go on after a restart at any step, also on a node that has missed all', async () => {
      const [one, two, a] = await beginPlain()
      two.stop()
      for (const network of [accepting, sending, encrypted]) {
        networks = [network]
        await one.apply('incremental', rows())
        one.stop()
        await one.start(forwardToNodes, ['p0'])
        if (network === accepting) assert.equal(await hosts.ask(a, '10.0.2.4', 80), large)
        await one.apply('complete', rows())
      }
      using capture = new PacketCapture(hosts.host)
      await two.start(forwardToNodes, ['p1'])
      await two.apply('complete', rows())
      assert.equal(await hosts.ask(a, '10.0.2.4', 80), large)
      assert.equal(capture.holds(word), false)
    })

    it('stay as they are while a firewall stops the tunnels', async () => {
      const [, , a] = await beginPlain()
      const [one, two] = [hosts.host, hosts.client].map((netns) => inNetns(netns, () => Nft.open())) as [Nft, Nft]
      servers.push(one, two)
      for (const nft of [one, two])
        nft.replaceTable('inet', 'own', 'chain input {\ntype filter hook input priority 0\nudp dport 51820 drop\n}')
      networks = [accepting]
      forwardToNodes()
      await eventually('both have tunnels', () => nodes.every(({ keys }) => keys.length > 0))
      await forwarding
      assert.equal(await hosts.ask(a, '10.0.2.4', 80), large)
      assert.deepEqual(nodes.map(stepsOf), ['', ''])
      for (const nft of [one, two]) nft.run('delete table inet own')
      await takeStep(accepting, 'plain accept')
    })
  })

  it('work on a node that is alone and cannot encrypt', async () => {
    const [one, two] = await begin({ program: undefined })
    await two.clean()
    nodes = [one]
    await one.apply('complete', rows())
    const [a, b] = [await one.container('s0', secret, '10.0.1.3'), await one.container('s2', secret, '10.0.1.5')]
    await flow(a, b, '10.0.1.5').exchange(word)
    assert.deepEqual(one.tables.troubles(), [])
  })

  it('leave nothing behind after the last of them', async () => {
    const [one] = await begin({ idleMs: 2_000 })
    await one.container('s0', secret, '10.0.1.3')
    const name = interfaceName(one.tunnelDir, 'a')
    assert.equal(statSync(one.keyFile).mode & 0o777, 0o600)
    assert.equal(statSync(one.tunnelDir).mode & 0o077, 0)
    const { pid } = JSON.parse(readFileSync(join(one.tunnelDir, `${name}.process`), 'utf8')) as { pid: number }
    assert(existsSync(socketPathOf(name)))
    await one.controller?.removeSandbox('s0')
    networks = [plain]
    await forwarding
    await one.apply('complete', rows())
    await eventually('the program has ended', () => !existsSync(`/proc/${pid}`))
    await eventually('the keys are gone', () => !existsSync(one.keyFile))
    assert.deepEqual(
      [one.keys, existsSync(socketPathOf(name)), existsSync(join(one.tunnelDir, 'netns'))],
      [[], false, false],
    )
    // They are started again when they are needed.
    networks = [secret, plain]
    await one.apply('complete', rows())
    await one.container('s0', secret, '10.0.1.3')
    assert.equal(one.keys.length, 1)
  })

  it('are refused with the reason where nothing can encrypt', async () => {
    const [one] = await begin({ program: undefined })
    await assert.rejects(
      () => one.container('s0', secret, '10.0.1.3'),
      /network secret is encrypted, which this node cannot do: neither the kernel has WireGuard nor is the program wireguard-go installed: install the package wireguard-go/,
    )
    assert.deepEqual([one.keys, existsSync(one.keyFile)], [[], false])
    const [other] = await begin({ program: '/bin/false' })
    await assert.rejects(
      () => other.container('s0', secret, '10.0.1.3'),
      /\/bin\/false does not work on this host: it ends at once/,
    )
  })

  /** The indexes of a node's WireGuard interfaces. A later key reuses the name of an interface, but not its index. */
  function interfaceIndexes(node: EncryptedNode): number[] {
    using netns = Netns.open(join(node.tunnelDir, 'netns'))
    using links = netns.run(() => Links.open())
    return links
      .list()
      .filter(({ name }) => name !== 'lo')
      .map(({ index }) => index)
  }
})

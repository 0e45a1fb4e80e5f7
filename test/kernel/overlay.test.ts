import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { createServer, Socket } from 'node:net'
import { join } from 'node:path'
import { Links } from '#engine/kernel/link.js'
import { inNetns } from '#engine/kernel/netns.js'
import { Nft } from '#engine/kernel/nft.js'
import { openSocket } from '#engine/kernel/socket.js'
import type { TableRow } from '#agent/network/tables/cluster-tables.js'
import { vniOption } from '#model/network.js'
import { traceService } from '#agent/network/trace/trace.js'
import { vipTables } from '#agent/network/vip/vip-ruleset.js'
import { systemClock } from '#sys/system-clock.js'
import { ask } from '../e2e/networks/network-support.js'
import { eventually } from '../support/eventually.js'
import { ClusterNode } from '../support/networks/cluster-node.js'
import { NetworkHost } from '../support/networks/network-host.js'
import { clusterNetwork, endpointRow, serviceRow } from '../support/networks/network-rows.js'
import { frameToUdp, vxlanPacket } from '../support/networks/vxlan-packet.js'

describe('overlay networks in the kernel', function () {
  this.timeout(30_000)
  let hosts: NetworkHost
  let one: ClusterNode
  let two: ClusterNode
  const taskRow = (task: string, address: string, node: ClusterNode, over = {}): TableRow => ({
    action: 'update',
    endpoint: endpointRow('back', task, address, { nodeId: node.id as never, nodeAddress: node.address, ...over }),
  })
  const peerRow = ({ id, address }: ClusterNode, over = {}): TableRow => ({
    action: 'update',
    peer: { nodeId: id as never, hostname: id, address, ...over },
  })
  const base = (): TableRow[] => [
    peerRow(one),
    peerRow(two),
    { action: 'update', network: clusterNetwork('back') },
    { action: 'update', service: serviceRow('back', 'web', '10.0.1.2') },
    taskRow('a', '10.0.1.3', one, { serviceId: '' }),
    taskRow('b', '10.0.1.4', two),
    taskRow('c', '10.0.1.5', two),
  ]
  const both = async (kind: 'complete' | 'incremental', rows: TableRow[]): Promise<void> => {
    await one.apply(kind, rows)
    await two.apply(kind, rows)
  }

  beforeEach(async () => {
    hosts = new NetworkHost()
    one = new ClusterNode('n1', '192.0.2.1', hosts.host, hosts.folder)
    two = new ClusterNode('n2', '192.0.2.2', hosts.client, hosts.folder)
    await one.start()
    await two.start()
    await both('complete', base())
  })
  afterEach(() => {
    one.clean()
    two.clean()
    hosts[Symbol.dispose]()
  })

  it('use the requested MTU, even below the minimum of IPv6', async () => {
    const plain = clusterNetwork('narrow', {}, '10.0.9.0/24')
    const options = {
      'com.docker.network.driver.overlay.vxlanid_list': '4998',
      'com.docker.network.driver.mtu': '1000',
    }
    const network = { ...plain, driverState: { name: 'overlay', options } }
    const row = (task: string, address: string, node: ClusterNode): TableRow => ({
      action: 'update',
      endpoint: endpointRow('narrow', task, address, {
        nodeId: node.id as never,
        nodeAddress: node.address,
        serviceId: '',
      }),
    })
    await both('incremental', [{ action: 'update', network }, row('d', '10.0.9.3', one), row('e', '10.0.9.4', two)])
    const d = await one.container('d', '10.0.9.3', network)
    const e = await two.container('e', '10.0.9.4', network)
    await hosts.serve(e, 80, 'e')
    assert.match((await hosts.ask(d, '10.0.9.4', 80)) ?? '', /^e /)
    using links = inNetns(d, () => Links.open())
    assert.equal(links.find('eth0')?.mtu, 1000)
  })

  it('are reconciled one by one: a failure of one does not delay the others', async () => {
    const other = clusterNetwork('narrow', {}, '10.0.9.0/24')
    const network = {
      ...other,
      driverState: { name: 'overlay', options: { 'com.docker.network.driver.overlay.vxlanid_list': '4998' } },
    }
    const row = (task: string, address: string, node: ClusterNode): TableRow => ({
      action: 'update',
      endpoint: endpointRow('narrow', task, address, {
        nodeId: node.id as never,
        nodeAddress: node.address,
        serviceId: '',
      }),
    })
    await both('incremental', [{ action: 'update', network }, row('d', '10.0.9.3', one)])
    await one.container('a', '10.0.1.3')
    const d = await one.container('d', '10.0.9.3', network)
    const e = await two.container('e', '10.0.9.4', network)
    await hosts.serve(e, 80, 'e')
    // The outer packets of this network use IPv4.
    const broken = taskRow('x', '10.0.1.9', two, { nodeAddress: 'fd00::2' })
    await one.apply('incremental', [broken, row('e', '10.0.9.4', two)])
    assert.deepEqual(one.cluster?.incomplete, ['network back'])
    const controller = one.controller ?? assert.fail()
    const { tables } = one
    assert.match(tables.troublesOf('back').join(), /^not everything on a network can be reached: ./)
    assert.deepEqual(tables.troublesOf('narrow'), [])
    const deps = {
      controller,
      networks: tables.networks,
      peers: tables.peers,
      troublesOf: (id: string) => tables.troublesOf(id),
      hostname: 'h1',
      clock: systemClock,
      rng: controller.rng,
    }
    assert.match(
      (await traceService(deps, { service: 'web' }, undefined)).Problems[0] ?? '',
      /^on node h1: not everything on a network can be reached: .*; it is tried again$/,
    )
    assert.match((await hosts.ask(d, '10.0.9.4', 80)) ?? '', /^e /)
    await one.cluster?.waitUntilBalanced()
    await one.apply('incremental', [taskRow('x', '10.0.1.9', two)])
    assert.deepEqual(one.cluster?.incomplete, [])
  })

  it('retry setting their virtual IPs after a failure, and nothing waits for that without a limit', async () => {
    const a = await one.container('a', '10.0.1.3')
    const b = await two.container('b', '10.0.1.4')
    await hosts.serve(b, 80, 'b')
    inNetns(a, () => {
      using nft = Nft.open()
      nft.run(vipTables.map((name) => `table inet ${name}\ndelete table inet ${name}`).join('\n'))
    })
    await one.apply('incremental', [taskRow('c', '10.0.1.5', two, { serving: false })])
    assert.deepEqual(one.cluster?.incomplete, ['virtual IPs'])
    await one.cluster?.waitUntilBalanced()
    assert.deepEqual(one.cluster?.incomplete, [])
    for (let i = 0; i < 5; i++) assert.match((await hosts.ask(a, '10.0.1.2', 80)) ?? '', /^b /)
  })

  it('carry connections between nodes, to addresses and to virtual IPs alike', async () => {
    const a = await one.container('a', '10.0.1.3')
    const b = await two.container('b', '10.0.1.4')
    const c = await two.container('c', '10.0.1.5')
    await hosts.serve(b, 80, 'b')
    await hosts.serve(c, 80, 'c')
    assert.match((await hosts.ask(a, '10.0.1.4', 80)) ?? '', /^b .*10\.0\.1\.3/)
    const answers = new Map<string, number>()
    for (let i = 0; i < 200; i++) {
      const task = (await hosts.ask(a, '10.0.1.2', 80))?.slice(0, 1) ?? 'none'
      answers.set(task, (answers.get(task) ?? 0) + 1)
    }
    assert.deepEqual([...answers.keys()].sort(), ['b', 'c'])
    // 200 choices with a probability of a half: five standard deviations are 35.
    assert((answers.get('b') ?? 0) > 65 && (answers.get('b') ?? 0) < 135, JSON.stringify([...answers]))
    // A backend can reach its own service, including itself.
    for (let i = 0; i < 10; i++) assert.match((await hosts.ask(b, '10.0.1.2', 80)) ?? '', /^[bc] /)
  })

  it('lead new flows away from a task that ends and leave those that are under way', async () => {
    const a = await one.container('a', '10.0.1.3')
    const b = await two.container('b', '10.0.1.4')
    const c = await two.container('c', '10.0.1.5')
    await hosts.serve(c, 80, 'c')
    await one.apply('incremental', [taskRow('c', '10.0.1.5', two, { serving: false })])
    await hosts.serve(b, 80, 'b')
    const socket = new Socket({ fd: inNetns(a, () => openSocket({ protocol: 'tcp', family: 4 })) })
    const echoed: string[] = []
    const echo = await echoServer(b, 81)
    socket.on('data', (chunk) => echoed.push(chunk.toString()))
    socket.connect(81, '10.0.1.2')
    socket.write('before')
    await eventually('the flow is there', () => echoed.join('') === 'before')
    await one.apply('incremental', [taskRow('b', '10.0.1.4', two, { serving: false }), taskRow('c', '10.0.1.5', two)])
    socket.write(' after')
    await eventually('the flow goes on', () => echoed.join('') === 'before after')
    for (let i = 0; i < 20; i++) assert.match((await hosts.ask(a, '10.0.1.2', 80)) ?? '', /^c /)
    await one.apply('incremental', [taskRow('c', '10.0.1.5', two, { serving: false })])
    assert.match(
      await ask(a, '10.0.1.2', 80),
      /ECONNREFUSED/,
      'nobody serves: it is refused, not left without an answer',
    )
    socket.destroy()
    echo.close()
  })

  it('move the datagrams of a client to a serving task while it continues to send', async () => {
    const a = await one.container('a', '10.0.1.3')
    const b = await two.container('b', '10.0.1.4')
    const c = await two.container('c', '10.0.1.5')
    hosts.serveUdp(b, 53, 'b')
    hosts.serveUdp(c, 53, 'c')
    await one.apply('incremental', [taskRow('c', '10.0.1.5', two, { serving: false })])
    const client = hosts.udpSocket(a, 5000)
    const answers: string[] = []
    client.on('message', (message) => answers.push(message.toString()))
    const sendUntil = (text: string): Promise<unknown> =>
      eventually(`${text} answers`, () => {
        client.send('?', 53, '10.0.1.2')
        return answers.at(-1) === text
      })
    await sendUntil('b')
    await one.apply('incremental', [taskRow('b', '10.0.1.4', two, { serving: false }), taskRow('c', '10.0.1.5', two)])
    await sendUntil('c')
  })

  it('have all neighbours in their tables, and drop packets to unknown ones', async () => {
    const a = await one.container('a', '10.0.1.3')
    await two.container('b', '10.0.1.4')
    using links = inNetns(join(one.overlayDir, 'back'), () => Links.open())
    const vxlan = links.find('vxlan0')
    assert(vxlan)
    const entries = links.forwardingEntries().filter(({ index, bridge }) => index === vxlan.index && bridge === 'self')
    assert.deepEqual(entries.map(({ mac, address }) => [mac, address]).sort(), [
      ['02:42:0a:00:01:04', '192.0.2.2'],
      ['02:42:0a:00:01:05', '192.0.2.2'],
    ])
    using outer = new OuterPackets(hosts.host)
    assert.equal(await hosts.ask(a, '10.0.1.77', 80, 500), undefined)
    assert.equal(outer.count, 0, 'no packet leaves for an address that nobody has')
    await hosts.ask(a, '10.0.1.4', 80, 500)
    assert(outer.count > 0)
    // Networks that the managers removed are no longer in the kernel.
    await one.apply('incremental', [{ action: 'remove', endpoint: endpointRow('back', 'c', '10.0.1.5') }])
    assert.equal(
      links.forwardingEntries().some(({ mac }) => mac === '02:42:0a:00:01:05'),
      false,
    )
    assert.equal(
      links.neighbours().some(({ address }) => address === '10.0.1.5'),
      false,
    )
  })

  it('survive the end of the daemon, and lose entries that the managers removed', async () => {
    const a = await one.container('a', '10.0.1.3')
    const b = await two.container('b', '10.0.1.4')
    const echo = await echoServer(b, 80)
    await one.apply('incremental', [taskRow('c', '10.0.1.5', two, { serving: false })])
    const socket = new Socket({ fd: inNetns(a, () => openSocket({ protocol: 'tcp', family: 4 })) })
    const echoed: string[] = []
    socket.on('data', (chunk) => echoed.push(chunk.toString()))
    socket.connect(80, '10.0.1.2')
    socket.write('1')
    await eventually('the flow is there', () => echoed.join('') === '1')
    one.stop()
    socket.write('2')
    await eventually('it goes on without a daemon', () => echoed.join('') === '12')
    await one.start(['a'])
    socket.write('3')
    await eventually('it goes on over the start', () => echoed.join('') === '123')
    using links = inNetns(join(one.overlayDir, 'back'), () => Links.open())
    assert(
      links.neighbours().some(({ address }) => address === '10.0.1.5'),
      'believed until the managers speak',
    )
    await one.apply(
      'complete',
      base().filter(({ endpoint }) => endpoint?.taskId !== 'c'),
    )
    socket.write('4')
    await eventually('it goes on over the first tables', () => echoed.join('') === '1234')
    assert.equal(
      links.neighbours().some(({ address }) => address === '10.0.1.5'),
      false,
    )
    socket.destroy()
    echo.close()
  })

  it('are made with their first container and taken down with the last', async () => {
    assert.deepEqual(one.segmentDevices(), [])
    await one.container('a', '10.0.1.3')
    assert.deepEqual(one.segmentDevices(), ['back'])
    await one.controller?.removeSandbox('a')
    assert.deepEqual(one.segmentDevices(), [])
    // The network can be created again at once, because the identifier is free.
    await one.container('a', '10.0.1.3')
    assert.deepEqual(one.segmentDevices(), ['back'])
    await one.controller?.disconnect('a', 'back')
    assert.deepEqual(one.segmentDevices(), [])
    assert.deepEqual(one.controller?.endpointsOf('a'), [])
    await one.apply('incremental', [{ action: 'remove', network: clusterNetwork('back') }])
    assert.equal(
      one.controller?.list().some(({ name }) => name === 'back'),
      false,
    )
  })

  it('wait for the name of a removed network until its last container has ended', async () => {
    await one.container('a', '10.0.1.3')
    const plain = clusterNetwork('again', {}, '10.0.1.0/24')
    const network = {
      ...plain,
      spec: { ...plain.spec, name: 'back' },
      driverState: { name: 'overlay', options: { 'com.docker.network.driver.overlay.vxlanid_list': '4998' } },
    }
    const row = endpointRow('again', 'd', '10.0.1.3', {
      nodeId: one.id as never,
      nodeAddress: one.address,
      serviceId: '',
    })
    await one.apply('incremental', [
      { action: 'update', network },
      { action: 'update', endpoint: row },
    ])
    let ensured = false
    const ensuring = one.cluster?.ensure(network).then(() => (ensured = true))
    // This takes longer than waiting for the name.
    await two.container('b', '10.0.1.4')
    assert.equal(ensured, false)
    await one.controller?.removeSandbox('a')
    await ensuring
    await one.container('d', '10.0.1.3', network)
    assert.deepEqual(one.segmentDevices(), ['again'])
    await one.controller?.createNetwork({ name: 'local' })
    const namesake = clusterNetwork('local')
    await one.apply('incremental', [{ action: 'update', network: namesake }])
    await assert.rejects(
      async () => one.cluster?.ensure(namesake),
      /this host has a network of that name; rename or remove it/,
    )
  })

  it('are joined together, so that the rules of a container are written once, or not at all', async () => {
    const [back, front] = [clusterNetwork('back'), clusterNetwork('front', {}, '10.0.9.0/24')]
    front.driverState = { name: 'overlay', options: { 'com.docker.network.driver.overlay.vxlanid_list': '4998' } }
    await one.apply('incremental', [{ action: 'update', network: front }])
    const { controller, cluster } = one
    assert.ok(controller && cluster)
    for (const network of [back, front]) await cluster.ensure(network)
    const seen: string[][] = []
    controller.watch({
      changed: (_id, _path, endpoints) => void seen.push(endpoints.map(({ interfaceName }) => interfaceName)),
      removed: () => undefined,
    })
    const to = (network: string, ipv4Address: string) => ({ network, settings: { containerName: 'a', ipv4Address } })
    await controller.createSandbox('a')

    await assert.rejects(controller.connectAll('a', [to(back.id, '10.0.1.3'), to('missing', '10.0.9.3')]), /missing/)
    assert.deepEqual([controller.endpointsOf('a'), seen], [[], []])

    await controller.connectAll('a', [to(back.id, '10.0.1.3'), to(front.id, '10.0.9.3')])
    // The second interface is on the gateway's bridge.
    assert.deepEqual(seen, [['eth0', 'eth1', 'eth2']])
  })

  it('give containers egress, unless they are internal', async () => {
    const a = await one.container('a', '10.0.1.3')
    await hosts.serve(hosts.client, 8000, 'outside')
    assert.match((await hosts.ask(a, '192.0.2.2', 8000)) ?? '', /^outside .*192\.0\.2\.1/)
    const internal = clusterNetwork('inner', { internal: true }, '10.0.2.0/24')
    internal.driverState = { name: 'overlay', options: { 'com.docker.network.driver.overlay.vxlanid_list': '4098' } }
    await one.apply('incremental', [{ action: 'update', network: internal }])
    const inner = await one.container('i', '10.0.2.3', internal)
    assert.equal(await hosts.ask(inner, '192.0.2.2', 8000, 500), undefined)
    using links = inNetns(inner, () => Links.open())
    assert.equal(
      links.routes().some(({ destination }) => destination === '0.0.0.0/0'),
      false,
    )
  })

  it('are not used in the clear when they are to be encrypted', async () => {
    const secret = clusterNetwork('secret', { driver: { name: 'overlay', options: { encrypted: '' } } })
    const peer = { nodeId: 'another' as never, hostname: 'another', address: '192.0.2.2' }
    await one.apply('incremental', [
      { action: 'update', peer },
      { action: 'update', network: secret },
    ])
    await assert.rejects(
      async () => one.cluster?.ensure(secret),
      /network secret is encrypted, which this node cannot do/,
    )
  })

  it('take packets only at the data path address, unless a router translates it', async () => {
    const run = (...command: string[]): unknown => execFileSync('nsenter', [`--net=${hosts.client}`, ...command])
    run('ip', 'address', 'add', '192.0.2.22/24', 'dev', 'uplink0')
    const received: string[] = []
    hosts.udpSocket(await two.container('b', '10.0.1.4'), 9).on('message', (text) => received.push(String(text)))
    const sender = hosts.udpSocket(hosts.host, 0)
    const vni = Number(clusterNetwork('back').driverState?.options[vniOption])
    const sendUntilOneArrives = async (awaited: string): Promise<void> => {
      received.length = 0
      await eventually(`a packet to ${awaited} arrives`, () => {
        for (const text of ['192.0.2.22', '192.0.2.2'])
          sender.send(
            vxlanPacket(vni, frameToUdp({ source: '10.0.1.3', destination: '10.0.1.4', port: 9, text })),
            4789,
            text,
          )
        return received.filter((text) => text === awaited).length >= 3
      })
    }
    const listRules = (): string => String(run('nft', 'list', 'ruleset'))
    run('nft', 'delete table inet skep-vxlan')
    await eventually('the table is back', () => listRules().includes('skep-vxlan'))
    await sendUntilOneArrives('192.0.2.2')
    assert.ok(!received.includes('192.0.2.22'))
    await two.cluster?.begin('n2', '192.0.2.2', '203.0.113.2')
    await sendUntilOneArrives('192.0.2.22')
  })

  describe('take packets only from nodes', () => {
    const run = (netns: string, script: string): unknown =>
      execFileSync('nsenter', [`--net=${netns}`, 'sh', '-ec', script])
    const vni = Number(clusterNetwork('back').driverState?.options[vniOption])
    let received: string[]
    /** The senders whose packets reach a task on the second node, by the time that several of the last one have. */
    async function listAdmitted(senders: [name: string, netns: string, source: string][]): Promise<string[]> {
      const sockets = senders.map(([text, netns, address]) => {
        const fd = inNetns(netns, () => openSocket({ protocol: 'udp', family: 4, bind: { address, port: 0 } }))
        return { text, socket: createSocket('udp4').bind({ fd }) }
      })
      received.length = 0
      try {
        await eventually('packets of the last sender arrive', () => {
          for (const { text, socket } of sockets) {
            const frame = frameToUdp({ source: '10.0.1.3', destination: '10.0.1.4', port: 9, text: `${round} ${text}` })
            socket.send(vxlanPacket(vni, frame), 4789, two.address)
          }
          return received.filter((text) => text === `${round} ${senders.at(-1)?.[0]}`).length >= 3
        })
        return senders.map(([text]) => text).filter((text) => received.includes(`${round} ${text}`))
      } finally {
        round++
        for (const { socket } of sockets) socket.close()
      }
    }
    let round = 0
    const fromBoth = (): Promise<string[]> =>
      listAdmitted([
        ['other', hosts.host, '192.0.2.11'],
        ['node', hosts.host, one.address],
      ])
    beforeEach(async () => {
      received = []
      run(hosts.host, 'ip address add 192.0.2.11/24 dev uplink0')
      hosts.udpSocket(await two.container('b', '10.0.1.4'), 9).on('message', (text) => received.push(String(text)))
    })

    it('also behind NAT, and after a restart without a manager', async () => {
      assert.deepEqual(await fromBoth(), ['node'])
      await two.cluster?.begin('n2', '192.0.2.2', '203.0.113.2')
      assert.deepEqual(await fromBoth(), ['node'])
      two.stop()
      run(hosts.client, 'nft delete table inet skep-vxlan')
      await two.start(['b'])
      assert.deepEqual(await fromBoth(), ['node'])
    })

    it('at each of their addresses, until they leave', async () => {
      const otherSources = { addresses: ['192.0.2.11', 'no } address'] }
      const third = peerRow(one, { nodeId: 'n3', address: '203.0.113.3', otherSources })
      await two.apply('incremental', [third])
      assert.deepEqual(await fromBoth(), ['other', 'node'])
      await two.apply('incremental', [{ ...third, action: 'remove' }])
      assert.deepEqual(await fromBoth(), ['node'])
    })

    it("and not from containers, even with a node's address", async () => {
      const [far, near] = [await one.container('a', '10.0.1.3'), await two.container('c', '10.0.1.5')]
      run(near, `ip address add ${one.address}/32 dev lo`)
      run(hosts.client, 'for file in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 > $file; done')
      const admitted = await listAdmitted([
        ['masqueraded', far, '0.0.0.0'],
        ['local', near, '0.0.0.0'],
        ['forged', near, one.address],
        ['node', hosts.host, one.address],
      ])
      assert.deepEqual(admitted, ['node'])
    })
  })

  it('work within a host that has lost its data path address', async () => {
    await two.cluster?.begin('n2', '192.0.2.99', undefined, true)
    const [b, c] = [await two.container('b', '10.0.1.4'), await two.container('c', '10.0.1.5')]
    await hosts.serve(c, 80, 'c')
    assert.equal(await hosts.ask(b, '10.0.1.5', 80), 'c 10.0.1.4')
  })

  it('refuse a data path address that is none of the host', async () => {
    await one.cluster?.begin('n1', '192.0.2.99')
    await one.apply('incremental', [])
    await one.cluster?.ensure(clusterNetwork('back'))
    await one.controller?.createSandbox('x')
    await assert.rejects(
      async () => one.controller?.connect('x', 'back', { containerName: 'x', ipv4Address: '10.0.1.8' }),
      /its data path address 192\.0\.2\.99 is none of this host's/,
    )
  })
})

async function echoServer(netns: string, port: number): Promise<{ close(): void }> {
  const server = createServer((socket) => socket.on('error', () => undefined).pipe(socket))
  const fd = inNetns(netns, () =>
    openSocket({ protocol: 'tcp', family: 4, bind: { address: '0.0.0.0', port, reuseAddress: true }, backlog: 16 }),
  )
  await new Promise<void>((resolve) => server.listen({ fd }, resolve))
  return server
}

/** Counts the packets of the data path that leave a host. */
class OuterPackets implements Disposable {
  private readonly nft: Nft
  constructor(netns: string) {
    this.nft = inNetns(netns, () => Nft.open())
    this.nft.run(
      'table inet watch { counter outer { }; chain out { type filter hook output priority 0; udp dport 4789 counter name outer; }; }',
    )
  }
  get count(): number {
    const found = this.nft.list('list counters table inet watch').find((one) => one['counter'] !== undefined)?.[
      'counter'
    ] as { packets: number } | undefined
    return found?.packets ?? -1
  }
  [Symbol.dispose](): void {
    this.nft.close()
  }
}

import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { proxyUid } from '#agent/http/proxy-user.js'
import { ClosedPorts } from '#agent/network/http/closed-ports.js'
import type { TableRow } from '#agent/network/tables/cluster-tables.js'
import { nullLogger } from '#base/log.js'
import { LinkBatch, Links } from '#engine/kernel/link.js'
import { deleteNetns, inNetns, listNetns } from '#engine/kernel/netns.js'
import { Nft } from '#engine/kernel/nft.js'
import { openSocket } from '#engine/kernel/socket.js'
import { writeSysctl } from '#engine/kernel/sysctl.js'
import { listListeningPorts } from '#engine/kernel/tcp-sockets.js'
import { interfaceName } from '#engine/network/drivers/wireguard/tunnel.js'
import { Underlay } from '../lab/underlay.js'
import { EncryptedNode, type EncryptedNodeSettings } from '../support/networks/encrypted-node.js'
import { eventually } from '../support/eventually.js'
import { ManualClock } from '../support/clocks/manual-clock.js'
import { endpointRow, httpNetworkRow, serviceRow } from '../support/networks/network-rows.js'
import { PacketCapture } from '../support/networks/packet-capture.js'

const word = 'a-word-that-nobody-may-read'
/** The address of each task, and the index of its node. The hosts have .0.1 and .0.2. */
const tasks = { a: ['10.254.1.1', 0], b: ['10.254.1.2', 0], c: ['10.254.1.3', 1] } as const
type TaskName = keyof typeof tasks
/** How long a connection that must not come about is given. */
const silenceMs = 300

describe('the network of the HTTP proxies in the kernel', function () {
  this.timeout(60_000)
  let folder: string
  let nodes: [EncryptedNode, EncryptedNode]
  let network = httpNetworkRow()
  let forwarding: Promise<void>
  const closers: (() => void)[] = []

  const netnsOf = (name: TaskName): string => join(nodes[tasks[name][1]].netnsDir, name)
  const rows = (): TableRow[] => {
    const place = (id: string, address: string, { id: nodeId, address: nodeAddress }: EncryptedNode, over = {}) => ({
      endpoint: endpointRow(network.id, id, address, { nodeId: nodeId as never, nodeAddress, ...over }),
    })
    return [
      { network },
      { service: serviceRow(network.id, 'web', '') },
      ...nodes.flatMap((node, n) => {
        const encryption = node.controller?.encryption.announcement
        const peer = { nodeId: node.id as never, hostname: node.id, address: node.address }
        return [
          { peer: { ...peer, ...(encryption && { encryption }) } },
          place(node.id, `10.254.0.${n + 1}`, node, { serviceId: '' }),
        ]
      }),
      ...Object.entries(tasks).map(([name, [address, n]]) => place(name, address, nodes[n], { taskName: name })),
    ].map((row) => ({ action: 'update', ...row }))
  }
  /** The managers, which pass each node's keys on. */
  const forward = (): void => {
    forwarding = forwarding.then(async () => {
      for (const node of nodes) await node.apply('incremental', rows())
    })
  }
  const begin = async (isEncrypted = false, settings: EncryptedNodeSettings = {}): Promise<void> => {
    network = httpNetworkRow(isEncrypted)
    const underlay = Underlay.create(folder)
    const plug = (n: number): EncryptedNode => {
      underlay.plug(n, join(folder, `host${n}`))
      return new EncryptedNode(`n${n}`, `10.77.0.${n}`, join(folder, `host${n}`), folder, settings)
    }
    nodes = [plug(1), plug(2)]
    underlay.plug(200, join(folder, 'outside'))
    for (const node of nodes) {
      inNetns(node.hostNetns, () => writeSysctl('net/ipv4/conf/all/rp_filter', '1'))
      await node.start(forward)
    }
    for (const node of nodes) await node.apply('complete', rows())
  }
  const startTasks = async (): Promise<void> => {
    for (const [name, [address, n]] of Object.entries(tasks))
      await serve(await nodes[n].container(name, network, address))
  }
  /** Answers each line with the client's address and the word. */
  const serve = async (netns: string): Promise<void> => {
    const server = createServer((socket) =>
      socket
        .on('error', () => undefined)
        .on('data', (chunk) => {
          if (chunk.includes('\n')) socket.write(`${socket.remoteAddress ?? ''} ${word}`)
        }),
    )
    const bind = { address: '0.0.0.0', port: 80, reuseAddress: true }
    const fd = inNetns(netns, () => openSocket({ protocol: 'tcp', family: 4, bind, backlog: 16 }))
    await new Promise<void>((resolve) => server.listen({ fd }, resolve))
    closers.push(() => server.close())
  }
  const connect = (netns: string, address: string, uid: number, source = '0.0.0.0'): Socket => {
    const fd = inNetns(netns, () => {
      process.seteuid?.(uid)
      try {
        return openSocket({ protocol: 'tcp', family: 4, bind: { address: source, port: 0 } })
      } finally {
        process.seteuid?.(0)
      }
    })
    const socket = new Socket({ fd })
    closers.push(() => socket.destroy())
    return socket.connect(80, address)
  }
  /** The answer to a line that fills several packets, the error's code, or `silence`. */
  const exchange = (socket: Socket, timeoutMs = 20_000): Promise<string> =>
    new Promise((resolve) => {
      socket.setTimeout(timeoutMs, () => resolve('silence'))
      socket.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code ?? ''))
      socket.once('data', (chunk) => resolve(chunk.toString()))
      socket.write(`${word.repeat(1_000)}\n`)
    })
  const askAsProxy = (n: 0 | 1, name: TaskName): Promise<string> =>
    exchange(connect(nodes[n].hostNetns, tasks[name][0], proxyUid))
  const change = (netns: string, device: string, act: (batch: LinkBatch, index: number) => LinkBatch): void => {
    using links = inNetns(netns, () => Links.open())
    links.apply(act(new LinkBatch(), links.find(device)?.index ?? 0))
  }
  const leftOn = ({ hostNetns }: EncryptedNode): string[] => {
    using nft = inNetns(hostNetns, () => Nft.open())
    const text = `${runIn(hostNetns, 'ip', 'rule')}${runIn(hostNetns, 'ip', 'link')}${nft.text('list tables')}`
    return text.split('\n').filter((line) => /sk-http|skep-http|^8[89]:/.test(line))
  }

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-http-network-'))
    forwarding = Promise.resolve()
  })
  afterEach(async () => {
    for (const close of closers.splice(0)) close()
    await forwarding
    for (const node of nodes) await node.clean()
    for (const name of ['host1', 'host2', 'outside', 'underlay']) deleteNetns(join(folder, name))
    rmSync(folder, { recursive: true })
  })

  it("leads the proxy's user to tasks on all nodes, and nobody else", async () => {
    await begin()
    await startTasks()
    for (const n of [0, 1] as const)
      for (const name of ['a', 'c'] as const) assert.equal(await askAsProxy(n, name), `10.254.0.${n + 1} ${word}`)
    const [{ hostNetns }] = nodes
    using capture = new PacketCapture(netnsOf('b'))
    const outside = join(folder, 'outside')
    // Even a host that forwards, and whose main table has a route there.
    inNetns(hostNetns, () => writeSysctl('net/ipv4/ip_forward', '1'))
    change(hostNetns, 'sk-http', (batch, index) => batch.setRoute({ family: 4, destination: '10.254.0.0/16', index }))
    runIn(outside, 'ip', 'route', 'add', '10.254.0.0/16', 'via', '10.77.0.1')
    await Promise.all(
      [
        connect(hostNetns, tasks.b[0], 0),
        connect(hostNetns, tasks.b[0], 1000, '10.254.0.1'),
        connect(outside, tasks.b[0], proxyUid),
      ].map((socket) => exchange(socket, silenceMs)),
    )
    assert.deepEqual(capture.take().filter(isIpv4), [])
  })

  it('leads no task to another task or to a host', async () => {
    await begin()
    await startTasks()
    for (const { hostNetns } of nodes) {
      await serve(hostNetns)
      inNetns(hostNetns, () => writeSysctl('net/ipv4/ip_forward', '1'))
    }
    using near = new PacketCapture(netnsOf('b'))
    using far = new PacketCapture(netnsOf('c'))
    const tryAll = (addresses: string[]) =>
      Promise.all(addresses.map((address) => exchange(connect(netnsOf('a'), address, proxyUid), silenceMs)))
    const others = [tasks.b[0], tasks.c[0]]
    assert.deepEqual(await tryAll([...others, '10.254.0.1', '10.254.0.2']), Array(4).fill('silence'))
    // Nor with its host as a router.
    const throughHost = [...others, '10.77.0.1']
    for (const address of throughHost) runIn(netnsOf('a'), 'ip', 'route', 'add', address, 'via', '10.254.0.1')
    assert.deepEqual(await tryAll(throughHost), Array(3).fill('silence'))
    assert.deepEqual([...near.take(), ...far.take()].filter(isIpv4), [])
  })

  it("lets no task send with another's address", async () => {
    await begin()
    await startTasks()
    assert.match(await askAsProxy(0, 'a'), /^10/)
    for (const close of closers.splice(3)) close()
    runIn(netnsOf('a'), 'ip', 'neighbour', 'replace', '10.254.0.1', 'lladdr', '06:42:0a:fe:00:01', 'dev', 'eth0')
    change(netnsOf('a'), 'eth0', (batch, index) => batch.addAddress({ index, address: tasks.b[0], prefixLength: 32 }))
    using capture = new PacketCapture(nodes[0].hostNetns)
    await exchange(connect(netnsOf('a'), '10.254.0.1', 0, tasks.b[0]), silenceMs)
    const ofOther = (frame: Buffer): boolean => isIpv4(frame) && frame.subarray(26, 30).join('.') === tasks.b[0]
    assert.deepEqual(capture.take().filter(ofOther), [])
    assert.equal(await askAsProxy(0, 'b'), `10.254.0.1 ${word}`)
  })

  for (const isEncrypted of [false, true]) {
    it(`${isEncrypted ? 'hides requests on the wire if it is' : 'shows requests on the wire if it is not'} encrypted, and keeps connections while daemons restart`, async () => {
      await begin(isEncrypted)
      await startTasks()
      using wire = new PacketCapture(join(folder, 'underlay'))
      const socket = connect(nodes[1].hostNetns, tasks.a[0], proxyUid)
      const answer = `10.254.0.2 ${word}`
      assert.equal(await exchange(socket), answer)
      await forwarding
      for (const node of nodes) node.stop()
      assert.equal(await exchange(socket), answer)
      await nodes[0].start(forward, ['a', 'b'])
      await nodes[1].start(forward, ['c'])
      assert.equal(await exchange(socket), answer)
      for (const node of nodes) await node.apply('complete', rows())
      assert.equal(await exchange(socket), answer)
      assert.equal(await askAsProxy(0, 'c'), `10.254.0.1 ${word}`)
      assert.equal(wire.holds(word), !isEncrypted)
    })
  }

  it('refuses the proxy at once, with a reason, on a host that cannot encrypt', async () => {
    await begin(true, { program: undefined })
    const [one] = nodes
    if (one.keys.length > 0) return assert.deepEqual(one.tables.troubles(), [], 'this kernel has WireGuard')
    runIn(one.hostNetns, 'ip', 'route', 'replace', 'default', 'via', '10.77.0.200')
    using wire = new PacketCapture(join(folder, 'outside'))
    assert.equal(await askAsProxy(0, 'c'), 'ECONNREFUSED')
    assert.deepEqual(wire.take().filter(isIpv4), [])
    assert.match(
      one.tables.troublesOf(network.id).join(),
      /HTTP proxy cannot reach tasks: network skep-http is encrypted, which this node cannot do/,
    )
  })

  it('puts its rules back after another program has removed them', async () => {
    await begin()
    const [one] = nodes
    const before = leftOn(one).sort()
    runIn(one.hostNetns, 'nft', 'delete', 'table', 'inet', 'skep-http')
    await eventually('the table is back', () => leftOn(one).length === before.length)
  })

  it('repairs its device, its routing rules and its tunnels', async () => {
    await begin(true)
    await startTasks()
    const [one, two] = nodes
    assert.equal(await askAsProxy(0, 'c'), `10.254.0.1 ${word}`)
    runIn(
      one.hostNetns,
      'sh',
      '-ec',
      'ip rule del priority 88; ip rule del priority 89; ip route flush table all dev sk-http',
    )
    runIn(two.hostNetns, 'ip', 'link', 'del', 'sk-http')
    runIn(join(one.tunnelDir, 'netns'), 'ip', 'link', 'set', interfaceName(one.tunnelDir, 'a'), 'down')
    runIn(join(two.tunnelDir, 'netns'), 'ip', 'link', 'del', interfaceName(two.tunnelDir, 'a'))
    for (const [node, name] of [
      [one, 'c'],
      [two, 'a'],
    ] as const) {
      const ask = (): Promise<string> => exchange(connect(node.hostNetns, tasks[name][0], proxyUid), 2_000)
      await eventually(`${node.id} reaches ${name}`, async () => (await ask()).endsWith(word), { timeoutMs: 40_000 })
      assert.deepEqual(node.tables.troubles(), [])
    }
  })

  it('finds the task that does not listen on the port of its route, until it does', async () => {
    await begin()
    const [one] = nodes
    const service = serviceRow(network.id, 'web', '', { http: { label: 'a.test=80', createdAtMs: 0 } })
    await one.apply('incremental', [{ action: 'update', service }])
    await serve(await one.container('a', network, tasks.a[0]))
    await one.container('b', network, tasks.b[0])
    assert.ok(listListeningPorts(netnsOf('a')).has(80))
    const clock = new ManualClock()
    using ports = new ClosedPorts({
      controller: one.controller ?? assert.fail(),
      tables: one.tables,
      clock,
      log: nullLogger,
    })
    await eventually('it is found', () => clock.advance(30_000).then(() => ports.confirmed.length > 0))
    assert.deepEqual(ports.confirmed, [{ serviceId: service.serviceId, serviceName: 'web', port: 80 }])
    await serve(netnsOf('b'))
    await eventually('it is forgotten', () => clock.advance(30_000).then(() => ports.confirmed.length === 0))
  })

  it('leaves nothing on a host after the last route, also if its daemon was away, or after it left the swarm', async () => {
    await begin()
    const [one, two] = nodes
    assert.equal(leftOn(one).length, 4)
    await one.apply('incremental', [{ action: 'remove', network }])
    two.stop()
    await two.start(forward)
    await two.apply('complete', [])
    const assertClean = (): void => {
      for (const node of nodes) {
        assert.deepEqual([...leftOn(node), ...listNetns(node.overlayDir)], [])
        assert.equal(node.controller?.networks.get(network.id), undefined)
      }
    }
    assertClean()
    for (const node of nodes) {
      await node.apply('complete', rows())
      assert.equal(leftOn(node).length, 4)
      await node.cluster?.end()
    }
    assertClean()
  })
})

function isIpv4(frame: Buffer): boolean {
  return frame.readUInt16BE(12) === 0x0800
}

function runIn(netns: string, ...command: string[]): string {
  return execFileSync('nsenter', [`--net=${netns}`, ...command], { encoding: 'utf8' })
}

import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DataPathProbe } from '#agent/network/probe/data-path-probe.js'
import type { TableRow } from '#agent/network/tables/cluster-tables.js'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { narrowPathFindings } from '#daemon/doctor/mtu-findings.js'
import { Links } from '#engine/kernel/link.js'
import { createNetns, deleteNetns, inNetns } from '#engine/kernel/netns.js'
import { ingressDevice } from '#engine/network/firewall/ingress-marks.js'
import { mtuOption, vniOption, type Network } from '#model/network.js'
import { systemClock } from '#sys/system-clock.js'
import { ask } from '../e2e/networks/network-support.js'
import { eventually } from '../support/eventually.js'
import { EncryptedNode, encryptedNetwork } from '../support/networks/encrypted-node.js'
import { Mesh } from '../support/networks/mesh.js'
import { clusterNetwork, endpointRow } from '../support/networks/network-rows.js'
import { NumberedDatagrams } from '../support/networks/numbered-datagrams.js'

const run = (netns: string, script: string): string =>
  execFileSync('nsenter', [`--net=${netns}`, 'sh', '-ec', script], { encoding: 'utf8' })

function mtuOf(netns: string, device = 'eth0'): number | undefined {
  using links = inNetns(netns, () => Links.open())
  return links.find(device)?.mtu
}

const plainNetwork = (id: string, vni: number, subnet: string, options = {}): Network => ({
  ...clusterNetwork(id, { driver: { name: 'overlay', options } }, subnet),
  driverState: { name: 'overlay', options: { [vniOption]: String(vni) } },
})

/** Each has the subnet 10.0.N.0/24, by its place in the list. */
const networks = [
  plainNetwork('plain', 4097, '10.0.0.0/24'),
  encryptedNetwork('secret', 4098, '10.0.1.0/24'),
  plainNetwork('small', 4099, '10.0.2.0/24', { [mtuOption]: '1000' }),
]

/** Two hosts with jumbo frames and a router between them. Each has a container on every network. */
class Clouds {
  readonly folder = mkdtempSync(join(tmpdir(), 'skep-mtu-test-'))
  readonly router = join(this.folder, 'router')
  readonly nodes: [EncryptedNode, EncryptedNode]
  /** The swarm's setting. */
  private mtu: number | undefined
  private forwarding = Promise.resolve()
  private readonly probes: DataPathProbe[] = []

  constructor(family: 4 | 6) {
    createNetns(this.router)
    run(
      this.router,
      'sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv6.conf.default.accept_dad=0',
    )
    const plug = (n: number): EncryptedNode => {
      const [netns, net] = [join(this.folder, `host${n}`), family === 4 ? `10.77.${n}.` : `fd77:${n}::`]
      const suffix = family === 4 ? '/24' : '/64 nodad'
      createNetns(netns)
      run(netns, 'sysctl -qw net.ipv6.conf.default.accept_dad=0')
      run(this.router, `ip link add to${n} mtu 9001 type veth peer name eth0 mtu 9001 netns ${netns}`)
      run(this.router, `ip addr add ${net}1${suffix} dev to${n}; ip link set to${n} up`)
      run(netns, `ip addr add ${net}2${suffix} dev eth0; ip link set eth0 up; ip route add default via ${net}1`)
      return new EncryptedNode(`n${n}`, `${net}2`, netns, this.folder)
    }
    this.nodes = [plug(1), plug(2)]
  }

  async start(): Promise<void> {
    for (const node of this.nodes) {
      await node.start(() => this.forward())
      this.probes.push(await answerProbes(node))
      await node.apply('complete', this.rows())
    }
    for (const [n, node] of this.nodes.entries())
      for (const [at, network] of networks.entries()) await node.container(network.id, network, `10.0.${at}.${n + 3}`)
    await this.forward()
    await this.exchange('secret', 10)
  }

  /** Starts the first node's daemon again. It hears nothing from the managers. */
  async restart(meanwhile = ''): Promise<void> {
    const [node] = this.nodes
    node.stop()
    run(node.hostNetns, meanwhile)
    await node.start(
      () => undefined,
      networks.map(({ id }) => id),
    )
  }

  set(mtu: number | undefined): Promise<void> {
    this.mtu = mtu
    return this.forward()
  }

  /** Replaces what the router drops without a word. */
  drop(rule: string): void {
    const chain = `chain in { type filter hook prerouting priority -450; ${rule} drop; }`
    run(this.router, `nft 'table inet path; delete table inet path; table inet path { ${chain}; }'`)
  }

  /** Of the containers on the first node, in the order of the networks. */
  listMtus(): (number | undefined)[] {
    return networks.map(({ id }) => mtuOf(join(this.nodes[0].netnsDir, id)))
  }

  /** A datagram above the MTU travels in fragments of full size, in both directions. */
  exchange(networkId: string, bytes: number): Promise<void> {
    const [from = '', to = ''] = this.nodes.map(({ netnsDir }) => join(netnsDir, networkId))
    const address = `10.0.${networks.findIndex(({ id }) => id === networkId)}.4`
    return new NumberedDatagrams(from, to, address, 7).exchange('x'.repeat(bytes))
  }

  /** `KIND SIZE` for each path of the first node that loses large packets. */
  async listNarrow(): Promise<string> {
    return (await this.nodes[0].tables.probeSizes()).map(({ kind, passingMtu }) => `${kind} ${passingMtu}`).join(', ')
  }

  async close(): Promise<void> {
    for (const probe of this.probes) probe[Symbol.dispose]()
    await this.forwarding
    for (const node of this.nodes) await node.clean()
    for (const netns of [this.router, ...this.nodes.map(({ hostNetns }) => hostNetns)]) deleteNetns(netns)
    rmSync(this.folder, { recursive: true })
  }

  /** The managers, which pass each node's keys on. */
  private forward(): Promise<void> {
    return (this.forwarding = this.forwarding.then(async () => {
      for (const node of this.nodes) await node.apply('incremental', this.rows(), this.mtu)
    }))
  }

  private rows(): TableRow[] {
    const ofNodes = this.nodes.flatMap(({ id, address, controller }, n) => {
      const [nodeId, encryption] = [id as never, controller?.encryption.announcement]
      const place = { nodeId, nodeAddress: address, serviceId: '' as const }
      return [
        { peer: { nodeId, hostname: id, address, probePort: 7946, ...(encryption && { encryption }) } },
        ...networks.map((one, at) => ({ endpoint: endpointRow(one.id, `t${n}`, `10.0.${at}.${n + 3}`, place) })),
      ]
    })
    return [...networks.map((network) => ({ network })), ...ofNodes].map((row) => ({ action: 'update', ...row }))
  }
}

function answerProbes({ id: nodeId, address, hostNetns }: EncryptedNode): Promise<DataPathProbe> {
  const ignore = (): void => undefined
  return DataPathProbe.open({
    nodeId,
    address,
    onHost: (act) => inNetns(hostNetns, act),
    peers: () => [],
    isBusy: () => false,
    onResult: ignore,
    onLost: ignore,
    clock: systemClock,
    rng: seededRng(1),
    log: nullLogger,
  })
}

describe('the MTU of the path between hosts', function () {
  this.timeout(120_000)
  let clouds: Clouds
  afterEach(() => clouds.close())

  const becomesNarrow = (wanted: string): Promise<unknown> =>
    eventually(`the narrow paths are "${wanted}"`, async () => (await clouds.listNarrow()) === wanted, {
      timeoutMs: 30_000,
    })

  for (const [family, more, direction, inTunnel] of [
    [4, 0, 'to1', 1388],
    [6, 20, 'to2', 1392],
  ] as const) {
    it(`is measured through a black hole in one direction, and set for running containers, over IPv${family}`, async () => {
      clouds = new Clouds(family)
      await clouds.start()
      const jumbo = [8951 - more, 8871 - more, 1000]
      assert.deepEqual(clouds.listMtus(), jumbo)
      clouds.drop(`iifname ${direction} meta length > 1400`)
      await becomesNarrow(`vxlan 1400, wireguard ${inTunnel}`)
      const { tables } = clouds.nodes[0]
      const [finding] = narrowPathFindings('n1', tables, await tables.probeSizes())
      assert.match(finding?.Message ?? '', /between n1 and n2, .* is 9001, but only 1400 bytes pass/)
      assert.equal(finding?.Remedy, 'Run "skep swarm update --data-path-mtu 1400" on a manager.')

      await clouds.set(1400)
      assert.deepEqual(clouds.listMtus(), [1350 - more, inTunnel - 130 - more, 1000])
      for (const { id } of networks) await clouds.exchange(id, 20_000)
      assert.equal(await clouds.listNarrow(), '')

      // Padding to a multiple of 16 would exceed this size, unless the tunnel knows its new MTU.
      clouds.drop('meta length > 1492')
      await clouds.set(1492)
      assert.deepEqual(clouds.listMtus(), [1442 - more, 1362 - more, 1000])
      await clouds.exchange('secret', 1362 - more - 28)
      assert.equal(await clouds.listNarrow(), '')

      clouds.drop('meta length > 9001')
      await clouds.set(undefined)
      assert.deepEqual(clouds.listMtus(), jumbo)
      for (const { id } of networks) await clouds.exchange(id, 20_000)
    })

    it(`is no problem behind a router that sends ICMP, unless fragments are lost, over IPv${family}`, async () => {
      clouds = new Clouds(family)
      await clouds.start()
      for (const [n, { address }] of clouds.nodes.entries())
        run(clouds.router, `ip route add ${address} dev to${n + 1} mtu lock 1400`)
      assert.equal(await clouds.listNarrow(), '')
      const fragments = family === 4 ? 'ip frag-off & 0x3fff != 0' : 'exthdr frag exists'
      const chain = `chain in { type filter hook prerouting priority -450; ${fragments} drop; }`
      for (const { hostNetns } of clouds.nodes) run(hostNetns, `nft 'table inet path { ${chain}; }'`)
      await becomesNarrow(`vxlan 1400, wireguard ${inTunnel}`)
    })
  }

  it('is known at the first look, and not mistaken for a port that does not answer', async () => {
    clouds = new Clouds(4)
    await clouds.start()
    clouds.drop('udp dport 7946')
    assert.equal(await clouds.listNarrow(), '')
    clouds.drop('udp dport 51820 meta length > 1500')
    await clouds.set(9000)
    // A new MTU restarts wireguard-go, and a tunnel without a session says nothing about sizes.
    await clouds.exchange('secret', 10)
    assert.equal(await clouds.listNarrow(), 'wireguard 1500')
  })

  it('follows the interface, with or without a restart, and keeps the setting without a manager', async () => {
    clouds = new Clouds(4)
    await clouds.start()
    const become = (wanted: number[]): Promise<unknown> =>
      eventually(`the MTUs are ${wanted.join()}`, () => clouds.listMtus().join() === wanted.join(), {
        timeoutMs: 30_000,
      })
    for (const { hostNetns } of clouds.nodes) run(hostNetns, 'ip link set eth0 mtu 1500')
    await become([1450, 1370, 1000])
    await clouds.exchange('secret', 20_000)
    await clouds.set(1480)
    await clouds.restart()
    await must(clouds.nodes[0].controller, 'it runs').reconcileDevices()
    assert.deepEqual(clouds.listMtus(), [1430, 1350, 1000])
    await clouds.restart('ip link set eth0 mtu 1280')
    await become([1230, 1146, 1000])
    // A VPN that is down takes its address with it.
    run(clouds.nodes[0].hostNetns, 'ip addr flush dev eth0')
    await must(clouds.nodes[0].controller, 'it runs').reconcileDevices()
    assert.deepEqual(clouds.listMtus(), [1230, 1146, 1000])
  })
})

describe("a swarm's MTU below what IPv6 needs", function () {
  this.timeout(60_000)
  let mesh: Mesh
  afterEach(() => mesh.close())

  for (const hasIpv6 of [true, false]) {
    it(`keeps the published ports of an ingress network ${hasIpv6 ? 'with' : 'without'} IPv6`, async () => {
      mesh = new Mesh()
      const rows = mesh.rows().map((row) => (hasIpv6 ? row : withoutIpv6(row)))
      const ingress = must(rows.find(({ network }) => network?.spec.ingress)?.network, 'it is among the rows')
      for (const node of mesh.nodes) await node.start()
      await mesh.both('complete', rows)
      const [first, second] = mesh.nodes
      await second.controller?.createSandbox('web')
      const task = await second.attach('web', ingress, '10.0.0.10', hasIpv6 ? 'fd00:1::10' : undefined)
      for (const family of [4, 6] as const) await mesh.serve(task, 80, family, 'web')
      const least = hasIpv6 ? 1280 : 0
      for (const setting of [1280, 1200, undefined]) {
        await mesh.both('incremental', [], setting)
        const fitting = (setting ?? 1500) - 50
        const mtu = Math.max(fitting, least)
        assert.deepEqual([mtuOf(task), mtuOf(first.hostNetns, ingressDevice)], [mtu, mtu])
        const limit = /ipv4 .*maxseg size set (\d+)/.exec(run(task, 'nft list ruleset'))?.[1]
        assert.equal(limit, fitting < mtu ? String(fitting - 40) : undefined)
        assert.match(await ask(mesh.outside, '10.77.0.1', 8080), /^web asked by /)
        if (hasIpv6) assert.match(await ask(mesh.outside, 'fd77::1', 8080), /^web asked by /)
        else assert.equal(run(task, 'ip -6 addr show dev eth0'), '')
        for (const { controller } of mesh.nodes) await controller?.reconcileDevices()
        assert.deepEqual([...first.tables.troubles(), ...second.tables.troubles()], [])
      }
    })
  }
})

function withoutIpv6({ network, endpoint, ...row }: TableRow): TableRow {
  if (endpoint) return { ...row, endpoint: { ...endpoint, addresses: endpoint.addresses.slice(0, 1) } }
  if (!network?.ipam) return row
  const ipam = { ...network.ipam, configs: network.ipam.configs.slice(0, 1) }
  return { ...row, network: { ...network, ipam, spec: { ...network.spec, ipv6Enabled: false } } }
}

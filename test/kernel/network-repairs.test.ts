import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { nullLogger } from '#base/log.js'
import { inNetns } from '#engine/kernel/netns.js'
import { PortSocket } from '#engine/kernel/socket.js'
import { ask } from '../e2e/networks/network-support.js'
import { eventually } from '../support/eventually.js'
import { ManualClock } from '../support/clocks/manual-clock.js'
import { Mesh, port } from '../support/networks/mesh.js'
import { serviceRow } from '../support/networks/network-rows.js'

const eachVeth = (command: string): string => `for d in $(ip -o link | grep -o 'skv[0-9a-f]*'); do ${command}; done`
const ingressTable = "inet $(nft list tables | grep -o 'skep-ingress.*')"

const onHosts = [
  'ip rule del priority 90',
  'ip -6 rule del priority 90',
  'ip rule del priority 89',
  'ip route flush table 16777216',
  'ip route flush dev sk-gwbridge',
  'ip route flush table local dev sk-gwbridge',
  'ip -4 route flush table all dev sk-ingress; ip -6 route flush table all dev sk-ingress',
  'ip link set sk-ingress down',
  'ip link set sk-ingress address 02:00:00:00:00:01',
  'ip address flush sk-ingress',
  'ip link del sk-ingress',
  'ip link set sk-gwbridge down',
  'ip address flush sk-gwbridge',
  'ip link del sk-gwbridge',
  'ip link del skep0',
  eachVeth('ip link set $d down'),
  eachVeth('ip link set $d nomaster'),
  eachVeth('ip link del $d'),
  'sysctl -w net.ipv4.ip_forward=0',
  'sysctl -w net.ipv6.conf.all.forwarding=0',
  'sysctl -w net.ipv4.conf.sk-ingress.route_localnet=0',
  'sysctl -w net.ipv4.conf.sk-gwbridge.rp_filter=1',
  `nft flush map ${ingressTable} backends4`,
  `nft flush table ${ingressTable}`,
  `nft insert rule ${ingressTable} publish drop`,
  `nft add table ${ingressTable} '{ flags dormant; }'`,
]
const inOverlays = [
  'ip link set vxlan0 down',
  'ip link set vxlan0 nomaster',
  'ip link del vxlan0',
  'ip link set br0 down',
  'ip link del br0',
  'ip neighbour flush dev vxlan0 nud permanent',
  'bridge fdb show dev vxlan0 | grep dst | while read mac _; do bridge fdb del $mac dev vxlan0 self; done',
  'bridge fdb show dev vxlan0 | grep static | while read mac _; do bridge fdb del $mac dev vxlan0 master; done',
  eachVeth('ip link set $d nomaster'),
  eachVeth('ip link del $d'),
]

describe('networks that another program changes', function () {
  this.timeout(60_000)
  const clock = new ManualClock()
  let mesh: Mesh
  let shell: string
  let warnings: string[] = []

  const run = (netns: string, script: string): string =>
    execFileSync('nsenter', [`--net=${netns}`, 'sh', '-ec', script], { encoding: 'utf8' })
  const checkUntil = (what: string, isDone: () => boolean): Promise<unknown> =>
    eventually(what, () => clock.advance(5_000).then(isDone))
  const assertRepaired = async (): Promise<void> => {
    await checkUntil('the change is noticed', () => warnings.length > 0)
    await eventually('every way to the task works, and the checks find nothing more', async () => {
      warnings = []
      await clock.advance(15_000)
      const answers = await Promise.all([
        ...['10.77.0.1', '10.77.0.2', 'fd77::1', 'fd77::2'].map((address) => ask(mesh.outside, address, 8080)),
        ask(mesh.nodes[0].hostNetns, '127.0.0.1', 8080),
        ask(shell, '10.0.1.2', 80),
        ask(shell, '10.77.0.2', 8080),
      ])
      const faults = [...warnings, ...mesh.nodes.flatMap(({ tables }) => tables.troubles())]
      return faults.length === 0 && answers.every((answer) => answer?.startsWith('web asked by'))
    })
  }

  before(async () => {
    mesh = new Mesh()
    const record = (line: string): void => void warnings.push(line)
    for (const node of mesh.nodes) {
      node.clock = clock
      node.log = { ...nullLogger, warn: record, error: record }
    }
    await mesh.start()
    await mesh.task()
    shell = await mesh.shell()
  })
  beforeEach(() => (warnings = []))
  after(() => mesh.close())

  it('are neither changed nor read again while nothing is wrong', async () => {
    const controller = mesh.nodes[1].controller ?? assert.fail()
    for (const [name, spec] of Object.entries({
      both: { enableIpv6: true },
      only6: {
        enableIpv4: false,
        enableIpv6: true,
        ipam: { config: [{ subnet: 'FD00:0:5::/64', gateway: 'FD00:0:5::01' }] },
      },
      inside: { internal: true },
    })) {
      await controller.createNetwork({ name, ...spec })
      await controller.createSandbox(name)
      await controller.connect(name, name, { containerName: name })
    }
    await eventually('the snapshot outlasts a minute of checks', async () => {
      const snapshot = controller.kernel.state.read()
      await clock.advance(60_000)
      return controller.kernel.state.read() === snapshot
    })
    assert.deepEqual(warnings, [])
  })

  it('have routing rules that systemd-networkd leaves alone', () => {
    assert.equal(run(mesh.nodes[0].hostNetns, 'ip -details rule').match(/^(89|90):.* proto kernel/gm)?.length, 2)
  })

  for (const script of onHosts)
    it(`are repaired after: ${script}`, async () => {
      for (const { hostNetns } of mesh.nodes) run(hostNetns, script)
      await assertRepaired()
    })

  for (const script of inOverlays)
    it(`are repaired after, in the overlay networks: ${script}`, async () => {
      for (const node of mesh.nodes) for (const id of node.segmentDevices()) run(join(node.overlayDir, id), script)
      await assertRepaired()
    })

  it('are reported while another device has the name of a bridge', async () => {
    const [{ hostNetns, tables }] = mesh.nodes
    run(hostNetns, 'ip link del sk-gwbridge; ip link add sk-gwbridge type veth peer name other')
    await checkUntil('it is reported', () => /is damaged: .* is not a bridge/.test(tables.troublesOf('back').join()))
    run(hostNetns, 'ip link del other')
    await assertRepaired()
  })

  it('report a published port that another program has, and take it once it is free', async () => {
    const [{ hostNetns, tables }] = mesh.nodes
    using other = inNetns(hostNetns, () => PortSocket.hold('tcp', '0.0.0.0', 8070))
    const service = serviceRow('ingress', 'web', '10.0.0.2', { ports: [port('tcp', 8080, 80), port('tcp', 8070, 80)] })
    await mesh.both('incremental', [{ action: 'update', service }])
    const rules = run(hostNetns, 'nft --handle list ruleset')
    await clock.advance(60_000)
    const reason = 'address already in use by another program or container'
    assert.deepEqual(
      [tables.refusedPorts(), tables.troubles()],
      [[{ port: '8070/tcp', serviceName: 'web', reason }], []],
    )
    assert.equal(run(hostNetns, 'nft --handle list ruleset'), rules)
    other.close()
    await checkUntil('the port is taken', () => tables.refusedPorts().length === 0)
    assert.equal(await ask(mesh.outside, '10.77.0.1', 8070), 'web asked by 10.77.0.200')
  })
})

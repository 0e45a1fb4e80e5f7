import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { Socket } from 'node:net'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import type { PortBinding } from '#engine/network/types.js'
import type { NetworkService } from '#model/networks/network-table.js'
import { portAccessOf } from '#model/networks/port-access.js'
import type { PortConfig } from '#model/service.js'
import { ask, askUdp } from '../e2e/networks/network-support.js'
import { eventually } from '../support/eventually.js'
import { Mesh, port } from '../support/networks/mesh.js'
import { serviceRow } from '../support/networks/network-rows.js'

/** Each check of a closed port has a twin that shows that the path works. */
const silenceMs = 400
const closed = /^no answer in time to connect|ECONNREFUSED/

const restricted = (base: PortConfig, address: string, ...allow: string[]): PortConfig => {
  const access = portAccessOf(address, allow)
  return { ...base, ...(access && { access }) }
}

const run = (netns: string, command: string): string =>
  execFileSync('nsenter', [`--net=${netns}`, 'sh', '-ec', command], { encoding: 'utf8' })

describe('private ports in the kernel', function () {
  this.timeout(60_000)
  let mesh: Mesh

  afterEach(() => mesh.close())

  const publish = (ports: PortConfig[], over: Partial<NetworkService> = {}): Promise<void> =>
    mesh.both('incremental', [
      { action: 'update', service: serviceRow('ingress', 'web', '10.0.0.2', { ports, ...over }) },
    ])
  const assertClosed = async (...targets: [netns: string, address: string, port: number][]): Promise<void> => {
    const answers = await Promise.all(targets.map((target) => ask(...target, '/', silenceMs)))
    for (const [at, answer] of answers.entries()) assert.match(answer, closed, targets[at]?.join(' '))
  }
  /** The node gets the addresses of a VPN on another interface, and its neighbour routes them and loopback to it. */
  const addVpn = (host: string, n: number): void => {
    run(host, 'ip link add vpn0 type veth peer name vpn1; ip link set vpn0 up; ip link set vpn1 up')
    run(host, 'ip addr add 100.64.0.1/32 dev vpn0; ip addr add fd64::1/128 dev vpn0 nodad')
    run(host, 'sysctl -qw net.ipv4.conf.all.route_localnet=1')
    run(mesh.outside, `ip route add 100.64.0.1 via 10.77.0.${n}; ip route add fd64::1 via fd77::${n}`)
    run(mesh.outside, 'sysctl -qw net.ipv4.conf.all.route_localnet=1; ip route del local 127.0.0.0/8 table local')
    run(mesh.outside, `ip addr flush dev lo; ip route add 127.0.0.1 via 10.77.0.${n}`)
  }
  const open = async (address: string, tcpPort: number): Promise<{ socket: Socket; received: () => string }> => {
    const socket = new Socket({ fd: inNetns(mesh.outside, () => openSocket({ protocol: 'tcp', family: 4 })) })
    mesh.closers.push({ close: () => socket.destroy() })
    let received = ''
    socket.on('error', () => undefined).on('data', (chunk) => (received += chunk.toString('latin1')))
    await new Promise<void>((resolve) => socket.connect(tcpPort, address, resolve))
    return { socket, received: () => received }
  }

  it('answer only at their address, on its interface, also when it comes late', async () => {
    mesh = new Mesh()
    await mesh.start()
    const task = await mesh.task()
    await mesh.serve(task, 81, 4, 'second')
    const shell = await mesh.shell()
    const [one, two] = mesh.nodes.map(({ hostNetns }) => hostNetns) as [string, string]
    const web = port('tcp', 8080, 80)
    await publish(
      [
        ...['127.0.0.1', '::1', '100.64.0.1', 'fd64::1'].map((address) => restricted(web, address)),
        restricted(port('tcp', 8080, 81), '10.77.0.2'),
        restricted(port('tcp', 8084, 80), '0.0.0.0'),
        restricted(port('tcp', 8086, 80), '::'),
        restricted(port('tcp', 8090, 80), '100.64.0.1'),
        restricted(port('udp', 5300, 53), '127.0.0.1'),
        port('tcp', 8000, 80),
      ],
      { proxyProtocolPorts: [8090] },
    )
    for (const host of [one, two]) {
      for (const address of ['127.0.0.1', '::1']) assert.match(await ask(host, address, 8080), /^web asked by/)
      assert.match(await askUdp(host, '127.0.0.1', 5300), /^web asked by/)
    }
    assert.equal(await ask(mesh.outside, '10.77.0.2', 8080), 'second asked by 10.77.0.200')
    assert.equal(await ask(mesh.outside, '10.77.0.1', 8084), 'web asked by 10.77.0.200')
    assert.equal(await ask(mesh.outside, 'fd77::1', 8086), 'web asked by fd77::c8')
    assert.equal(await askUdp(mesh.outside, '10.77.0.1', 5300, silenceMs), 'no answer in time')
    assert.deepEqual(mesh.nodes[0].tables.refusedPorts(), [])

    addVpn(one, 1)
    for (const address of ['100.64.0.1', 'fd64::1']) assert.match(await ask(one, address, 8080), /^web asked by/)
    assert.match(await ask(shell, '100.64.0.1', 8080), /^web asked by/)
    assert.match(await ask(one, '100.64.0.1', 8090), /^web asked by/)
    for (const address of ['100.64.0.1', 'fd64::1']) assert.match(await ask(mesh.outside, address, 8000), /^web asked/)
    run(mesh.outside, 'ip route add 10.0.0.10 via 10.77.0.2')
    await assertClosed(
      ...['10.77.0.1', 'fd77::1', 'fd77::2', '127.0.0.1', '100.64.0.1', 'fd64::1'].map(
        (address): [string, string, number] => [mesh.outside, address, 8080],
      ),
      [mesh.outside, '100.64.0.1', 8090],
      [mesh.outside, 'fd77::1', 8084],
      [mesh.outside, '10.77.0.1', 8086],
      [mesh.outside, '10.0.0.10', 80],
      [one, '10.77.0.1', 8080],
      [shell, '10.77.0.1', 8080],
    )
  })

  it('answer on every interface while their address is on lo, in both modes', async () => {
    mesh = new Mesh()
    await mesh.start()
    await mesh.task()
    const { hostNetns, controller } = mesh.nodes[1]
    const addresses = ['192.0.2.1', '2001:db8::1']
    await publish([...addresses, '169.254.1.1'].map((address) => restricted(port('tcp', 8080, 80), address)))
    const binding: Omit<PortBinding, 'hostIp'> = {
      containerPort: 80,
      protocol: 'tcp',
      hostPort: '9000',
      restriction: { allowedSubnets: [] },
    }
    run(hostNetns, 'ip addr add 192.0.2.1/32 dev lo; ip addr add 169.254.1.1/32 dev lo')
    await controller?.publish(
      'web',
      addresses.map((hostIp) => ({ ...binding, hostIp })),
    )
    run(hostNetns, 'ip addr add 2001:db8::1/128 dev lo')
    run(mesh.outside, 'ip route add 192.0.2.1 via 10.77.0.2; ip route add 169.254.1.1 via 10.77.0.2')
    run(mesh.outside, 'ip route add 2001:db8::1 via fd77::2')
    await eventually('clients that route the addresses get answers', async () => {
      const asked = addresses.flatMap((one) => [8080, 9000].map((to) => ask(mesh.outside, one, to, '/', silenceMs)))
      for (const answer of await Promise.all(asked)) assert.match(answer, /^web asked by/)
      return true
    })
    assert.match(await ask(hostNetns, '169.254.1.1', 8080), /^web asked by/)
    await assertClosed(
      [mesh.outside, '169.254.1.1', 8080],
      [mesh.outside, '10.77.0.2', 8080],
      [mesh.outside, '10.77.0.2', 9000],
    )
  })

  it('admit only their subnets, end the connections of others, and stay so after a repair', async () => {
    mesh = new Mesh()
    await mesh.start()
    const task = await mesh.task()
    await mesh.serve(task, 81, 4, 'echo', (socket) => {
      mesh.closers.push({ close: () => socket.destroy() })
      socket.pipe(socket)
    })
    const echoes = [7001, 7002, 7003, 7004].map((number) => port('tcp', number, 81))
    const over = { proxyProtocolPorts: [7002, 7004, 8090] }
    await publish(echoes, over)
    const connections = await Promise.all(echoes.map(({ publishedPort }) => open('10.77.0.1', publishedPort)))
    const ports = [
      ...echoes.map((one, at) => (at < 2 ? restricted(one, '127.0.0.1') : restricted(one, '', '10.77.0.200'))),
      restricted(port('tcp', 8080, 80), '', '10.77.0.128/25', '10.77.0.192/26'),
      restricted(port('tcp', 8081, 80), '', '10.77.0.0/25', 'fd77::c0/124'),
      restricted(port('tcp', 8090, 80), '', '10.77.0.0/25'),
      restricted(port('udp', 5300, 53), '', 'fd77::/64'),
    ]
    await publish(ports, over)
    for (const { socket } of connections) if (!socket.destroyed) socket.write('still here')
    await eventually('strangers are cut off, and the others go on', () =>
      connections.every(({ socket, received }, at) => (at < 2 ? socket.destroyed : received().endsWith('still here'))),
    )
    for (const { received } of connections.slice(0, 2)) assert.doesNotMatch(received(), /still here/)

    const [one, two] = mesh.nodes.map(({ hostNetns }) => hostNetns) as [string, string]
    const check = async (n: number): Promise<void> => {
      assert.equal(await ask(mesh.outside, `10.77.0.${n}`, 8080), 'web asked by 10.77.0.200')
      assert.equal(await ask(mesh.outside, `fd77::${n}`, 8081), 'web asked by fd77::c8')
      assert.match(await ask(n === 1 ? two : one, `10.77.0.${n}`, 8090), /^web asked by/)
      assert.match(await askUdp(mesh.outside, `fd77::${n}`, 5300), /^web asked by/)
      const datagram = askUdp(mesh.outside, `10.77.0.${n}`, 5300, silenceMs)
      await assertClosed(
        [mesh.outside, `fd77::${n}`, 8080],
        [mesh.outside, `10.77.0.${n}`, 8081],
        [mesh.outside, `10.77.0.${n}`, 8090],
        [mesh.outside, `fd77::${n}`, 8090],
        [one, `10.77.0.${n}`, 8080],
      )
      assert.equal(await datagram, 'no answer in time')
    }
    await check(1)
    await check(2)
    run(one, 'nft flush ruleset')
    assert.doesNotMatch(await ask(mesh.outside, '10.77.0.1', 8090, '/', silenceMs), /asked by/)
    await eventually('the rules are back', async () => /asked by/.test(await ask(mesh.outside, '10.77.0.1', 8080)))
    await check(1)
  })

  it('are restricted in host mode too, also after a restart of the daemon', async () => {
    mesh = new Mesh()
    await mesh.start()
    await mesh.task()
    const node = mesh.nodes[1]
    const binding = (hostPort: string, hostIp: string, ...allowedSubnets: string[]): PortBinding => ({
      containerPort: 80,
      protocol: 'tcp',
      hostIp,
      hostPort,
      restriction: { allowedSubnets },
    })
    await node.controller?.publish('web', [
      binding('9000', '127.0.0.1'),
      binding('9000', '100.64.0.1'),
      binding('9000', 'fd64::1'),
      binding('9001', '', '10.77.0.200/32'),
      binding('9002', '', 'fd77::c8/128'),
    ])
    addVpn(node.hostNetns, 2)
    const check = async (): Promise<void> => {
      for (const address of ['127.0.0.1', '100.64.0.1', 'fd64::1'])
        assert.match(await ask(node.hostNetns, address, 9000), /^web asked by/)
      assert.equal(await ask(mesh.outside, '10.77.0.2', 9001), 'web asked by 10.77.0.200')
      assert.match(await ask(mesh.outside, 'fd77::2', 9002), /^web asked by/)
      await assertClosed(
        ...['10.77.0.2', '127.0.0.1', '100.64.0.1', 'fd64::1'].map((address): [string, string, number] => [
          mesh.outside,
          address,
          9000,
        ]),
        [mesh.outside, 'fd77::2', 9001],
        [mesh.outside, '10.77.0.2', 9002],
        [mesh.nodes[0].hostNetns, '10.77.0.2', 9001],
        [mesh.nodes[0].hostNetns, 'fd77::2', 9002],
      )
    }
    await check()
    node.stop()
    await node.start(['web'])
    await check()
  })
})

import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { Socket } from 'node:net'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { ingressDevice } from '#engine/network/firewall/ingress-marks.js'
import { ask } from '../e2e/networks/network-support.js'
import { eventually } from '../support/eventually.js'
import { Mesh } from '../support/networks/mesh.js'

const run = (netns: string, command: string): string =>
  execFileSync('nsenter', [`--net=${netns}`, ...command.split(' ')], { encoding: 'utf8' })

describe('networks of the swarm on hosts as they are', function () {
  this.timeout(60_000)
  let mesh: Mesh
  afterEach(() => mesh.close())

  function connect(netns: string, address: string, port: number, source?: string): Socket {
    const family = address.includes(':') ? 6 : 4
    const bind = source === undefined ? {} : { bind: { address: source, port: 0 } }
    const fd = inNetns(netns, () => openSocket({ protocol: 'tcp', family, ...bind }))
    const socket = new Socket({ fd, allowHalfOpen: true }).connect(port, address)
    mesh.closers.push({ close: () => socket.destroy() })
    return socket.setTimeout(60_000, () => socket.destroy(new Error(`no answer from ${address} to ${source ?? netns}`)))
  }

  const answerOf = async (socket: Socket): Promise<string> => Buffer.concat(await socket.toArray()).toString()

  /** A task on the second node whose port 80 is served by `take`. */
  async function startTask(take: (socket: Socket) => void): Promise<string> {
    const path = await mesh.task()
    for (const server of mesh.closers.splice(0)) server.close()
    for (const family of [4, 6] as const) await mesh.serve(path, 80, family, 'web', take)
    return path
  }

  for (const [family, dataPath] of [
    ['IPv4', (n: number) => `10.77.0.${n}`],
    ['IPv6', (n: number) => `fd77::${n}`],
  ] as const) {
    it(`carry large messages of both families over ${family} with an MTU of 1280`, async () => {
      mesh = new Mesh({}, dataPath)
      const hosts = mesh.nodes.map(({ hostNetns }) => hostNetns)
      for (const netns of [...hosts, mesh.outside]) run(netns, 'ip link set eth0 mtu 1280')
      await mesh.start()
      await startTask((socket) => socket.pipe(socket))
      const shell = await mesh.shell()
      const large = 'x'.repeat(100_000)
      const echo = async (netns: string, address: string, port: number): Promise<void> => {
        const socket = connect(netns, address, port)
        socket.write(large)
        let bytes = 0
        for await (const chunk of socket) if ((bytes += (chunk as Buffer).length) === large.length) return
        assert.fail(`only ${bytes} bytes came back from ${address}`)
      }
      // Clients behind firewalls that drop ICMP never learn that a packet was too large.
      run(mesh.outside, 'nft add table inet deaf')
      run(mesh.outside, 'nft add chain inet deaf in { type filter hook input priority 0 ; }')
      run(mesh.outside, 'nft add rule inet deaf in icmp type destination-unreachable drop')
      for (const address of ['10.77.0.1', '10.77.0.2', 'fd77::1', 'fd77::2']) await echo(mesh.outside, address, 8080)
      for (const address of ['10.0.1.2', 'fd00:2::2']) await echo(shell, address, 80)
    })
  }

  it('remember half-closed connections for an hour wherever their addresses are translated', async () => {
    mesh = new Mesh()
    await mesh.start()
    // The server never reads, so it does not close its side.
    const task = await startTask((socket) => {
      socket.allowHalfOpen = true
      mesh.closers.push({ close: () => socket.destroy() })
    })
    const shell = await mesh.shell()
    await eventually('the virtual IP is set', () => run(shell, 'nft list ruleset').includes('10.0.1.2'))
    connect(shell, '10.0.1.2', 80).end()
    connect(mesh.outside, '10.77.0.1', 8080).end()
    for (const netns of [shell, mesh.nodes[0].hostNetns, task]) {
      const seconds = await eventually(
        'a connection is half closed',
        () => /(\d+) CLOSE_WAIT/.exec(run(netns, 'cat /proc/net/nf_conntrack'))?.[1],
      )
      assert(Number(seconds) > 3_000, `${netns} forgets it after ${seconds} s`)
    }
  })

  it("answer clients that have one of the task's own addresses or a broadcast address of its subnets", async () => {
    mesh = new Mesh()
    await mesh.start()
    await mesh.task()
    for (const client of ['10.0.0.10', '10.0.0.255', '10.0.1.10', '10.0.1.255', '10.0.0.77', '10.0.1.77']) {
      run(mesh.outside, `ip addr add ${client}/32 dev eth0`)
      const seen = client.endsWith('.77') ? /^web asked by 10\.0\.[01]\.77$/ : /^web asked by 169\.254\.255\.\d+$/
      for (const { hostNetns, address } of mesh.nodes) {
        run(hostNetns, `ip route add ${client} via 10.77.0.200`)
        const stream = connect(mesh.outside, address, 8080, client)
        stream.write('?')
        assert.match(await answerOf(stream), seen)
        const datagrams = createSocket('udp4')
        mesh.closers.push(datagrams)
        const bind = { address: client, port: 0 }
        datagrams.bind({ fd: inNetns(mesh.outside, () => openSocket({ protocol: 'udp', family: 4, bind })) })
        datagrams.send('?', 5300, address)
        const answer = once(datagrams, 'message', { signal: AbortSignal.timeout(60_000) })
        assert.match(
          await answer.then(
            ([message]) => String(message),
            () => `no datagram from ${address} to ${client}`,
          ),
          seen,
        )
      }
    }
  })

  it('give up an address that the host has lost, and go on at its new one with the same containers', async () => {
    const addresses = ['', '10.77.0.1', '10.77.0.2']
    mesh = new Mesh({}, (n) => addresses[n] ?? '')
    await mesh.start()
    await mesh.task()
    const shell = await mesh.shell()
    const [one] = mesh.nodes
    run(one.hostNetns, 'ip addr del 10.77.0.1/24 dev eth0')
    await eventually('the host has no copy of it', () => !run(one.hostNetns, 'ip addr').includes('10.77.0.1/'))
    run(one.hostNetns, 'ip addr add 10.77.0.11/24 dev eth0')
    addresses[1] = '10.77.0.11'
    await one.cluster?.begin('n1', '10.77.0.11')
    await mesh.both('complete', mesh.rows())
    assert.match(run(one.hostNetns, `ip -4 addr show ${ingressDevice}`), /10\.77\.0\.11\/32/)
    assert.equal(await ask(mesh.outside, '10.77.0.11', 8080), 'web asked by 10.77.0.200')
    assert.equal(await ask(one.hostNetns, '127.0.0.1', 8080), 'web asked by 10.77.0.11')
    assert.equal(await ask(shell, '10.0.1.2', 80), 'web asked by 10.0.1.20')
  })
})

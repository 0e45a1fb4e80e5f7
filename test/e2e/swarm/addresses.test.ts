import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { inNetns } from '#engine/kernel/netns.js'
import { writeSysctl } from '#engine/kernel/sysctl.js'
import { createJoinToken } from '#pki/join-token.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { ask, loadNetworkImages, netnsOf } from '../networks/network-support.js'
import { converged, printLogs, startLab, startSwarm } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'

const ip = (host: LabHost, command: string): Promise<string> => host.runOk('ip', command.split(' '))

async function changeAddress(host: LabHost, from: string, to: string): Promise<void> {
  await ip(host, `address del ${from}/24 dev eth0`)
  await ip(host, `address add ${to}/24 dev eth0`)
}

/** Waits until the nodes are ready at these addresses, and the managers reachable there. */
async function nodesAt(manager: LabHost, addresses: readonly string[]): Promise<void> {
  interface NodeJson {
    Status: { State: string; Addr: string }
    ManagerStatus?: { Addr: string; Reachability: string }
  }
  const isThere = ({ Status, ManagerStatus: member }: NodeJson): boolean =>
    Status.State === 'ready' &&
    (!member || (member.Reachability === 'reachable' && member.Addr === `${Status.Addr}:2377`))
  const check = async (): Promise<boolean> => {
    const nodes = JSON.parse((await manager.api('GET', '/nodes')).body) as NodeJson[]
    assert.deepEqual(new Set(nodes.map((node) => (isThere(node) ? node.Status.Addr : node))), new Set(addresses))
    return nodes.length === addresses.length
  }
  await eventually('all nodes are back', check, { timeoutMs: 60_000 })
}

/** A plain and an encrypted network, each with a client on the manager and a published service on the worker. */
async function deploy(lab: Lab, manager: LabHost): Promise<void> {
  await loadNetworkImages(lab)
  await Promise.all(
    ['plain', 'secret'].map(async (name, i) => {
      const options = name === 'secret' ? ['--opt', 'encrypted'] : []
      await manager.docker('network', 'create', '-d', 'overlay', '--subnet', `10.60.${i}.0/24`, ...options, name)
      const create = [
        'service',
        'create',
        '-d',
        '--no-resolve-image',
        '--stop-grace-period',
        '100ms',
        '--network',
        name,
      ]
      await manager.docker(
        ...create,
        '--name',
        name,
        '--constraint',
        'node.role==worker',
        '-p',
        `808${i}:80`,
        'asked:1',
      )
      await converged(manager, name, 1)
      await manager.docker(...create, '--name', `client${i}`, '--constraint', 'node.role==manager', 'asked:1')
    }),
  )
}

async function allAnswer(lab: Lab, manager: LabHost, addresses: readonly string[]): Promise<void> {
  const answers = (what: string, from: () => Promise<string | undefined>, address: string, port: number) =>
    eventually(what, async () => (await ask((await from()) ?? '', address, port, '/', 1_000)).startsWith('version'), {
      timeoutMs: 60_000,
    })
  for (const i of [0, 1])
    await answers(`network ${i} reaches the worker`, () => netnsOf(manager, `client${i}`), `10.60.${i}.2`, 80)
  for (const address of addresses)
    await answers(`the port answers at ${address}`, () => Promise.resolve(lab.outside.netns), address, 8080)
}

describe('addresses of nodes', function () {
  this.timeout(180_000)
  let lab: Lab
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
    await lab.close()
  })

  it('may be any of loopback, for a swarm of one host', async () => {
    lab = await startLab(1)
    const host = lab.host(1)
    await host.docker('swarm', 'init', '--listen-addr', '127.0.0.2:2477', '--advertise-addr', '127.0.0.2')
    await host.docker(
      'service',
      'create',
      '-d',
      '--no-resolve-image',
      '--name',
      'web',
      '--init',
      '-p',
      '8080:80',
      'web:1',
    )
    await converged(host, 'web', 1)
    await eventually(
      'the port answers',
      async () => (await lab.outside.http(`http://${host.ipv4}:8080/`)).status === 200,
    )
  })

  it('may be translated one to one, and be named again when the public one changes', async () => {
    lab = await startLab(2)
    const [manager, worker] = [lab.host(1), lab.host(2)]
    const router = join(lab.folder, 'underlay')
    const onRouter = (command: string, input = ''): void =>
      void execFileSync('nsenter', [`--net=${router}`, 'sh', '-c', command], { input })
    // As at a cloud, the provider translates on the way to the host, and not for the host's own packets to itself.
    const translate = (host: LabHost, outer: string): void => {
      const inner = `192.168.${host.n}.2`
      onRouter(
        'cat | nft -f -',
        `table ip nat${host.n}
          delete table ip nat${host.n}
          table ip nat${host.n} {
            chain in { type filter hook prerouting priority raw; ip saddr != ${inner} ip daddr ${outer} ip daddr set ${inner}; }
            chain out { type filter hook postrouting priority srcnat; ip saddr ${inner} ip saddr set ${outer}; }
          }`,
      )
    }
    inNetns(router, () => {
      writeSysctl('net/ipv4/ip_forward', '1')
      for (const device of ['all', 'br0']) writeSysctl(`net/ipv4/conf/${device}/send_redirects`, '0')
    })
    onRouter('ip route del local default dev lo')
    for (const host of lab.hosts) {
      onRouter(`ip address add 192.168.${host.n}.1/24 dev br0`)
      await changeAddress(host, host.ipv4, `192.168.${host.n}.2`)
      await ip(host, `route add 203.0.113.0/24 via 192.168.${host.n}.1`)
      await ip(host, `route add ${lab.outside.ipv4} via 192.168.${host.n}.1`)
      translate(host, `203.0.113.${host.n}`)
    }
    await manager.docker('swarm', 'init', '--advertise-addr', '203.0.113.1', '--dispatcher-heartbeat', '20s')
    const token = await manager.docker('swarm', 'join-token', '-q', 'worker')
    const joinAs = (address: string) => ['swarm', 'join', '--advertise-addr', address, '203.0.113.1']
    await worker.docker(...joinAs('203.0.113.2'), '--token', token)
    await deploy(lab, manager)
    await allAnswer(lab, manager, ['203.0.113.1', '203.0.113.2'])
    assert.match((await worker.tryDocker(...joinAs('203.0.113.2'))).stderr, /already part of a swarm/)
    for (const address of ['203.0.113.2', '203.0.113.99', 'no-such-device'])
      assert.match((await worker.tryDocker(...joinAs(address), '--token', token)).stderr, /already part of a swarm/)

    const containers = await worker.docker('ps', '-q')
    translate(worker, '203.0.113.22')
    await worker.docker(...joinAs('203.0.113.22'))
    await nodesAt(manager, ['203.0.113.1', '203.0.113.22'])
    await allAnswer(lab, manager, ['203.0.113.1', '203.0.113.22'])
    assert.equal(await worker.docker('ps', '-q'), containers)
  })

  it('may change on a running worker and on the only manager, but a copy of the manager stays out', async () => {
    lab = await startLab(3)
    const [manager, worker, copy] = [lab.host(1), lab.host(2), lab.host(3)]
    await manager.docker('swarm', 'init', '--dispatcher-heartbeat', '3s')
    const token = await manager.docker('swarm', 'join-token', '-q', 'worker')
    await worker.docker('swarm', 'join', '--token', token, manager.ipv4)
    await deploy(lab, manager)
    await changeAddress(worker, worker.ipv4, '10.77.0.22')
    await nodesAt(manager, [manager.ipv4, '10.77.0.22'])
    await allAnswer(lab, manager, [manager.ipv4, '10.77.0.22'])
    assert.doesNotMatch(await ip(worker, 'address'), /10\.77\.0\.2\//)

    await Promise.all([manager.stop(), copy.stop()])
    await changeAddress(manager, manager.ipv4, '10.77.0.11')
    await manager.startDaemon()
    await nodesAt(manager, ['10.77.0.11', '10.77.0.22'])
    await allAnswer(lab, manager, ['10.77.0.11', '10.77.0.22'])

    // When both move, neither knows where the other is.
    await worker.stop()
    await Promise.all([
      changeAddress(manager, '10.77.0.11', '10.77.0.31'),
      changeAddress(worker, '10.77.0.22', '10.77.0.32'),
    ])
    await eventually('the old address is gone', async () => !(await ip(manager, 'address')).includes('10.77.0.11/'))
    await eventually('the manager is back', async () => (await manager.docker('node', 'ls')).includes('Leader'))
    await worker.startDaemon()
    const { stdout: report } = await worker.trySkep('doctor')
    assert.match(report, /cannot reach the leader/)
    const foreign = createJoinToken(`sha256:${'1'.repeat(64)}`)
    const refused = await worker.tryDocker('swarm', 'join', '--token', foreign, '10.77.0.31')
    assert.match(refused.stderr, /already part of a swarm/)
    await eventually('the worker is told', () =>
      followAdvice(worker, report, 'doctor.ts: swarm join', { fill: { MANAGER: '10.77.0.31' } }),
    )
    await nodesAt(manager, ['10.77.0.31', '10.77.0.32'])

    manager.freeze()
    cpSync(join(manager.dataRoot, 'swarm'), join(copy.dataRoot, 'swarm'), { recursive: true })
    manager.thaw()
    await copy.startDaemon()
    const refusal = /^error another host with the same certificate is the manager at 10\.77\.0\.31/
    const state = (): Promise<string> => copy.docker('info', '-f', '{{.Swarm.LocalNodeState}} {{.Swarm.Error}}')
    assert.match(await state(), refusal)
    await Promise.all([manager.stop(), copy.stop()])
    await copy.startDaemon()
    assert.match(await state(), refusal)
    await followAdvice(copy, await state(), 'swarm-resumer.ts: swarm init --force-new-cluster --advertise-addr', {
      fill: { ADDRESS: copy.ipv4 },
    })
    assert.match(await state(), /^active/)
  })

  it('may change on one manager of three, and on two at once', async () => {
    lab = await startSwarm({ hosts: 3, managers: 3, heartbeat: '1s' })
    const [one, two, three] = [lab.host(1), lab.host(2), lab.host(3)]
    await changeAddress(one, one.ipv4, '10.77.0.11')
    await nodesAt(one, ['10.77.0.11', two.ipv4, three.ipv4])
    await Promise.all([changeAddress(two, two.ipv4, '10.77.0.12'), changeAddress(three, three.ipv4, '10.77.0.13')])
    await nodesAt(two, ['10.77.0.11', '10.77.0.12', '10.77.0.13'])
  })
})

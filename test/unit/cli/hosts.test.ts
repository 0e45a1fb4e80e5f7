import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import { unavailable } from '#base/errors.js'
import { parseFacts } from '#cli/hosts/host-facts.js'
import { listInstallFaults, listInstallWarnings } from '#cli/hosts/install-checks.js'
import { chooseAddress, resolveAddress, splitPort } from '#cli/hosts/host-addresses.js'
import { refuseFormerManager } from '#cli/hosts/new-hosts.js'
import { listAddresses } from '#client/ssh-addresses.js'
import { keepsQuorumWithout, listRegressions, waitForHost } from '#cli/hosts/one-at-a-time.js'
import { listTakenPorts, predictPorts } from '#cli/hosts/ports.js'
import { LoginError } from '#client/config/contexts/login-error.js'
import type { Node } from '#model/engine-api/swarm.js'
import { PortChoice } from '#node/beside-docker/port-choice.js'
import { ManualClock, settle } from '../../support/clocks/manual-clock.js'
import { bufferedText } from '../../support/buffered-text.js'

async function passTime(clock: ManualClock): Promise<void> {
  for (let second = 0; second < 30; second++) {
    await settle()
    await clock.advance(1_000)
  }
}

describe('the checks of a host', () => {
  it('name another distribution, CPU and init system, and a full disk', () => {
    const faults = listInstallFaults(parseFacts('system Alpine Linux\narchitecture armv7l\nfree 9000\nfree 12'))
    assert.match(faults.join('\n'), /^it runs Alpine Linux.*\nits CPU is armv7l.*\n.*systemd.*\n.* 12 MiB free.*$/)
    const debian = 'architecture arm64\nprogram apt-get\nprogram systemd\nfree 9000\nversion glibc glibc '
    assert.deepEqual(listInstallFaults(parseFacts(`${debian}2.34`)), [])
    assert.match(listInstallFaults(parseFacts(`${debian}2.31`)).join(), /lacks glibc 2.34 \(it has 2.31\)/)
  })

  const usual = 'architecture amd64\nprogram apt-get\nprogram systemd\nfree 9000'
  const jammy = `${usual}\nsystem Ubuntu 22.04\nrelease ubuntu 22.04\nversion glibc glibc 2.35`
  const offered =
    'version crun   Candidate: 0.17+dfsg-1.1\nversion conmon conmon version 2.0.25\nversion nftables nftables v1.0.2'
  const judge = (...lines: string[]): string => listInstallFaults(parseFacts(lines.join('\n'))).join()
  const warnings = (...lines: string[]): string => listInstallWarnings(parseFacts(lines.join('\n'))).join('\n')

  it('tell an old release what it lacks, also before apt has its lists, and also under another name', () => {
    assert.match(judge(jammy), /lacks crun 1.8.1, conmon 2.1.6, nftables 1.0.6: .* Ubuntu 24.04 and 26.04$/)
    assert.match(
      judge(usual, 'release linuxmint 21', offered, 'version restic   Candidate: 0.12.1-2'),
      /lacks crun 1.8.1 \(it has 0.17\), conmon 2.1.6 \(it has 2.0.25\), .* restic 0.14.0 \(it has 0.12.1\)/,
    )
    assert.match(judge(usual, 'release debian 11'), /lacks glibc/)
  })

  it('only warn an old host that has skep, unless its containers would fail', () => {
    const working = [jammy, offered, 'package installed', 'version runc runc version 1.1.12']
    assert.equal(judge(...working), '')
    assert.match(warnings(...working), /^it runs Ubuntu 22.04, but [^]*conmon 2.0.25 is older than skep is tested with/)
    assert.match(judge(...working.slice(0, -1)), /lacks crun/)
  })

  it('accept the supported releases in silence, and later ones with a warning', () => {
    for (const release of ['debian 12', 'debian 13', 'ubuntu 24.04', 'ubuntu 26.04'])
      assert.equal(judge(usual, `release ${release}`) + warnings(usual, `release ${release}`), '')
    for (const release of ['debian ', 'debian 14', 'ubuntu 25.10']) {
      assert.equal(judge(usual, `release ${release}`, 'version crun   Candidate: (none)'), '')
      assert.match(warnings(usual, `release ${release}`), /but skep supports Debian 12 and 13/)
    }
    assert.equal(warnings('release debian 12'), '')
  })

  it("find its only address beside Docker's bridges, and ask which of several is meant", () => {
    const lines = 'address eth0 192.0.2.1\naddress eth0 2001:db8::1\naddress docker0 172.17.0.1'
    assert.equal(resolveAddress(parseFacts(lines), ''), '192.0.2.1')
    const two = parseFacts(`${lines}\naddress eth1 10.0.0.1`)
    assert.throws(() => resolveAddress(two, ''), /several addresses.*--advertise-addr.*10.0.0.1 on eth1/)
    assert.equal(resolveAddress(two, splitPort('eth1:2400').host), '10.0.0.1')
    assert.deepEqual(splitPort('[2001:db8::1]:2400'), { host: '2001:db8::1', port: 2400 })
    assert.deepEqual(splitPort('2001:db8::1'), { host: '2001:db8::1', port: undefined })
  })

  it('choose among several addresses by the interface at which ssh has arrived, and there by the default route', () => {
    const facts = parseFacts(`address eth1 10.114.0.2
address eth0 10.19.0.5
address eth0 203.0.113.7
address eth0 2001:db8::7
address wg0 fd00::7
address eth2 172.30.0.1
address eth2 172.30.0.2
source 203.0.113.7`)
    const chosenByArrival = {
      '203.0.113.7': '203.0.113.7',
      '10.19.0.5': '203.0.113.7',
      '2001:db8::7': '203.0.113.7',
      '10.114.0.2': '10.114.0.2',
      '172.30.0.2': '172.30.0.2',
      'fd00::7': '203.0.113.7',
      '127.0.0.1': '203.0.113.7',
    }
    for (const [arrival, chosen] of Object.entries(chosenByArrival))
      assert.equal(chooseAddress(facts, arrival)?.ip, chosen, arrival)
    assert.equal(chooseAddress({ ...facts, defaultSources: [] }, undefined)?.ip, '10.114.0.2')
  })

  it('choose no address that is only for the host itself, or that floats on the loopback interface', () => {
    const ipv6 = 'address eth0 2001:db8::7\naddress eth0 2001:db8::8\nsource 2001:db8::8'
    for (const own of ['address clat 192.0.0.1\nsource 192.0.0.1', 'address eth0 169.254.172.2'])
      assert.equal(chooseAddress(parseFacts(`${own}\n${ipv6}`), '2001:db8::7')?.ip, '2001:db8::8', own)
    const floating = parseFacts('address lo 198.51.100.9\naddress eth0 203.0.113.7\naddress eth1 10.114.0.2')
    assert.equal(chooseAddress(floating, '198.51.100.9')?.ip, '203.0.113.7')
  })

  it("expect the ports that the daemon chooses beside Docker's swarm", () => {
    for (const bound of ['', 'bound 2378/tcp\nbound 7947/udp\nbound 7948/tcp']) {
      const facts = parseFacts(bound)
      const usual = {
        listenAddress: '0.0.0.0:2377',
        advertiseAddress: '192.0.2.1:2377',
        dataPathAddress: '',
        followed: [],
        engineId: '',
        managers: [],
      }
      const chosen = new PortChoice(undefined, facts.boundPorts).avoidDocker(usual, '', 4790)
      const { Cluster, Probe } = predictPorts(facts, 4790, true)
      assert.deepEqual([`0.0.0.0:${Cluster}`, Probe], [chosen.listenAddress, chosen.probePort])
    }
  })

  it('refuse a manager that has survived a recovery, but not a worker, or a manager that is only down', () => {
    const check = (ControlAvailable: boolean, address: { Addr?: string }) => () =>
      refuseFormerManager(
        { ...parseFacts(''), info: { Swarm: { ControlAvailable } } },
        { Status: { State: 'down', ...address } },
      )
    assert.throws(check(true, {}), /before the restore: run "skep swarm leave --force" there/)
    assert.doesNotThrow(check(false, {}))
    assert.doesNotThrow(check(true, { Addr: '192.0.2.1' }))
  })

  it('name ports that another program or Docker has', () => {
    const ports = { Cluster: 2377, DataPath: 4789 }
    assert.match(listTakenPorts(parseFacts('bound 2377/tcp'), ports).join(), /another program is using port 2377\/tcp/)
    assert.match(listTakenPorts(parseFacts('swarm docker'), ports).join(), /Docker, which needs 4789\/udp/)
  })
})

describe('the ssh address of a node', () => {
  const node: Node = { ID: 'a', Description: { Hostname: 'web' }, Status: { Addr: '2001:db8::1' } }

  it("is the context's, the label's, or a guess with the context's user and port", () => {
    const labelled = { ...node, Spec: { Labels: { 'skep.ssh': 'ssh://own' } } }
    assert.deepEqual(listAddresses(labelled, 'ssh://first', 'a'), ['ssh://first', 'ssh://own'])
    assert.deepEqual(listAddresses(node, 'ssh://me@first:22', 'b'), ['ssh://me@web:22', 'ssh://me@[2001:db8::1]:22'])
  })

  it('is no label in which ssh or a shell would read more than an address', () => {
    const labels = [
      'ssh://-oProxyCommand=id',
      'ssh://a$(id)',
      'ssh://`id`@a',
      'ssh://a;id',
      "ssh://a/'",
      'ssh://a\n',
      'tcp://a',
    ]
    for (const label of [...labels, `ssh://${'a'.repeat(600)}`]) {
      const labelled = { ...node, Spec: { Labels: { 'skep.ssh': label } } }
      assert.deepEqual(listAddresses(labelled, 'unix:///s', 'a'), ['ssh://web', 'ssh://[2001:db8::1]'], label)
    }
  })

  it('is no host name with blanks, quotes or a leading dash', () => {
    for (const Hostname of ['a b', "it's", '-v'])
      assert.deepEqual(listAddresses({ ...node, Description: { Hostname } }, 'unix:///s', 'a'), ['ssh://[2001:db8::1]'])
  })
})

describe('a round through the hosts', () => {
  const manager = (ID: string, isUp = true): Node => ({
    ID,
    Status: { State: isUp ? 'ready' : 'down' },
    ManagerStatus: { Leader: ID === 'a' && isUp, Reachability: isUp ? 'reachable' : 'unreachable' },
  })

  it('waits for the nodes that have become worse, but not for one that was down', () => {
    const nodes = [manager('a'), manager('b', false)]
    assert.deepEqual(listRegressions(nodes, nodes), [])
    assert.deepEqual(listRegressions(nodes, [manager('a', false)]), [
      'the managers have no leader',
      'node a is not ready',
      'manager a is unreachable',
    ])
  })

  it('counts only reachable managers towards the quorum', () => {
    assert.equal(keepsQuorumWithout([manager('a'), manager('b'), manager('c')], 'a'), true)
    assert.equal(keepsQuorumWithout([manager('a'), manager('b'), manager('c', false)], 'a'), false)
  })

  it('logs in less than six times in 30 s, and prints each reason once', async () => {
    const [clock, stdout] = [new ManualClock(), new PassThrough()]
    let logins = 0
    const logIn = (): Promise<string[]> =>
      Promise.reject(unavailable(`reason ${++logins % 2}`, new LoginError('no route', false)))
    const waited = waitForHost({ clock, signal: new AbortController().signal, stdout }, 'a', 28_000, logIn)
    await Promise.all([assert.rejects(waited, /after 28 s/), passTime(clock)])
    assert.equal(logins, 5)
    assert.equal(bufferedText(stdout).match(/waiting/g)?.length, 2)
  })

  it('gives up on a task that keeps failing between good answers', async () => {
    const clock = new ManualClock()
    const context = { clock, signal: new AbortController().signal, stdout: new PassThrough() }
    let polls = 0
    const waited = waitForHost(context, 'a', 10_000, async () => (++polls % 3 === 0 ? ['web is down'] : []), 3)
    await Promise.all([assert.rejects(waited, /after 10 s, web is down/), passTime(clock)])
  })
})

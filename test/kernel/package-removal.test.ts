import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ContextStore } from '#client/config/contexts/store.js'
import { execOk } from '#sys/exec.js'
import { skepScript } from '#test/lab/ssh-hosts.js'
import { FakeDaemon } from '#test/unit/cli/support/fake-daemon.js'
import { NetworkHost } from '#test/support/networks/network-host.js'

const steps = join(import.meta.dirname, '../../scripts/package/service.sh')
const id = '1'.repeat(64)

describe('removing the package', () => {
  let host: NetworkHost
  beforeEach(() => (host = new NetworkHost()))
  afterEach(() => host[Symbol.dispose]())

  const shell = (commands: string): string =>
    execFileSync('nsenter', [`--net=${host.host}`, 'sh', '-ec', commands], { encoding: 'utf8' })
  const cleanNetwork = (): string => shell(`. ${steps}; clean_network`)
  const forwarding = (): string => shell('cat /proc/sys/net/ipv4/ip_forward').trim()

  /** A host with a firewall, on which skepd has networks. */
  async function start(): Promise<void> {
    shell('iptables-nft -P INPUT DROP; iptables-nft -P FORWARD DROP; sysctl -qw net.ipv4.ip_forward=0')
    const networks = await host.controller()
    await networks.recover(new Set())
    await networks.createNetwork({ name: 'own' })
    await networks.createSandbox(id)
    await networks.connect(id, 'own', { containerName: 'one' })
    assert.equal(forwarding(), '1')
    await networks.removeSandbox(id)
    networks[Symbol.dispose]()
  }

  it('takes networks, rules and forwarding away', async () => {
    await start()
    for (const [priority, mark] of Object.entries({ 89: '0x5000000', 90: '0x1000000' }))
      shell(`ip rule add priority ${priority} fwmark ${mark}/${mark} table 16777216`)
    assert.equal(cleanNetwork(), '')
    assert.doesNotMatch(shell('ip rule'), /fwmark/)
    assert.deepEqual(interfaces(shell('ip -o link')), ['lo', 'uplink0'])
    assert.doesNotMatch(shell('nft list tables; tc filter show dev lo egress'), /skep|mirred/)
    assert.equal(shell('iptables-nft -S FORWARD'), '-P FORWARD DROP\n')
    assert.equal(forwarding(), '0')
  })

  it("takes the routing rules of the HTTP proxy away, and leaves the administrator's", () => {
    shell('ip rule add priority 88 from 198.51.100.1 table 7')
    const before = shell('ip rule')
    shell('ip rule add priority 88 uidrange 5-5 table 134217728; ip rule add priority 89 from 10.1.0.2 table 134217728')
    cleanNetwork()
    assert.equal(shell('ip rule'), before)
  })

  it("leaves the administrator's rules in force, and a VPN its forwarding", async () => {
    const own = ['-A FORWARD -i wg0 -j ACCEPT', '-A DOCKER-USER -i uplink0 -j DROP']
    shell(`iptables-nft -N DOCKER-USER; ${own.map((rule) => `iptables-nft ${rule}`).join('; ')}`)
    await start()
    const restarted = await host.controller()
    restarted[Symbol.dispose]()
    assert.equal(shell('iptables-nft -S | grep -c skep:'), '3\n')
    assert.match(cleanNetwork(), /^IP forwarding \(ipv4\) stays on: /)
    assert.deepEqual(shell('iptables-nft -S | grep -e ^-A').trim().split('\n'), ['-A FORWARD -j DOCKER-USER', ...own])
  })

  it('keeps forwarding on while another program needs it, and says so', async () => {
    await start()
    shell('iptables-nft -t nat -A POSTROUTING -s 198.51.100.0/24 -j MASQUERADE')
    assert.match(cleanNetwork(), /^IP forwarding \(ipv4\) stays on: /)
    assert.equal(forwarding(), '1')
  })
})

describe('stopping the service before the package is removed', () => {
  let folder: string
  let own: FakeDaemon
  let other: FakeDaemon
  const startDaemon = (): Promise<FakeDaemon> =>
    FakeDaemon.start({ 'GET /containers/json': [{ Id: id }], [`POST /containers/${id.slice(0, 12)}/stop`]: null })
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-removal-'))
    writeFileSync(join(folder, 'skep'), skepScript, { mode: 0o755 })
    own = await startDaemon()
    other = await startDaemon()
  })
  afterEach(async () => {
    await Promise.all([own, other].map((daemon) => daemon[Symbol.asyncDispose]()))
    rmSync(folder, { recursive: true })
  })

  /** Runs the commands with their own processes, cgroups, /run and home of root, so that this machine's stay untouched. */
  function runOnHost(commands: string, variables: NodeJS.ProcessEnv = {}): Promise<string> {
    const script = `mount -t tmpfs run /run; mount -t tmpfs none /sys/fs/cgroup
      sed 's|^root:.*|root:x:0:0::${folder}:/bin/sh|' /etc/passwd >/run/passwd; mount --bind /run/passwd /etc/passwd
      ln -s ${own.host.replace('unix://', '')} /run/skep.sock
      CGROUP=skep-test; . ${steps}; ${commands}`
    const env = { PATH: `${folder}:/usr/bin:/bin`, HOME: folder, ...variables }
    return execOk('unshare', ['--pid', '--fork', '--mount-proc', 'sh', '-ec', script], { env })
  }

  it("stops this host's containers, whichever daemon root's context and variables name", async () => {
    const contexts = new ContextStore(join(folder, '.skep'))
    contexts.save({ name: 'prod', description: '', host: other.host })
    contexts.use('prod')
    const settings = [{}, { DOCKER_HOST: other.host, DOCKER_TLS_VERIFY: '1' }, { SKEP_KEY: '', SKEP_SWARM: '' }]
    for (const variables of settings) await runOnHost('stop_service', variables)
    assert.deepEqual(other.calls, [])
    assert.equal(own.calls.filter(({ path }) => path.endsWith('/stop')).length, settings.length)
  })

  it('ends the process in the pidfile only if it is skepd', async () => {
    const stop = (name: string): Promise<string> =>
      runOnHost(`ln -s /bin/sleep /run/${name}; /run/${name} 600 & echo $! >/run/skep.pid
        until [ "$(cat /proc/$!/comm)" = ${name} ]; do :; done
        stop_daemon; if kill -0 $!; then echo runs; else echo ended; fi`)
    assert.deepEqual([await stop('postgres'), await stop('skepd')], ['runs\n', 'ended\n'])
  })

  it("finds the host's programs and processes with any PATH and width of the terminal", async () => {
    writeFileSync(join(folder, 'conmon'), '#!/bin/sh\necho $$ >/run/started; sleep 600', { mode: 0o755 })
    const commands = `command -v groupadd; mkfifo /run/started; "$SUPERVISOR" -b /run/skep/1 &
      read -r pid </run/started; container_processes | grep -cx "$pid"`
    const variables = { COLUMNS: '20', SUPERVISOR: join(folder, 'conmon') }
    assert.match(await runOnHost(commands, variables), /\/groupadd\n1\n$/)
  })
})

/** The names of the interfaces, without those that the kernel makes in each namespace. */
function interfaces(text: string): string[] {
  return [...text.matchAll(/^\d+: ([^:@]+)/gm)]
    .map(([, name = '']) => name)
    .filter((name) => !/^(tunl|gre|erspan|ip_vti|ip6|sit)/.test(name))
    .sort()
}

import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { PassThrough } from 'node:stream'
import { readFacts } from '#cli/hosts/host-facts.js'
import { installPackage } from '#cli/hosts/install.js'
import { RemoteHost } from '#cli/hosts/remote-host.js'
import { currentRelease } from '#model/release.js'
import { systemClock } from '#sys/system-clock.js'
import { powerCut } from '../../lab/faults.js'
import { converged, printLogs } from '../../lab/swarm.js'
import { Lab } from '../../lab/lab.js'
import { builtDaemon, environment, type LabHost } from '../../lab/lab-host.js'
import { SshHosts } from '../../lab/ssh-hosts.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { eventually } from '../../support/eventually.js'
import { skipBecause, skipWithout } from '../../support/skip.js'
import { findCommands, followAdvice, type Terminal } from '../../support/advice.js'
import type { Outcome } from '../../lab/run-program.js'

describe('bare hosts, managed over ssh', function () {
  this.timeout(600_000)
  this.bail(true)
  let lab: Lab
  let ssh: SshHosts
  let older: string
  let newer: string
  /** What `swarm init` has printed. */
  let created: string

  before(async function () {
    const sshd = backupToolOrSkip(this, 'sshd')
    if (!existsSync('/usr/bin/apt-get')) skipWithout(this, 'apt-get', 'use Debian or Ubuntu')
    if (!isInHistory('0.6.0')) skipBecause(this, 'the upgrade from 0.6.0 needs the git history: git fetch --unshallow')
    lab = await Lab.create({ hosts: 4 })
    ssh = await SshHosts.create(lab, sshd)
    older = `--package=${await ssh.makePackage(`the "old" one's $(file).deb`, '0.6.0', await earlierDaemon('0.6.0'))}`
    newer = `--package=${await ssh.makePackage('new.deb', currentRelease, builtDaemon)}`
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(async () => {
    ssh?.[Symbol.dispose]()
    await lab?.close()
  })

  /** Runs skep outside of the hosts, and returns both of its outputs. */
  async function laptop(expectedCode: number, ...words: string[]): Promise<string> {
    const options = { env: ssh.env, input: 'a long passphrase', timeoutMs: 500_000 }
    const { code, stdout, stderr } = await lab.outside.run('skep', words, options)
    assert.equal(code, expectedCode, `${stdout}${stderr}`)
    return `${stdout}${stderr}`
  }
  const onLaptop = (words: string[]): Promise<Outcome> =>
    lab.outside.run('skep', words, { env: ssh.env, input: 'a long passphrase', timeoutMs: 500_000 })
  const listNodes = async (format: string): Promise<string[]> =>
    (await lab.host(1).skep('node', 'ls', `--format={{.Hostname}} ${format}`)).split('\n').sort()
  const isUntouched = (host: LabHost): boolean => !existsSync(ssh.path(host, 'var/cache/skep'))
  const drop = (host: LabHost, ...rules: string[]): Promise<string> =>
    host.runOk('nft', [
      `table inet wall { chain in { type filter hook input priority 0; ${rules.map((rule) => `${rule} drop;`).join(' ')} }; }`,
    ])

  it('refuses an incomplete package and an unknown interface before it installs', async () => {
    const cut = join(lab.folder, 'cut.deb')
    writeFileSync(cut, readFileSync(newer.replace('--package=', '')).subarray(0, -20))
    const said = await laptop(1, 'swarm', 'init', `--package=${cut}`, "--advertise-addr=it's $(none)", 'ssh://host1')
    assert.match(said, /cut.deb: the package is incomplete/)
    assert.match(said, /host1: it has no address on "it's \$\(none\)".*10.77.0.1 on eth0/)
    assert.ok(isUntouched(lab.host(1)))
  })

  it('does not install a package that another command has staged meanwhile', async () => {
    ssh.write(lab.host(1), { 'var/cache/skep/new.deb': 'the package of a colleague' })
    const host = new RemoteHost({ clock: systemClock, environment: ssh.env }, 'ssh://host1')
    const target = { name: 'host1', host, facts: await readFacts(host) }
    const own = { version: currentRelease, content: Buffer.alloc(0), sha256: '0'.repeat(64) }
    const context = { stdout: new PassThrough() }
    await assert.rejects(installPackage(context, target, own), /another command has replaced the package/)
    rmSync(ssh.path(lab.host(1), 'var/cache/skep'), { recursive: true })
  })

  it('creates a swarm and its context after an interrupt, and keeps both when the command is repeated', async () => {
    const env = { ...environment(lab.outside.folder), ...ssh.env }
    const interrupted = lab.outside.spawn('skep', ['swarm', 'init', older, 'ssh://root@host1'], {
      env,
      stdio: 'ignore',
    })
    ssh.beforeRestart = () => interrupted.kill('SIGINT')
    assert.deepEqual(await once(interrupted, 'exit'), [130, null])
    const init = (): Promise<string> => laptop(0, 'swarm', 'init', older, '--autolock', 'ssh://root@host1')
    created = await init()
    assert.match(created, /host1: creating the swarm\n[^]*SWMKEY-[^]*host1: ready as a manager/)
    const id = await laptop(0, 'node', 'ls', '-q')
    assert.doesNotMatch(await init(), /installing|creating/)
    assert.equal(await laptop(0, '--context=host1', 'node', 'ls', '-q'), id)
    const stranger = `--config=${join(lab.folder, 'stranger')}`
    const refusal = await laptop(1, stranger, 'swarm', 'init', 'ssh://root@host1')
    assert.match(refusal, /host1: it manages another swarm/)
    const asStranger: Terminal = (words) => onLaptop([stranger, ...words])
    await followAdvice(asStranger, refusal, 'init-host.ts: context create --docker', { fill: { NAME: 'theirs' } })
    assert.equal(await laptop(0, stranger, '--context=theirs', 'node', 'ls', '-q'), id)
  })

  it("reaches the host's daemon although a shared home directory gives it the same context", async () => {
    const shared = ssh.path(lab.host(1), 'root/.skep')
    cpSync(join(lab.outside.folder, 'skep-config'), shared, { recursive: true })
    ssh.write(lab.host(1), { 'usr/local/bin/ssh': '#!/bin/sh\necho "a second login" >&2\nexit 1' })
    assert.equal(await laptop(0, 'info', '--format={{.Name}}'), 'h1\n')
    rmSync(shared, { recursive: true })
  })

  it('ends its login and removes the socket also when it is killed', async () => {
    const env = { ...environment(lab.outside.folder), ...ssh.env }
    const earlier = ssh.commands.length
    const child = lab.outside.spawn('skep', ['events'], { env, stdio: 'ignore' })
    const socket = await eventually('it has logged in', () => {
      const path = /ControlPath=(\S+)/.exec(ssh.commands.slice(earlier))?.[1] ?? ''
      return existsSync(path) && path
    }).finally(() => child.kill('SIGKILL'))
    await eventually('the directory is gone', () => !existsSync(dirname(socket)))
    assert.ok(ssh.commands.includes(`-S ${socket} -O exit`))
  })

  it('names all faults of all hosts at once, and changes nothing', async () => {
    const asStranger: Terminal = (words) => onLaptop([`--config=${join(lab.folder, 'stranger')}`, ...words])
    const bare = await laptop(1, '-H', 'ssh://host4', 'info')
    await followAdvice(asStranger, bare, 'shared-ssh.ts: swarm init', { fill: { HOST: 'host4' }, add: [older] })
    await drop(lab.host(1), 'ip saddr 10.77.0.3 udp dport 4789')
    await drop(lab.host(2), 'tcp dport 2377', 'udp dport 51820')
    ssh.write(lab.host(3), { 'usr/local/bin/dpkg': '#!/bin/sh\necho riscv64' })
    const urls = ['host2', 'host3', 'host4', 'guest@h2', 'stranger3', 'h3'].map((name) => `ssh://${name}`)
    const said = await laptop(1, 'node', 'add', '--role=manager', older, ...urls, 'host5')
    const faults = said.split('\n').filter((line) => line.startsWith('  '))
    assert.deepEqual(
      faults.map((line) => /^ {2}(\w+: .*?)(?:: | \()/.exec(line)?.[1]),
      [
        'h1: port 4789/udp of 10.77.0.1 is closed to host3',
        'h2: the user cannot become root',
        'h3: its CPU is riscv64',
        'h3: its address 10.77.0.3 is also that of host3',
        'host2: port 2377/tcp of 10.77.0.2 is closed to host3, h1',
        'host2: port 51820/udp of 10.77.0.2 is closed to host3, h1',
        'host3: its CPU is riscv64',
        'host4: it is a node of another swarm, or was removed from this one',
        'host5: "host5" is not an ssh address',
        'stranger3: its host key is unknown',
      ],
    )
    assert.ok(isUntouched(lab.host(2)) && isUntouched(lab.host(3)))
    for (const n of [1, 2]) await lab.host(n).runOk('nft', ['delete table inet wall'])
    rmSync(ssh.path(lab.host(3), 'usr/local/bin/dpkg'))
    await followAdvice(lab.host(4), said, 'new-hosts.ts: swarm leave --force')
  })

  it('installs hosts side by side, goes on after a failure, and puts no token on a command line', async () => {
    const installing = new Set<LabHost>()
    ssh.beforeRestart = async (host) => {
      installing.add(host)
      await eventually('both hosts are being installed', () => installing.size === 2, { timeoutMs: 60_000 })
      if (host.n === 3) throw new Error('the service cannot start')
    }
    const add = ['node', 'add', '--role=manager', older, 'ssh://host2', 'ssh://host3']
    assert.match(await laptop(1, ...add), /host2: ready as a manager[^]*host3: [^]*the service cannot start/)
    ssh.beforeRestart = () => undefined
    assert.doesNotMatch(await laptop(0, ...add), /host2: (installing|joining)/)
    assert.match(await laptop(0, 'node', 'add', older, 'ssh://host4'), /host4: ready as a worker/)
    await lab.host(1).skep('node', 'rm', '--force', 'h4')
    const refusal = await laptop(1, 'node', 'add', older, 'ssh://host4')
    await followAdvice(lab.host(4), refusal, 'new-hosts.ts: swarm leave')
    await followAdvice(onLaptop, created, 'init-host.ts: node add', { fill: { HOST: 'host4' }, add: [older] })
    assert.deepEqual(await listNodes('{{.Status}}'), ['h1 Ready', 'h2 Ready', 'h3 Ready', 'h4 Ready'])
    assert.match(await lab.host(1).skep('node', 'inspect', 'h3'), /"skep.ssh": "ssh:\/\/host3"/)
    assert.doesNotMatch(ssh.commands, /SWMTKN/)
  })

  it('upgrades no host if an address leads to another one', async () => {
    await lab.host(1).skep('node', 'update', '--label-add=skep.ssh=ssh://host2', 'h4')
    const said = await laptop(1, 'swarm', 'upgrade', newer, '--passphrase-file=/missing')
    assert.match(said, /Nothing was changed.*\n {2}backup: .*\n {2}h4: .*\n.*host2: this host is not the node/)
    const fill = { USER: 'root', HOST: 'host4' }
    await followAdvice(onLaptop, said, 'node-hosts.ts: node update --label-add', { fill })
    assert.doesNotMatch(await laptop(1, 'swarm', 'upgrade', newer, '--passphrase-file=/missing'), /h4:/)
    // From here on, it is found as a node that was joined by hand is.
    await lab.host(1).skep('node', 'update', '--label-rm=skep.ssh', 'h4')
  })

  it('stops an upgrade at a failure, and takes it back or finishes it with one command and the same tasks', async () => {
    const images = join(lab.folder, 'images.tar')
    writeFileSync(images, await busyboxArchive([{ name: 'busybox:latest', command: ['sleep', '9999'] }]))
    for (const host of lab.hosts) await host.skep('load', '-i', images)
    await lab
      .host(1)
      .skep(
        'service',
        'create',
        '-d',
        '--name=web',
        '--mode=global',
        '--publish=8080:80',
        '--stop-signal=KILL',
        '--no-resolve-image',
        'busybox',
      )
    const listTasks = async (): Promise<string[]> => (await converged(lab.host(1), 'web', 4)).map(({ ID }) => ID).sort()
    const tasks = await listTasks()
    const restarted: string[] = []
    // The second host is left without a daemon, so only its certificate tells which node it is.
    ssh.beforeRestart = async (host) => {
      if (restarted.push(host.name) !== 2) return
      symlinkSync(host.dataRoot, ssh.path(host, 'var/lib/skep'))
      await host.stop()
      throw new Error('the service cannot start')
    }
    const said = await laptop(1, 'swarm', 'upgrade', newer)
    const [upgraded = '', failed = '', ...others] = restarted
    assert.deepEqual(others, [])
    assert.match(said, new RegExp(`Backed up [^]*Stopped at ${failed}: [^]*Not changed yet: h4, h\\d.\nFind the cause`))
    const [finish = [], back = []] = findCommands(said.slice(said.indexOf('To finish')))
    await laptop(0, ...back)
    assert.deepEqual(restarted, [upgraded, failed, failed, upgraded])
    assert.deepEqual(
      await listNodes('{{.EngineVersion}} {{.Status}}'),
      lab.hosts.map(({ name }) => `${name} 0.6.0 Ready`),
    )
    assert.deepEqual(await listTasks(), tasks)

    const unplaceable = 'service create -d --name=broken --constraint=node.hostname==none --no-resolve-image busybox'
    await lab.host(1).skep(...unplaceable.split(' '))
    assert.match(
      await laptop(1, 'swarm', 'upgrade', newer, '--timeout=1s'),
      /Nothing was changed.*\n {2}service broken: it runs 0 of 1 tasks/,
    )
    await laptop(0, ...finish, '--allow-degraded=broken')
    await lab.host(1).skep('service', 'rm', 'broken')
    // The worker comes before the last manager.
    assert.deepEqual([restarted.length, restarted.indexOf('h4')], [8, 6])
    assert.deepEqual(
      await listNodes('{{.EngineVersion}}'),
      lab.hosts.map(({ name }) => `${name} ${currentRelease}`),
    )
    assert.deepEqual(await listTasks(), tasks)
    assert.doesNotMatch(ssh.commands, /SWMKEY|a long passphrase/)
    const backups = readdirSync(join(lab.outside.folder, 'skep-config/backups'))
    assert.deepEqual(
      backups.map((name) => name.split('-')[1]),
      ['0.6.0', '0.6.0'],
    )
  })

  it('finds a port open while the tunnels use it', async () => {
    // The network of published ports is from before the upgrade, and is encrypted with the next change.
    await laptop(0, 'service', 'update', '-d', '--label-add=tunnels=on', 'web')
    await eventually('there are tunnels', async () => (await lab.host(1).runOk('ss', ['-Hlnu'])).includes(':51820 '))
    assert.match(await laptop(0, 'node', 'add', 'ssh://host4'), /Checking the ports between 4 hosts/)
  })

  it('leaves an upgraded swarm alone, and refuses an older package', async () => {
    assert.doesNotMatch(await laptop(0, 'swarm', 'upgrade', newer), /Backed up|installing/)
    assert.match(await laptop(1, 'swarm', 'upgrade', older), /its managers cannot go back from \S+ to 0.6.0/)
  })

  it('passes over a node that is down, and upgrades it when it is back', async () => {
    await lab.host(4).downgrade(await earlierDaemon('0.6.0'))
    const hasRows = (row: string) => async () => (await listNodes('{{.EngineVersion}} {{.Status}}')).includes(row)
    await eventually('it has gone back', hasRows('h4 0.6.0 Ready'))
    await powerCut(lab, lab.host(4))
    await eventually('it is down', hasRows('h4 0.6.0 Down'), { timeoutMs: 120_000, everyMs: 1_000 })
    assert.match(await laptop(0, 'swarm', 'upgrade', newer), /except those that are down: h4\. Run this command again/)
    await lab.host(4).restart()
    await eventually('it is back', hasRows('h4 0.6.0 Ready'))
    const relabel = ['service', 'update', '-d', '--label-add=a=b', 'web']
    const refusal = await laptop(1, ...relabel)
    const said = await followAdvice(onLaptop, refusal, 'releases.ts: swarm upgrade', { add: [newer] })
    assert.match(said, /^Upgrading h4 to[^]*All nodes run skep \S+\.\n/m)
    await laptop(0, ...relabel)
  })

  it('changes no host for a package that skips a release', async () => {
    const skipping = `--package=${await ssh.makePackage('later.deb', '0.99.0', builtDaemon)}`
    const output = await laptop(1, 'swarm', 'upgrade', skipping)
    assert.match(output, /h1: .* does not work with 0.99.0: first upgrade the swarm to 0.98.0/)
    assert.doesNotMatch(output, /Backed up|installing/)
  })
})

import { strict as assert } from 'node:assert'
import type { ChildProcess } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { readBootRecord } from '#engine/kernel/boot-record.js'
import { inNetns } from '#engine/kernel/netns.js'
import type { ProcessIdentity } from '#engine/kernel/process.js'
import { openSocket } from '#engine/kernel/socket.js'
import { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { firstSubordinateId, OrdinaryUser, userId } from '../../lab/ordinary-user.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { eventually } from '../../support/eventually.js'

const image = '127.0.0.1:9/web:1'
/** It writes the address of each client to its log. */
const server = {
  name: image,
  command: ['httpd', '-f', '-v', '-p', '80', '-h', '/www'],
  files: { '/www/index.html': { content: 'served' } },
}

describe('a daemon without root', function () {
  this.timeout(120_000)
  let lab: Lab
  let host: LabHost
  let user: OrdinaryUser
  let log: number
  let daemon: ChildProcess

  before(async () => {
    lab = await Lab.create({ hosts: 2 })
    host = lab.host(1)
    log = openSync(host.logPath, 'a')
    user = await OrdinaryUser.create(host)
    daemon = await user.startDaemon(log)
    writeFileSync(join(host.folder, 'web.tar'), await busyboxArchive([server]), { mode: 0o644 })
    await skep('load', '-q', '-i', join(host.folder, 'web.tar'))
  })
  after(async function () {
    if (this.test?.parent?.tests.some(({ state }) => state === 'failed'))
      console.log(readFileSync(host.logPath, 'utf8').slice(-8_000))
    await end('SIGKILL')
    closeSync(log)
    await user.remove()
    await lab.close()
  })

  const skep = (...args: string[]): Promise<string> => user.skep(...args)

  async function end(signal: NodeJS.Signals): Promise<void> {
    if (daemon.exitCode !== null || daemon.signalCode !== null) return
    const ended = once(daemon, 'exit')
    daemon.kill(signal)
    await ended
  }

  /** On an overloaded host, the process that answers probes starts more slowly than the daemon waits for. */
  async function endBeforeStandInAnswers(): Promise<void> {
    const ended = end('SIGTERM')
    const record = join(user.runtimeFolder, 'skep/probe-stand-in.json')
    const readPid = (): number | undefined => readBootRecord<{ standIn?: ProcessIdentity }>(record)?.standIn?.pid
    const pid = await eventually('the stand-in is started', readPid, { everyMs: 10 })
    process.kill(pid, 'SIGSTOP')
    await ended
    process.kill(pid, 'SIGCONT')
  }

  it('is found at Docker’s path too, and says what it is', async () => {
    const socket = `unix://${join(user.runtimeFolder, 'docker.sock')}`
    const info = await host.runOk('docker', [
      '-H',
      socket,
      'info',
      '--format',
      '{{.SecurityOptions}} {{.DockerRootDir}}',
    ])
    assert.match(info, /name=rootless/)
    assert.ok(info.endsWith(join(user.home, '.local/share/skep')), info)
  })

  it('gives the files of containers to its user', async () => {
    const mount = ['-v', `${user.home}:/home`]
    await skep('run', '--rm', ...mount, image, 'sh', '-c', 'echo 1 >/home/root; touch /home/other; chown 7 /home/other')
    assert.equal(statSync(join(user.home, 'root')).uid, userId)
    assert.equal(statSync(join(user.home, 'other')).uid, firstSubordinateId + 6)
  })

  it('builds images whose layers hide files', async () => {
    const folder = join(host.folder, 'home/build')
    const dockerfile = `FROM ${image}\nRUN mkdir -p /a/b /c && touch /a/b/old /c/old\nRUN rm -r /a /c/old && mkdir /a && touch /a/new`
    await skep('run', '--rm', '-v', `${user.home}:/home`, image, 'mkdir', '/home/build')
    writeFileSync(join(folder, 'Dockerfile'), dockerfile)
    await skep('build', '-q', '-t', '127.0.0.1:9/built', folder)
    assert.equal(await skep('run', '--rm', '127.0.0.1:9/built', 'find', '/a', '/c'), '/a\n/a/new\n/c')
  })

  it('backs a volume up, and restores it under another name', async () => {
    const [credentials, repository] = [join(host.folder, 'restic.env'), join(user.home, 'repository')]
    writeFileSync(credentials, 'RESTIC_PASSWORD=correct horse\n', { mode: 0o644 })
    await skep('run', '--rm', '-v', 'saved:/v', image, 'sh', '-c', 'echo rows >/v/file')
    await skep('volume', 'backup', 'saved', '--to', repository, '--credentials-file', credentials)
    await skep('volume', 'restore', 'saved', '--as', 'drill', '--from', repository, '--credentials-file', credentials)
    assert.equal(await skep('run', '--rm', '-v', 'drill:/v', image, 'cat', '/v/file'), 'rows')
    await skep('volume', 'rm', 'saved', 'drill')
  })

  it('connects containers by name, with volumes', async () => {
    await skep('network', 'create', 'inner')
    await skep('run', '-d', '--name', 'server', '--network', 'inner', '-v', 'data:/data', image)
    const answer = await skep('run', '--rm', '--network', 'inner', image, 'wget', '-qO-', 'http://server/')
    assert.equal(answer, 'served')
    await skep('rm', '-f', 'server')
  })

  it('asks slirp4netns for names, also after the host’s name servers changed', async () => {
    const seen = (): string => readFileSync(`/proc/${daemon.pid}/root/etc/resolv.conf`, 'utf8')
    await user.setResolvConf('nameserver 127.0.0.53\nsearch other.example\n')
    await eventually('the daemon sees them', () => {
      assert.equal(seen(), 'nameserver 10.0.2.3\nsearch other.example\n')
      return true
    })
  })

  it('publishes ports with the clients’ addresses, also while no daemon runs', async () => {
    const get = async (): Promise<string> => (await lab.outside.http(`http://${host.ipv4}:18080/`)).body
    await skep('run', '-d', '--name', 'front', '-p', '18080:80', image)
    assert.equal(await get(), 'served')
    const { stderr } = await user.run('skep', ['logs', 'front'])
    assert.ok(stderr.includes(`[::ffff:${lab.outside.ipv4}]`), stderr)
    await end('SIGKILL')
    assert.equal(await get(), 'served')
    daemon = await user.startDaemon(log)
    assert.equal(await skep('exec', 'front', 'echo', 'here'), 'here')
    assert.equal(await get(), 'served')
    user.end('slirp4netns')
    await eventually('the port answers again', async () => (await get().catch(() => '')) === 'served')
    await skep('rm', '-f', 'front')
    await assert.rejects(lab.outside.http(`http://${host.ipv4}:18080/`))
  })

  it('limits and pauses containers in the cgroups of its user', async () => {
    await skep('run', '-d', '--name', 'paused', image)
    await skep('pause', 'paused')
    assert.match(await skep('ps'), /Paused/)
    await skep('unpause', 'paused')
    assert.match(await skep('top', 'paused'), /httpd/)
    await skep('rm', '-f', 'paused')
  })

  it('refuses what only root can do, with a way to allow it', async () => {
    const cases: [string[], RegExp][] = [
      [['-p', '80:80'], /cannot expose privileged port 80, you can add 'net.ipv4.ip_unprivileged_port_start=80'/],
      [['-p', '[::1]:8080:80'], /slirp4netns listens on IPv4 addresses/],
      [['--userns', 'auto'], /--userns auto cannot be used without root/],
    ]
    for (const [flags, message] of cases) {
      const { stderr } = await user.run('skep', ['run', '--rm', ...flags, image, 'true'])
      assert.match(stderr, message)
    }
    const { code, stderr } = await user.run('skepd', ['-H', 'tcp://127.0.0.1:2375'])
    assert.deepEqual([code, /use "-H ssh:\/\/USER@HOST"/.test(stderr)], [1, true], stderr)
  })

  it('joins a swarm of other hosts, with their networks and published ports, and leads it', async () => {
    const other = lab.host(2)
    // A real network card completes the checksums inside of VXLAN packets. The lab's devices leave them to the receiver.
    await other.runOk('ethtool', ['--offload', 'eth0', 'tx', 'off'])
    await other.startDaemon()
    await other.docker('load', '-q', '-i', join(host.folder, 'web.tar'))
    await other.docker('swarm', 'init')
    await skep('swarm', 'join', '--token', await other.docker('swarm', 'join-token', '-q', 'worker'), other.ipv4)
    const id = await skep('info', '--format', '{{.Swarm.NodeID}}')
    assert.equal(await other.docker('node', 'inspect', '-f', '{{.Status.Addr}}', id), host.ipv4)
    await other.docker('network', 'create', '-d', 'overlay', '--attachable', 'wide')
    for (const [name, port, test] of [
      ['here', 18081, '=='],
      ['there', 18082, '!='],
    ] as const) {
      const flags = ['--name', name, '--constraint', `node.id${test}${id}`, '-p', `${port}:80`, '--network', 'wide']
      await other.docker('service', 'create', '-d', '--no-resolve-image', '--stop-grace-period', '0s', ...flags, image)
    }
    for (const url of [host, other].flatMap(({ ipv4 }) => [`http://${ipv4}:18081/`, `http://${ipv4}:18082/`]))
      await eventually(
        `${url} answers`,
        async () => (await lab.outside.http(url).catch(() => undefined))?.body === 'served',
      )
    const client = ['run', '--rm', '--network', 'wide', image, 'sh', '-c']
    assert.equal(await other.docker(...client, 'wget -qO- here'), 'served')
    assert.equal(await skep(...client, 'wget -qO- there; cat /sys/class/net/eth0/mtu'), 'served1370')

    // While its daemon is away, names resolve, and the managers' probes are answered.
    const pid = await skep('inspect', '-f', '{{.State.Pid}}', await skep('ps', '-q', '--filter', 'name=here'))
    const state = (): Promise<string> => other.docker('node', 'inspect', '-f', '{{.Status.State}}', id)
    await endBeforeStandInAnswers()
    assert.equal(await state(), 'disconnected')
    assert.equal(await host.runOk('nsenter', ['-t', pid, '-n', '-m', '/bin/wget', '-qO-', 'there']), 'served')
    const probe = Buffer.concat([Buffer.from('skep-dp1\x01'), Buffer.alloc(8), Buffer.from(id.padEnd(40, '\0'))])
    const bind = { address: other.ipv4, port: 0 }
    const fd = inNetns(other.netns, () => openSocket({ protocol: 'udp', family: 4, bind }))
    const socket = createSocket('udp4').bind({ fd })
    socket.send(probe, 7946, host.ipv4)
    await once(socket, 'message', { signal: AbortSignal.timeout(15_000) }).finally(() => socket.close())
    daemon = await user.startDaemon(log)
    await eventually('the node is back', async () => (await state()) === 'ready')

    await other.docker('service', 'rm', 'here', 'there')
    await eventually(
      'the tasks are gone',
      async () => `${await skep('ps', '-aq')}${await other.docker('ps', '-aq')}` === '',
    )

    await other.docker('node', 'promote', id)
    const status = ['node', 'ls', '--format', '{{.ManagerStatus}}', '-f', `id=${id}`]
    await eventually('it is a manager', async () => (await user.run('skep', status)).stdout === 'Reachable\n')
    await eventually(
      'the other is demoted',
      async () => (await other.tryDocker('node', 'demote', other.name)).code === 0,
    )
    await eventually('it leads', async () => (await user.run('skep', status)).stdout === 'Leader\n')
    await skep('swarm', 'leave', '--force')
    await other.docker('swarm', 'leave', '--force')
  })

  it('ends all of its processes when no container runs', async () => {
    await end('SIGTERM')
    await eventually('no process is left', () => user.processes().length === 0, { timeoutMs: 5_000 }).catch(
      () => undefined,
    )
    assert.deepEqual([user.processes(), user.groups()], [[], []])
    assert.equal(existsSync(join(user.runtimeFolder, 'docker.sock')), false)
  })
})

describe('a daemon without root that has neither slirp4netns nor the kernel’s overlayfs', function () {
  this.timeout(120_000)
  let lab: Lab
  let host: LabHost
  let user: OrdinaryUser
  let log: number
  let daemon: ChildProcess

  before(async () => {
    lab = await Lab.create({ hosts: 1 })
    host = lab.host(1)
    log = openSync(host.logPath, 'a')
    user = await OrdinaryUser.create(host)
    await user.hide('slirp4netns')
    await user.putHomeOnOverlay()
    await user.setResolvConf('nameserver 127.0.0.53\n')
    daemon = await user.startDaemon(log)
    writeFileSync(join(host.folder, 'web.tar'), await busyboxArchive([server]), { mode: 0o644 })
    await skep('load', '-q', '-i', join(host.folder, 'web.tar'))
  })
  after(async function () {
    if (this.test?.parent?.tests.some(({ state }) => state === 'failed'))
      console.log(readFileSync(host.logPath, 'utf8').slice(-8_000))
    await user.remove()
    closeSync(log)
    await lab.close()
  })

  const skep = (...args: string[]): Promise<string> => user.skep(...args)
  const answers = (from: LabHost, url: string): Promise<unknown> =>
    eventually(`${url} answers`, async () => (await from.http(url).catch(() => undefined))?.body === 'served')

  it('mounts layers with fuse-overlayfs, whose marks hide files in builds, archives and lists of changes', async () => {
    assert.equal(await skep('info', '--format', '{{.Driver}}'), 'fuse-overlayfs')
    const folder = join(host.folder, 'build')
    const built = '127.0.0.1:9/built'
    const steps = ['mkdir -p /a/b /c && touch /a/b/old /c/old /c/kept', 'rm -r /a /c/old && mkdir /a && touch /a/new']
    mkdirSync(folder)
    writeFileSync(join(folder, 'Dockerfile'), [`FROM ${image}`, ...steps.map((step) => `RUN ${step}`)].join('\n'))
    await skep('build', '-q', '-t', built, folder)
    const files = '/a\n/a/new\n/c\n/c/kept'
    assert.equal(await skep('run', '--rm', built, 'find', '/a', '/c'), files)
    await skep('save', '-o', join(user.home, 'built.tar'), built)
    await skep('rmi', built)
    await skep('builder', 'prune', '-af')
    await skep('load', '-q', '-i', join(user.home, 'built.tar'))
    const change = 'find /a /c; rm -r /a /c/kept; mkdir /a; touch /c/old'
    assert.equal(await skep('run', '--name', 'changed', built, 'sh', '-c', change), files)
    assert.equal(await skep('diff', 'changed'), 'C /a\nD /a/new\nC /c\nD /c/kept\nA /c/old')
    await skep('commit', 'changed', built)
    assert.equal(await skep('run', '--rm', built, 'find', '/a', '/c'), '/a\n/c\n/c/old')
    await skep('rm', 'changed')
  })

  it('publishes ports with pasta, and keeps containers and their files while no daemon runs', async () => {
    await skep('run', '-d', '--name', 'front', '-p', '18080:80', '-p', '127.0.0.1:18081:80', image)
    await answers(lab.outside, `http://${host.ipv4}:18080/`)
    await answers(host, 'http://127.0.0.1:18081/')
    await assert.rejects(lab.outside.http(`http://${host.ipv4}:18081/`))
    assert.ok((await user.run('skep', ['logs', 'front'])).stderr.includes(`[::ffff:${lab.outside.ipv4}]`))
    const ended = once(daemon, 'exit')
    daemon.kill('SIGKILL')
    await ended
    daemon = await user.startDaemon(log)
    assert.equal(await skep('exec', 'front', 'cat', '/www/index.html'), 'served')
    user.end('pasta')
    await answers(lab.outside, `http://${host.ipv4}:18080/`)
    await skep('restart', '-t', '0', 'front')
    await answers(lab.outside, `http://${host.ipv4}:18080/`)
  })

  it('reaches the outside and the host’s name server, but nothing else on its loopback', async () => {
    const names = createSocket('udp4').on('message', (query, from) => {
      // The question with the flags of an answer: no such name.
      names.send(
        Buffer.concat([query.subarray(0, 2), Buffer.of(0x81, 0x83), query.subarray(4)]),
        from.port,
        from.address,
      )
    })
    const listen = (on: LabHost, protocol: 'tcp' | 'udp', address: string, port: number): number =>
      inNetns(on.netns, () => openSocket({ protocol, family: 4, bind: { address, port } }))
    names.bind({ fd: listen(host, 'udp', '127.0.0.53', 53) })
    const servers = [listen(lab.outside, 'tcp', lab.outside.ipv4, 8000), listen(host, 'tcp', '127.0.0.1', 8000)].map(
      (fd) => createServer((_, response) => response.end('reached')).listen({ fd }),
    )
    try {
      const script = `for to in ${lab.outside.ipv4} 10.0.2.2 $(ip route | awk '/via/ {print $3}'); do timeout 1 wget -qO- $to:8000 || echo " no"; done
nslookup -type=a none.example. 2>&1 | grep -o NXDOMAIN`
      assert.equal(await skep('run', '--rm', image, 'sh', '-c', script), 'reached no\n no\nNXDOMAIN')
      const refusals: [string, RegExp][] = [
        ['8000:80', /address already in use/],
        [`${host.ipv4}:8001:80`, /pasta cannot open a port at \S+ alone/],
      ]
      for (const [ports, message] of refusals)
        await eventually(`${ports} is refused`, async () =>
          message.test((await user.run('skep', ['run', '--rm', '-p', ports, image, 'true'])).stderr),
        )
    } finally {
      for (const one of [names, ...servers]) one.close()
    }
  })

  it('ends pasta and fuse-overlayfs when no container runs', async () => {
    await skep('rm', '-f', 'front')
    daemon.kill('SIGTERM')
    await eventually('no process is left', () => user.processes().length === 0).catch(() => undefined)
    assert.deepEqual([user.processes(), user.groups()], [[], []])
  })
})

import { strict as assert } from 'node:assert'
import { totalmem } from 'node:os'
import { spawnSync } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import packet, { type Answer } from 'dns-packet'
import { followHostNameServers } from '#engine/containers/files/resolv-conf.js'
import { CdiRegistry } from '#engine/containers/cdi/registry.js'
import { userFilesHere } from '#engine/containers/files/user-files.js'
import { cgroupPath } from '#engine/containers/life/set-up.js'
import { mount, mountsBelow, unmount } from '#engine/kernel/mount.js'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { eventually } from '../support/eventually.js'
import { collect, engineForSuite, runToEnd, type EngineHost, dataName, runName } from '../support/engine/engine-host.js'
import type { CreateRequest } from '#model/engine-api/create.js'

describe('settings of containers on the real kernel', function () {
  this.timeout(60_000)
  let folder: string
  let host: EngineHost
  engineForSuite((opened) => ({ folder, host } = opened))

  const run = async (args: string[], more?: CreateRequest): Promise<string> => (await runToEnd(host, args, more)).stdout
  const background = async (name: string, hostConfig: CreateRequest['HostConfig']): Promise<string> => {
    const { Id: id = '' } = await host.engine.create(name, {
      Image: 'busybox',
      Cmd: ['sh', '-c', 'echo shared > /dev/shm/note; sleep 4321'],
      HostConfig: { NetworkMode: 'none', ...hostConfig },
    })
    await host.engine.start(id)
    return id
  }
  const remove = (id: string): Promise<void> => host.engine.remove(id, { force: true, volumes: true, link: false })

  it('gives /dev/shm half of the memory that a container may use, unless it asks for a size', async () => {
    const { engine } = host
    const mebibyte = 2 ** 20
    const size = ['sh', '-c', 'grep " /dev/shm " /proc/mounts']
    assert.match(await run(size, { HostConfig: { Memory: 512 * mebibyte } }), /size=262144k/)
    const halfOfHost = Math.floor(totalmem() / 2 / mebibyte) * mebibyte
    for (const [HostConfig, bytes] of [
      [{}, halfOfHost],
      [{ Memory: 4 * totalmem() }, halfOfHost],
      [{ Memory: 32 * mebibyte }, 64 * mebibyte],
      [{ ShmSize: mebibyte }, mebibyte],
    ] as const) {
      const { Id: id = '' } = await engine.create('sized', { Image: 'busybox', HostConfig })
      assert.equal((await engine.inspect(id, { size: false })).HostConfig?.ShmSize, bytes)
      await remove(id)
    }
  })

  it('shares memory only with containers that may have it', async () => {
    const { engine } = host
    const [open, closed] = [
      await background('open', { IpcMode: 'shareable', ShmSize: 4 << 20 }),
      await background('closed', {}),
    ]
    const read = ['sh', '-c', 'until cat /dev/shm/note 2>/dev/null; do :; done; grep " /dev/shm " /proc/mounts']
    assert.match(
      await run(read, { HostConfig: { IpcMode: `container:${open}` } }),
      /^shared\nshm \/dev\/shm tmpfs .*size=4096k/,
    )
    const { Id: id = '' } = await engine.create('guest', {
      Image: 'busybox',
      HostConfig: { NetworkMode: 'none', IpcMode: 'container:closed' },
    })
    await assert.rejects(engine.start(id), /non-shareable IPC \(hint: use IpcMode:shareable/)
    for (const one of [open, closed, id]) await remove(one)
    assert.deepEqual(
      mountsBelow(join(folder, dataName)).filter(({ target }) => target.endsWith('/shm')),
      [],
    )
  })

  it('uses the init program and the filter of system calls that the daemon names', async () => {
    const { settings } = host.engine.context
    const before = { ...settings }
    const initPath = join(folder, 'my-init')
    // It gets "--" before the container's own words.
    writeFileSync(initPath, '#!/bin/sh\necho begun by my-init\nshift\nexec "$@"\n', { mode: 0o755 })
    const forbidden = { names: ['mkdir', 'mkdirat'], action: 'SCMP_ACT_ERRNO' }
    try {
      const seccompProfile = JSON.stringify({ defaultAction: 'SCMP_ACT_ALLOW', syscalls: [forbidden] })
      Object.assign(settings, { initPath, seccompProfile })
      const make = ['sh', '-c', 'mkdir /made 2>&1 && echo made']
      assert.match(await run(make, { HostConfig: { Init: true } }), /^begun by my-init\nmkdir: .*not permitted/)
      for (const own of [{ SecurityOpt: ['seccomp=builtin'] }, { Privileged: true }])
        assert.equal(await run(make, { HostConfig: own }), 'made\n')
    } finally {
      delete settings.initPath
      Object.assign(settings, before)
    }
  })

  it('takes -1 for no limit, when it starts and while it runs', async () => {
    const files = ['pids.max', 'cpu.cfs_quota_us', 'cpu.max', 'memory.memsw.limit_in_bytes', 'memory.swap.max']
    const { cgroups } = host.engine.context
    const limitsOf = (id: string): string[] => {
      const folders = cgroups.folders(cgroupPath(host.engine.context, host.engine.find(id)))
      const paths = files.flatMap((file) => folders.map((folder) => join(folder, file))).filter(existsSync)
      return paths.map((path) => readFileSync(path, 'utf8').trim())
    }
    const isV2 = cgroups.mode.version === 2
    const unlimited = isV2 ? ['max', 'max 100000', 'max'] : ['max', '-1', '9223372036854771712']
    const open = await background('open', { Memory: 16 << 20, PidsLimit: -1, CpuQuota: -1, MemorySwap: -1 })
    assert.deepEqual(limitsOf(open), unlimited)
    const grows = await background('grows', { Memory: 16 << 20, PidsLimit: 20, CpuQuota: 20_000 })
    assert.deepEqual(limitsOf(grows), isV2 ? ['20', '20000 100000', '16777216'] : ['20', '20000', '33554432'])
    await host.engine.update(grows, { PidsLimit: 0, CpuQuota: -1, MemorySwap: -1 })
    assert.deepEqual(limitsOf(grows), unlimited)
    for (const id of [open, grows]) await remove(id)
  })

  it('gives a container the devices that their vendors describe, and runs their hooks', async () => {
    const note = join(folder, 'note')
    // Hooks get the container's state on standard input. crun fails if one ends without reading it.
    const noteName = (name: string): string => `cat >/dev/null; echo ${name} >>${note}`
    const hook = (hookName: string) => ({ hookName, path: '/bin/sh', args: ['sh', '-c', noteName(hookName)] })
    const containerEdits = {
      env: ['FOO=injected'],
      deviceNodes: [{ path: '/dev/mine', hostPath: '/dev/zero' }],
      mounts: [{ hostPath: folder, containerPath: '/mine', options: ['ro', 'rbind'] }],
      hooks: ['createRuntime', 'poststart', 'poststop'].map(hook),
    }
    const described = { cdiVersion: '0.5.0', kind: 'vendor.com/device', devices: [{ name: 'foo', containerEdits }] }
    mkdirSync(join(folder, 'cdi'))
    writeFileSync(join(folder, 'cdi/vendor.json'), JSON.stringify(described))
    host.engine.context.cdi = new CdiRegistry([join(folder, 'cdi')], userFilesHere)
    const asked = (name: string) => ({ DeviceRequests: [{ Driver: 'cdi', DeviceIDs: [`vendor.com/device=${name}`] }] })
    const script = 'echo $FOO; head -c 3 /dev/mine | wc -c; ls /mine/cdi; touch /mine/x 2>/dev/null || echo refused'
    const shown = await run(['sh', '-c', script], { HostConfig: asked('foo') })
    assert.equal(shown, 'injected\n3\nvendor.json\nrefused\n')
    assert.equal(readFileSync(note, 'utf8'), 'createRuntime\npoststart\npoststop\n')
    await assert.rejects(run(['true'], { HostConfig: asked('bar') }), {
      kind: 'internal',
      message: 'CDI device injection failed: unresolvable CDI devices vendor.com/device=bar',
    })
  })

  it('lets a container make cgroups in its own, where nothing else is', async () => {
    // The hierarchy with its processes. A process that continues in one of them ends with the container.
    const made = `made-${process.pid}`
    const script = `cd /sys/fs/cgroup; if [ -d pids ]; then cd pids; fi
      mkdir ${made} 2>/dev/null && echo made || echo refused
      echo 0 2>/dev/null >${made}/cgroup.procs; ls -d */; ls release_agent; echo a >../devices/devices.allow || echo refused`
    const shown = (value: string): Promise<string> =>
      run(['sh', '-c', script], { HostConfig: { CgroupnsMode: 'private', SecurityOpt: [`writable-cgroups=${value}`] } })
    const other = await background('other', {})
    assert.equal(await shown('true'), `made\n${made}/\nrefused\n`)
    assert.equal(await shown('false'), 'refused\nrefused\n')
    // Other cgroups appear and disappear at the same time, so some of them may be missing.
    assert.equal(spawnSync('find', ['/sys/fs/cgroup', '-name', made], { encoding: 'utf8' }).stdout, '')
    await remove(other)
    const create = (value: string, CgroupnsMode: 'host' | 'private') =>
      host.engine.create(undefined, {
        Image: 'busybox',
        HostConfig: { CgroupnsMode, SecurityOpt: [`writable-cgroups=${value}`] },
      })
    await assert.rejects(create('yes', 'private'), {
      kind: 'invalid',
      message: 'invalid --security-opt 2: "writable-cgroups=yes"',
    })
    await assert.rejects(create('true', 'host'), {
      kind: 'invalid',
      message: /^writable-cgroups: .*: use --cgroupns private, or --privileged$/,
    })
  })

  it('keeps a container below the root of the cgroups, whatever parent is asked for', async () => {
    const outside = join(folder, 'outside')
    const parent = `${'../'.repeat(8)}${outside.slice(1)}`
    const shown = await run(['cat', '/proc/self/cgroup'], {
      HostConfig: { CgroupParent: parent, CgroupnsMode: 'host' },
    })
    assert.match(shown, new RegExp(`:${outside}/[0-9a-f]{64}$`, 'm'))
    assert.ok(!existsSync(outside), 'a folder of the host')
    // The runtime creates the parent groups of the container's, and nobody removes them.
    for (let above = outside; above !== '/'; above = dirname(above)) host.engine.context.cgroups.removeIfEmpty(above)
  })

  it('runs programs from a tmpfs and shares mounts in it if the options say so', async () => {
    const script = ['sh', '-c', 'grep " /run " /proc/mounts']
    assert.match(await run(script, { HostConfig: { Tmpfs: { '/run': '' } } }), /tmpfs rw,nosuid,nodev,noexec,/)
    assert.match(await run(script, { HostConfig: { Tmpfs: { '/run': 'exec' } } }), /tmpfs rw,nosuid,nodev,relatime/)
    const mounts = ['grep', ' /run ', '/proc/self/mountinfo']
    assert.match(await run(mounts, { HostConfig: { Tmpfs: { '/run': 'shared' } } }), / shared:\d+ - tmpfs/)
  })

  it("gives a volume the attributes of the image's directory at the first start alone", async () => {
    const { engine } = host
    const Binds = ['nowhere:/made/here', 'somewhere:/tmp']
    const { Id: id = '' } = await engine.create('modes', {
      Image: 'busybox',
      Cmd: ['sh', '-c', 'busybox stat -c %a /made/here /tmp; busybox chmod 700 /tmp'],
      HostConfig: { NetworkMode: 'none', Binds },
    })
    for (const modes of ['755\n755\n', '755\n755\n755\n700\n']) {
      const ended = engine.wait(id, 'next-exit', () => undefined, new AbortController().signal)
      await engine.start(id)
      await ended
      const { chunks } = await engine.logs(
        id,
        { stdout: true, stderr: true, follow: true, timestamps: false },
        new AbortController().signal,
      )
      assert.equal((await collect(chunks)).stdout, modes)
    }
    await remove(id)
  })

  it("fills volumes with the image's content when a container is made, for others that have them before it starts", async () => {
    const { engine } = host
    const volume = (name: string): string => join(folder, dataName, 'volumes', name, '_data')
    await run(['mkdir', '/v/part'], { HostConfig: { Binds: ['parts:/v'] } })
    const part = { Type: 'volume' as const, Source: 'parts', Target: '/var/www', VolumeOptions: { Subpath: 'part' } }
    const { Id: id = '' } = await engine.create('holder', {
      Image: 'busybox',
      Volumes: { '/var/www': {}, '/bin': {} },
      HostConfig: { NetworkMode: 'none', Mounts: [part] },
    })
    assert.deepEqual(readdirSync(volume('parts')), ['part'])
    assert.equal(readFileSync(join(volume('parts'), 'part/index.html'), 'utf8'), 'hello from the image\n')
    assert.deepEqual(mountsBelow(join(folder, dataName, 'layers')), [])
    const guest = { Image: 'busybox', HostConfig: { NetworkMode: 'none', VolumesFrom: ['holder'] } }
    const { Id: other = '' } = await engine.create('guest', guest)
    const { Mounts = [] } = await engine.inspect(other, { size: false })
    const anonymous = volume(Mounts.find(({ Destination }) => Destination === '/bin')?.Name ?? '')
    assert.ok(existsSync(join(anonymous, 'busybox')))
    await remove(id)
    assert.ok(existsSync(anonymous), 'the other container has it')
    await remove(other)
    assert.ok(!existsSync(anonymous), 'it goes with the last one')
    assert.ok(existsSync(volume('parts')), 'it has a name of its own')
  })

  it('makes everything below a read-only bind read-only, and can leave out mounts there', async () => {
    const source = join(folder, 'source')
    mkdirSync(join(source, 'below'), { recursive: true })
    mount({ source: 'tmpfs', target: join(source, 'below'), type: 'tmpfs' })
    try {
      writeFileSync(join(source, 'below/secret'), '')
      for (const Propagation of ['rprivate', 'rslave'] as const) {
        for (const ReadOnly of [true, false]) {
          const BindOptions = { NonRecursive: true, Propagation }
          const bind = { Type: 'bind' as const, Source: source, Target: '/b', ReadOnly, BindOptions }
          assert.equal(await run(['ls', '/b/below'], { HostConfig: { Mounts: [bind] } }), '', JSON.stringify(bind))
        }
      }
      const script = ['sh', '-c', 'touch /b/below/x 2>/dev/null && echo written || echo refused']
      const both = ['sh', '-c', 'for file in /b/x /b/below/x; do touch $file 2>/dev/null || echo refused; done']
      for (const Runtime of ['crun', 'runc'])
        assert.equal(await run(both, { HostConfig: { Runtime, Binds: [`${source}:/b:ro`] } }), 'refused\nrefused\n')
      const Mounts = [
        {
          Type: 'bind' as const,
          Source: source,
          Target: '/b',
          ReadOnly: true,
          BindOptions: { ReadOnlyNonRecursive: true },
        },
      ]
      assert.equal(await run(script, { HostConfig: { Mounts } }), 'written\n')
      writeFileSync(join(source, 'file'), 'of the host')
      assert.equal(
        await run(['sh', '-c', 'cat /f; echo x > /f || true'], {
          HostConfig: { Binds: [`${join(source, 'file')}:/f:ro`] },
        }),
        'of the host',
      )
    } finally {
      unmount(join(source, 'below'))
    }
  })

  it('lets nothing but the memory file systems be written with a read-only root', async () => {
    const files = ['/file', '/etc/hosts', '/etc/hostname', '/etc/resolv.conf', '/dev/shm/file']
    const script = `for f in ${files.join(' ')}; do touch $f 2>/dev/null && echo $f; done`
    for (const Privileged of [false, true]) {
      const HostConfig = { ReadonlyRootfs: true, Privileged }
      assert.equal(await run(['sh', '-c', script], { HostConfig }), '/dev/shm/file\n', `privileged: ${Privileged}`)
    }
  })

  it('starts nothing with a mount that a link led into /proc', async () => {
    const source = join(folder, 'links')
    mkdirSync(source)
    for (const [name, target] of [
      ['in', '/proc/sys/kernel'],
      ['over', '/proc'],
      ['info', '/proc/meminfo'],
    ] as const)
      symlinkSync(target, join(source, name))
    const withLink = (name: string, from: string): Promise<string> =>
      run(['cat', `/l/${name}`], { HostConfig: { Binds: [`${source}:/l`, `${from}:/l/${name}`] } })
    await assert.rejects(withLink('in', source), {
      kind: 'invalid',
      message: /^"\/proc\/sys\/kernel" cannot be mounted/,
    })
    await assert.rejects(withLink('over', source), { kind: 'invalid', message: /it is not of type proc$/ })
    writeFileSync(join(folder, 'meminfo'), 'of lxcfs')
    assert.equal(await withLink('info', join(folder, 'meminfo')), 'of lxcfs')
    const asHost = await run(['cat', '/proc/1/comm'], { HostConfig: { Binds: ['/proc:/proc'] } })
    assert.equal(asHost, readFileSync('/proc/1/comm', 'utf8'))
  })

  it('does not join a network again that it left', async () => {
    const { engine } = host
    const { Id: id = '' } = await engine.create('leaves', { Image: 'busybox', Cmd: ['sleep', '4321'] })
    const networks = async (): Promise<string[]> =>
      Object.keys((await engine.inspect(id, { size: false })).NetworkSettings?.Networks ?? {})
    await engine.start(id)
    await engine.disconnectNetwork(id, 'bridge')
    await engine.restart(id, { timeoutSeconds: 0 })
    assert.deepEqual([await networks(), engine.find(id).record.endpoints], [[], []])
    await engine.stop(id, { timeoutSeconds: 0 })
    await assert.rejects(engine.disconnectNetwork(id, 'bridge'), /is not connected to network bridge/)
    await engine.connectNetwork(id, 'bridge', {})
    await engine.restart(id, { timeoutSeconds: 0 })
    assert.deepEqual([await networks(), engine.find(id).record.endpoints.length], [['bridge'], 1])
    await remove(id)
  })

  it('gives containers of the default network nothing but the loopback device where the daemon has no such network', async () => {
    const { network } = host.engine.context
    const devices = (networkMode: string): Promise<string> =>
      run(['ls', '/sys/class/net'], { HostConfig: { NetworkMode: networkMode } })
    assert.match(await devices('bridge'), /eth0/)
    Object.defineProperty(network, 'hasDefault', { value: false, configurable: true })
    try {
      for (const mode of ['default', 'bridge']) assert.equal((await devices(mode)).trim(), 'lo')
    } finally {
      Reflect.deleteProperty(network, 'hasDefault')
    }
  })

  it('asks the name servers that the host has now', async () => {
    const { engine, network } = host
    const { context } = engine
    const hostFile = join(folder, 'resolv.conf')
    const setHost = (text: string): void => writeFileSync(hostFile, text)
    Object.assign(context.paths, { hostResolvConf: hostFile })
    setHost('nameserver 127.0.0.2\n')
    await network.createNetwork({ name: 'named' })
    const ids = []
    for (const NetworkMode of ['bridge', 'bridge', 'named'])
      ids.push(await background(`n${ids.length}`, { NetworkMode }))
    const [plain = '', edited = '', named = ''] = ids
    const fileOf = (id: string): string => readFileSync(context.paths.resolvConf(id), 'utf8')
    appendFileSync(context.paths.resolvConf(edited), '# mine\n')
    const before = fileOf(edited)
    // The host's name server is on its loopback address.
    const server = createSocket('udp4')
    server.on('message', (bytes, { port, address }) => {
      const { id = 0, questions = [] } = packet.decode(bytes)
      const answers: Answer[] = [{ type: 'A', name: questions[0]?.name ?? '', data: '203.0.113.7' }]
      server.send(packet.encode({ type: 'response', id, questions, answers }), port, address)
    })
    const client = createSocket('udp4')
    const socketIn = (netns: string, address: string, port: number): number =>
      inNetns(netns, () => openSocket({ protocol: 'udp', family: 4, bind: { address, port } }))
    server.bind({ fd: socketIn(join(folder, 'host.netns'), '127.0.0.1', 53) })
    client.bind({ fd: socketIn(join(folder, runName, 'netns', named), '0.0.0.0', 0) })
    const answers: string[] = []
    client.on('message', (bytes) => {
      const [first] = packet.decode(bytes).answers ?? []
      answers.push(first && 'data' in first ? String(first.data) : 'none')
    })
    const ask = async (): Promise<string | undefined> => {
      const questions = [{ type: 'A' as const, name: 'web.example.org' }]
      client.send(packet.encode({ type: 'query', id: 1, questions }), 53, '127.0.0.11')
      return eventually('an answer', () => answers.shift())
    }
    assert.equal(await ask(), 'none')
    setHost('nameserver 127.0.0.1\nnameserver 192.0.2.53\n')
    const stop = followHostNameServers(context)
    try {
      await eventually('the file follows', () => fileOf(plain) === 'nameserver 192.0.2.53\n')
      assert.equal(fileOf(edited), before)
      assert.equal(await eventually('the name server follows', async () => (await ask()) !== 'none'), true)
    } finally {
      stop()
      server.close()
      client.close()
      for (const id of ids) await remove(id)
    }
  })

  it('asks for an image of the platform', async () => {
    await assert.rejects(host.engine.create('other', { Image: 'busybox' }, 'linux/s390x'), {
      kind: 'notFound',
      message: /does not match the specified platform/,
    })
  })
})

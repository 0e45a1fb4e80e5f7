import { strict as assert } from 'node:assert'
import {
  chmodSync,
  chownSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import { Readable } from 'node:stream'
import { encodeHeader, endOfArchive, paddingFor, tarEntry } from '#base/tar/writer.js'
import { mountDiscarding } from '#engine/build/run/discarded-changes.js'
import { createUserNamespace } from '#engine/containers/user-namespaces.js'
import { mount, mountsBelow, unmountAll } from '#engine/kernel/mount.js'
import { getXattr } from '#engine/kernel/xattr.js'
import { TarReader } from '#base/tar/reader.js'
import type { TarEntry } from '#base/tar/header.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import { collect, dataName, engineForSuite, runName, runToEnd, type EngineHost } from '../support/engine/engine-host.js'

/** Ids that no user of a test machine has. */
const idMapping = {
  uids: [{ inside: 0, outside: 700_000, count: 65_536 }],
  gids: [{ inside: 0, outside: 800_000, count: 65_536 }],
}

describe('containers with users of their own', function () {
  this.timeout(60_000)
  let folder: string
  let host: EngineHost
  engineForSuite((opened) => {
    ;({ folder, host } = opened)
    // The runtime acts as a user without rights on the host.
    chmodSync(folder, 0o711)
    host.engine.context.settings.idMapping = idMapping
  })

  const never = new AbortController().signal
  const run = async (script: string, more?: CreateRequest): Promise<string> => {
    const { stdout, stderr, exitCode } = await runToEnd(host, ['sh', '-c', script], more)
    assert.deepEqual([exitCode, stderr], [0, ''], stdout)
    return stdout
  }
  const background = async (name: string, more: CreateRequest = {}): Promise<string> => {
    const { Id: id = '' } = await host.engine.create(name, {
      Image: 'busybox',
      Cmd: ['sleep', '4321'],
      ...more,
      HostConfig: { NetworkMode: 'none', ...more.HostConfig },
    })
    await host.engine.start(id)
    return id
  }
  const exec = async (ref: string, script: string, user?: string): Promise<string> => {
    const request = { Cmd: ['sh', '-c', script], AttachStdout: true, AttachStderr: true, ...(user && { User: user }) }
    const session = await host.engine.execs.start(await host.engine.execs.create(ref, request), {})
    const { stdout, stderr } = await collect(session.output)
    assert.equal(stderr, '')
    return stdout
  }
  const remove = (ref: string): Promise<void> => host.engine.remove(ref, { force: true, volumes: true, link: false })
  const entriesOf = async (chunks: AsyncIterable<Uint8Array>): Promise<Map<string, TarEntry>> => {
    const found = new Map<string, TarEntry>()
    const reader = new TarReader(chunks)
    for (let entry = await reader.next(); entry; entry = await reader.next()) found.set(entry.name, entry)
    await reader.drain()
    return found
  }

  it('have a root that is nobody on the host, and owns the files of its image', async () => {
    const shown = await run('cat /proc/self/uid_map /proc/self/gid_map; id -u; ls -ln /etc/passwd; touch /etc/hosts')
    assert.match(shown, /^ +0 +700000 +65536\n +0 +800000 +65536\n0\n-\S+ +1 0 +0 /)
  })

  it('use the network as usual: ports below 1024, ping, interfaces and parameters', async () => {
    const script = `
      ip link add type bridge && ip link | grep -o bridge0
      cat /proc/sys/net/ipv4/ping_group_range /proc/sys/net/ipv4/ip_unprivileged_port_start
      ping -c 1 127.0.0.1 | grep -o '1 packets received'`
    const more = { HostConfig: { CapAdd: ['NET_ADMIN'] } }
    assert.equal(
      await run(
        `busybox() { /bin/busybox "$@"; }; ip() { busybox ip "$@"; }; ping() { busybox ping "$@"; }${script}`,
        more,
      ),
      'bridge0\n0\t65535\n0\n1 packets received\n',
    )
  })

  it('write volumes with the owners that they see, and share them with other containers', async () => {
    const HostConfig = { Binds: ['shared:/data'] }
    await run('echo one > /data/one; busybox chown 33:44 /data/one; mkdir /data/folder', { HostConfig })
    const testedPath = join(folder, dataName, 'volumes/shared/_data')
    const { uid, gid } = lstatSync(join(testedPath, 'one'))
    assert.deepEqual([uid, gid, lstatSync(join(testedPath, 'folder')).uid], [33, 44, 0])
    const plain = await run('ls -ln /data/one', { HostConfig: { ...HostConfig, UsernsMode: 'host' } })
    assert.match(plain, / 33 +44 /)
  })

  it('get the log of a file that is mounted alone from its last writer, with its owner', async () => {
    const source = join(folder, 'alone.db')
    writeFileSync(source, '')
    const more = { HostConfig: { Binds: [`${source}:/app/db`] } }
    const writer = await background('writer', { ...more, StopSignal: 'KILL' })
    await exec(writer, 'echo rows >/app/db-wal; busybox chown 33:44 /app/db-wal')
    await host.engine.stop(writer, {})
    assert.match(await run('cat /app/db-wal; ls -ln /app/db-wal', more), /^rows\n\S+ +1 33 +44 /)
    writeFileSync(source, 'another')
    await host.engine.start(writer)
    assert.equal(await exec(writer, 'ls -A /app'), '.stale-db-wal\ndb\n')
    await remove(writer)
  })

  it('see directories of the host with the owners that they have there', async () => {
    const source = join(folder, 'of-host')
    mkdirSync(source, { mode: 0o755 })
    writeFileSync(join(source, 'file'), 'text', { mode: 0o644 })
    const Mounts = [{ Type: 'bind' as const, Source: source, Target: '/host', ReadOnly: true }]
    const shown = await run('cat /host/file; ls -ln /host/file; ! touch /host/new 2>/dev/null', {
      HostConfig: { Mounts },
    })
    assert.match(shown, /^text-\S+ +1 65534 +65534 /)
  })

  describe('and a volume that shows files of the host', () => {
    let source: string
    beforeEach(() => {
      source = mkdtempSync(join(folder, 'of-host-'))
      chmodSync(source, 0o777)
    })
    const volumeOf = (options: Record<string, string>, more: { Subpath?: string } = {}, Target = '/host') => ({
      Type: 'volume' as const,
      Source: basename(source),
      Target,
      VolumeOptions: { DriverConfig: { Name: 'local', Options: options }, ...more },
    })
    const ownersOf = (path: string): number[] => [lstatSync(path).uid, lstatSync(path).gid]

    for (const [what, type, Subpath] of [
      ['that binds a directory', 'none', undefined],
      ['with a subpath', 'none', 'part'],
      ['that binds under the type tmpfs', 'tmpfs', undefined],
    ] as const)
      it(`are not the host's root in a volume ${what}`, async () => {
        const testedPath = join(source, Subpath ?? '')
        mkdirSync(testedPath, { recursive: true })
        chmodSync(testedPath, 0o777)
        writeFileSync(join(testedPath, 'private'), 'text', { mode: 0o600 })
        const Mounts = [volumeOf({ type, o: 'bind', device: source }, Subpath && { Subpath })]
        await run('! cat /host/private 2>/dev/null && touch /host/made', { HostConfig: { Mounts } })
        assert.deepEqual(ownersOf(join(testedPath, 'made')), [700_000, 800_000])
      })

    it('are started with a warning if it belongs to another user', async () => {
      const { context } = host.engine
      const { log } = context
      const warned: unknown[] = []
      context.log = { ...log, warn: (_, fields) => warned.push([fields?.['volume'], fields?.['firstUid']]) }
      try {
        const Mounts = [volumeOf({ type: 'none', o: 'bind', device: source })]
        await run('true', { HostConfig: { Mounts } })
        chownSync(source, 700_999, 800_999)
        await run('true', { HostConfig: { Mounts } })
      } finally {
        context.log = log
      }
      assert.deepEqual(warned, [[basename(source), 700_000]])
    })

    it('own what the image puts into it', async () => {
      const Mounts = [volumeOf({ type: 'none', o: 'bind', device: source }, {}, '/etc')]
      assert.match(await run('echo >> /etc/passwd; ls -ln /etc/passwd', { HostConfig: { Mounts } }), / 0 +0 /)
      assert.deepEqual(ownersOf(join(source, 'passwd')), [700_000, 800_000])
    })

    it('own what is copied into it or into a bind mount while they are stopped', async () => {
      const Mounts = [
        volumeOf({ type: 'none', o: 'bind', device: source }),
        { Type: 'bind' as const, Source: source, Target: '/bound' },
        { Type: 'volume' as const, Source: 'below', Target: '/host/plain' },
      ]
      const { Id: id = '' } = await host.engine.create('stopped', {
        Image: 'busybox',
        Cmd: ['true'],
        HostConfig: { Mounts },
      })
      mkdirSync(join(source, 'plain'))
      for (const [testedPath, onHost, owners] of [
        ['/host', source, [700_000, 800_000]],
        ['/bound', source, [700_000, 800_000]],
        ['/host/plain', join(folder, dataName, 'volumes/below/_data'), [0, 0]],
      ] as const) {
        const name = `in-${basename(testedPath)}`
        const archive = Readable.from([encodeHeader(tarEntry({ name, uid: 0, gid: 0 })), endOfArchive()])
        await host.engine.writeArchive(id, testedPath, archive, { keepKinds: false, ownedByUser: false }, never)
        assert.deepEqual(ownersOf(join(onHost, name)), owners)
        const { chunks } = await host.engine.readArchive(id, `${testedPath}/${name}`)
        assert.equal((await entriesOf(chunks)).get(name)?.uid, 0)
      }
      await remove(id)
    })
  })

  it('have devices, memory file systems, limits and a console', async () => {
    const script =
      'head -c 3 /dev/other | wc -c; ls -ldn /scratch /dev/shm; echo x > /dev/stdout; ulimit -n; cat /proc/self/oom_score_adj'
    const HostConfig: CreateRequest['HostConfig'] = {
      Devices: [{ PathOnHost: '/dev/zero', PathInContainer: '/dev/other', CgroupPermissions: 'rwm' }],
      Tmpfs: { '/scratch': 'size=1m,uid=33' },
      IpcMode: 'shareable',
      OomScoreAdj: 500,
      Ulimits: [{ Name: 'nofile', Soft: 77, Hard: 88 }],
    }
    const shown = await run(script, { HostConfig, User: 'www' })
    assert.match(shown, /^3\nd\S+ +2 0 +0 .*\nd\S+ +2 33 +0 .*\nx\n77\n500\n$/)
  })

  it('are read and written from outside with the owners that they see', async () => {
    const id = await background('copied', { HostConfig: { Binds: ['copied:/data'] } })
    const content = Buffer.from('text')
    const capability = Buffer.from('0100000200040000000000000000000000000000', 'hex')
    const entry = { size: content.length, uid: 33, gid: 44 }
    async function* archive(): AsyncGenerator<Buffer> {
      yield await Promise.resolve(encodeHeader(tarEntry({ ...entry, name: 'deep/er/file' })))
      yield Buffer.concat([content, paddingFor(content.length)])
      yield encodeHeader(tarEntry({ ...entry, name: 'able', xattrs: new Map([['security.capability', capability]]) }))
      yield Buffer.concat([content, paddingFor(content.length), endOfArchive()])
    }
    const options = { keepKinds: false, ownedByUser: false }
    for (const testedPath of ['/', '/data']) {
      await host.engine.writeArchive(id, testedPath, archive(), options, never)
      const at = testedPath === '/' ? '' : testedPath
      assert.match(await exec(id, `ls -ln ${at}/deep/er; ls -ldn ${at}/deep`), / 33 +44 .* file\nd.* 0 +0 /s)
      const { chunks } = await host.engine.readArchive(id, `${at}/able`)
      const read = (await entriesOf(chunks)).get('able')
      assert.deepEqual([read?.uid, read?.gid, read?.xattrs.get('security.capability')], [33, 44, capability])
    }
    const exported = await entriesOf(await host.engine.export(id))
    assert.deepEqual([exported.get('deep/er/file')?.uid, exported.get('etc/passwd')?.uid], [33, 0])
    // `commit` copies the owners from this directory into the image.
    const { upper } = host.engine.context.rootfs.view(id)
    assert.deepEqual([lstatSync(join(upper, 'able')).uid, lstatSync(join(upper, 'deep')).uid], [33, 0])
    assert.deepEqual(getXattr(join(upper, 'able'), 'security.capability'), capability)
    const changes = await host.engine.changes(id)
    assert.deepEqual(changes.map(({ Path }) => Path).sort(), ['/able', '/data', '/deep', '/deep/er', '/deep/er/file'])
    await remove(id)
  })

  it('keep their files when the daemon changes between its users and others', async () => {
    const { settings } = host.engine.context
    const HostConfig = { Binds: ['moved:/data'] }
    const id = await background('moved', { HostConfig })
    await exec(id, 'cd /data; touch /own own; busybox chown 33:44 /own own')
    const owners = (): Promise<string> =>
      exec(id, 'ls -ln /own /data/own; echo text >> /etc/hosts; cat /proc/self/uid_map')
    const remapped = /^(.* 33 +44 .*\n){2} +0 +700000 /
    assert.match(await owners(), remapped)
    delete settings.idMapping
    try {
      await host.engine.restart(id, { timeoutSeconds: 0 })
      assert.match(await owners(), /^(.* 33 +44 .*\n){2} +0 +0 /)
    } finally {
      settings.idMapping = idMapping
    }
    await host.engine.restart(id, { timeoutSeconds: 0 })
    assert.match(await owners(), remapped)
    await remove(id)
  })

  it('share the memory of the host on request', async () => {
    assert.equal(
      await run('test -d /dev/shm && cat /proc/sys/kernel/msgmax', { HostConfig: { IpcMode: 'host' } }),
      readFileSync('/proc/sys/kernel/msgmax', 'utf8'),
    )
  })

  it('share their users with containers that join them', async () => {
    const id = await background('donor', { HostConfig: { IpcMode: 'shareable' } })
    const HostConfig = { NetworkMode: 'container:donor', PidMode: 'container:donor', IpcMode: 'container:donor' }
    const script = 'busybox ip link add type bridge; for one in 1 self; do busybox readlink /proc/$one/ns/user; done'
    const [first, second] = (
      await run(script, { HostConfig: { ...HostConfig, CapAdd: ['NET_ADMIN', 'SYS_PTRACE'] } })
    ).split('\n')
    assert.match(first ?? '', /^user:/)
    assert.equal(first, second)
    await remove(id)
    const plain = await background('plain', { HostConfig: { UsernsMode: 'host' } })
    await assert.rejects(run('true', { HostConfig: { PidMode: 'container:plain' } }), {
      kind: 'conflict',
      message: /container plain: it has the host's users; run this one with --userns host too$/,
    })
    await remove(plain)
  })

  it('have users that no other container has, on request and until they are removed', async () => {
    const { settings } = host.engine.context
    const own = [{ owner: 'skep', first: 2_000_000, count: 2 * 65_536 }]
    delete settings.idMapping
    settings.ownIds = () => ({ uids: own, gids: own })
    const auto = { HostConfig: { UsernsMode: 'auto', Binds: ['own:/data'] } }
    const usersOf = async (id: string): Promise<number> =>
      Number((await exec(id, 'cat /proc/self/uid_map')).split(/ +/)[2])
    try {
      const one = await background('one', auto)
      const two = await background('two', auto)
      assert.deepEqual([await usersOf(one), await usersOf(two)], [2_000_000, 2_065_536])
      await exec(one, 'busybox touch /data/file')
      assert.match(await exec(two, 'ls -ln /data/file'), / 0 +0 /)
      await assert.rejects(background('three', auto), {
        kind: 'conflict',
        message: /^no ids are left for --userns auto: 2 containers/,
      })
      await host.engine.restart(two, { timeoutSeconds: 0 })
      await remove(one)
      assert.equal(await usersOf(two), 2_065_536)
      assert.equal(await usersOf(await background('three', auto)), 2_000_000)
      const joined = { HostConfig: { UsernsMode: 'auto', NetworkMode: 'container:two' } }
      assert.match(await run('cat /proc/self/uid_map', joined), / 2065536 /)
      await assert.rejects(
        background('four', { HostConfig: { UsernsMode: 'auto', Privileged: true } }),
        /incompatible with user/,
      )
      await remove(two)
      await remove('three')
    } finally {
      settings.idMapping = idMapping
    }
  })

  it('are refused with settings that need the rights of the host', async () => {
    const refused: [CreateRequest['HostConfig'], RegExp][] = [
      [{ Privileged: true }, /^privileged mode is incompatible with user namespaces\. {2}You must run/],
      [{ NetworkMode: 'host' }, /^cannot share the host's network namespace when user namespaces are enabled$/],
      [{ PidMode: 'host' }, /^cannot share the host PID namespace when user namespaces are enabled$/],
      [{ SecurityOpt: ['writable-cgroups=true'] }, /^option WritableCgroups conflicts with user namespaces/],
    ]
    for (const [HostConfig, message] of refused)
      await assert.rejects(run('true', { HostConfig }), { kind: 'invalid', message })
    assert.equal(await run('echo fine', { HostConfig: { Privileged: true, UsernsMode: 'host' } }), 'fine\n')
  })

  it('change the files of a build without lasting effect', async () => {
    const [root, base] = ['source', 'changed'].map((name) => join(folder, name)) as [string, string]
    for (const path of [root, base]) mkdirSync(path)
    writeFileSync(join(root, 'file'), 'text')
    using users = await createUserNamespace(idMapping, join(folder, runName))
    const first = mountDiscarding(root, base, users)
    // As for the files of an image, which have these owners already.
    const second = join(folder, 'again')
    mkdirSync(second)
    const merged = mountDiscarding(first, second, users)
    try {
      const Binds = [`${merged}:/src`]
      assert.match(
        await run('echo more >> /src/file; echo new > /src/new; ls -ln /src', { HostConfig: { Binds } }),
        / 0 +0 .*file\n.* 0 +0 .*new\n/,
      )
      assert.equal(lstatSync(join(merged, 'new')).uid, 700_000)
      assert.deepEqual([readdirSync(root), readFileSync(join(root, 'file'), 'utf8')], [['file'], 'text'])
    } finally {
      for (const path of [merged, first]) unmountAll(path)
    }
    assert.deepEqual(mountsBelow(base), [])
  })

  it('read secrets as their owners, also from a file system that cannot map owners', async () => {
    const tasks = join(folder, runName, 'tasks')
    mkdirSync(tasks)
    for (const type of ['tmpfs', 'ramfs']) {
      mount({ source: type, target: tasks, type, data: 'mode=0700' })
      try {
        const secret = join(tasks, 'secret')
        writeFileSync(secret, type, { mode: 0o400 })
        chownSync(secret, 33, 44)
        const Mounts = [{ Type: 'bind' as const, Source: secret, Target: '/run/secret', ReadOnly: true }]
        const shown = await run('cat /run/secret; ls -ln /run/secret', { User: 'www', HostConfig: { Mounts } })
        assert.match(shown, new RegExp(`^${type}-r-{8} +1 33 +44 `))
      } finally {
        unmountAll(tasks)
      }
    }
  })

  it('leave nothing on the host after their creation', async () => {
    const id = await background('tidy', { HostConfig: { Binds: ['tidy:/data'] } })
    assert.equal(await exec(id, 'id -u', '33'), '33\n')
    assert.deepEqual(readdirSync(join(folder, runName, 'staged')), [])
    assert.deepEqual(
      mountsBelow(folder).filter(({ target }) => /staged|mapped/.test(target)),
      [],
    )
    await remove(id)
  })
})

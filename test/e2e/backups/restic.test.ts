import { strict as assert } from 'node:assert'
import { execFileSync, spawn, type ChildProcess } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { mountsBelow, unmountAll } from '#engine/kernel/mount.js'
import { backupSeriesLabel, type BackupCall } from '#model/data/volume-backup.js'
import { BackupHost } from '../../support/data/backup-host.js'
import {
  backupToolOrSkip,
  createCheapRepository,
  resticScript,
  s3Credentials,
  s3ServerArguments,
} from '../../support/data/backup-tools.js'
import { sampleDescription } from '../../support/data/catalog-contract.js'
import { CatalogHost } from '../../support/data/catalog-host.js'
import { startSshServer, type SshServer } from '../../support/data/ssh-server.js'
import { eventually } from '../../support/eventually.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

const password = 'correct horse'

for (const version of ["the machine's", 'a current'])
  describe(`backups of volumes with ${version} restic`, function () {
    this.timeout(180_000)
    let restic: string
    let root: string
    let host: BackupHost
    let call: BackupCall
    let servers: ChildProcess[]

    before(function () {
      restic = version === 'a current' ? backupToolOrSkip(this, 'restic') : shell('command -v restic', '/').trim()
    })
    beforeEach(async () => {
      root = mkdtempSync('/tmp/skep-backups-')
      servers = []
      mkdirSync(join(root, 'bin'))
      wrapRestic('')
      host = await startHost('one', 'ours')
      const signal = new AbortController().signal
      call = {
        volume: 'data',
        repository: join(root, 'repository'),
        credentials: `RESTIC_PASSWORD=${password}`,
        signal,
      }
      await createCheapRepository(call.repository, { password })
      for (const name of ['data', 'wal']) await host.write(name, `first ${name}`)
    })
    afterEach(async () => {
      for (const server of servers) if (server.kill('SIGKILL')) await once(server, 'close')
      for (const mount of mountsBelow(root)) unmountAll(mount.target)
      rmSync(root, { recursive: true, force: true })
    })

    const shell = (script: string, cwd: string): string =>
      execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8' })
    const startHost = (name: string, swarmId: string): Promise<BackupHost> =>
      new BackupHost(
        join(root, name),
        { engineId: name, hostname: name, swarm: { id: swarmId, nodeId: name } },
        { PATH: [join(root, 'bin'), process.env['PATH']].join(delimiter) },
      ).start()
    /** Runs a line of shell before the real restic. */
    const wrapRestic = (line: string): void =>
      writeFileSync(join(root, 'bin/restic'), resticScript(restic, line), { mode: 0o755 })
    const snapshotCount = (): number => readdirSync(join(call.repository, 'snapshots')).length

    /** Returns the port that rclone has chosen. */
    async function serve(rclone: string, args: string[]): Promise<string> {
      const server = spawn(rclone, args, { env: { HOME: root }, stdio: ['ignore', 'ignore', 'pipe'] })
      servers.push(server)
      let output = ''
      server.stderr.on('data', (chunk: Buffer) => (output += chunk))
      const findPort = (): string | undefined => /127\.0\.0\.1:(\d+)/.exec(output)?.[1]
      await eventually('rclone listens', () => findPort() !== undefined, { timeoutMs: 60_000 })
      return findPort() ?? ''
    }

    /** Keeps a stack's backup in the repository that has this backup of the volumes. */
    async function assertCatalogWorks({ repository, credentials }: BackupCall, { ID }: { ID: string }): Promise<void> {
      using manager = new CatalogHost(restic)
      const catalog = manager.open({ repository, credentials })
      const { id } = await catalog.saveStack(sampleDescription())
      assert.deepEqual(await catalog.readStack(id), sampleDescription())
      assert.equal(await text(catalog.readFiles(ID, '/data/file')), 'first data')
    }

    it("restores all of a task's volumes as they were at a time, and keeps the present data", async () => {
      const fill = 'ln file hard; ln -s file soft; mkfifo pipe; truncate -s 8M holes; chown 70:71 . file; chmod 2750 .'
      shell(
        `${fill}; setfattr -n user.a -v b file; setfacl -m u:72:r file; touch -d 2020-01-01 file`,
        host.volumes.folder('data'),
      )
      const describeData = (): string =>
        shell(
          "find . -printf '%p %y %U:%G %m %n %T@ %l\\n' | sort; getfattr -d -m - file; cksum holes",
          host.volumes.folder('data'),
        )
      const original = describeData()
      const first = await host.backups.backUp(call)
      for (const name of ['data', 'wal']) await host.write(name, `second ${name}`)
      const second = await host.backups.backUp(call)
      await host.write('data', 'present')
      assert.deepEqual(await host.backups.list({ ...call, volume: 'wal' }), [first, second])

      host.running.set('wal', ['db'])
      await assert.rejects(host.backups.restore(call), /volume wal is in use by container db: stop it/)
      host.running.clear()
      const { Volumes: restored } = await host.backups.restore({ ...call, atMs: Date.parse(second.Time) - 1 })
      assert.deepEqual(
        ['data', 'wal'].map((name) => host.read(name)),
        ['first data', 'first wal'],
      )
      assert.equal(describeData(), original)
      assert.deepEqual(
        restored.map(({ KeptAs = '' }) => host.read(KeptAs)),
        ['present', 'second wal'],
      )
      await host.backups.restore({ ...call, isAlone: true })
      assert.deepEqual(
        ['data', 'wal'].map((name) => host.read(name)),
        ['second data', 'first wal'],
      )
      assert.deepEqual(host.leftovers(), [])
    })

    it('keeps swarms and volumes of one name apart in a shared repository', async () => {
      const old = await host.backups.backUp(call)
      const [stranger, neighbor] = [await startHost('two', 'theirs'), await startHost('three', 'ours')]
      await assert.rejects(stranger.backups.restore(call), /a backup of another swarm .* --allow-foreign/)
      await stranger.backups.restore({ ...call, allowForeign: true })
      assert.equal(stranger.read('wal'), 'first wal')
      assert.equal(stranger.volumes.labelsOf('wal')['of'], 'wal')
      assert.notEqual(stranger.volumes.labelsOf('data')[backupSeriesLabel], old.Volumes[0]?.Series)
      await neighbor.write('data', 'other data')
      await assert.rejects(neighbor.backups.restore(call), /this host has another of that name: .* --id/)

      const kept = [old, await stranger.backups.backUp(call), await neighbor.backups.backUp(call)]
      kept.push(await host.backups.backUp(call), await host.backups.backUp(call))
      assert.deepEqual(
        (await host.backups.list(call)).map(({ ID }) => ID),
        kept.map(({ ID }) => ID),
      )
      assert.equal(snapshotCount(), 2 * kept.length)
    })

    it('creates a repository only where there surely is none', async () => {
      const backUpTo = (path: string): Promise<unknown> =>
        host.backups.backUp({ ...call, repository: join(root, path) })
      rmSync(call.repository, { recursive: true })
      await assert.rejects(host.backups.list(call), /there is no repository at/)
      await assert.rejects(backUpTo('disk/backups'), /there is no directory .*disk: mount its disk/)
      await assert.rejects(backUpTo('bin'), /has files, but is no repository/)
      await assert.rejects(backUpTo('one/volumes/data/_data/backups'), /inside volume data/)
      await host.backups.backUp(call)
      await assert.rejects(host.backups.backUp({ ...call, credentials: 'RESTIC_PASSWORD=wrong' }), /wrong password/)
      rmSync(call.repository, { recursive: true })
      await assert.rejects(host.backups.backUp(call), /is gone, though this host has backed up to it/)
      assert.equal(existsSync(call.repository), false)
      const lostMs = Date.now()
      const { RepositoryCreated = '', Time } = await host.backups.backUp({ ...call, forceInit: true })
      assert.ok(Date.parse(RepositoryCreated) >= lostMs && RepositoryCreated <= Time, RepositoryCreated)
    })

    it('offers no backup that had unreadable files or was cut off, and removes the lock that it left', async () => {
      const good = await host.backups.backUp(call)
      shell('chown 70 file; chmod 0 file', host.volumes.folder('data'))
      wrapRestic(`exec setpriv --bounding-set -dac_override,-dac_read_search ${restic} "$@"`)
      await assert.rejects(host.backups.backUp(call), /some files cannot be read, so the backup does not count: .*file/)
      assert.equal(snapshotCount(), 3)

      await host.write('data', randomBytes(4_000_000))
      wrapRestic(`echo $$ >${root}/pid; set -- --limit-upload 64 "$@"`)
      const findRestic = async (): Promise<number> => {
        await eventually(
          'restic has a lock',
          () => readdirSync(join(call.repository, 'locks')).some((name) => !name.includes('tmp')),
          { timeoutMs: 60_000 },
        )
        return Number(readFileSync(join(root, 'pid'), 'utf8'))
      }
      const cancel = new AbortController()
      const cancelled = assert.rejects(host.backups.backUp({ ...call, signal: cancel.signal }), /no longer wanted/)
      const pid = await findRestic()
      assert.ok(Number(shell(`ps -o nice= -p ${pid}`, '/')) >= 10)
      assert.ok(!readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(password))
      cancel.abort(new Error('no longer wanted'))
      await cancelled
      assert.equal(existsSync(`/proc/${pid}`), false)
      shell('rm -f locks/*', call.repository)
      const killed = assert.rejects(host.backups.backUp(call), /restic was killed/)
      process.kill(await findRestic(), 'SIGKILL')
      await killed

      wrapRestic('')
      assert.deepEqual(await host.backups.list(call), [good])
      await host.backups.backUp(call)
      await host.openCatalog(call).eraseParts([])
      assert.deepEqual(readdirSync(join(call.repository, 'locks')), [])
    })

    it('changes nothing if the backup is damaged, or there is no room', async () => {
      await host.write('wal', randomBytes(2_000_000))
      await host.backups.backUp(call)
      const small = await startHost('two', 'ours')
      shell(`mkdir -p two/volumes; mount -t tmpfs -o size=1m tmpfs two/volumes`, root)
      await assert.rejects(small.backups.restore(call), /no room/)
      assert.deepEqual([small.volumes.has('data'), small.leftovers()], [false, []])

      await host.write('data', 'present')
      const pack = shell('find "$PWD/data" -type f -size +1000k', call.repository).trim()
      writeFileSync(pack, readFileSync(pack).fill(0, 500_000, 500_100))
      await assert.rejects(host.backups.restore(call), /so nothing was changed: .*restic check/)
      assert.deepEqual([host.read('data'), host.leftovers()], ['present', []])
      const snapshots = join(call.repository, 'snapshots')
      const snapshot = join(snapshots, readdirSync(snapshots)[0] ?? '')
      writeFileSync(snapshot, randomBytes(statSync(snapshot).size))
      rmSync(join(host.folder, 'cache'), { recursive: true })
      await assert.rejects(host.backups.list(call), /cannot list the backups/)
    })

    it('uses S3, and creates nothing with a wrong key or without an answer', async function () {
      mkdirSync(join(root, 's3'))
      const port = await serve(backupToolOrSkip(this, 'rclone'), s3ServerArguments(join(root, 's3'), '127.0.0.1:0'))
      call = { ...call, repository: `s3:http://127.0.0.1:${port}/bucket/db`, credentials: s3Credentials }
      const clock = new ManualClock()
      const impatient = await (await startHost('three', 'ours')).start(clock)
      await impatient.write('data', 'unsaved')
      const assertRefused = async (credentials: string): Promise<void> => {
        // A current restic tries again until the time is over.
        const ticker = setInterval(() => void clock.advance(1_000), 100)
        const refused = impatient.backups.backUp({ ...call, credentials }).finally(() => clearInterval(ticker))
        await assert.rejects(refused, /cannot open the repository|does not answer/)
      }
      await assertRefused(s3Credentials.replace('test-key-secret', 'wrong'))
      assert.deepEqual(readdirSync(join(root, 's3')), [])
      await assertCatalogWorks(call, await host.backups.backUp(call))
      const other = await startHost('two', 'ours')
      await other.backups.restore({ ...call, takesOver: true })
      assert.deepEqual(
        [other.read('data'), other.volumes.labelsOf('data')],
        ['first data', host.volumes.labelsOf('data')],
      )
      await host.backups.backUp({ ...call, repository: `${call.repository}2` })
      servers.pop()?.kill('SIGKILL')
      await assertRefused(s3Credentials)
    })

    it('uses sftp with a key that never reaches the disk, and only with a known host', async function () {
      using server = await startSshServer(backupToolOrSkip(this, 'sshd'), root)
      const withKeys = (...keys: Parameters<SshServer['credentialsFor']>): BackupCall => ({
        ...call,
        repository: `sftp://nobody@127.0.0.1:${server.port}/${root}/sftp`,
        credentials: `${call.credentials}\n${server.credentialsFor(...keys)}`,
      })
      await assert.rejects(
        host.backups.backUp(withKeys('client', 'client')),
        /cannot open the repository .*Host key verification failed.* SSH_KNOWN_HOSTS/,
      )
      const known = withKeys('client', 'server')
      await assert.rejects(host.backups.backUp(withKeys('server', 'server')), /Permission denied \(publickey/)
      await assertCatalogWorks(known, await host.backups.backUp(known))
      await host.write('data', 'present')
      await host.backups.restore(known)
      assert.equal(host.read('data'), 'first data')
      assert.equal(shell(`grep -rlE 'PRIVATE KEY|${password}' . || true`, host.folder), '')
    })

    // The rest is about skep's own decisions, and calls restic only in ways that the tests above do too.
    if (version === 'a current') return

    const places: Record<string, (test: Mocha.Context, stack: DisposableStack) => Promise<Partial<BackupCall>>> = {
      'a directory': async () => ({ repository: join(root, 'new/db') }),
      async 'a bucket'(test) {
        const port = await serve(backupToolOrSkip(test, 'rclone'), s3ServerArguments(root, '127.0.0.1:0'))
        rmSync(join(root, 'new'), { recursive: true })
        return { repository: `s3:http://127.0.0.1:${port}/new/db`, credentials: s3Credentials }
      },
      async 'an SFTP server'(test, stack) {
        const server = stack.use(await startSshServer(backupToolOrSkip(test, 'sshd'), root))
        return {
          repository: `sftp://nobody@127.0.0.1:${server.port}/${root}/new/db`,
          credentials: `${call.credentials}\n${server.credentialsFor('client', 'server')}`,
        }
      },
    }
    for (const [place, prepare] of Object.entries(places))
      it(`creates one repository in ${place} for two hosts that begin at once`, async function () {
        using stack = new DisposableStack()
        mkdirSync(join(root, 'new'))
        call = { ...call, ...(await prepare(this, stack)) }
        const other = await startHost('two', 'theirs')
        await other.write('data', 'other data')
        wrapRestic(`[ "$1" != init ] && [ "$3" != init ] || echo >>${root}/inits`)
        const made = await Promise.allSettled([host, other].map(({ backups }) => backups.backUp(call)))
        assert.equal(readFileSync(join(root, 'inits'), 'utf8'), '\n')
        assert.deepEqual(
          made.map(({ status }) => status),
          ['fulfilled', 'fulfilled'],
        )
        assert.equal((await host.backups.list(call)).length, 2)
        assert.equal(shell('find new -name "creating-*"', root), '')
      })

    it('waits for the claim of a host that has died while it created the repository, and then creates it', async () => {
      const repository = join(root, 'new')
      shell('mkdir -p new/locks; touch new/locks/creating-0123456789abcdef', root)
      const clock = new ManualClock()
      await host.start(clock)
      let waits = 0
      const onProgress: BackupCall['onProgress'] = ({ waitsFor }) => {
        if (!waitsFor?.includes('another host')) return
        assert.deepEqual(readdirSync(repository), ['locks'])
        waits++
        setImmediate(() => void clock.advance(4 * 60_000))
      }
      await host.backups.backUp({ ...call, repository, onProgress })
      assert.deepEqual([waits, readdirSync(join(repository, 'locks'))], [2, []])
    })

    it('replaces all volumes or none if the daemon dies during a restore', async () => {
      await host.backups.backUp(call)
      const outcomes = new Set<string>()
      // A write has two moments. These are after the first lock, the verification, and each of the four renames.
      for (const moment of [3, 7, 11, 17, 25, 31]) {
        for (const name of ['data', 'wal']) await host.write(name, 'present')
        host.store.momentsLeft = moment
        await assert.rejects(host.backups.restore(call), /the daemon died/)
        await host.start()
        outcomes.add(`${host.read('data')}, ${host.read('wal')}`)
        assert.deepEqual(host.leftovers(), [])
      }
      assert.deepEqual([...outcomes], ['present, present', 'first data, first wal'])
    })

    it('restores a mounted volume as a plain one, and never into its mount', async () => {
      shell('mkdir share; printf shared >share/file', root)
      await host.volumes.ensure({ name: 'share', options: { type: 'none', o: 'bind', device: join(root, 'share') } })
      const request = { ...call, volume: 'share', isAlone: true }
      await host.backups.backUp(request)
      await assert.rejects(host.backups.restore(request), /volume share is a mount/)
      await host.volumes.remove('share', false)
      assert.deepEqual((await host.backups.restore(request)).Volumes, [{ Name: 'share', FormerDriver: 'none' }])
      assert.equal(host.read('share'), 'shared')
    })
  })

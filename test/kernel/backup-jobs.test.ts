import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { stagedLifeMs } from '#agent/data/backups/staged-restores.js'
import { createLatch } from '#base/latch.js'
import { mountsBelow, unmount } from '#engine/kernel/mount.js'
import type { OrderOf, RestoreTarget, ResultOf } from '#model/backups/backup-jobs.js'
import { directoryNameOf } from '#model/backups/directory-name.js'
import type { DataSource } from '#model/backups/stack-backup.js'
import { backupSeriesLabel, type BackupProgress } from '#model/data/volume-backup.js'
import { ManualClock } from '../support/clocks/manual-clock.js'
import { BackupHost } from '../support/data/backup-host.js'
import { createCheapRepository } from '../support/data/backup-tools.js'
import { describeTree, runShell } from '../support/data/tree-facts.js'

describe("a node's jobs for the backups of stacks", function () {
  this.timeout(180_000)
  let top: string
  let root: string
  let host: BackupHost
  let access: { repository: string; credentials: string }
  const call = { signal: new AbortController().signal }
  const restoreId = 'restore1'
  const data = { name: 'data' }
  const at = (path: string): string => (path.startsWith('/') ? path : join(root, path))
  const bound = (path: string): DataSource => ({ name: directoryNameOf(at(path)), path: at(path) })
  const read = (path: string): string => readFileSync(at(path), 'utf8')
  const inPlace = (sources: DataSource[]): RestoreTarget[] => sources.map((to) => ({ from: to.name, to }))
  const save = (sources: DataSource[], more: Partial<OrderOf<'save'>> = {}) =>
    host.backups.save({ ...access, stack: 'shop', sources, isScheduled: true, ...more }, call)
  const stage = (saved: ResultOf<'save'>, targets = inPlace(saved.sources), owner?: string) =>
    host.backups.staged.stage({ ...access, restoreId, snapshotId: saved.backup?.ID ?? '', targets, owner }, call)
  const swap = () => host.backups.staged.swap({ restoreId }, call)
  const discard = () => host.backups.staged.discard({ restoreId })

  function write(content: string, ...paths: string[]): void {
    for (const path of paths) {
      mkdirSync(dirname(at(path)), { recursive: true })
      writeFileSync(at(path), content)
    }
  }

  before(async () => {
    top = mkdtempSync('/var/tmp/skep-jobs-')
    await createCheapRepository(join(top, 'repository'), { password: 'secret' })
  })
  beforeEach(async () => {
    root = mkdtempSync(join(top, 'case-'))
    runShell(root, 'cp -r ../repository .')
    access = { repository: at('repository'), credentials: 'RESTIC_PASSWORD=secret' }
    const identity = { engineId: 'e1', hostname: 'host1', swarm: { id: 'ours', nodeId: 'n1' } }
    host = await new BackupHost(at('host'), identity, process.env).start()
    for (const name of ['data', 'wal']) await host.write(name, 'saved')
  })
  afterEach(() => {
    host.backups.staged[Symbol.dispose]()
    for (const { target } of mountsBelow(root)) unmount(target)
  })
  after(() => rmSync(top, { recursive: true, force: true }))

  it('lets a backup wait for one of its own size, but not for a much larger one', async () => {
    runShell(host.volumes.folder('data'), 'truncate -s 4G file')
    const [cancel, held] = [new AbortController(), createLatch()]
    host.pauseWriter = (work) => held.promise.then(work)
    const jobs: Promise<unknown>[] = []
    const begin = (stack: string, name: string): Promise<string> =>
      new Promise((resolve, reject) => {
        const onProgress = ({ phase, waitsFor }: BackupProgress): void => {
          if (waitsFor || phase === 'capturing') resolve(waitsFor ? 'waits' : 'runs')
        }
        const order = { ...access, stack, sources: [{ name }], isScheduled: true }
        jobs.push(host.backups.save(order, { signal: cancel.signal, onProgress }).catch(reject))
      })
    await host.write('pages', 'saved')
    try {
      const states = [await begin('shop', 'data'), await begin('blog', 'wal'), await begin('wiki', 'pages')]
      assert.deepEqual(states, ['runs', 'runs', 'waits'])
    } finally {
      cancel.abort(new Error('enough'))
      held.release()
      await Promise.all(jobs)
    }
  })

  it('saves exactly its sources from one moment, and puts them back beside what it replaces', async () => {
    write('early', 'srv/db/rows', 'srv/acme.json', 'srv/other')
    runShell(root, 'chown 70:70 srv/db; chmod 700 srv/db; ln -s ../other srv/db/link; ln -s srv/db alias')
    host.binds = [{ container: 'c', path: at('alias'), isWritable: true, isRunning: false }]
    host.onFreeze = (names) => {
      if (['data', at('alias'), at('srv/acme.json')].every((name) => names.includes(name)))
        write('saved', 'srv/db/rows', 'srv/acme.json')
    }
    const saved = await save([bound('srv/db'), data, bound('srv/acme.json')])
    const tree = describeTree(at('srv/db'))
    assert.deepEqual(
      saved.backup?.Volumes.map(({ Name }) => Name),
      ['data'],
    )
    host.onFreeze = () => undefined
    await stage(saved, inPlace(saved.sources.slice(0, 1)))
    for (const _ of [1, 2]) await stage(saved, inPlace(saved.sources.slice(1)))
    write('later', 'srv/db/rows', 'srv/acme.json')
    await host.write('data', 'later')
    await host.start()
    const { kept } = await swap()
    assert.deepEqual([host.read('data'), read('srv/acme.json'), read('srv/db/rows')], ['saved', 'saved', 'saved'])
    assert.equal(describeTree(at('srv/db')), tree)
    const [db, file = '', volume = ''] = kept.map(({ keptAs }) => keptAs)
    assert.deepEqual([read(`${db}/rows`), read(file), host.read(volume)], ['later', 'later', 'later'])
    assert.equal(host.volumes.labelsOf('data')[backupSeriesLabel], saved.sources[0]?.series)
    await host.start()
    assert.deepEqual([await swap(), host.leftovers()], [{ kept }, []])
  })

  it('restores on a bare host, and into volumes', async () => {
    write('saved', 'srv/db/rows', 'srv/db/in/rows', 'srv/acme.json', 'srv/other', 'srv/files/a')
    await host.volumes.ensure({ name: 'files', options: { type: 'none', o: 'bind', device: at('srv/files') } })
    const saved = await save([bound('srv/db/in'), bound('srv/db'), bound('srv/acme.json'), { name: 'files' }])
    await host.volumes.remove('files', false)
    rmSync(at('srv'), { recursive: true })
    await stage(saved)
    assert.deepEqual(await swap(), { kept: [] })
    assert.equal(runShell(at('srv'), 'find * -type f | sort | xargs'), 'acme.json db/in/rows db/rows files/a\n')
    assert.equal(host.volumes.boundPathOf('files'), at('srv/files'))
    await discard()
    const copies = saved.sources.map(({ name }, n) => ({ from: name, to: { name: `copy${n}` }, labels: { a: 'b' } }))
    await stage(saved, [...copies, { to: data }])
    await swap()
    const contents = ['copy0', 'copy2', 'copy3', 'data'].map((name) => readdirSync(host.volumes.folder(name)))
    assert.deepEqual([contents, host.volumes.labelsOf('copy0')], [[['rows'], ['file'], ['a'], []], { a: 'b' }])
  })

  it('supplies the paths that are missing or empty, around the data of others, and replaces no file', async () => {
    write('saved', 'srv/app/index', 'srv/app/pub/a', 'srv/app/pub/up/old', 'srv/app/db/rows', 'srv/app.conf')
    write('saved', 'srv/empty/a', 'srv/edited/a', 'srv/edited/b')
    runShell(root, 'chown 70:70 srv/app/pub; chmod 750 srv/app/pub')
    const saved = await save(['app', 'app.conf', 'empty', 'edited'].map((name) => bound(`srv/${name}`)))
    rmSync(at('srv'), { recursive: true })
    write('later', 'srv/app/db/rows', 'srv/edited/a')
    mkdirSync(at('srv/empty'))
    const written = [at('srv/app/db'), at('srv/app/pub/up')]
    const order = { ...access, snapshotId: saved.backup?.ID ?? '', sources: saved.sources, written, read: [] }
    host.onFreeze = () => {
      // As if a crash had left the directory half filled.
      write('saved', 'srv/app/index')
      throw new Error('crash')
    }
    await assert.rejects(host.backups.supplier.supply(order, call), /crash/)
    host.onFreeze = () => undefined
    await host.start()
    assert.deepEqual(await host.backups.supplier.supply(order, call), { present: [at('srv/edited')] })
    assert.equal(
      runShell(at('srv'), 'grep -r . * | LC_ALL=C sort | xargs; stat -c "%a %u" app/pub'),
      'app.conf:saved app/db/rows:later app/index:saved app/pub/a:saved edited/a:later empty/a:saved\n750 70\n',
    )
    assert.deepEqual(host.leftovers(), [])
  })

  it('supplies a file in whose place a container has got an empty directory', async () => {
    write('saved', 'app.conf')
    const { backup, sources } = await save([bound('app.conf')])
    runShell(root, 'rm app.conf; mkdir app.conf')
    const order = { ...access, snapshotId: backup?.ID ?? '', sources, written: [], read: [] }
    assert.deepEqual(await host.backups.supplier.supply(order, call), { present: [] })
    assert.equal(runShell(root, 'cat app.conf').trim(), 'saved')
  })

  it('skips a large path that nobody has asked for', async () => {
    write('saved', 'conf/a', 'films/a')
    runShell(root, 'truncate -s 2G films/film')
    const sources = [bound('conf'), bound('films')]
    const saved = await save(sources, { unasked: sources.map(({ name }) => name) })
    assert.deepEqual(
      [saved.sources.map(({ path }) => path), saved.skipped],
      [[at('conf')], [{ name: bound('films').name, reason: 'read-only' }]],
    )
  })

  it('skips with a reason what is no data or too large, and saves the rest', async () => {
    write('saved', 'app/a', 'private/a')
    runShell(
      root,
      'mkfifo pipe; mkdir huge share; truncate -s 2T huge/film; mount -t tmpfs x share; ln -s ../private app/out',
    )
    const frozen: string[] = []
    host.onFreeze = (names) => void frozen.push(...names)
    const paths = ['pipe', 'repository', 'host/volumes', 'share', 'app/out', 'huge', 'app']
    const { sources, skipped } = await save([data, ...paths.map(bound)], { owner: 'shop' })
    assert.equal(
      skipped.map(({ reason }) => reason).join(' '),
      'not-permitted system system system remote not-permitted too-large',
    )
    assert.deepEqual([sources.map(({ path }) => path), [...new Set(frozen)]], [[at('app')], [at('app')]])
    assert.equal((await save([bound('huge')])).backup, undefined)
  })

  it('fails for a source or a repository that has vanished', async () => {
    write('saved', 'db/rows')
    await save([bound('db')])
    runShell(root, 'mv db away')
    await assert.rejects(save([bound('db')]), /db has vanished/)
    mkdirSync(at('db'))
    await assert.rejects(save([bound('db')]), /an empty directory is in its place/)
    await assert.rejects(save([{ name: 'gone' }]), /volume gone has vanished/)
    await assert.rejects(save([data], { repository: at('none') }), /there is no repository/)
    assert.equal(existsSync(at('none')), false)
    assert.match((await host.backups.probe(access, call)).repositoryId, /^[0-9a-f]{64}$/)
  })

  it("holds the backup from before a loss, which the volume's own commands restore", async () => {
    write('saved', 'db/rows')
    await host.write('data', 'x'.repeat(100_000))
    await save([data])
    const id = (await save([data, bound('db')])).backup?.ID ?? ''
    await host.write('data', '')
    assert.deepEqual((await save([data])).heldIds, [id])
    const request = { ...access, ...call, volume: 'data' }
    await host.backups.restore({ ...request, id })
    assert.equal(host.read('data').length, 100_000)
  })

  it('replaces the content of a mount point, and leaves a share and the repository in it alone', async () => {
    runShell(
      root,
      'mkdir disk db; mount --bind disk db; mkdir -p db/a/share; mount -t tmpfs x db/a/share; mv repository db',
    )
    access.repository = at('db/repository')
    write('saved', 'db/rows', 'db/a/rows', 'db/a/share/rows')
    const saved = await save([bound('db')])
    assert.deepEqual(saved.skipped, [
      { name: `${bound('db').name}/repository`, reason: 'system' },
      { name: `${bound('db').name}/a/share`, reason: 'remote' },
    ])
    await stage(saved)
    write('later', 'db/rows', 'db/a/rows', 'db/a/share/rows')
    const keptAs = (await swap()).kept[0]?.keptAs
    assert.deepEqual(['db/rows', 'db/a/rows', 'db/a/share/rows', `${keptAs}/a/rows`].map(read), [
      'saved',
      'saved',
      'later',
      'later',
    ])
    await discard()
    await stage(await save([bound('db')]), [{ from: bound('db').name, to: { name: 'copy' } }])
    await swap()
    assert.equal(runShell(host.volumes.folder('copy'), 'find . | sort | xargs'), '. ./a ./a/rows ./rows\n')
  })

  for (const path of ['point', 'point/db', 'point/db/rows'])
    it(`keeps the download of ${path} away from a container that writes to the top of its disk`, async () => {
      runShell(root, 'mkdir disk point; mount --bind disk point')
      write('saved', 'point/db/rows')
      runShell(root, 'chown -R 70:70 point; chmod 750 point/db')
      const saved = await save([bound(path)])
      const bind = { container: 'db', path: at('point'), isWritable: true }
      host.binds = [{ ...bind, isRunning: true }]
      await stage(saved)
      assert.deepEqual(readdirSync(at('point')), ['db'])
      write('later', 'point/db/rows')
      host.binds = [{ ...bind, isRunning: false }]
      await swap()
      assert.equal(
        runShell(at('point'), 'cat db/rows; stat -c " %u %a" db; find . -name ".skep-restore*"'),
        'saved 70 750\n',
      )
      assert.deepEqual(host.leftovers(), [])
    })

  it('neither saves nor replaces a path whose backups are off, except for a saved directory in it', async () => {
    const paths = ['app/rows', 'app/in/media/film', 'app/in/media/db/rows']
    write('saved', ...paths)
    const inner = await save([bound('app/in'), bound('app/in/media/db')])
    runShell(root, 'truncate -s 2T app/in/media/huge')
    await stage(await save([bound('app')], { optedOut: [`${bound('app').name}/in/media`] }))
    await stage(inner)
    write('later', ...paths)
    const { kept } = await swap()
    assert.deepEqual([...paths, `${kept.at(-1)?.keptAs}/rows`].map(read), ['saved', 'later', 'saved', 'later'])
  })

  it('changes nothing while a container or a link is in the way', async () => {
    write('saved', 'a/rows', 'srv/db/rows')
    const saved = await save([data, bound('a'), bound('srv/db')])
    await assert.rejects(stage(saved, undefined, 'other'), { kind: 'forbidden' })
    await stage(saved)
    write('later', 'a/rows', 'private/db/rows')
    host.binds = [{ container: 'web', path: at('a/rows'), isWritable: false, isRunning: true }]
    await assert.rejects(swap(), { errorCode: 'volume-in-use' })
    host.binds = []
    host.running.set('data', ['db'])
    await assert.rejects(swap(), { errorCode: 'volume-in-use' })
    host.running.clear()
    runShell(root, 'rm -r srv; ln -s private srv')
    await assert.rejects(swap(), /nothing was changed: a symbolic link/)
    await discard()
    assert.deepEqual([read('a/rows'), read('private/db/rows'), host.leftovers()], ['later', 'later', []])
  })

  it('replaces all or nothing, at whichever write the daemon dies', async () => {
    runShell(root, 'mkdir disk point; mount --bind disk point')
    host.binds = [{ container: 'db', path: at('point'), isWritable: true, isRunning: false }]
    const paths = ['db/rows', 'db/in/rows', 'point/rows', join(host.volumes.folder('data'), 'file')]
    write('saved', ...paths)
    const saved = await save([data, bound('db'), bound('db/in'), bound('point')])
    for (const moments of [1, 2]) {
      host.store.momentsLeft = moments
      await assert.rejects(stage(saved), /died/)
      await host.start()
      assert.deepEqual(host.leftovers(), [])
    }
    // Targets that become empty need no restic, and are swapped in the same way.
    const emptied = saved.sources.map((to) => ({ to }))
    const countOld = (): number => paths.filter((path) => existsSync(at(path))).length
    for (let moments = 0, hasDied = true; hasDied; moments++) {
      write('later', ...paths)
      await stage(saved, emptied)
      host.store.momentsLeft = moments
      hasDied = await swap().then(
        () => false,
        () => host.store.momentsLeft < 0,
      )
      await host.start()
      assert.deepEqual([countOld() % paths.length, host.volumes.lockOf('data')], [0, undefined], `at ${moments}`)
      assert.doesNotMatch(readdirSync(at('point')).join(), /skep-restore/)
      if (hasDied && countOld() > 0) continue
      const { kept } = await swap()
      const old = kept.map(({ name, keptAs }) => (name === 'data' ? host.read(keptAs) : read(`${keptAs}/rows`)))
      assert.deepEqual([countOld(), old.join(), host.leftovers()], [0, 'later,later,later,later', []])
      await discard()
    }
  })

  it('removes what nobody comes for, and says when there is no room', async () => {
    await host.write('data', Buffer.alloc(2e6, 'x'))
    const saved = await save([data])
    await stage(saved)
    const clock = new ManualClock()
    await host.start(clock)
    await clock.advance(stagedLifeMs)
    await assert.rejects(swap(), { errorCode: 'not-staged' })
    assert.deepEqual(host.leftovers(), [])
    await host.start()
    runShell(host.volumes.root, 'mount -t tmpfs -o size=1m x .incoming')
    await assert.rejects(stage(saved), { errorCode: 'no-room' })
    assert.deepEqual(host.leftovers(), [])
  })
})

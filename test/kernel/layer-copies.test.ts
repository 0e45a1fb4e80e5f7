import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ContainerLayers } from '#agent/executor/container-layers.js'
import { TaskLabel } from '#agent/executor/container-spec.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import type { ContainerRecord } from '#engine/containers/container-record.js'
import { ContainerStore } from '#engine/containers/container-store.js'
import { OverlaySnapshotter } from '#engine/snapshot/overlay.js'
import { wasUsedBriefly } from '#engine/volume/kept/kept-order.js'
import type { RestoreTarget } from '#model/backups/backup-jobs.js'
import { heldInLayer, heldInVolume } from '#model/backups/kept-set.js'
import { layerNameOf, layerSetIdOf } from '#model/backups/layer-source.js'
import { stackLabel } from '#model/stacks/stack.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { SavedBackups } from '../support/data/saved-backups.js'
import { call, keepAs, KeepingHost } from '../support/data/keeping-host.js'

const name = layerNameOf('shop_web.1')
const sourcesOf = (containerId: string) => [{ name, containerId }]
const targets: RestoreTarget[] = [{ from: name, to: { name }, layer: { filesFrom: 'restored', stack: 'shop' } }]
/** A new file, a changed one, a deleted one, and a directory that hides the image's. */
const edits =
  'echo honey >app/upload; echo more >>app/code; rm app/old; rm -r themes; mkdir themes; echo own >themes/own'
const edited = './app/code:code\n./app/code:more\n./app/upload:honey\n./themes/own:own\n'
const untouched = './app/code:code\n./app/old:old\n./themes/plain:plain\n'

for (const fileSystem of ['ext4', 'btrfs'] as const)
  describe(`copies of a container's own files on ${fileSystem}`, function () {
    this.timeout(120_000)
    let folder: string
    let saved: SavedBackups
    let host: KeepingHost
    let rootfs: OverlaySnapshotter
    let store: ContainerStore
    let layers: ContainerLayers
    let freezes: string[]

    beforeEach(async () => {
      folder = mkdtempSync('/var/tmp/skep-layers-')
      saved = new SavedBackups(folder, undefined)
      host = new KeepingHost(fileSystem, undefined, saved.environment)
      rootfs = new OverlaySnapshotter(join(host.folder, 'layers'), host.store, idSource(systemRng), nullLogger)
      await rootfs.recover()
      const draft = await rootfs.draft()
      const image = 'mkdir app themes etc; echo code >app/code; echo old >app/old; echo plain >themes/plain'
      execFileSync('sh', ['-ec', image], { cwd: draft.folder })
      await rootfs.commit([{ draft, chainId: 'image', diffId: 'image', sizeBytes: 1 }])
      store = new ContainerStore(host.store.bucket('containers'))
      const deps = { store, rootfs, environment: process.env, clock: systemClock, log: nullLogger }
      host.openLayers = ({ kept }) => (layers = new ContainerLayers({ ...deps, kept }))
      freezes = []
      host.onFreeze = (names) => freezes.push(...names)
      await host.start()
    })
    afterEach(async () => {
      for (const { key } of rootfs.writables()) await rootfs.release(key)
      await host.end()
      rmSync(folder, { recursive: true })
    })

    async function create(id: string, ranMs = 1_000, startedMs = 1, stack = 'shop') {
      const Labels = {
        [TaskLabel.serviceName]: 'shop_web',
        [TaskLabel.taskName]: `shop_web.1.${id}`,
        ...(stack && { [stackLabel]: stack }),
      }
      await rootfs.prepare(id, 'image')
      return store.add({
        id,
        name: id,
        chainId: 'image',
        imageRef: 'web:1',
        config: { Labels, WorkingDir: '/srv/work' },
        mounts: [{ destination: '/data' }, { destination: '/app/conf/key' }],
        state: { status: 'exited', startedMs, finishedMs: startedMs + ranMs },
      } as unknown as ContainerRecord)
    }
    /** A container that is no task. */
    async function createPlain(id: string, over: object = {}) {
      await rootfs.prepare(id, 'image')
      return store.add({
        id,
        name: `blog-${id}`,
        chainId: 'image',
        imageRef: 'web:1',
        createdMs: 1,
        config: {},
        hostConfig: {},
        mounts: [{ destination: '/data' }],
        state: { status: 'exited', startedMs: 1, finishedMs: 2 },
        ...over,
      } as unknown as ContainerRecord)
    }
    const run = async (id: string, script: string): Promise<string> =>
      execFileSync('sh', ['-ec', script], { cwd: await rootfs.mount(id), encoding: 'utf8' })
    const makeMountPoints = (id: string) =>
      run(id, 'mkdir -p data app/conf srv/work run/secrets proc; touch app/conf/key etc/hosts .dockerenv')
    const readAll = (id: string) => run(id, 'grep -r . . | sort')

    async function readRestored(): Promise<string> {
      await host.swap()
      await host.discard()
      assert.equal(await layers.give('restored', await create('next')), true)
      assert.equal(host.volumes.kept.find(layerSetIdOf('restored')), undefined)
      return readAll('next')
    }

    it('makes no set and freezes nothing for a layer with only mount points', async () => {
      await create('old')
      await makeMountPoints('old')
      assert.deepEqual(await host.prepare('one', { sources: sourcesOf('old') }), { isEmpty: true })
      assert.deepEqual([freezes, host.listHidden()], [[], []])
      assert.deepEqual(await layers.listLeft('shop', {}, call.signal), [])
      await run('old', 'mkdir app/uploads')
      assert.equal((await layers.listLeft('shop', {}, call.signal)).length, 1)
      assert.deepEqual(await layers.listLeft('shop', { shop_web: ['/app/uploads'] }, call.signal), [])
    })

    it('brings back new, changed and deleted files from a snapshot that builds on an earlier one', async () => {
      await create('old')
      await run('old', 'echo early >app/upload')
      const sources = sourcesOf('old')
      await host.keep('one', { sources, mayPack: true })
      assert.deepEqual(await host.backups.kept.compare({ keptId: 'one', sources }, call), { hasChanged: false })
      await run('old', edits)
      assert.deepEqual(await host.backups.kept.compare({ keptId: 'one', sources }, call), { hasChanged: true })
      await host.keep('two', { sources, mayPack: true })
      await run('old', 'echo late >app/upload')
      await host.stage('two', { targets })
      assert.equal(await readRestored(), edited)
    })

    it('brings them back from a backup, without secrets and caches', async () => {
      await saved.create()
      await create('old')
      await makeMountPoints('old')
      await run('old', `${edits}; echo password >run/secrets/db; mkdir cache; echo thumbnail >cache/a`)
      const order = { ...saved.access, stack: 'shop', isScheduled: true, mayPatch: true, optedOut: [`${name}/cache`] }
      const { backup } = await host.backups.save({ ...order, sources: sourcesOf('old') }, call)
      assert.ok(freezes.includes(rootfs.writable('old')?.upper ?? ''))
      await host.backups.staged.stage(
        { ...saved.access, restoreId: 'restore', snapshotId: backup?.ID ?? '', targets },
        call,
      )
      assert.equal(await readRestored(), edited)
    })

    it('gives up a snapshot during which a skipped layer has got its first files', async () => {
      await create('old')
      await host.write('data', 'rows')
      await host.prepare('one', { sources: [{ name: 'data' }, ...sourcesOf('old')] })
      await run('old', edits)
      await assert.rejects(host.backups.kept.finish({ keptId: 'one' }, call), /has written its first files/)
    })

    it('keeps the volumes if a layer has no room, and names that layer', async function () {
      if (fileSystem !== 'ext4') return this.skip()
      await create('old')
      await host.write('data', 'rows')
      await run('old', 'head -c 30000000 /dev/urandom >app/video')
      const order = { ...keepAs('one'), sources: [{ name: 'data' }, ...sourcesOf('old')], mayPack: true }
      const { sources, skipped } = await host.keep('one', order)
      assert.deepEqual([sources.map((one) => one.name), skipped], [['data'], [{ name, reason: 'no-room' }]])
    })

    it('renames the layer of a removed container, which a restore copies and a successor takes', async () => {
      const old = await create('old')
      await run('old', `${edits}; mkdir cache; echo thumbnail >cache/a`)
      const { ino } = statSync(rootfs.view('old').upper)
      await layers.keep(old, ['/cache'])
      await store.delete(old)
      await rootfs.removeWritable('old')
      assert.deepEqual(
        (await layers.listLeft('shop', {}, call.signal)).map(({ service, slot }) => [service, slot]),
        [['shop_web', 1]],
      )
      assert.deepEqual(await layers.listLeft('blog', {}, call.signal), [])
      await host.stage(heldInLayer('old'), { targets, held: { labels: {}, optedOut: [] } })
      assert.equal(await readRestored(), edited)
      assert.equal(await layers.give('old', await create('heir')), true)
      assert.deepEqual([statSync(rootfs.view('heir').upper).ino, await readAll('heir')], [ino, edited])
      assert.equal(await layers.give('old', await create('second')), false)
      assert.equal(await readAll('second'), untouched)
    })

    it('puts the files of a removed container outside services into the bin, without its secrets', async () => {
      const plain = await createPlain('a1')
      await run('a1', 'echo honey >app/upload; mkdir -p run/secrets; echo password >run/secrets/db')
      await layers.keep(plain, [])
      const [removed, ...others] = await host.volumes.removed.list({ name: 'files.blog-a1' })
      const content = execFileSync('grep', ['-r', '.', '.'], { cwd: removed?.path ?? assert.fail(), encoding: 'utf8' })
      assert.deepEqual([content, others], ['./app/upload:honey\n', []])
    })

    it('has the files of tasks outside stacks in the bin, in the order of their ends, and still hands them down', async () => {
      const [older, newer] = [await create('a1', 1_000, 1, ''), await create('a2', 1_000, 2_000, '')]
      for (const task of [newer, older]) {
        await run(task.id, `echo ${task.id} >app/upload`)
        await layers.keep(task, [])
      }
      const readBin = async (): Promise<string[]> =>
        (await host.volumes.removed.list({ name: 'files.shop_web.1' })).map(({ path }) =>
          execFileSync('cat', ['app/upload'], { cwd: path, encoding: 'utf8' }),
        )
      assert.deepEqual(await readBin(), ['a1\n', 'a2\n'])
      assert.ok(await layers.give('a2', await create('a3', 1_000, 4_000, '')))
      assert.deepEqual([await run('a3', 'cat app/upload'), await readBin()], ['a2\n', ['a1\n']])
    })

    it('has the files of the last runs of a job in the bin, which are no data of their stack, and go with its purge', async () => {
      for (const at of [7, 1, 2, 3, 4, 5, 6]) {
        const task = await create(`a${at}`, 2 * 3_600_000, at)
        await run(task.id, `echo ${at} >app/report; echo cache >app/cache`)
        await layers.keep(task, ['/app/cache'], 'shop_report')
        await store.delete(task)
      }
      const { removed, kept } = host.volumes
      const contents = (await removed.list({ name: 'files.shop_report.run' })).map(({ path }) =>
        execFileSync('grep', ['-rh', '.', '.'], { cwd: path, encoding: 'utf8' }),
      )
      assert.equal(contents.join(''), '3\n4\n5\n6\n7\n')
      const { signal } = new AbortController()
      assert.deepEqual([await removed.list({ stack: 'shop' }), await layers.listLeft('shop', {}, signal)], [[], []])
      assert.ok(kept.list().every(wasUsedBriefly))
      await removed.purgeStack('shop')
      assert.deepEqual(host.listIds(), [])
    })

    it('puts nothing into the bin for --rm, a step of a build, or a container that has written nothing', async () => {
      const [once, step] = [await createPlain('a1', { hostConfig: { AutoRemove: true } }), await createPlain('a2')]
      step.isTemporary = true
      for (const { id } of [once, step]) await run(id, edits)
      for (const container of [once, step, await createPlain('a3')]) await layers.keep(container, [])
      assert.deepEqual(host.listIds(), [])
    })

    it('counts the layer of a running Redis as data before its first save, unless it writes to a mount', async () => {
      const redis = { imageRef: 'redis:8', mounts: [], state: { status: 'running' } }
      await createPlain('bare', redis)
      await createPlain('mounted', { ...redis, mounts: [{ destination: '/data', readWrite: true }] })
      await createPlain('ended', { ...redis, state: { status: 'exited' } })
      await createPlain('other', { ...redis, imageRef: 'web:1' })
      const withData = (ignored: string[]): string[] =>
        ['bare', 'mounted', 'ended', 'other'].filter((id) => layers.find(id)?.hasFiles(ignored))
      assert.deepEqual([withData([]), withData(['/'])], [['bare'], []])
      const { sources } = await host.keep('one', { sources: sourcesOf('bare') })
      assert.equal(sources.length, 1)
    })

    it('lists no layer of another stack whose service had the same name', async () => {
      await create('old')
      await run('old', edits)
      assert.deepEqual(await layers.listLeft('blog', { shop_web: [] }, call.signal), [])
    })

    it('does not delete a left layer to make room for its own copy', async function () {
      if (fileSystem !== 'ext4') return this.skip()
      const old = await create('old', 1_000, systemClock.nowMs())
      await run('old', 'head -c 30000000 /dev/urandom >app/video')
      await layers.keep(old, [])
      await host.volumes.kept.measure(layerSetIdOf('old'), call.signal)
      for (const consumes of [false, true]) {
        await assert.rejects(host.stage(heldInLayer('old'), { targets, consumes, held: { labels: {}, optedOut: [] } }))
        assert.deepEqual(host.listIds(), [layerSetIdOf('old')])
      }
    })

    it('copies no old volume that a container has used since before the daemon started', async () => {
      await host.write('aside', 'rows')
      host.running.set('aside', ['reader'])
      const held = { labels: {}, optedOut: [] }
      await assert.rejects(host.stage(heldInVolume('aside'), { held }, [{ name: 'data' }]), /aside is in use/)
    })

    it('counts the use of a layer from its first container on', async () => {
      const restartedMs = systemClock.nowMs() + 24 * 3600_000
      const restarted = await create('old', 1_000, restartedMs)
      await run('old', edits)
      await layers.keep(restarted, [])
      const { use } = host.volumes.kept.require(layerSetIdOf('old')).sources[0] ?? {}
      assert.ok(use && use.untilMs - use.sinceMs > 23 * 3600_000)
    })

    it('follows no link when it deletes a cache', async () => {
      const old = await create('old')
      mkdirSync(join(folder, 'cache'))
      writeFileSync(join(folder, 'cache/file'), '')
      symlinkSync(folder, join(await rootfs.mount('old'), 'var'))
      await layers.keep(old, ['/var/cache'])
      assert.ok(existsSync(join(folder, 'cache/file')))
    })

    it('lets a crash loop push out only its own layers', async function () {
      if (fileSystem !== 'ext4') return this.skip()
      for (let at = 0; at < 52; at++) {
        const container = await create(`task${at}`, at === 0 ? 3600_000 : 1_000)
        writeFileSync(join(rootfs.view(container.id).upper, 'pid'), '1')
        await layers.keep(container, [])
      }
      assert.equal(host.listIds().length, 50)
      assert.ok(host.listIds().includes(layerSetIdOf('task0')))
    })
  })

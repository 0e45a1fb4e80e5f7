import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { cpSync, readdirSync, readFileSync, renameSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { loadImages, saveImages, type ImageJobDeps } from '#agent/data/backups/catalog/image-jobs.js'
import { snapshotFlags } from '#agent/data/backups/catalog/inventory.js'
import { catalogOpener } from '#agent/data/backups/catalog/restic-catalog.js'
import { chooseStackBackup } from '#model/backups/backup-choice.js'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { tarOf } from '#base/tar/writer.js'
import { ContentStore } from '#engine/image/content-store.js'
import { loadImages as loadArchive } from '#engine/image/image-load.js'
import { ImageStore } from '#engine/image/image-store.js'
import { removeUnusedImages } from '#engine/image/service-images.js'
import { addShippedImage } from '#engine/image/shipped-images.js'
import { OverlaySnapshotter } from '#engine/snapshot/overlay.js'
import { dayMs } from '#model/backups/retention.js'
import type { SavedImage, StackBackup } from '#model/backups/stack-backup.js'
import { shippedConfigOf } from '#model/images/shipped-image.js'
import { findNamedImage } from '#node/named-image.js'
import { digestOf } from '#sys/digest.js'
import { ManualClock } from '../support/clocks/manual-clock.js'
import { MemoryKeyValue } from '../support/cluster/memory-key-value.js'
import { s3Credentials } from '../support/data/backup-tools.js'
import { itIsACatalog, noonOf, sampleDescription } from '../support/data/catalog-contract.js'
import { CatalogHost } from '../support/data/catalog-host.js'
import { legacyArchive } from '../support/images/image-archive.js'

describe('the catalog in a repository of restic', function () {
  this.timeout(240_000)
  const call = { signal: new AbortController().signal }
  let template: CatalogHost
  let host: CatalogHost

  before(async () => {
    template = new CatalogHost()
    await template.open().ensureRepository()
  })
  after(() => template[Symbol.dispose]())
  beforeEach(() => {
    host = new CatalogHost()
    cpSync(template.place.repository, host.place.repository, { recursive: true })
  })
  afterEach(() => host[Symbol.dispose]())

  const listPacks = (): string[] =>
    readdirSync(join(host.place.repository, 'data'), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.includes('/'))
      .map((path) => join(host.place.repository, 'data', path))
  const measureMb = (): number => Math.round(listPacks().reduce((sum, path) => sum + statSync(path).size, 0) / 1e6)
  const saveStack = (day: number, ...snapshotIds: string[]): Promise<StackBackup> => {
    const group = { timeMs: noonOf(day), nodeId: 'n', nodeName: 'host1', sources: [], users: [] }
    return host
      .open()
      .saveStack(
        sampleDescription({ timeMs: noonOf(day), data: snapshotIds.map((snapshotId) => ({ ...group, snapshotId })) }),
      )
  }

  itIsACatalog((changed) => host.open(changed))

  it('names the file of a damaged snapshot, and works again without it', async () => {
    const path = join(host.place.repository, 'snapshots', 'a'.repeat(64))
    writeFileSync(path, '')
    await assert.rejects(host.open().list(), /the file snapshots\/a+\* in \S+ is damaged/)
    rmSync(path)
    assert.deepEqual((await host.open().list()).stacks, [])
  })

  it('lists again without loading the snapshots that it has seen, and misses no change', async () => {
    const list = async (): Promise<string[]> => (await host.open().list()).stacks.map(({ id }) => id)
    const first = await saveStack(0)
    await list()
    host.saveData(host.writeTree({ file: 'x' }), { clusterId: 'two' })
    assert.deepEqual(await list(), [first.id])
    const second = await saveStack(1)
    host.restic(['forget', host.listSnapshots('--tag', `skep-record=${first.id}`)[0]?.id ?? ''])
    host.beforeRestic('case "$*" in snapshots*--host*) exit 1 ;; esac')
    assert.deepEqual(await list(), [second.id])
    host.beforeRestic('')
    writeFileSync(join(host.place.repository, 'snapshots', 'a'.repeat(64)), '')
    await assert.rejects(list(), /is damaged/)
  })

  it('names a missing repository, a wrong password, and data that the repository lacks', async () => {
    await assert.rejects(host.open({ repository: join(host.folder, 'none') }).list(), /there is no repository at/)
    await assert.rejects(host.open({ credentials: 'RESTIC_PASSWORD=wrong' }).list(), {
      errorCode: 'repository-password',
    })
    await assert.rejects(saveStack(0, 'a'.repeat(64)), /lacks its snapshot aaaa/)
    assert.deepEqual(host.listSnapshots(), [])
  })

  it('looks only at the parts of a new record, and still notices each that is missing', async () => {
    const tree = host.writeTree({ 'data/file': 'x' })
    const [whole, forgotten, unmarked] = [host.saveData(tree), host.saveData(tree), host.saveData(tree)]
    await host.open().list()
    const [fresh, foreign] = [host.saveData(tree), host.saveData(tree, { clusterId: 'two' })]
    host.beforeRestic('case "$*" in snapshots*--host*) exit 1 ;; esac')
    await saveStack(0, whole, fresh)
    host.beforeRestic('')
    const run = host.listSnapshots(unmarked)[0]?.tags.find((tag) => tag.startsWith('run='))
    host.restic(['forget', forgotten, host.listSnapshots('--tag', `${run},skep-manifest`)[0]?.id ?? ''])
    for (const id of [unmarked, forgotten, foreign]) await assert.rejects(saveStack(1, whole, id), /lacks its snapshot/)
  })

  it("does not take one stack's description under the tags of another", async () => {
    await host.open().saveStack(sampleDescription({ stack: 'bank' }))
    const shop = await saveStack(1)
    const [ofBank, ofShop] = host.listSnapshots()
    const content = host.restic(['dump', must(ofBank, 'it was saved').id, '/record/content'])
    host.restic(
      ['backup', ...snapshotFlags('one', ofShop?.tags ?? []), 'record'],
      host.writeTree({ 'record/content': content }),
    )
    await assert.rejects(host.open().readStack(shop.id), /was changed after it was written/)
  })

  it("neither chooses a twin's backup, nor lets it push out the swarm's own", async () => {
    const [original, twin] = [host.open({ recoveredAtMs: 0 }), host.open({ recoveredAtMs: noonOf(-1) })]
    const own = await original.saveStack(sampleDescription())
    for (const day of [0.1, 1, 2, 3]) await twin.saveStack(sampleDescription({ timeMs: noonOf(day) }))
    await twin.checkAndExpire([])
    assert.deepEqual(chooseStackBackup(await original.list(), 'shop', '', noonOf(4)), own)
  })

  it('removes only the data of expired backups, and only once their records are gone', async () => {
    const small = host.writeTree({ 'data/file': 'x' })
    const expired = host.saveData(host.writeTree({ 'data/file': randomBytes(2e6) }))
    const reused = host.saveData(small)
    for (const other of [{ tag: 'volume=data' }, { clusterId: 'two' }, { day: 4 }]) host.saveData(small, other)
    await saveStack(0, expired, reused)
    for (const day of [0.1, 1, 2, 3]) await saveStack(day, reused)
    const { length } = host.listSnapshots()

    const marker = join(host.folder, 'once')
    host.beforeRestic(`[ $1 != forget ] || ! mkdir ${marker} || exit 0`)
    await host.open().checkAndExpire([])
    assert.equal(host.listSnapshots().length, length)

    host.beforeRestic('[ "$*" != prune ] || { echo no space left on device >&2; exit 1; }')
    await host.open().checkAndExpire([])
    const left = host.listSnapshots().map(({ id }) => id)
    assert.deepEqual([left.length, left.includes(expired), measureMb()], [length - 3, false, 0])
  })

  it('reads a full repository, says that it is full, and frees space with little room', async () => {
    const { repository } = host.place
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=3m', 'tmpfs', repository])
    using _mounted = { [Symbol.dispose]: () => void execFileSync('umount', [repository]) }
    cpSync(template.place.repository, repository, { recursive: true })
    const { id } = await saveStack(0, host.saveData(host.writeTree({ 'data/file': randomBytes(2e6) })))
    for (const day of [0.1, 1, 2, 3]) await saveStack(day)
    const filler = join(repository, 'filler')
    assert.throws(() => writeFileSync(filler, Buffer.alloc(3e6)), /ENOSPC/)
    assert.equal((await host.open().readStack(id)).stack, 'shop')
    await assert.rejects(saveStack(4), { kind: 'exhausted' })
    truncateSync(filler, statSync(filler).size - 30_000)
    await host.open().checkAndExpire([], { isFull: true })
    assert.deepEqual([(await host.open().list()).stacks.length, measureMb()], [4, 0])
  })

  it('gives up on a server that does not answer', async () => {
    const [clock, server] = [new ManualClock(), createServer()]
    using _server = { [Symbol.dispose]: () => server.close().closeAllConnections() }
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const repository = `s3:http://127.0.0.1:${(server.address() as AddressInfo).port}/bucket`
    const catalog = catalogOpener({ ...host.deps, clock })(
      { ...host.place, repository, credentials: s3Credentials },
      call.signal,
    )
    const failed = assert.rejects(catalog.list(), /does not answer: check its address/)
    await once(server, 'request')
    await Promise.all([once(server, 'request'), clock.advance(10_000)])
    await clock.advance(70_000)
    await failed
  })

  it('passes no check that was stopped, even if restic then ends with 0', async () => {
    const refusal = 'Load(<data/1>) returned error, retrying after 1s: Access Denied.'
    host.beforeRestic(`[ $1 != check ] || { trap 'exit 0' INT; echo '${refusal}' >&2; while sleep 0.1; do :; done; }`)
    await assert.rejects(host.open().checkAndExpire([]), /cannot check the repository: .*Access Denied/)
    assert.equal(host.deps.checks.get(host.place.repository)?.isSound, false)
  })

  it('removes nothing from a damaged repository', async () => {
    for (const day of [0, 0.1, 1, 2, 3]) await saveStack(day)
    const [pack, away] = [must(listPacks()[0], 'each backup writes a pack'), join(host.folder, 'away')]
    renameSync(pack, away)
    await assert.rejects(host.open().checkAndExpire([]), { errorCode: 'repository-damaged' })
    assert.equal(host.listSnapshots().length, 5)
    renameSync(away, pack)
    await host.open().checkAndExpire([])
    assert.equal(host.listSnapshots().length, 4)
  })

  it('stores lost data again with the first backup after a check', async () => {
    const files = { 'data/file': randomBytes(2e6) }
    await saveStack(0, host.saveData(host.writeTree(files)))
    for (const pack of listPacks()) if (statSync(pack).size > 1e6) rmSync(pack)
    await assert.rejects(host.open().checkAndExpire([]), { errorCode: 'repository-damaged' })
    await saveStack(1, host.saveData(host.writeTree(files)))
    host.restic(['check', '--read-data'])
  })

  for (const [loss, lose] of [
    ['missing', rmSync],
    ['cut short', (pack: string) => truncateSync(pack, 1000)],
  ] as const)
    it(`stores the data of a pack that is ${loss} again, without a check before`, async () => {
      const files = { 'data/file': randomBytes(2e6) }
      host.saveData(host.writeTree(files))
      assert.equal(await host.open().repairIndex(), false)
      for (const pack of listPacks()) if (statSync(pack).size > 1e6) lose(pack)
      host.beforeRestic('case "$*" in *index*) exit 1 ;; esac')
      await assert.rejects(host.open().repairIndex(), { errorCode: 'repository-damaged' })
      host.beforeRestic('')
      assert.equal(await host.open().repairIndex(), true)
      const id = host.saveData(host.writeTree(files))
      host.restic(['restore', id, '--verify', '--target', join(host.folder, 'restored')])
    })

  it('erases a backup from a repository that has no room to rewrite a pack', async () => {
    const { repository } = host.place
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'tmpfs', repository])
    using _mounted = { [Symbol.dispose]: () => void execFileSync('umount', [repository]) }
    cpSync(template.place.repository, repository, { recursive: true })
    const kept = randomBytes(0.7e6)
    const trees: Record<string, Buffer>[] = [
      { 'data/kept': kept, 'data/other': randomBytes(1e6) },
      { 'data/other': randomBytes(1.5e6) },
    ]
    const erased = trees.map((files) => host.saveData(host.writeTree(files)))
    await saveStack(0, host.saveData(host.writeTree({ 'data/kept': kept })))
    const filler = join(repository, 'filler')
    assert.throws(() => writeFileSync(filler, Buffer.alloc(3e6)), /ENOSPC/)
    truncateSync(filler, statSync(filler).size - 30_000)
    await host.open().eraseParts(erased)
    assert.equal(measureMb(), 1)
  })

  describe('with images', () => {
    const base = [{ name: 'base', content: randomBytes(2e6) }]

    async function openNode(name: string): Promise<ImageJobDeps> {
      const { ids, deps, folder } = host
      const db = new MemoryKeyValue()
      const snapshots = new OverlaySnapshotter(join(folder, name, 'overlay'), db, ids, nullLogger)
      const content = new ContentStore(join(folder, name, 'content'), ids)
      await snapshots.recover()
      await content.recover()
      return { ...deps, ids, images: new ImageStore(db, content, snapshots, deps.clock) }
    }

    async function addImage({ images }: ImageJobDeps, name: string, content: string): Promise<SavedImage> {
      const archive = legacyArchive({ names: [name], layers: [base, [{ name: 'app', content }]] })
      await loadArchive(images, Readable.from([tarOf(...archive)]), { quiet: true }, () => undefined, call.signal)
      return { id: images.find(name).id, name, platform: 'linux/amd64' }
    }

    it('stores each layer once, and loads images with their ids without taking a name', async () => {
      const [from, to] = [await openNode('from'), await openNode('to')]
      const files = tarOf({ name: 'content', content: 'shipped' })
      await addShippedImage(
        from.images,
        { stack: 'shop', digest: digestOf(files) },
        Readable.from([files]),
        call.signal,
      )
      const shipped = {
        id: digestOf(shippedConfigOf('shop', digestOf(files))),
        name: 'shipped.invalid/shop:files',
        platform: 'any',
      }
      const [web, api] = [await addImage(from, 'web:1', 'web'), await addImage(from, 'api:1', 'api')]
      const order = { ...host.place, stack: 'shop', images: [web, api, shipped] }
      for (let round = 0; round < 2; round++) await saveImages(from, 'one', order, call)
      assert.deepEqual([host.listSnapshots().length, measureMb()], [8, 2])
      assert.deepEqual((await host.open().list()).imageIds, [web.id, api.id, shipped.id])

      const newer = await addImage(to, 'web:1', 'newer')
      await loadImages(to, order, call)
      assert.deepEqual([to.images.find('web:1').id, to.images.find('api:1').id], [newer.id, api.id])
      for (const { id, name } of order.images)
        assert.equal(findNamedImage(to.images, `${name.split(':')[0]}@${id}`)?.isInRegistry, false)
      const cleanUp = async (untilMs: number): Promise<string[]> =>
        (
          await removeUnusedImages(to.images, {
            needed: [],
            hasContainer: () => false,
            untilMs,
            taggedBuildsUntilMs: untilMs,
          })
        ).ids
      assert.deepEqual(await cleanUp(Date.now() + dayMs / 2), [])
      assert.deepEqual(await cleanUp(Date.now() + 2 * dayMs), [web.id, api.id, shipped.id])
    })

    it('stores an image again whose data the repository has lost', async () => {
      const [from, to] = [await openNode('from'), await openNode('to')]
      const order = { ...host.place, stack: 'shop', images: [await addImage(from, 'web:1', 'web')] }
      await saveImages(from, 'one', order, call)
      for (const pack of listPacks()) if (statSync(pack).size > 1e6) rmSync(pack)
      host.restic(['rebuild-index'])
      assert.deepEqual(await host.open().listSoundImages(), [])
      await assert.rejects(loadImages(to, order, call), /cannot restore build/)
      const reading = { ...order, isTest: true, storesNothing: true }
      await assert.rejects(loadImages(to, reading, call), { kind: 'internal' })
      await loadImages(from, order, call)
      await assert.rejects(loadImages(from, { ...order, isTest: true }, call), /cannot restore build/)
      await saveImages(from, 'one', order, call)
      host.restic(['check'])
      assert.deepEqual(await host.open().listSoundImages(), [{ id: order.images[0]?.id }])
      await loadImages(from, { ...order, isTest: true }, call)
      await loadImages(to, reading, call)
      assert.deepEqual(to.images.list(), [])
      await loadImages(to, order, call)
      assert.equal(to.images.find('web:1').id, order.images[0]?.id)
    })

    it('does not call an image sound whose snapshot has gone since the listing', async () => {
      const from = await openNode('from')
      await saveImages(from, 'one', { ...host.place, images: [await addImage(from, 'web:1', 'web')] }, call)
      assert.equal((await host.open().listSoundImages()).length, 1)
      host.restic(['forget', host.listSnapshots()[0]?.id ?? ''])
      assert.deepEqual(await host.open().listSoundImages(), [])
    })

    it("gives a worker's image no tag, and no digest that it does not prove", async () => {
      const [from, to] = [await openNode('from'), await openNode('to')]
      const [web, other] = [await addImage(from, 'web:1', 'web'), await addImage(from, 'other:1', 'other')]
      const orderOf = (image: SavedImage) => ({ ...host.place, stack: 'shop', images: [{ ...image, service: 's' }] })
      const digestOfManifest = ({ id }: SavedImage): string => from.images.find(id).manifest.digest
      const [forged, proven] = [other, web].map((one) => orderOf({ ...web, digest: digestOfManifest(one) }))
      for (const order of [must(forged, 'order'), must(proven, 'order'), orderOf(other)])
        await saveImages(from, 'one', order, call)
      await assert.rejects(loadImages(to, must(forged, 'order'), call), /the index \S+ is damaged/)
      for (const order of [must(proven, 'order'), orderOf(other)]) await loadImages(to, order, call)
      const found = findNamedImage(to.images, `web:1@${digestOfManifest(web)}`)
      assert.deepEqual([found?.isInRegistry, found?.digest], [true, digestOfManifest(web)])
      const names = ['web:1', 'other:1', `web@${digestOfManifest(other)}`, other.id]
      assert.deepEqual(
        names.map((name) => to.images.lookUp(name)?.id),
        [undefined, undefined, undefined, other.id],
      )
    })

    it('counts no image whose backup broke off or whose layer is damaged, and loads none under a wrong id', async () => {
      const [from, to] = [await openNode('from'), await openNode('to')]
      const web = await addImage(from, 'web:1', 'web')
      const order = { ...host.place, stack: 'shop', images: [web] }
      host.beforeRestic('case "$*" in *--stdin*) exit 1 ;; esac')
      await assert.rejects(saveImages(from, 'one', order, call))
      host.beforeRestic('')
      const layer = from.images.content.path(from.images.find(web.id).layers[1]?.digest ?? '')
      const sound = readFileSync(layer)
      writeFileSync(layer, sound.subarray(1))
      await assert.rejects(saveImages(from, 'one', order, call), /web:1 is damaged on this node/)
      assert.deepEqual([(await host.open().list()).imageIds, await host.open().listSoundImages()], [[], []])
      await assert.rejects(loadImages(to, order, call), { kind: 'notFound' })

      writeFileSync(layer, sound)
      await saveImages(from, 'one', order, call)
      const id = digestOf('another image')
      host.restic(['tag', '--tag', `skep-image=${web.id}`, '--add', `skep-image=${id}`])
      await assert.rejects(loadImages(to, { ...order, images: [{ ...web, id }] }, call), /contains another image/)
      assert.deepEqual(to.images.list(), [])
    })
  })
})

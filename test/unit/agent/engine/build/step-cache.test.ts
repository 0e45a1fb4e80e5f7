import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { idSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import { addToManifests } from '#engine/build/attestations/attestations.js'
import { StepCache } from '#engine/build/cache/step-cache.js'
import { StepImages } from '#engine/build/cache/step-images.js'
import { buildKitComment, historyEntry, settingStep, type StepLine } from '#engine/build/cache/step-line.js'
import { ContentStore } from '#engine/image/content-store.js'
import { MediaType } from '#engine/image/descriptor.js'
import { digestOf } from '#sys/digest.js'
import { makeImage } from '#engine/image/image-make.js'
import type { ImageRecord } from '#engine/image/image-record.js'
import { ImageStore } from '#engine/image/image-store.js'
import { listImages } from '#engine/image/image-view.js'
import type { Snapshotter } from '#engine/snapshot/snapshotter.js'
import { Filters } from '#api/filters.js'
import { systemClock } from '#sys/system-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'

describe('the cache of steps', () => {
  const platform = { os: 'linux', architecture: 'amd64' }
  const never = new AbortController().signal
  const lines = [settingStep('ENV A=1'), settingStep('EXPOSE 80', 'EXPOSE [80/tcp]')]
  let folder: string
  let store: ImageStore

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-steps-'))
    const content = new ContentStore(join(folder, 'content'), idSource(seededRng(5)))
    await content.recover()
    // Steps that only change the configuration have no layers.
    store = new ImageStore(new MemoryKeyValue(), content, { has: () => false } as unknown as Snapshotter, systemClock)
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const make = (parent: ImageRecord | undefined, line: StepLine, buildKit: boolean): Promise<ImageRecord> =>
    makeImage(
      store,
      {
        ...(parent && { parent }),
        config: {},
        platform,
        names: [],
        step: historyEntry({ parent, line, buildKit, config: {}, author: undefined, platform }),
      },
      never,
    )

  for (const buildKit of [true, false])
    it(`finds the steps of the ${buildKit ? 'classic builder for BuildKit' : 'BuildKit builder for the classic one'}`, async () => {
      let parent: ImageRecord | undefined
      for (const line of lines) parent = await make(parent, line, !buildKit)
      const cache = new StepCache(store, undefined)
      let found: ImageRecord | undefined
      for (const line of lines) {
        const step = { parent: found, line, buildKit, config: {}, author: undefined, platform }
        found = await cache.find(step, never)
        assert.ok(found, line.classic)
        // The next build finds the same image.
        assert.equal((await cache.find(step, never))?.id, found.id)
      }
      const words = found?.config.history?.map(({ created_by: text }) => text)
      assert.deepEqual(words, buildKit ? ['ENV A=1', 'EXPOSE [80/tcp]'] : lines.map(({ classic }) => classic))
      const other = { parent: found, line: settingStep('USER 1'), buildKit, config: {}, author: undefined, platform }
      assert.equal(await cache.find(other, never), undefined)
    })

  it('finds no step of 0.1.0, whose keys left out inputs, nor one for another platform', async () => {
    const [line = settingStep('')] = lines
    const step = { parent: undefined, line, buildKit: true, config: {}, author: undefined, platform }
    const entries = [
      { created_by: line.classic },
      { created_by: line.words, comment: buildKitComment, 'skep.step': line.classic },
      historyEntry({ ...step, platform: { ...platform, variant: 'v3' } }),
    ]
    const images = []
    for (const entry of entries)
      images.push(await makeImage(store, { config: {}, platform, step: entry, names: [] }, never))
    for (const sources of [undefined, images])
      for (const buildKit of [true, false])
        assert.equal(await new StepCache(store, sources).find({ ...step, buildKit }, never), undefined)
  })

  it('believes the history of an image from elsewhere only if the build names it as a cache', async () => {
    const [line = settingStep('')] = lines
    const { id, config, manifest, layers, addedAtMs } = await make(undefined, line, true)
    await store.removeRecord(id)
    const pulled = { id, config, manifest, layers, addedAtMs }
    await store.add(pulled, [])
    // An image that only changes the configuration has the history of its parent.
    await makeImage(store, { parent: pulled, config: { User: 'a' }, platform, names: [] }, never)
    const step = { parent: undefined, line, buildKit: true, config: {}, author: undefined, platform }
    for (const buildKit of [true, false])
      assert.equal(await new StepCache(store, undefined).find({ ...step, buildKit }, never), undefined)
    assert.ok(await new StepCache(store, [pulled]).find(step, never))
  })

  it('leads to layers with the compression that is asked for', async () => {
    const data = Buffer.alloc(10_000)
    const layer = { mediaType: MediaType.ociLayer, digest: digestOf(data), size: data.length, diffId: digestOf(data) }
    await store.content.write(data)
    const image = await makeImage(
      store,
      { presentLayer: layer, config: {}, platform, step: { created_by: 'COPY' }, names: [] },
      never,
    )
    const nothing = { names: [], annotations: {}, indexAnnotations: {}, predicates: () => Promise.resolve([]) }
    try {
      await addToManifests(store, image.id, { ...nothing, compression: { type: 'zstd' } })
    } catch (thrown) {
      // Old releases of Node.js need a program for it.
      assert.match(String(thrown), /install the package zstd/)
      return
    }
    const [packed] = store.find(image.id).layers
    assert.equal(packed?.mediaType, MediaType.ociLayerZstd)
    assert.equal((await store.content.readAll(packed.digest, 10_000)).readUInt32LE(0), 0xfd2fb528)
    // Layers that are compressed already stay so, unless the client wants to convert them.
    for (const force of [false, true]) {
      await addToManifests(store, image.id, { ...nothing, compression: { type: 'gzip', level: 1, force } })
      const mediaType = force ? MediaType.ociLayerGzip : MediaType.ociLayerZstd
      assert.equal(store.find(image.id).layers[0]?.mediaType, mediaType)
    }
    assert.equal(store.find(image.id).layers[0]?.diffId, layer.diffId)
  })

  it('has the images that only builds need, which are not listed', async () => {
    const users = { usersOf: () => [] }
    const steps = new StepImages(store, new MemoryKeyValue(), users)
    store.cacheSteps = () => steps.ids()
    const [first = settingStep(''), second = settingStep('')] = lines
    const stage = await make(undefined, first, true)
    const result = await make(undefined, second, true)
    steps.markUsed([stage.id])
    steps.markUsed([], result.id)
    const list = (): string[] =>
      listImages(store, users, { all: true, filters: new Filters(), sharedSize: true }).map(({ Id = '' }) => Id)
    assert.deepEqual(list(), [result.id])
    // The classic builder lists all its images.
    const old = await make(undefined, first, false)
    steps.markUsed([old.id])
    assert.deepEqual(list().sort(), [result.id, old.id].sort())
  })
})

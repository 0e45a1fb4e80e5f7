import { strict as assert } from 'node:assert'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { addToManifests } from '#engine/build/attestations/attestations.js'
import { addInlineCache, cachedSteps } from '#engine/build/cache/cached-steps.js'
import { writeCache, type CacheOptions } from '#engine/build/cache/cache-export.js'
import { openBlobCache, openRegistryCache } from '#engine/build/cache/cache-import.js'
import { clampTimes } from '#engine/build/output/image-variant.js'
import { pruneParts } from '#engine/build/cache/cache-prune.js'
import { RemoteCaches, type RemoteCache } from '#engine/build/cache/remote-caches.js'
import { StepCache } from '#engine/build/cache/step-cache.js'
import { historyEntry, type Step } from '#engine/build/cache/step-line.js'
import { StepImages } from '#engine/build/cache/step-images.js'
import { digestOf } from '#sys/digest.js'
import { makeImage } from '#engine/image/image-make.js'
import type { ImageRecord } from '#engine/image/image-record.js'
import { topChain } from '#engine/image/image-store.js'
import { parseReference } from '#model/images/image-reference.js'
import { TarType } from '#base/tar/header.js'
import { Filters } from '#api/filters.js'
import { systemClock } from '#sys/system-clock.js'
import { FakeRegistry } from '../support/registries/fake-registry.js'
import { MemoryKeyValue } from '../support/cluster/memory-key-value.js'
import { RegistryHost } from '../support/registries/registry-host.js'
import { tarOf } from '#base/tar/writer.js'

const platform = { os: 'linux', architecture: 'amd64' }
const form: CacheOptions = { ociMediaTypes: true, imageManifest: true, uncompressed: false }
const never = new AbortController().signal

function stepOf(parent: ImageRecord | undefined, createdBy: string): Step {
  const line = { classic: createdBy, words: createdBy, inputs: {} }
  return { parent, line, buildKit: false, config: { Env: ['A=b'] }, author: undefined, platform }
}

/** The image of a step, with a file if it has content. */
function makeStep(
  host: RegistryHost,
  parent: ImageRecord | undefined,
  createdBy: string,
  content?: string,
): Promise<ImageRecord> {
  return makeImage(
    host.store,
    {
      ...(parent && { parent }),
      ...(content !== undefined && { layer: Readable.from([tarOf({ name: 'file', content })]) }),
      config: { Env: ['A=b'] },
      platform,
      step: historyEntry(stepOf(parent, createdBy)),
      names: [],
    },
    never,
  )
}

describe('caches of other builds', () => {
  let registry: FakeRegistry
  let builder: RegistryHost
  let other: RegistryHost
  /** The last step, made on the first host. */
  let built: ImageRecord

  beforeEach(async () => {
    registry = await FakeRegistry.start()
    builder = await RegistryHost.open(systemClock)
    other = await RegistryHost.open(systemClock)
    const base = await makeStep(builder, undefined, 'COPY base', 'base')
    built = await makeStep(builder, await makeStep(builder, base, 'RUN true'), 'RUN slow', 'made slowly')
  })
  afterEach(async () => {
    for (const one of [builder, other, registry]) await one[Symbol.asyncDispose]()
  })

  /** Builds the same steps on the other host, and returns the cached ones. */
  const rebuild = async (
    caches: readonly RemoteCache[],
    lines = ['COPY base', 'RUN true', 'RUN slow'],
  ): Promise<{ images: ImageRecord[]; warnings: string[] }> => {
    const warnings: string[] = []
    const remote = new RemoteCaches(other.store, caches, (text) => Promise.resolve(void warnings.push(text)))
    const cache = new StepCache(other.store, undefined, [], undefined, remote)
    const images: ImageRecord[] = []
    for (const createdBy of lines) {
      const found = await cache.find(stepOf(images.at(-1), createdBy), never)
      if (!found) break
      images.push(found)
    }
    return { images, warnings }
  }

  const forget = async (): Promise<void> => {
    for (const { id } of other.store.list()) await other.store.removeRecord(id)
    await other.store.collect()
  }

  const blobs = async (options = form): Promise<{ digest: string; all: Map<string, Buffer> }> => {
    const all = new Map<string, Buffer>()
    const write = async (data: AsyncIterable<Uint8Array>) => {
      const chunks: Uint8Array[] = []
      for await (const chunk of data) chunks.push(chunk)
      const content = Buffer.concat(chunks)
      all.set(digestOf(content), content)
      return { digest: digestOf(content), size: content.length }
    }
    const { digest } = await writeCache(builder.store, write, cachedSteps(builder.store, [built]), options)
    return { digest, all }
  }
  const open = (digest: string, all: ReadonlyMap<string, Buffer>): Promise<RemoteCache> =>
    openBlobCache(other.store, 'folder', digest, (wanted) => Readable.from([all.get(wanted) ?? Buffer.alloc(0)]))

  it('restore each step on another host', async () => {
    for (const options of [form, { ociMediaTypes: false, imageManifest: false, uncompressed: true }]) {
      const { digest, all } = await blobs(options)
      const { images, warnings } = await rebuild([await open(digest, all)])
      assert.deepEqual([warnings, images.at(-1)?.config.rootfs.diff_ids], [[], built.config.rootfs.diff_ids])
      assert.deepEqual(
        images.map(({ config }) => config.history?.at(-1)?.empty_layer ?? false),
        [false, true, false],
      )
      assert.equal((await rebuild([await open(digest, all)], ['COPY base', 'RUN other'])).images.length, 1)
    }
  })

  it('have the format of BuildKit', async () => {
    const { digest, all } = await blobs()
    const manifest = JSON.parse(String(all.get(digest))) as Record<string, { mediaType: string; digest: string }> & {
      layers: { mediaType: string; annotations: Record<string, string> }[]
    }
    assert.equal(manifest['config']?.mediaType, 'application/vnd.buildkit.cacheconfig.v0')
    assert.deepEqual(
      manifest.layers.map(({ mediaType, annotations }) => [mediaType, annotations['containerd.io/uncompressed']]),
      built.config.rootfs.diff_ids.map((diffId) => ['application/vnd.oci.image.layer.v1.tar+gzip', diffId]),
    )
    const config = JSON.parse(String(all.get(manifest['config'].digest))) as {
      layers: object[]
      records: { digest: string; layers: { layer: number }[] }[]
    }
    assert.deepEqual(
      [config.layers.map((one) => 'parent' in one && one.parent), config.records.map(({ layers }) => layers[0]?.layer)],
      [
        [-1, 0],
        [0, 0, 1],
      ],
    )
  })

  it('are not used further when they are damaged', async () => {
    const { digest, all } = await blobs()
    const cache = await open(digest, all)
    const [first, second] = built.layers.map(({ diffId }) => diffId)
    const manifest = JSON.parse(String(all.get(digest))) as {
      layers: { digest: string; annotations: Record<string, string> }[]
    }
    const [lower, upper] = manifest.layers
    const whole = all.get(upper?.digest ?? '') ?? Buffer.alloc(0)
    all.set(upper?.digest ?? '', whole.subarray(1))
    const cut = await rebuild([cache])
    assert.equal(cut.images.length, 2)
    assert.match(cut.warnings.join(), /the cache folder is not used any more: content is damaged/)
    // A layer with other files than its entry says.
    all.set(upper?.digest ?? '', whole)
    const swapped = {
      ...manifest,
      layers: [
        { ...lower, annotations: upper?.annotations },
        { ...upper, annotations: lower?.annotations },
      ],
    }
    assert.notEqual(first, second)
    const lie = Buffer.from(JSON.stringify(swapped))
    all.set(digestOf(lie), lie)
    await forget()
    const lied = await rebuild([await open(digestOf(lie), all)])
    assert.deepEqual([lied.images.length, lied.warnings.length], [0, 1])
    assert.match(lied.warnings.join(), /has other files than the cache says/)
    await assert.rejects(open(digestOf('none'), all), /is damaged/)
  })

  it('are read from registries, also from images that carry them', async () => {
    const { digest, all } = await blobs()
    const oci = 'application/vnd.oci.image.manifest.v1+json'
    const open = async (name: string): Promise<RemoteCache[]> => {
      const reference = parseReference(`${registry.host}/${name}`)
      const cache = await openRegistryCache(other.registries, reference, platform, {}, never)
      return cache ? [cache] : []
    }
    for (const data of all.values()) registry.putBlob(data)
    registry.putManifest('team/cache', 'latest', oci, JSON.parse(String(all.get(digest))) as object)
    assert.equal((await rebuild(await open('team/cache'))).images.length, 3)

    const image = await addInlineCache(builder.store, built, cachedSteps(builder.store, [built]))
    for (const one of [built, image]) {
      for (const blob of [one.id, ...one.layers.map((layer) => layer.digest)])
        registry.putBlob(await builder.store.content.readAll(blob, 1_000_000))
      const manifest = await builder.store.content.readAll(one.manifest.digest, 1_000_000)
      registry.putManifest('team/app', one === built ? 'plain' : 'inline', oci, JSON.parse(String(manifest)) as object)
    }
    assert.deepEqual(await open('team/app:plain'), [])
    await forget()
    assert.equal((await rebuild(await open('team/app:inline'))).images.length, 3)
  })
})

describe('the time of a result', () => {
  it('is the same for each build, also that of its files', async () => {
    const ids = new Set<string>()
    const epochMs = Date.parse('2001-01-01T00:00:00Z')
    for (const mtimeSeconds of [1_500_000_000, 1_600_000_000]) {
      await using host = await RegistryHost.open(systemClock)
      const base = await makeStep(host, undefined, 'COPY base', 'base')
      const layer = tarOf(
        { name: 'folder/', type: TarType.directory, mode: 0o755, mtimeSeconds },
        { name: 'folder/new', content: 'new', mtimeSeconds },
        { name: 'folder/old', content: 'old', mtimeSeconds: 7 },
      )
      const step = { parent: base, config: {}, platform, step: { created_by: 'RUN x' }, names: [] }
      const image = await makeImage(host.store, { ...step, layer: Readable.from([layer]), createdMs: epochMs }, never)
      const clamped = await clampTimes(host.store, image, 0, epochMs, never)
      ids.add(clamped.id)
      const { folder } = host.store.snapshots.layer(topChain(clamped) ?? '')
      assert.deepEqual(
        ['folder', 'folder/new', 'folder/old'].map((name) => statSync(join(folder, name)).mtimeMs),
        [epochMs, epochMs, 7000],
      )
      assert.deepEqual(
        clamped.config.history?.map(({ created }) => Date.parse(created ?? '')),
        [epochMs, epochMs],
      )
      // The layers of a base image stay as they are.
      assert.notDeepEqual(clamped.layers, image.layers)
      assert.deepEqual((await clampTimes(host.store, image, 2, epochMs, never)).layers, image.layers)
    }
    assert.equal(ids.size, 1)
  })
})

describe('attestations and annotations', () => {
  it('are attached like those of BuildKit', async () => {
    await using host = await RegistryHost.open(systemClock)
    const { store } = host
    const image = await makeStep(host, undefined, 'COPY base', 'base')
    const json = async (digest: string): Promise<Record<string, never>> =>
      JSON.parse(String(await store.content.readAll(digest, 1_000_000))) as Record<string, never>
    const additions = { names: ['team/app'], annotations: { who: 'me' }, indexAnnotations: { all: 'yes' } }
    const without = await addToManifests(store, image.id, { ...additions, predicates: () => Promise.resolve([]) })
    assert.equal(without, image.id)
    const digest = await addToManifests(store, image.id, {
      ...additions,
      predicates: () => Promise.resolve([{ type: 'https://example.test/v1', content: { a: 1 } }]),
    })
    await store.collect()
    const { manifests, annotations } = (await json(digest)) as {
      annotations?: object
      manifests?: { digest: string; platform: object; annotations?: Record<string, string> }[]
    }
    const [own, attestation] = manifests ?? []
    assert.deepEqual(annotations, { all: 'yes' })
    assert.deepEqual(attestation?.platform, { architecture: 'unknown', os: 'unknown' })
    assert.deepEqual(attestation?.annotations, {
      'vnd.docker.reference.digest': own?.digest,
      'vnd.docker.reference.type': 'attestation-manifest',
    })
    const manifest = (await json(own?.digest ?? '')) as { annotations?: object; layers?: { mediaType: string }[] }
    assert.deepEqual(manifest.annotations, { who: 'me' })
    // A push sends the layers as they are, so the digest in the statement stays right.
    assert.deepEqual(
      manifest.layers?.map(({ mediaType }) => mediaType),
      ['application/vnd.oci.image.layer.v1.tar+gzip'],
    )
    const statements = (await json(attestation?.digest ?? '')) as {
      layers?: { digest: string; mediaType: string; annotations: object }[]
    }
    const [statement] = statements.layers ?? []
    assert.deepEqual(
      [statement?.mediaType, statement?.annotations],
      ['application/vnd.in-toto+json', { 'in-toto.io/predicate-type': 'https://example.test/v1' }],
    )
    assert.deepEqual(await json(statement?.digest ?? ''), {
      _type: 'https://in-toto.io/Statement/v1',
      predicateType: 'https://example.test/v1',
      subject: [
        {
          name: 'pkg:docker/team/app@latest?platform=linux%2Famd64',
          digest: { sha256: own?.digest.replace('sha256:', '') },
        },
      ],
      predicate: { a: 1 },
    })
  })
})

describe('the images of build steps', () => {
  let host: RegistryHost
  let steps: StepImages
  beforeEach(async () => {
    host = await RegistryHost.open(systemClock)
    steps = new StepImages(host.store, new MemoryKeyValue(), { usersOf: () => [] })
  })
  afterEach(() => host[Symbol.asyncDispose]())

  const prune = async (all = false): Promise<string[]> => {
    const { ids } = await pruneParts(await steps.parts(), { matches: () => true, all }, () => Promise.resolve(0))
    await host.store.collect()
    return ids
  }

  it('go with the build cache, unless an image is based on them', async () => {
    const base = await makeStep(host, undefined, 'COPY base', 'base')
    const other = await makeStep(host, await makeStep(host, base, 'RUN a', 'a'), 'RUN b', 'b')
    const below = await makeStep(host, base, 'RUN c', 'c')
    const result = await makeStep(host, below, 'RUN d', 'd')
    const all = [base, other, below, result].flatMap(({ id, parent }) => [id, parent ?? id])
    steps.markUsed(all)
    steps.markUsed([], result.id)
    const shared = (await steps.parts()).filter(({ entry }) => entry.Shared).map(({ entry }) => entry.Description)
    assert.deepEqual(shared.sort(), ['COPY base', 'RUN c'])
    // Images do not share their layers with the build cache, which counts its own.
    host.store.cacheSteps = () => steps.ids()
    const [shown, ...more] = await host.images.list({
      all: false,
      filters: new Filters(),
      sharedSize: true,
      digests: false,
    })
    assert.deepEqual([shown?.Id, shown?.SharedSize, more.length], [result.id, 0, 1])

    using pin = host.store.pin([other.id])
    assert.deepEqual(await prune(), [])
    pin[Symbol.dispose]()
    // The last step is removed before those below it.
    assert.deepEqual(
      await prune(),
      [other.id, other.parent ?? ''].map((id) => id.slice(7, 32)),
    )
    assert.deepEqual(new Set(host.store.list().map(({ id }) => id)), new Set([base.id, below.id, result.id]))
    assert.equal(host.store.snapshots.has(topChain(other) ?? ''), false)

    assert.equal((await prune(true)).length, 2)
    await steps.forgetResults()
    assert.deepEqual(
      host.store.list().map(({ id, parent }) => [id, parent]),
      [[result.id, undefined]],
    )
    assert.equal(host.store.snapshots.has(topChain(result) ?? ''), true)
  })
})

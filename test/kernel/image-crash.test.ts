import { strict as assert } from 'node:assert'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { Readable } from 'node:stream'
import { StepImages } from '#engine/build/cache/step-images.js'
import { chainIds } from '#engine/image/descriptor.js'
import { digestOf } from '#sys/digest.js'
import { makeImage } from '#engine/image/image-make.js'
import type { ImageRecord } from '#engine/image/image-record.js'
import { topChain } from '#engine/image/image-store.js'
import { isLocalImage } from '#engine/image/local-image.js'
import { parseReference } from '#model/images/image-reference.js'
import { FileRecords } from '#engine/snapshot/file-records.js'
import type { Bucket } from '#base/key-value.js'
import { systemClock } from '#sys/system-clock.js'
import { FakeRegistry } from '../support/registries/fake-registry.js'
import { MemoryKeyValue } from '../support/cluster/memory-key-value.js'
import { RegistryHost } from '../support/registries/registry-host.js'
import { tarOf } from '#base/tar/writer.js'

const never = new AbortController().signal
const platform = { os: 'linux', architecture: 'amd64' }

/** A store that reports each change when it is durable. */
class WatchedKeyValue extends MemoryKeyValue {
  changed: () => void = () => undefined

  override bucket<T>(name: string): Bucket<T> {
    const bucket = super.bucket<T>(name)
    const told = async (change: Promise<void>): Promise<void> => {
      await change
      this.changed()
    }
    return {
      ...bucket,
      put: (key, value) => told(bucket.put(key, value)),
      delete: (key) => told(bucket.delete(key)),
    }
  }

  copy(): MemoryKeyValue {
    const copy = new MemoryKeyValue()
    for (const name of ['layers', 'writable-layers', 'images', 'image-names', 'image-indexes', 'build-steps'])
      for (const { key, value } of this.bucket(name).list()) void copy.bucket(name).put(key, value)
    return copy
  }
}

/**
 * A host whose disk has only what was made durable. Each state in which a crash could leave it is kept, and `recovered`
 * opens them all.
 */
class CrashingHost implements AsyncDisposable {
  readonly states: { disk: string; kv: MemoryKeyValue }[] = []
  syncs = 0
  private disk: string

  private constructor(
    readonly host: RegistryHost,
    readonly kv: WatchedKeyValue,
    private readonly folder: string,
  ) {
    this.disk = join(folder, '0')
    cpSync(host.root, this.disk, { recursive: true })
    kv.changed = () => this.states.push({ disk: this.disk, kv: kv.copy() })
  }

  static async open(): Promise<CrashingHost> {
    const kv = new WatchedKeyValue()
    const opened: { host?: CrashingHost } = {}
    const synced = (folder: string, files?: readonly string[]): Promise<void> =>
      Promise.resolve(opened.host?.synced(folder, files))
    FileRecords.of(kv, { fileSystem: synced, files: synced })
    const host = await RegistryHost.open(systemClock, { kv })
    opened.host = new CrashingHost(host, kv, mkdtempSync('/tmp/skep-crash-'))
    return opened.host
  }

  private synced(_folder: string, files: readonly string[] | undefined): void {
    const next = join(this.folder, String(++this.syncs))
    cpSync(files ? this.disk : this.host.root, next, { recursive: true, verbatimSymlinks: true })
    for (const file of files ?? []) {
      const target = join(next, relative(this.host.root, file))
      mkdirSync(join(target, '..'), { recursive: true })
      if (existsSync(file)) cpSync(file, target)
    }
    this.disk = next
  }

  /** The number of images after each possible crash. All of them are whole. */
  async recovered(): Promise<number[]> {
    const counts: number[] = []
    for (const [n, { disk, kv }] of this.states.entries()) {
      const root = join(this.folder, `crash-${n}`)
      cpSync(disk, root, { recursive: true, verbatimSymlinks: true })
      await using host = await RegistryHost.open(systemClock, { root, kv })
      const { store } = host
      await store.collect()
      for (const image of store.list()) assertWhole(host, image)
      for (const { chainId } of host.snapshots.writables())
        assert.ok(chainId === undefined || store.snapshots.has(chainId))
      for (const { key } of kv.bucket('build-steps').list()) assert.ok(store.byId(key), 'a step without its image')
      for (const { value } of kv.bucket<string>('image-names').list())
        assert.ok(store.byId(value) ?? store.indexes.get(value), 'a name without its image')
      for (const digest of store.content.digests())
        assert.equal(digestOf(readFileSync(store.content.path(digest))), digest)
      counts.push(store.list().length)
    }
    return counts
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.host[Symbol.asyncDispose]()
    rmSync(this.folder, { recursive: true, force: true })
  }
}

function assertWhole({ store }: RegistryHost, image: ImageRecord): void {
  for (const { digest } of [{ digest: image.id }, image.manifest, ...image.layers]) assert.ok(store.content.has(digest))
  for (const [n, chainId] of chainIds(image.config.rootfs.diff_ids).entries())
    assert.equal(readFileSync(join(store.snapshots.layer(chainId).folder, 'file'), 'utf8'), `content ${n}`)
}

const makeStep = (host: RegistryHost, parent: ImageRecord | undefined, n: number): Promise<ImageRecord> =>
  makeImage(
    host.store,
    {
      ...(parent && { parent }),
      layer: Readable.from([tarOf({ name: 'file', content: `content ${n}` })]),
      config: {},
      platform,
      step: { created_by: `RUN ${n}` },
      names: [],
      saveLater: true,
    },
    never,
  )

describe('images after a crash of the host', () => {
  let crashing: CrashingHost
  beforeEach(async () => {
    crashing = await CrashingHost.open()
  })
  afterEach(() => crashing[Symbol.asyncDispose]())

  it('are whole or gone, whenever it was during a build, which waits for the disk once', async () => {
    const { host, kv } = crashing
    const steps = new StepImages(host.store, kv, { usersOf: () => [] })
    let image: ImageRecord | undefined
    for (let n = 0; n < 3; n++) {
      image = await makeStep(host, image, n)
      steps.markUsed([image.id])
    }
    assert.deepEqual([crashing.states.length, crashing.syncs], [0, 0])
    await host.store.setName(parseReference('app:1'), image?.id ?? '')
    assert.equal(crashing.syncs, 1)
    const counts = await crashing.recovered()
    assert.equal(counts.at(-1), 3)
  })

  it('are there for a container of a step that is not finished', async () => {
    const { host } = crashing
    const image = await makeStep(host, undefined, 0)
    await host.snapshots.prepare('temporary', topChain(image), { temporary: true })
    assert.equal(crashing.states.length, 0)
    await host.snapshots.prepare('container', topChain(image))
    assert.ok((await crashing.recovered()).length > 1)
    assert.deepEqual([crashing.syncs, crashing.states.at(-1)?.kv.bucket('writable-layers').list().length], [1, 1])
    await host.snapshots.keep('temporary')
    assert.equal(crashing.states.at(-1)?.kv.bucket('writable-layers').list().length, 2)
  })

  it('never pass for a local build while they are pulled', async () => {
    await using registry = await FakeRegistry.start()
    registry.addImage('app', 'v1', { layers: [[{ name: 'file', content: 'content 0' }]] })
    const name = `${registry.host}/app:v1`
    const answers = new Set<boolean>()
    crashing.kv.changed = () => answers.add(isLocalImage(crashing.host.store, name))
    await crashing.host.pull(name)
    assert.deepEqual([...answers], [false])
  })

  it('are whole or gone, whenever it was during a pull, which waits for the disk once', async () => {
    await using registry = await FakeRegistry.start()
    registry.addImage('app', 'v1', { layers: [0, 1, 2].map((n) => [{ name: 'file', content: `content ${n}` }]) })
    await crashing.host.pull(`${registry.host}/app:v1`)
    const counts = await crashing.recovered()
    assert.deepEqual([crashing.syncs, counts.at(-1)], [1, 1])
  })
})

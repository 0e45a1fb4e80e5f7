import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { strict as assert } from 'node:assert'
import { ContentStore } from '#engine/image/content-store.js'
import { ImageGate } from '#engine/image/image-gate.js'
import type { ImageEvent } from '#engine/image/image-record.js'
import { ImageStore } from '#engine/image/image-store.js'
import { Images } from '#engine/image/images.js'
import type { ProgressMessage } from '#engine/image/progress.js'
import { parseReference } from '#model/images/image-reference.js'
import { insecureByDefault } from '#registry/endpoints.js'
import { LayerMemory } from '#engine/image/registry/layer-memory.js'
import { Registries, type PullOptions, type RegistriesOptions } from '#engine/image/registry/registries.js'
import { ImageSignatures } from '#engine/image/trust/image-signatures.js'
import { ImageTrust } from '#engine/image/trust/image-trust.js'
import { ImageScans } from '#engine/scan/image-scans.js'
import { scanThreadOptions, type ScanWork } from '#engine/scan/thread.js'
import type { Severity } from '#model/engine-api/image-scan.js'
import { mount, mountsBelow, unmountAll } from '#engine/kernel/mount.js'
import { OverlaySnapshotter } from '#engine/snapshot/overlay.js'
import type { Clock } from '#base/clock.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { MemoryKeyValue } from '../cluster/memory-key-value.js'
import { threadScriptOf } from '../typescript-loader.js'

const scanProgram = new URL('../../../agent/engine/scan/program.ts', import.meta.url).href
const scanLoader = threadScriptOf(scanProgram)
const startScan = (work: ScanWork): Worker =>
  new Worker(scanLoader, { ...scanThreadOptions(scanProgram, work), eval: true })

type RegistryHostOptions = Partial<RegistriesOptions> & {
  trust?: ImageTrust
  /** Settings of image scans. */
  scan?: { database?: string; limit?: Severity; allowUnchecked?: boolean; environment?: NodeJS.ProcessEnv }
}

/** The images and registries of one host in their own directory. Everything but the database is real. */
export class RegistryHost implements AsyncDisposable {
  readonly images: Images
  readonly gate: ImageGate
  readonly scans: ImageScans
  readonly events: ImageEvent[] = []
  readonly registries: Registries
  readonly signatures: ImageSignatures

  private constructor(
    readonly root: string,
    readonly store: ImageStore,
    readonly snapshots: OverlaySnapshotter,
    kv: MemoryKeyValue,
    clock: Clock,
    { trust, scan = {}, ...options }: RegistryHostOptions,
  ) {
    this.scans = new ImageScans({
      store,
      ids: idSource(seededRng(2)),
      clock,
      bucket: kv.bucket('image-scans'),
      folder: join(root, 'vulnerabilities'),
      start: startScan,
      ...scan,
    })
    this.images = new Images(store, { usersOf: () => [] })
    store.onEvent((event) => this.events.push(event))
    this.registries = new Registries(
      {
        store,
        memory: new LayerMemory(kv.bucket('registry-layers')),
        allowedPulls: kv.bucket('allowed-pulls'),
        clock,
        rng: seededRng(7),
        ...(trust && { trust }),
      },
      {
        mirrors: [],
        insecure: insecureByDefault,
        certificates: [join(root, 'certs.d')],
        downloadsAtOnce: 3,
        uploadsAtOnce: 5,
        downloadAttemptsMax: 5,
        userAgent: 'skep/test',
        ...options,
      },
    )
    const signing = trust ?? new ImageTrust({ bucket: kv.bucket('image-proofs'), clock })
    this.gate = new ImageGate({ store, trust: signing, scans: this.scans, hasLimit: scan.limit !== undefined })
    this.signatures = new ImageSignatures(this.registries, signing)
  }

  /** With `diskBytes`, the directory is a file system of that size. `root` and `kv` come from an earlier host. */
  static async open(
    clock: Clock,
    options: RegistryHostOptions & { diskBytes?: number; root?: string; kv?: MemoryKeyValue } = {},
  ): Promise<RegistryHost> {
    const { root = mkdtempSync('/tmp/skep-registry-'), kv = new MemoryKeyValue() } = options
    if (options.diskBytes !== undefined)
      mount({ source: 'tmpfs', target: root, type: 'tmpfs', data: `size=${options.diskBytes}` })
    const ids = idSource(seededRng(1))
    const snapshots = new OverlaySnapshotter(join(root, 'overlay'), kv, ids, nullLogger)
    await snapshots.recover()
    const content = new ContentStore(join(root, 'content'), ids)
    await content.recover()
    return new RegistryHost(root, new ImageStore(kv, content, snapshots, clock), snapshots, kv, clock, options)
  }

  /** Returns the lines of progress. */
  async pull(
    name: string,
    options: PullOptions = {},
    signal: AbortSignal = new AbortController().signal,
  ): Promise<ProgressMessage[]> {
    const lines: ProgressMessage[] = []
    await this.registries.pull(parseReference(name), options, (message) => lines.push(message), signal)
    return lines
  }

  /** Checks that nothing of a failed operation was kept. */
  assertEmpty(): void {
    assert.deepEqual(readdirSync(join(this.root, 'overlay')), ['empty'])
    assert.deepEqual(readdirSync(join(this.root, 'content/blobs/sha256')), [])
    assert.deepEqual(readdirSync(join(this.root, 'content/ingest')), [])
    assert.deepEqual(this.store.list(), [])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.registries[Symbol.dispose]()
    for (const { target } of mountsBelow(this.root)) unmountAll(target)
    await Promise.resolve(rmSync(this.root, { recursive: true, force: true }))
  }
}

import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { must } from '#base/assert.js'
import { invalid } from '#base/errors.js'
import { isDigest, type Descriptor, type Digest } from '#engine/image/descriptor.js'
import type { Ingested } from '#engine/image/content-store.js'
import { documentBytesMax, type Manifest } from '#engine/image/manifest.js'
import { ensureBlob, noProgress, type ArrivalDeps, type BlobProgress } from '#engine/image/registry/arrival.js'
import { readDocument, type Fetched } from '#engine/image/registry/manifests.js'
import type { PullSource } from '#engine/image/registry/pull-source.js'
import type { SignatureDocument } from '#engine/image/trust/signatures.js'
import { BlobFetcher, type BlobFetcherDeps, type BlobToFetch } from './blob-fetcher.js'
import type { ParentDocument } from './blob-request.js'
import { childrenOf } from './blob-server.js'
import { briskPace, downloadFromPeer } from './peer-download.js'
import { decodeSignatures, signaturesBytesMax, type SavedSignatures } from './saved-signatures.js'

interface SwarmSourceDeps extends BlobFetcherDeps {
  arrivals: ArrivalDeps
  signatures: SavedSignatures
}

/** The registry in an image's name. */
export interface ImageRegistry {
  hasMirrors: boolean
  /** Runs `work` for the first address of the registry that succeeds. */
  use<T>(signal: AbortSignal, work: (source: PullSource) => Promise<T>): Promise<T>
}

/** A request between nodes may have 64 KiB, and Base64 adds a third. */
const inlineBytesMax = 40 * 1024

/**
 * The source of one pull for a task: other nodes, and the registry for what they lack. Manifests go into the content
 * store at once, so that other nodes can get them while the layers still arrive. Dispose of it after the pull.
 */
export class SwarmSource implements PullSource, Disposable {
  /** What the registry has named for a tag. */
  tagged: Digest | undefined
  private readonly fetcher: BlobFetcher
  /** By digest: the documents that lead to it, from the top down. */
  private readonly parents = new Map<Digest, Fetched[]>()
  private readonly pins: Disposable[] = []

  /** `image` is as the task names it, or an id. */
  constructor(
    private readonly deps: SwarmSourceDeps,
    readonly image: string,
    private readonly registry?: ImageRegistry,
  ) {
    this.fetcher = new BlobFetcher(deps)
  }

  get isOrigin(): boolean {
    return this.registry?.hasMirrors === false
  }

  async fetchManifest(tagOrDigest: string, signal: AbortSignal): Promise<Fetched> {
    const fetched = await (isDigest(tagOrDigest)
      ? this.fetchByDigest(tagOrDigest, signal)
      : this.fetchByTag(tagOrDigest, signal))
    const path = [...(this.parents.get(fetched.descriptor.digest) ?? []), fetched]
    try {
      for (const { digest } of childrenOf(fetched.document)) this.parents.set(digest, path)
    } catch {
      // The pull says what is wrong with the document.
    }
    return fetched
  }

  async fetchConfig({ config }: Manifest, signal: AbortSignal): Promise<Buffer> {
    const { digest, size } = config
    if (size > documentBytesMax)
      throw invalid(`the configuration ${digest} has ${size} bytes, more than the ${documentBytesMax} that are read`)
    return await this.readSmallBlob(digest, () => this.ingestBlob(config, noProgress, signal), signal)
  }

  ingestBlob(blob: Descriptor, line: BlobProgress, signal: AbortSignal): Promise<Ingested> {
    const { registry } = this
    const { digest, size: bytesMax } = blob
    const manifest = this.parents.get(digest)?.at(-1)?.descriptor.digest ?? digest
    const fromRegistry: BlobToFetch['fromRegistry'] =
      registry && ((counted, until) => registry.use(until, (source) => source.ingestBlob(blob, counted, until)))
    return this.fetcher.fetch({ ...this.requestFor(digest), manifest, bytesMax, line, fromRegistry }, signal)
  }

  /** The registry comes first, because a signature that was deleted there must not count any more. */
  async fetchSignatures(digests: readonly Digest[], signal: AbortSignal): Promise<SignatureDocument[]> {
    if (!this.registry) return []
    let documents: SignatureDocument[] | undefined
    try {
      documents = await this.registry.use(signal, (source) => source.fetchSignatures(digests, signal))
    } catch (thrown) {
      signal.throwIfAborted()
      const own = this.deps.signatures.getEncoded(digests)
      documents = own === undefined ? await this.fetchSignaturesFromPeers(digests, signal) : decodeSignatures(own)
      if (!documents) throw thrown
      this.deps.log.info('the registry gives no signatures: using saved ones', { image: this.image, err: thrown })
    }
    await this.deps.signatures.save(digests, documents)
    return documents
  }

  [Symbol.dispose](): void {
    for (const pin of this.pins.splice(0)) pin[Symbol.dispose]()
  }

  private async fetchByTag(tag: string, signal: AbortSignal): Promise<Fetched> {
    const registry = must(this.registry, 'only images of registries are pulled by tag')
    const fetched = await registry.use(signal, (source) => source.fetchManifest(tag, signal))
    this.tagged = fetched.descriptor.digest
    this.pins.push(this.deps.arrivals.store.pin([this.tagged]))
    await this.deps.content.write(fetched.data)
    return fetched
  }

  private async fetchByDigest(digest: Digest, signal: AbortSignal): Promise<Fetched> {
    const { registry } = this
    const fromRegistry: BlobToFetch['fromRegistry'] =
      registry &&
      (async (_line, until) => {
        const { data } = await registry.use(until, (source) => source.fetchManifest(digest, until))
        return this.deps.content.ingest(Readable.from([data]))
      })
    const blob = { ...this.requestFor(digest), manifest: digest, bytesMax: documentBytesMax, line: noProgress }
    const ingest = () => this.fetcher.fetch({ ...blob, fromRegistry }, signal)
    return readDocument(await this.readSmallBlob(digest, ingest, signal), digest)
  }

  private async readSmallBlob(digest: Digest, ingest: () => Promise<Ingested>, signal: AbortSignal): Promise<Buffer> {
    const { arrivals, content } = this.deps
    this.pins.push(arrivals.store.pin([digest]))
    await ensureBlob(arrivals, digest, ingest, noProgress, signal)
    return content.readAll(digest, documentBytesMax)
  }

  /** Undefined if no node has saved what the registry had. */
  private async fetchSignaturesFromPeers(
    [digest = '']: readonly Digest[],
    signal: AbortSignal,
  ): Promise<SignatureDocument[] | undefined> {
    const request = { ...this.requestFor(digest), signatures: true as const }
    let found: SignatureDocument[] | undefined
    for await (const nodeId of this.fetcher.holdersOf({ image: this.image, digest, manifest: digest }, signal)) {
      try {
        const download = { nodeId, request, bytesMax: signaturesBytesMax, pace: briskPace }
        found = decodeSignatures((await buffer(downloadFromPeer(this.deps, download, signal))).toString())
        if (found.length > 0) break
      } catch {
        signal.throwIfAborted()
      }
    }
    return found
  }

  private requestFor(digest: Digest): { image: string; digest: Digest; parents: ParentDocument[] } {
    const path = this.parents.get(digest) ?? []
    const isInline = !isDigest(this.image) && path.reduce((sum, { data }) => sum + data.length, 0) <= inlineBytesMax
    const parents = path.map(({ descriptor, data }) => ({
      digest: descriptor.digest,
      ...(isInline && { data: data.toString('base64') }),
    }))
    return { image: this.image, digest, parents }
  }
}

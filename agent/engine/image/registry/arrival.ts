import { unlessAborted } from '#base/abort.js'
import type { Semaphore } from '#base/semaphore.js'
import type { Ingested } from '../content-store.js'
import type { Descriptor, Digest } from '../descriptor.js'
import type { ImageStore } from '../image-store.js'
import { downloadBlob } from './blob-download.js'
import type { RegistryClient } from '#registry/client.js'
import { ContentMismatchError } from '#registry/errors.js'
import type { LayerProgress } from './progress-text.js'

/** The dependencies of a download of blobs. */
export interface ArrivalDeps {
  store: ImageStore
  downloads: Semaphore
  attemptsMax: number
  /** The current downloads of all pulls. */
  arriving: Map<Digest, Promise<void>>
}

export type BlobProgress = Pick<LayerProgress, 'at' | 'reportStatus'>

/** For blobs that users do not see. */
export const noProgress: BlobProgress = { at: () => undefined, reportStatus: () => undefined }

/**
 * Downloads the archive of one layer and checks its digest. Throws like `RegistryClient.ask`, and
 * `ContentMismatchError`.
 */
export function downloadLayer(
  deps: ArrivalDeps,
  client: RegistryClient,
  repository: string,
  layer: Descriptor,
  line: BlobProgress,
  signal: AbortSignal,
): Promise<void> {
  const ingest = () => ingestFromRegistry(deps, client, repository, layer, line, signal)
  return ensureBlob(deps, layer.digest, ingest, line, signal)
}

/** Stores the blob that `ingest` receives and checks, unless it is here or another pull is downloading it. */
export async function ensureBlob(
  deps: ArrivalDeps,
  digest: Digest,
  ingest: () => Promise<Ingested>,
  line: BlobProgress,
  signal: AbortSignal,
): Promise<void> {
  const { store, arriving } = deps
  // Another pull already downloads it: wait, and download it here only if that fails.
  for (let other = arriving.get(digest); other; other = arriving.get(digest)) {
    line.reportStatus('Waiting')
    await waitUntilSettled(other, signal)
  }
  if (store.content.has(digest)) return line.reportStatus('Download complete')
  if (deps.downloads.full) line.reportStatus('Waiting')
  const arrival = receive(deps, ingest, line, signal)
  arriving.set(digest, arrival)
  try {
    await arrival
  } finally {
    arriving.delete(digest)
  }
}

async function receive(
  deps: ArrivalDeps,
  ingest: () => Promise<Ingested>,
  line: BlobProgress,
  signal: AbortSignal,
): Promise<void> {
  const ingested = await deps.downloads.run(ingest, signal)
  // The next download may start while this one is being made durable.
  line.reportStatus('Verifying Checksum')
  try {
    await ingested.commit()
  } catch (thrown) {
    await ingested.discard()
    throw thrown
  }
  line.reportStatus('Download complete')
}

/** Receives a blob and checks its digest. Throws like `downloadLayer`. */
export async function ingestFromRegistry(
  deps: ArrivalDeps,
  client: RegistryClient,
  repository: string,
  { digest, size }: Descriptor,
  line: BlobProgress,
  signal: AbortSignal,
): Promise<Ingested> {
  const reportRetry = (delayMs: number): void =>
    line.reportStatus(`Retrying in ${Math.max(1, Math.round(delayMs / 1000))} second${delayMs >= 1500 ? 's' : ''}`)
  const blob = downloadBlob(
    client,
    { repository, digest, size, attemptsMax: deps.attemptsMax, retrying: reportRetry },
    signal,
  )
  const ingested = await deps.store.content.ingest(
    countBytes(blob, (bytes) => line.at('Downloading', bytes)),
    { bytesMax: size },
  )
  if (ingested.digest === digest) return ingested
  await ingested.discard()
  throw new ContentMismatchError(
    `filesystem layer verification failed for digest ${digest}: ${client.endpoint.origin} gave content with digest ${ingested.digest}`,
  )
}

/** Waits until another pull's work ends, whether it succeeds or not. */
async function waitUntilSettled(work: Promise<unknown>, signal: AbortSignal): Promise<void> {
  await unlessAborted(Promise.allSettled([work]), signal)
}

export async function* countBytes(
  source: AsyncIterable<Uint8Array>,
  onProgress: (bytes: number) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  let bytes = 0
  for await (const chunk of source) {
    bytes += chunk.length
    onProgress(bytes)
    yield chunk
  }
}

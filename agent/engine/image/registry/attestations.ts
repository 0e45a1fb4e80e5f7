import type { Descriptor, Digest } from '../descriptor.js'
import { isObject, parseManifest } from '../manifest.js'
import { ensureBlob, noProgress, type ArrivalDeps } from './arrival.js'
import type { PullSource } from './pull-source.js'

/** BuildKit writes one manifest for each image, with a statement for each kind. */
const attestationsMax = 4
const statementsMax = 32
const statementBytesMax = 64 * 1024 * 1024

/** A manifest that describes an image of the same index, with its blobs. */
export interface Attestation {
  descriptor: Descriptor
  blobs: Descriptor[]
}

/**
 * Downloads the attestations of an image, such as its provenance. The image can be used without them, so one that is
 * missing, damaged or too large is left out. `hold` is called before the blobs arrive, so that they are kept.
 */
export async function pullAttestations(
  deps: ArrivalDeps,
  source: PullSource,
  manifests: readonly Descriptor[],
  hold: (digests: readonly Digest[]) => void,
  signal: AbortSignal,
): Promise<Attestation[]> {
  const found = await Promise.all(
    manifests.slice(0, attestationsMax).map(async (descriptor) => {
      try {
        return await pullAttestation(deps, source, descriptor, hold, signal)
      } catch {
        signal.throwIfAborted()
        return undefined
      }
    }),
  )
  return found.flatMap((one) => one ?? [])
}

async function pullAttestation(
  deps: ArrivalDeps,
  source: PullSource,
  descriptor: Descriptor,
  hold: (digests: readonly Digest[]) => void,
  signal: AbortSignal,
): Promise<Attestation | undefined> {
  const { document, data } = await source.fetchManifest(descriptor.digest, signal)
  if (!isObject(document['config'])) return undefined
  const { config, layers } = parseManifest(document, `the attestation ${descriptor.digest}`)
  const blobs = [config, ...layers]
  if (blobs.length > statementsMax || blobs.some(({ size }) => size > statementBytesMax)) return undefined
  hold([descriptor.digest, ...blobs.map(({ digest }) => digest)])
  await Promise.all(
    blobs.map((blob) =>
      ensureBlob(deps, blob.digest, () => source.ingestBlob(blob, noProgress, signal), noProgress, signal),
    ),
  )
  await deps.store.content.write(data)
  return { descriptor, blobs }
}

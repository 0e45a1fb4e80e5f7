import { boundedMessageOf } from '#base/bounded-text.js'
import type { ImagePuller } from '#agent/executor/task-engine.js'
import { TimeLimit, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { ImageGate } from '#engine/image/image-gate.js'
import type { Registries } from '#engine/image/registry/registries.js'
import type { DigestComparison, ImageQuery, TagReading } from '#model/images/followed-image.js'
import { parseReference } from '#model/images/image-reference.js'
import { answerWaitMaxMs } from '#model/questions/question.js'
import { RegistryError } from '#registry/errors.js'
import type { MoveImages } from './move-images.js'
import { taskCredentials } from './task-puller.js'

/* A node's part in following images. */

const readLimitMs = 20_000

/** Asks with the service's login alone, as a task's pull does. */
export function readTag(
  { registries, clock }: { registries: Pick<Registries, 'digestOf'>; clock: Clock },
  { image, registryAuth }: ImageQuery,
): Promise<TagReading> {
  return askRegistry(clock, (signal) =>
    registries.digestOf(parseReference(image), taskCredentials(registryAuth, image), signal),
  )
}

export function findKnownDigest(
  { registries, clock }: { registries: Pick<Registries, 'hasSameImages'>; clock: Clock },
  { image, registryAuth, known, architectures }: DigestComparison,
): Promise<TagReading> {
  return askRegistry(clock, async (signal) => {
    const [reference, credentials] = [parseReference(image), taskCredentials(registryAuth, image)]
    for (const digest of known)
      if (await registries.hasSameImages(reference, digest, architectures, credentials, signal)) return digest
    return reference.digest ?? ''
  })
}

async function askRegistry(clock: Clock, read: (signal: AbortSignal) => Promise<string>): Promise<TagReading> {
  using limit = new TimeLimit(clock, readLimitMs, () => unavailable(`it has not answered for ${readLimitMs / 1000} s`))
  try {
    return { digest: await read(limit.signal), error: '' }
  } catch (thrown) {
    const refusal = thrown instanceof Error && thrown.cause instanceof RegistryError ? thrown.cause : undefined
    const retryAfterMs = refusal?.retryAfterMs ?? (refusal?.status === 429 ? 0 : undefined)
    return { digest: '', error: boundedMessageOf(thrown), retryAfterMs }
  }
}

interface AdmissionDeps {
  moveImages: Pick<MoveImages, 'fetch'>
  puller: ImagePuller
  gate: Pick<ImageGate, 'lacksProof' | 'admitForRun'>
}

/** Gets the image, and throws unless this host's policies for signatures and vulnerabilities let it run. */
export async function admitImage(
  { moveImages, puller, gate }: AdmissionDeps,
  { image, registryAuth, limit }: ImageQuery & { limit?: string | undefined },
): Promise<void> {
  await moveImages.fetch({ image, pullPolicy: '', ...(registryAuth !== undefined && { registryAuth }) })
  const signal = AbortSignal.timeout(10 * answerWaitMaxMs)
  if (gate.lacksProof(image)) await puller.pull(image, registryAuth, signal)
  await gate.admitForRun({ ref: image, limit }, signal)
}

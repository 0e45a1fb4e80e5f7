import { Backoff } from '#base/backoff.js'
import { delay } from '#base/clock.js'
import type { Digest } from '../descriptor.js'
import { askedToWait, mayPass, type RegistryClient } from '#registry/client.js'
import { ConnectionError, connectionError, ContentMismatchError, RegistryError } from '#registry/errors.js'
import { dropBody, type Answer } from '#registry/transport.js'

/** A download ends after this many failures in a row without this much data in between. */
const progressBytesMin = 1024 * 1024
const initialMs = 250
const maximumMs = 10_000

export interface BlobToDownload {
  /** `library/busybox` */
  repository: string
  digest: Digest
  /** The size in the manifest. */
  size: number
  /** `--max-download-attempts` */
  attemptsMax: number
  /** Called when an attempt failed and another follows. */
  retrying?: (delayMs: number) => void
}

/**
 * Downloads a blob. After a lost connection, it continues at the same position (RFC 9110, 14: `Range`). If a registry
 * does not support that, the start is downloaded again and skipped. Throws `ContentMismatchError` if the size differs
 * from the manifest's. The reader must verify the digest.
 */
export async function* downloadBlob(
  client: RegistryClient,
  blob: BlobToDownload,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  const url = client.url(`${blob.repository}/blobs/${blob.digest}`)
  const backoff = new Backoff(client.rng, initialMs, maximumMs)
  let given = 0
  let failures = 0
  let markedAt = 0
  while (given < blob.size || blob.size === 0) {
    try {
      const headers: Record<string, string> = given === 0 ? {} : { Range: `bytes=${given}-` }
      const answer = await client.ask(url, { headers, noRetry: true, verified: true, signal })
      let skip = startOf(answer, blob, given)
      try {
        for await (const chunk of answer.body as AsyncIterable<Buffer>) {
          signal.throwIfAborted()
          const fresh = chunk.subarray(Math.min(skip, chunk.length))
          skip -= chunk.length - fresh.length
          if (fresh.length === 0) continue
          if (given + fresh.length > blob.size) throw new ContentMismatchError(tooManyBytesText(client, blob))
          given += fresh.length
          yield fresh
        }
      } catch (thrown) {
        if (thrown instanceof ContentMismatchError) throw thrown
        signal.throwIfAborted()
        throw connectionError('GET', url, thrown)
      } finally {
        if (!answer.body.readableEnded) answer.body.destroy()
      }
      if (given === blob.size) return
      // A body without a length that ends early was probably cut off.
      throw new ConnectionError(
        `Get "${url.href}": unexpected EOF after ${given} of ${blob.size} bytes`,
        false,
        undefined,
      )
    } catch (thrown) {
      signal.throwIfAborted()
      if (given - markedAt >= progressBytesMin) {
        markedAt = given
        failures = 0
        backoff.reset()
      }
      if (!(mayPass(thrown) || client.isAway(thrown)) || ++failures >= blob.attemptsMax) throw thrown
      const delayMs = Math.max(backoff.nextMs(), askedToWait(thrown))
      blob.retrying?.(delayMs)
      await delay(client.clock, delayMs, signal)
    }
  }
}

/** The number of bytes at the start of this answer that were received before. */
function startOf(answer: Answer, blob: BlobToDownload, given: number): number {
  const refuse = (why: string): never => {
    dropBody(answer)
    throw new ContentMismatchError(`${answer.url.host} is wrong about ${blob.digest}: ${why}`)
  }
  if (answer.status === 206) {
    const match = /^bytes (\d+)-(\d+)\/(\d+|\*)$/.exec(answer.headers['content-range'] ?? '')
    if (!match || Number(match[1]) > given)
      refuse(`asked for bytes from ${given}, it gives ${JSON.stringify(answer.headers['content-range'] ?? 'nothing')}`)
    return given - Number(match?.[1])
  }
  if (answer.status !== 200) {
    dropBody(answer)
    throw new RegistryError(
      answer.status,
      [],
      `received unexpected HTTP status: ${answer.status} ${answer.body.statusMessage ?? ''}`,
    )
  }
  const length = answer.headers['content-length']
  if (length !== undefined && answer.headers['content-encoding'] === undefined && Number(length) !== blob.size) {
    refuse(`it has ${length} bytes, the manifest says ${blob.size}`)
  }
  return given
}

function tooManyBytesText(client: RegistryClient, blob: BlobToDownload): string {
  return `${client.endpoint.origin} is wrong about ${blob.digest}: more than the ${blob.size} bytes that the manifest says`
}

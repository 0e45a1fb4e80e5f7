import { createHash } from 'node:crypto'
import { kindOf } from '#base/errors.js'
import type { ClientSession } from './backend.js'
import { buildkit } from './gen/buildkit.js'
import { SessionStream } from './session-stream.js'

const { ReadContentRequest, ReadContentResponse, WriteContentRequest, WriteContentResponse } = buildkit.session
const service = '/containerd.services.content.v1.Content'
/** Clients accept messages of 4 MB. */
const chunkBytes = 1024 * 1024

/** A client has several stores, such as `oci:NAME` for a layout and `local:FOLDER` for a cache. */
function headersOf(store: string): Record<string, string> {
  return { 'buildkit-attachable-store-id': store }
}

/** Reads a blob of a client's content store (github.com/moby/buildkit, session/content). Throws `invalid`. */
export async function* readBlob(
  session: ClientSession,
  store: string,
  digest: string,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  const stream = new SessionStream(
    session.open(`${service}/Read`, headersOf(store)),
    `cannot read ${digest} of the client`,
    signal,
  )
  try {
    stream.send(ReadContentRequest.encode({ digest }).finish())
    stream.end()
    for await (const message of stream.messages()) yield ReadContentResponse.decode(message).data
  } finally {
    stream.close()
  }
}

/**
 * Writes a blob to a client's content store, with a name for the upload that no other has at the same time. Returns its
 * digest and size. Throws `invalid` if the client refuses.
 */
export async function writeBlob(
  session: ClientSession,
  store: string,
  upload: string,
  data: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<{ digest: string; size: number }> {
  const stream = new SessionStream(
    session.open(`${service}/Write`, headersOf(store)),
    'cannot write to the directory of the client',
    signal,
  )
  const { STAT, WRITE, COMMIT } = buildkit.session.WriteContentRequest.Action
  const hash = createHash('sha256')
  let size = 0
  let digest = ''
  const requests = async function* (): AsyncGenerator<Uint8Array, void, undefined> {
    yield WriteContentRequest.encode({ action: STAT, ref: upload }).finish()
    for await (const all of data) {
      for (let at = 0; at < all.length; at += chunkBytes) {
        const chunk = all.subarray(at, at + chunkBytes)
        hash.update(chunk)
        yield WriteContentRequest.encode({ action: WRITE, offset: size, data: chunk }).finish()
        size += chunk.length
      }
    }
    digest = `sha256:${hash.digest('hex')}`
    yield WriteContentRequest.encode({ action: COMMIT, offset: size, total: size, expected: digest }).finish()
  }
  try {
    const answered = (async () => {
      for await (const message of stream.messages()) WriteContentResponse.decode(message)
    })()
    answered.catch(() => undefined)
    if (await stream.sendAll(requests())) stream.end()
    await answered
  } catch (thrown) {
    // The client has this blob already.
    if (kindOf(thrown) !== 'conflict' || digest === '') throw thrown
  } finally {
    stream.close()
  }
  return { digest, size }
}

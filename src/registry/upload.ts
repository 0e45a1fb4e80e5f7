import { createHash } from 'node:crypto'
import { PassThrough, pipeline, Readable } from 'node:stream'
import { createGzip } from 'node:zlib'
import { Backoff, retry } from '#base/backoff.js'
import { askedToWait, mayPass, type RegistryClient } from './client.js'
import { ContentMismatchError, RegistryError } from './errors.js'
import { dropBody, type Answer } from './transport.js'

const attemptsMax = 5
const initialMs = 500
const maximumMs = 10_000
const chunkBytes = 256 * 1024

export interface BlobToUpload {
  /** Returns the content from the start, each time. */
  open(): AsyncIterable<Uint8Array>
  /** It is compressed while it is sent, which determines its digest and size. */
  pack: boolean
  /** The size to send. Unknown if it is compressed. */
  digest?: string
  size?: number
}

export interface Uploaded {
  digest: string
  size: number
}

/** Whether the repository has the blob. */
export async function hasBlob(
  client: RegistryClient,
  repository: string,
  digest: string,
  signal: AbortSignal,
): Promise<boolean> {
  const answer = await client.ask(client.url(`${repository}/blobs/${digest}`), {
    method: 'HEAD',
    accept: [404],
    verified: true,
    signal,
  })
  dropBody(answer)
  return answer.status !== 404
}

/** Asks the registry to copy a blob from another of its repositories. False if it refuses. */
export async function mountBlob(
  client: RegistryClient,
  repository: string,
  from: string,
  digest: string,
  signal: AbortSignal,
): Promise<boolean> {
  const url = client.url(`${repository}/blobs/uploads/`)
  url.searchParams.set('mount', digest)
  url.searchParams.set('from', from)
  const answer = await client.ask(url, { method: 'POST', signal })
  dropBody(answer)
  if (answer.status === 201) return true
  const location = answer.headers.location
  // It started an upload instead, which is not needed.
  if (location !== undefined) {
    await client
      .ask(client.follow(answer, location), { method: 'DELETE', accept: [404, 405], signal })
      .then(dropBody, () => undefined)
  }
  return false
}

/** Uploads a blob, with retries. Throws errors of `RegistryClient.ask`. */
export async function uploadBlob(
  client: RegistryClient,
  repository: string,
  blob: BlobToUpload,
  signal: AbortSignal,
  onProgress: (bytes: number) => void,
): Promise<Uploaded> {
  const { rng, clock } = client
  let failures = 0
  let sent: Uploaded | undefined
  const attempt = async (): Promise<Uploaded> => {
    // The registry may have it, although its answer was lost.
    if (sent && (await hasBlob(client, repository, sent.digest, signal))) return sent
    return once(client, repository, blob, signal, onProgress, (whole) => (sent = whole))
  }
  return retry(attempt, { clock, backoff: new Backoff(rng, initialMs, maximumMs), signal }, (thrown) => {
    failures++
    // The token may have expired, and the next attempt requests another one.
    const tokenEnded =
      failures === 1 &&
      thrown instanceof RegistryError &&
      thrown.status === 401 &&
      client.authorizer.header() !== undefined
    if (failures >= attemptsMax || !(mayPass(thrown) || client.isAway(thrown) || tokenEnded)) throw thrown
    return askedToWait(thrown)
  })
}

async function once(
  client: RegistryClient,
  repository: string,
  blob: BlobToUpload,
  signal: AbortSignal,
  onProgress: (bytes: number) => void,
  arrived: (whole: Uploaded) => void,
): Promise<Uploaded> {
  const opened = await client.ask(client.url(`${repository}/blobs/uploads/`), { method: 'POST', signal })
  dropBody(opened)
  const sent = { hash: createHash('sha256'), size: 0 }
  const plain = reportChunks(blob.open(), (_chunk, total) => onProgress(total))
  const body = reportChunks(blob.pack ? gzipChunks(plain) : plain, (chunk, total) => {
    sent.hash.update(chunk)
    sent.size = total
  })
  const headers: Record<string, string> = {
    'Content-Type': 'application/octet-stream',
    ...(blob.size !== undefined && !blob.pack && { 'Content-Length': String(blob.size) }),
  }
  const patched = await client.ask(uploadUrlOf(client, opened), { method: 'PATCH', headers, body, signal })
  dropBody(patched)
  const digest = `sha256:${sent.hash.digest('hex')}`
  if (blob.digest !== undefined && blob.digest !== digest)
    throw new ContentMismatchError(
      `the layer ${blob.digest} is damaged on this host: its content has digest ${digest}. Remove the image and get it again`,
    )
  arrived({ digest, size: sent.size })
  const end = uploadUrlOf(client, patched)
  end.searchParams.set('digest', digest)
  dropBody(await client.ask(end, { method: 'PUT', headers: { 'Content-Type': 'application/octet-stream' }, signal }))
  return { digest, size: sent.size }
}

/** Uploads a small blob in one request. */
export async function uploadData(
  client: RegistryClient,
  repository: string,
  data: Uint8Array,
  signal: AbortSignal,
): Promise<void> {
  const open = async function* (): AsyncGenerator<Uint8Array, void, undefined> {
    yield await Promise.resolve(data)
  }
  await uploadBlob(client, repository, { open, pack: false, size: data.length }, signal, () => undefined)
}

/** Stores a manifest or index, under its digest if there is no tag. Returns the headers of the answer. */
export async function uploadManifest(
  client: RegistryClient,
  repository: string,
  tag: string | undefined,
  { data, descriptor }: { data: Buffer; descriptor: { mediaType: string; digest: string } },
  signal: AbortSignal,
): Promise<Answer['headers']> {
  const answer = await client.ask(client.url(`${repository}/manifests/${tag ?? descriptor.digest}`), {
    method: 'PUT',
    headers: { 'Content-Type': descriptor.mediaType },
    body: data,
    repeatable: true,
    signal,
  })
  dropBody(answer)
  const named = answer.headers['docker-content-digest']
  if (named !== undefined && named !== descriptor.digest)
    throw new ContentMismatchError(
      `${client.endpoint.origin} took the manifest ${descriptor.digest} as ${JSON.stringify(named)}`,
    )
  return answer.headers
}

function uploadUrlOf(client: RegistryClient, answer: Answer): URL {
  const { location } = answer.headers
  if (location === undefined)
    throw new ContentMismatchError(`${answer.url.host} takes an upload but does not say where`)
  return client.follow(answer, location)
}

async function* reportChunks(
  source: AsyncIterable<Uint8Array>,
  onProgress: (chunk: Uint8Array, total: number) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  let total = 0
  for await (const chunk of source) {
    total += chunk.length
    onProgress(chunk, total)
    yield chunk
  }
}

/** Compresses with gzip without a time in the header, so that a layer always gives the same bytes. */
export async function* gzipChunks(
  source: AsyncIterable<Uint8Array>,
  level?: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  const output = new PassThrough({ readableHighWaterMark: 2 * chunkBytes })
  // The loop below reports the failure. Without a callback, the pipeline would throw it as unhandled.
  pipeline(
    Readable.from(source, { objectMode: false, highWaterMark: 2 * chunkBytes }),
    createGzip({ chunkSize: chunkBytes, ...(level !== undefined && { level }) }),
    output,
    () => undefined,
  )
  try {
    for await (const chunk of output) yield chunk as Buffer
  } finally {
    output.destroy()
  }
}

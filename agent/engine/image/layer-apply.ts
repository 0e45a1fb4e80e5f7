import { createHash } from 'node:crypto'
import { layerLimits, type TarLimits } from '#base/tar/reader.js'
import type { ByteString } from '../snapshot/paths.js'
import { TarError } from '#base/tar/header.js'
import { WhiteoutMode } from '../snapshot/tree-writer.js'
import { unpackTar } from '../snapshot/unpack.js'
import { decompressStream } from './compression.js'
import type { Digest } from './descriptor.js'

export interface ApplyOptions {
  /** The layer's digest in the image's configuration. By default, it is computed. */
  diffId?: Digest
  /** The verified digest of the compressed file, which saves hashing an uncompressed layer again. */
  verified?: Digest
  limits?: TarLimits
  signal?: AbortSignal
}

export interface AppliedLayer {
  /** The digest of the uncompressed archive. */
  diffId: Digest
  /** The size of all files. */
  bytes: number
  entries: number
  /** See `DraftToCommit`. */
  unlisted: ByteString[]
}

/**
 * Unpacks a layer's archive, which may be compressed, into an empty directory as an overlayfs layer. Throws `TarError`
 * if it is damaged, or is not the layer with `diffId`. The caller then removes the directory.
 */
export async function applyLayer(
  blob: AsyncIterable<Uint8Array>,
  folder: string,
  options: ApplyOptions = {},
): Promise<AppliedLayer> {
  const { compression, data } = await decompressStream(blob)
  const known = compression === 'none' ? options.verified : undefined
  const hash = known === undefined ? createHash('sha256') : undefined
  const hashed = hash === undefined ? data : tap(data, (chunk) => void hash.update(chunk))
  const { bytes, entries, unlisted } = await unpackTar(hashed, folder, {
    whiteouts: WhiteoutMode.overlay,
    limits: options.limits ?? layerLimits,
    ...(options.signal && { signal: options.signal }),
  })
  const diffId = known ?? `sha256:${(hash as NonNullable<typeof hash>).digest('hex')}`
  if (options.diffId !== undefined && options.diffId !== diffId) {
    throw new TarError(`a layer is damaged: its content has digest ${diffId}, the image names ${options.diffId}`)
  }
  return { diffId, bytes, entries, unlisted }
}

async function* tap(
  source: AsyncIterable<Uint8Array>,
  onProgress: (chunk: Uint8Array) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  for await (const chunk of source) {
    onProgress(chunk)
    yield chunk
  }
}

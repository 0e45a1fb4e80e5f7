import { closeSync, openSync, readSync } from 'node:fs'
import { applyLayer, type AppliedLayer } from './layer-apply.js'
import type { Digest } from './descriptor.js'

/** Several layers are unpacked at once, and each uses some of these. */
const readBytes = 256 * 1024
/** Progress is reported after at least this much, because each report wakes another thread. */
const saidBytes = 1024 * 1024

/** A layer's archive on disk, with its expected properties. */
export interface LayerFile {
  /** The absolute path of the archive, which may be compressed. */
  path: string
  /** The empty directory to unpack into. */
  folder: string
  /** The layer's digest in the image's configuration. By default, it is computed. */
  diffId?: Digest
  /** The verified digest of the archive file. */
  verified?: Digest
}

/** Unpacks layers. */
export interface LayerUnpacker {
  /**
   * See `applyLayer`. `onProgress` is regularly called with the number of bytes read, and at the end. Throws `TarError`
   * for a damaged archive, system errors, and the signal's reason. The caller then removes the directory.
   */
  unpack(layer: LayerFile, onProgress: (bytes: number) => void, signal: AbortSignal): Promise<AppliedLayer>
}

/** Unpacks on the calling thread, in slices of time. */
export const unpackHere: LayerUnpacker = {
  unpack: ({ path, folder, diffId, verified }, onProgress, signal) =>
    applyLayer(readWithProgress(path, onProgress), folder, {
      signal,
      ...(diffId !== undefined && { diffId }),
      ...(verified !== undefined && { verified }),
    }),
}

/** Reads synchronously, because handing each chunk to the thread pool takes longer than reading it. */
async function* readWithProgress(
  path: string,
  onProgress: (bytes: number) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  let bytes = 0
  let reportedBytes = 0
  const reportProgress = (): void => {
    reportedBytes = bytes
    onProgress(bytes)
  }
  const fd = openSync(path, 'r')
  try {
    for (;;) {
      const chunk = Buffer.allocUnsafeSlow(readBytes)
      const read = readSync(fd, chunk)
      if (read === 0) break
      bytes += read
      if (bytes - reportedBytes >= saidBytes) reportProgress()
      yield await Promise.resolve(chunk.subarray(0, read))
    }
  } finally {
    closeSync(fd)
  }
  if (bytes > reportedBytes) reportProgress()
}

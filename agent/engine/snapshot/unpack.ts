import { TimeSlice } from '#base/time-slice.js'
import { DiskReserve } from './disk-reserve.js'
import { TarReader, layerLimits, type TarLimits } from '#base/tar/reader.js'
import { byteString, type ByteString } from './paths.js'
import { TextAcls } from './text-acls.js'
import { TreeWriter, type WhiteoutMode } from './tree-writer.js'

export interface UnpackOptions {
  whiteouts: WhiteoutMode
  limits?: TarLimits
  /** Refuse an archive without a clean end, and see `TreeWriter.keepExact`. */
  isExact?: boolean
  /** Aborts between entries and between parts of large files. */
  signal?: AbortSignal
}

/** The content of an archive. */
export interface UnpackResult {
  entries: number
  /** Content of all files. */
  bytes: number
  /** See `TreeWriter.unlistedFolders`. */
  unlisted: ByteString[]
  /** What an exact copy could not keep. */
  warning?: string
}

/**
 * Unpacks an uncompressed tar stream into an existing directory to which nobody else may write, and reads the stream to
 * its end. Throws `TarError` for malformed archives, and `internal` for one that does not fit on the disk. The caller
 * removes what was unpacked until then.
 */
export async function unpackTar(
  source: AsyncIterable<Uint8Array>,
  folder: string,
  options: UnpackOptions,
): Promise<UnpackResult> {
  const reader = new TarReader(source, options.limits ?? layerLimits)
  const writer = new TreeWriter(byteString(folder), options.whiteouts).withReserve(new DiskReserve(folder))
  if (options.isExact) writer.keepExact()
  const acls = options.isExact ? new TextAcls() : undefined
  const slice = new TimeSlice()
  let entries = 0
  let bytes = 0
  const read = async (): Promise<Buffer | undefined> => {
    const chunk = await reader.read()
    options.signal?.throwIfAborted()
    const pause = slice.pause()
    if (pause) await pause
    return chunk
  }
  try {
    for (let entry = await reader.next(); entry; entry = await reader.next()) {
      options.signal?.throwIfAborted()
      await writer.add(acls?.apply(entry) ?? entry, read)
      entries++
      bytes += entry.size
      const pause = slice.pause()
      if (pause) await pause
    }
    await (options.isExact ? reader.drainStrictly() : reader.drain())
    await writer.finish(slice)
    return { entries, bytes, unlisted: writer.unlistedFolders(), ...(acls?.warning && { warning: acls.warning }) }
  } finally {
    await reader.close()
  }
}

import { rm } from 'node:fs/promises'
import { HashedFile, type HashedResult } from '../snapshot/hashed-file.js'
import { writeLayerArchive, type LayerChanges, type PackedLayer } from '../snapshot/layer-archive.js'
import type { ContentStore, Ingested } from './content-store.js'

/** A writable layer to pack. */
export interface PackJob extends LayerChanges {
  archivePath: string
}

export interface PackedArchive {
  archive: HashedResult
  packed: PackedLayer
}

/** Packs layers. */
export interface LayerPacker {
  /** Writes the archive of a writable layer to `archivePath`. The caller removes an incomplete one. */
  packLayer(job: PackJob, signal: AbortSignal): Promise<PackedArchive>
  /** Finds out what the archive would have, without reading any file. */
  measureLayer(changes: LayerChanges, signal: AbortSignal): Promise<PackedLayer>
}

/** Packs on the calling thread, in slices of time. */
export const packHere: LayerPacker = {
  async packLayer({ archivePath, ...changes }, signal) {
    using file = new HashedFile(archivePath)
    const packed = await writeLayerArchive(changes, file, signal)
    return { archive: file.finish(), packed }
  },
  measureLayer: (changes, signal) => writeLayerArchive(changes, undefined, signal),
}

/** Packs a writable layer into a blob that is not in the store yet. */
export async function packChanges(
  { content, layerWork }: { content: ContentStore; layerWork: LayerPacker },
  changes: LayerChanges,
  signal: AbortSignal,
): Promise<{ layer: Ingested; packed: PackedLayer }> {
  const archivePath = content.newPath()
  try {
    const { archive, packed } = await layerWork.packLayer({ ...changes, archivePath }, signal)
    return { layer: content.toIngested(archivePath, archive.digest, archive.size), packed }
  } catch (thrown) {
    await rm(archivePath, { force: true })
    throw thrown
  }
}

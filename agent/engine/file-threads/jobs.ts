import { removeTreeHere } from '#sys/remove-tree.js'
import { filesHere, type BuildFiles, type Described } from '../build/copy/file-work.js'
import type { AppliedLayer } from '../image/layer-apply.js'
import type { LayerChanges, PackedLayer } from '../snapshot/layer-archive.js'
import type { WrittenLayer } from '../snapshot/layer-tree.js'
import { packHere, type PackedArchive, type PackJob } from '../image/layer-packer.js'
import { unpackHere, type LayerFile } from '../image/layer-unpacker.js'

/** Work on many files, as plain data that can be sent to a thread. */
export type FileJob =
  | { kind: 'layer'; layer: LayerFile }
  | { kind: 'packLayer'; job: PackJob }
  | { kind: 'measureLayer'; changes: LayerChanges }
  | { kind: 'removeTree'; path: string }
  | { [K in keyof BuildFiles]: { kind: K; build: Parameters<BuildFiles[K]>[0] } }[keyof BuildFiles]

/** The result of a job. */
export type FileResult = AppliedLayer | Described | WrittenLayer | PackedArchive | PackedLayer | undefined | void

/**
 * Runs a job on the calling thread. `onProgress` is called with the number of bytes that were read from a layer's
 * archive.
 */
export async function runFileJob(
  job: FileJob,
  onProgress: (bytes: number) => void,
  signal: AbortSignal,
): Promise<FileResult> {
  switch (job.kind) {
    case 'layer':
      return unpackHere.unpack(job.layer, onProgress, signal)
    case 'removeTree':
      return removeTreeHere(job.path)
    case 'unpackContext':
      return filesHere.unpackContext(job.build, signal)
    case 'copy':
      return filesHere.copy(job.build, signal)
    case 'copyToLayer':
      return filesHere.copyToLayer(job.build, signal)
    case 'packLayer':
      return packHere.packLayer(job.job, signal)
    case 'measureLayer':
      return packHere.measureLayer(job.changes, signal)
    case 'describe':
      return filesHere.describe(job.build, signal)
    case 'mergeLayer':
      return filesHere.mergeLayer(job.build, signal)
  }
}

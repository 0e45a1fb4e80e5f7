import type { FileState } from './user-files.js'

export interface VolumeFile {
  volume: string
  /** The volume's directory. */
  folder: string
  subpath: string
}

/** A stored record of a container that could write to a file that is mounted alone. */
export interface FileWriter {
  containerId: string
  /** Identifies the directory of its layer, whichever container has that now. A copy has another id. */
  layerId: string
  /** Where the file was mounted, without links. */
  path: string
  /** The `FileState.id` that it got at its start. */
  fileId: string
  /** Set if the file is in a plain volume. */
  inVolume?: VolumeFile
  /** The file when another writer first ran beside this one. */
  sharedAt?: FileState
  /** Set at the container's end if the companions in its layer count no more, as when the volume has them. */
  isOutdated?: true
  /** The file that was at the mount's source when the container had ended. */
  left?: FileState & { bootId: string | undefined }
}

/** Copies may round the time. */
export function isUnchanged(before: Pick<FileState, 'bytes' | 'modifiedMs'>, now: FileState): boolean {
  return before.bytes === now.bytes && Math.abs(before.modifiedMs - now.modifiedMs) < 1
}

import type { FileState } from './user-files.js'

/** A stored record of a container that could write to a file that is mounted alone. */
export interface FileWriter {
  containerId: string
  /** Identifies the directory of its layer, whichever container has that now. A copy has another id. */
  layerId: string
  /** Where the file was mounted, without links. */
  path: string
  /** The `FileState.id` that it got at its start. */
  fileId: string
  /** The file that was at the mount's source when the container had ended. */
  left?: FileState & { bootId: string | undefined }
}

/** As restic's own files. */
export const fileMode = 0o400

/** The small files in one directory of a repository. Their names need no quoting. */
export interface FolderFiles {
  /** Creates the directory with its parents, or the bucket, unless it exists. */
  create(signal: AbortSignal): Promise<void>
  /**
   * The file appears whole or not at all, because restic gives up at a key that it cannot parse. It skips the temporary
   * files, whose names are no ids.
   */
  put(name: string, content: Buffer, signal: AbortSignal): Promise<void>
  list(signal: AbortSignal): Promise<string[]>
  remove(name: string, signal: AbortSignal): Promise<void>
}

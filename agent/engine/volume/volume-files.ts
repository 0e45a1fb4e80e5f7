import { lstat, mkdir } from 'node:fs/promises'
import { removeTree } from '#sys/remove-tree.js'
import { mount, unmountAll, type MountRequest } from '../kernel/mount.js'
import { copyIntoEmpty } from './copy-tree.js'
import { folderBytes } from './folder-bytes.js'

/**
 * Operations on the directories of volumes, which may be on a disk or file server that does not answer. Then they throw
 * `deadline` after a while, without delaying anything else.
 */
export interface VolumeFiles {
  makeFolder(path: string): Promise<void>
  /** Calls mount(2). Rejects with the error's `code`. */
  mount(request: MountRequest): Promise<void>
  /** Unmounts everything at a directory. */
  unmountAll(folder: string): Promise<void>
  /** The size of all files below a directory. */
  folderBytes(folder: string): Promise<number>
  /**
   * Copies the content and attributes of a directory into an empty one, which is `folder` or at the relative path
   * `part` in it. Does nothing if that is not empty. Throws `ELOOP` or `ENOTDIR` if there is a link in `part`.
   */
  fillEmpty(folder: string, part: string, source: string): Promise<void>
  /** Removes a directory with its content. */
  removeTree(folder: string): Promise<void>
}

/** Runs in this process, and waits as long as necessary. */
export const volumeFilesHere: VolumeFiles = {
  makeFolder: async (path) => {
    await mkdir(path, { recursive: true, mode: 0o755 })
  },
  mount: async (request) => Promise.resolve(mount(request)),
  unmountAll: async (folder) => Promise.resolve(unmountAll(folder)),
  folderBytes,
  fillEmpty: async (folder, part, source) => {
    const present = await lstat(source).catch(() => undefined)
    if (present?.isDirectory()) await copyIntoEmpty(source, folder, part)
  },
  removeTree,
}

import { closeSync, constants, mkdirSync, openSync, readFileSync, statSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import type { ContainerPathStat } from '#model/engine-api/container.js'
import { mountMapped } from '../../kernel/mapped-mount.js'
import { diskUsage } from '../../snapshot/disk-usage.js'
import { resolveBelow } from '../../snapshot/held-folder.js'
import { textOf } from '../../snapshot/paths.js'
import { volumeFilesHere, type VolumeFiles } from '../../volume/volume-files.js'
import { parseCdiSpec, type CdiSpec } from '../cdi/spec-file.js'
import { findDiskOfDirectory, isDirectoryOnOwnDisk, readSpaceOf, type Disk, type Space } from '../../kernel/own-disk.js'
import { readInRoot } from './rootfs-path.js'
import { readTree, statPath, writeTree, type TreePlan, type UnpackOptions } from './tree-files.js'

const never = new AbortController().signal

/** Describes a regular file. */
export interface FileState {
  /** Differs for another file at the same path. */
  id: string
  device: number
  bytes: number
  modifiedMs: number
}

/**
 * File operations on paths that users give. If a path is on a disk or file server that does not answer, they throw
 * `deadline` after a while, and nothing else is blocked.
 */
export interface UserFiles extends TreeFiles, Pick<VolumeFiles, 'inspectFolder'> {
  /** The file at a path of the host. Undefined if there is none. A directory with the mode of `/tmp` is temporary. */
  find(path: string): Promise<{ isFolder: boolean; uid: number; isTemporary?: true; file?: FileState } | undefined>
  /** Whether the path is a directory on a disk of this host, and not on a share or in memory. */
  isOnOwnDisk(path: string): Promise<boolean>
  /** The file system of a directory. Undefined for other files, and if it is meant to be read-only. */
  findDisk(path: string): Promise<Disk | undefined>
  /** The bytes and inodes of a path's file system, and whether it is read-only. */
  readSpace(path: string): Promise<Space>
  /**
   * Resolves a path below a directory of the host, with the directory as `/` for links. Returns the path without links,
   * and an identity that no other file ever has (`inode`). `part` is looked up below that. Throws `notFound`, and
   * `invalid` if a link in `part` leads out of the path.
   */
  findBelow(folder: string, path: string, part?: string): Promise<{ path: string; inode: string }>
  /** The texts of files below a directory, with the directory as `/` for links. Empty for missing ones. */
  readBelow(folder: string, paths: readonly string[]): Promise<string[]>
  /** The devices that a file describes. Parsing a large one takes longer than the daemon may pause. */
  readDevices(path: string): Promise<CdiSpec>
  /** The size of all files below a directory. Each inode counts once. */
  diskUsage(folder: string): Promise<number>
  /** Creates a directory and its parents, unless they exist. */
  makeFolder(path: string): Promise<void>
  /**
   * Bind-mounts `source` with the owners of a user namespace, given by its file (see `mountMapped`). False if the file
   * system cannot do that.
   */
  mountMapped(source: string, target: string, namespace: string): Promise<boolean>
}

/** Operations on a container's files, described by `tree-files.ts`. */
export interface TreeFiles {
  statPath(plan: TreePlan, path: string): Promise<ContainerPathStat>
  /** The first chunk describes the path. The others are its archive. */
  readTree(plan: TreePlan, path: string): AsyncGenerator<ContainerPathStat | Uint8Array, unknown, undefined>
  /** Throws if an archive cannot be unpacked at the path. */
  checkTree(plan: TreePlan, path: string): Promise<void>
  /** `around` is called when nothing is left to wait for, and starts to unpack one archive. */
  writeTree(
    signal: AbortSignal,
    around: (unpack: (plan: TreePlan, path: string, archive: UnpackOptions) => Promise<void>) => Promise<void>,
  ): Promise<void>
}

/**
 * The kernel caches the attributes of paths. Only opening a directory, as OCI runtimes do for mounts, asks the file
 * server. Its refusal does not matter here.
 */
function touch(folder: string): void {
  try {
    closeSync(openSync(folder, constants.O_RDONLY | constants.O_DIRECTORY))
  } catch {
    // On a file server, root may lack access to directories of other owners.
  }
}

/** Runs on the calling thread, which waits as long as necessary. */
export const userFilesHere: UserFiles = {
  statPath: async (plan, path) => Promise.resolve(statPath(plan, path)),
  readTree,
  checkTree: (plan, path) => writeTree(plan, path, undefined, never),
  writeTree: (signal, around) => around((plan, path, archive) => writeTree(plan, path, archive, signal)),
  find: (path) => {
    const stat = statSync(path, { throwIfNoEntry: false })
    if (stat?.isDirectory()) touch(path)
    const isTemporary = stat?.isDirectory() === true && (stat.mode & 0o7777) === 0o1777
    const file = stat?.isFile() && {
      id: `${stat.ino}:${stat.birthtimeMs}`,
      device: stat.dev,
      bytes: stat.size,
      modifiedMs: stat.mtimeMs,
    }
    const more = { ...(isTemporary && { isTemporary }), ...(file && { file }) }
    return Promise.resolve(stat && { isFolder: stat.isDirectory(), uid: stat.uid, ...more })
  },
  inspectFolder: (path) => volumeFilesHere.inspectFolder(path),
  isOnOwnDisk: async (path) => isDirectoryOnOwnDisk(path),
  findDisk: async (path) => findDiskOfDirectory(path),
  readSpace: async (path) => readSpaceOf(path),
  findBelow: async (folder, path, part) => {
    using resolved = await Promise.resolve(resolveBelow(folder, path, part))
    const { dev, ino, birthtimeNs } = resolved.stat
    // The inode number of a removed file is reused, but with another time.
    return { path: textOf(resolved.path), inode: `${dev}:${ino}:${birthtimeNs}` }
  },
  readDevices: async (path) => parseCdiSpec(readFileSync(path, 'utf8'), path.endsWith('.json') ? 'json' : 'yaml'),
  readBelow: async (folder, paths) => Promise.resolve(paths.map((path) => readInRoot(folder, path))),
  diskUsage,
  makeFolder: (path) => {
    mkdirSync(path, { recursive: true })
    return Promise.resolve()
  },
  mountMapped: (source, target, namespace) => {
    const fd = openSync(namespace, 'r')
    try {
      mountMapped(source, target, fd)
      return Promise.resolve(true)
    } catch (thrown) {
      // EPERM: it is mounted with other owners already.
      if (['EINVAL', 'EPERM'].includes(errnoOf(thrown) ?? '')) return Promise.resolve(false)
      throw thrown
    } finally {
      closeSync(fd)
    }
  },
}

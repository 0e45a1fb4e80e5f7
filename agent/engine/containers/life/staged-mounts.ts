import {
  chmodSync,
  chownSync,
  closeSync,
  existsSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { hostId } from '#model/containers/id-mapping.js'
import { bindMount, unmountAll } from '../../kernel/mount.js'
import type { UserNamespace } from '../../kernel/user-namespace.js'
import type { UserFiles } from '../files/user-files.js'

/**
 * Mounts on the host for the start of a container with its own user namespace. Its runtime acts as the namespace's root,
 * who cannot enter the data root and owns nothing in it. Here that root can reach them, and others cannot. They are only
 * needed until the container is created.
 */
export class StagedMounts {
  private count = 0

  private constructor(
    private readonly folder: string,
    private readonly namespace: UserNamespace,
    private readonly files: Pick<UserFiles, 'mountMapped'>,
  ) {}

  static create(folder: string, namespace: UserNamespace, files: Pick<UserFiles, 'mountMapped'>): StagedMounts {
    removeStaged(folder)
    mkdirSync(folder, { recursive: true, mode: 0o711 })
    chownSync(folder, 0, namespace.root.gid)
    chmodSync(folder, 0o710)
    return new StagedMounts(folder, namespace, files)
  }

  /** Makes the root file system available under another path. */
  root(rootfs: string): string {
    const target = this.makeMountPoint(true)
    bindMount(rootfs, target)
    return target
  }

  /**
   * Mounts a file or directory with owners as the container's users have them. Returns `source` itself if its file
   * system cannot do that, such as a file server's: then its files have the host's owners. A file is copied to `copy`
   * instead, if given, because containers must be able to read their secrets: file systems in memory cannot do it
   * before Linux 6.3.
   */
  async stageMapped(source: string, isFolder: boolean, copy?: string): Promise<string> {
    const target = this.makeMountPoint(isFolder)
    if (await this.files.mountMapped(source, target, this.namespace.path)) return target
    if (isFolder || copy === undefined) return source
    this.copy(source, copy)
    return copy
  }

  private copy(source: string, copy: string): void {
    const { uids, gids } = this.namespace.mapping
    const { uid, gid, mode } = statSync(source)
    writeFileSync(copy, readFileSync(source), { mode: 0o600, flag: 'wx' })
    // An owner that the container does not have stays the host's.
    chownSync(copy, hostId(uids, uid) ?? uid, hostId(gids, gid) ?? gid)
    chmodSync(copy, mode & 0o7777)
  }

  private makeMountPoint(isFolder: boolean): string {
    const path = join(this.folder, String(this.count++))
    if (isFolder) mkdirSync(path)
    else closeSync(openSync(path, 'wx', 0o600))
    return path
  }
}

/** Removes the mounts of `StagedMounts`, even if a killed daemon left them. */
export function removeStaged(folder: string): void {
  if (!existsSync(folder)) return
  for (const name of readdirSync(folder)) {
    const path = join(folder, name)
    unmountAll(path)
    // Unlike recursive removal, this is harmless if something is still mounted.
    if (lstatSync(path).isDirectory()) rmdirSync(path)
    else unlinkSync(path)
  }
  rmdirSync(folder)
}

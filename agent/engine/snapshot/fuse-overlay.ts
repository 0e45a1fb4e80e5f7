import { relative } from 'node:path'
import { text } from 'node:stream/consumers'
import { internal } from '#base/errors.js'
import { spawnWithFds } from '../kernel/spawn.js'

export interface OverlayFolders {
  /** Topmost first. */
  lowers: readonly string[]
  upper: string
  work: string
  merged: string
}

/**
 * Mounts layers with the program fuse-overlayfs, for a daemon without root where the kernel refuses. Each mount has a
 * process, which outlives the daemon and ends with the mount.
 */
export class FuseOverlay {
  /** Mounts that are being made, by their directory. */
  private readonly mounting = new Map<string, Promise<void>>()

  constructor(
    private readonly program: string,
    /** Called before the program starts in a process. It passes its cgroup on to the process of the mount. */
    private readonly onProcess: (pid: number) => Promise<void>,
  ) {}

  /**
   * All directories are below `root`. With `isVolatile`, nothing is synced. Throws `internal` with the program's
   * reason.
   */
  mount(root: string, folders: OverlayFolders, isVolatile: boolean): Promise<void> {
    const { merged } = folders
    const begun =
      this.mounting.get(merged) ?? this.run(root, folders, isVolatile).finally(() => this.mounting.delete(merged))
    this.mounting.set(merged, begun)
    return begun
  }

  private async run(root: string, { lowers, upper, work, merged }: OverlayFolders, isVolatile: boolean): Promise<void> {
    // Relative paths, because it has no way to escape a colon in the root.
    const toRelativePath = (folder: string): string => relative(root, folder)
    const options = [
      `lowerdir=${lowers.map(toRelativePath).join(':')}`,
      `upperdir=${toRelativePath(upper)}`,
      `workdir=${toRelativePath(work)}`,
      ...(isVolatile ? ['fsync=0'] : []),
    ]
    // The program leaves a process in the background, and ends once the mount is there.
    const args = ['-c', 'read -r _ && "$@" >&2 && echo mounted', 'sh', this.program, '-o', options.join(','), merged]
    const child = spawnWithFds('/bin/sh', args, { descriptors: ['input', 'output', 'output'], env: {}, cwd: root })
    const outputs = Promise.all([text(child.reader(1)), text(child.reader(2))])
    await this.onProcess(child.pid)
    child.writer(0).end('\n')
    const [result, said] = await outputs
    if (result === '') throw internal(`fuse-overlayfs cannot mount ${merged}: ${said.trim()}`)
  }
}

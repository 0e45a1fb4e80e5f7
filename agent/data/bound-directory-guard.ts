import { dirname } from 'node:path'
import type { Clock } from '#base/clock.js'
import { birthMsOf, type FolderState, type VolumeFiles } from '#engine/volume/volume-files.js'
import type { VolumeUser } from '#model/data/local-volumes.js'
import { isSystemPath, writtenDataOf } from '#model/data/task-data.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import type { Failure } from '#model/monitoring/failure.js'
import type { UsedDirectories } from './used-directories.js'

interface BoundDirectoryGuardDeps {
  files: Pick<VolumeFiles, 'inspectFolder' | 'makeFolder'> & {
    find(path: string): Promise<{ isTemporary?: true } | undefined>
    isOnOwnDisk(path: string): Promise<boolean>
    findDisk(path: string): Promise<{ mountPoint: string } | undefined>
  }
  isMounted(mountPoint: string): boolean
  /** The directory behind a volume with `o=bind`. */
  boundPathOf(volume: string): string | undefined
  used: UsedDirectories
  clock: Pick<Clock, 'nowMs'>
}

/**
 * Keeps tasks from starting without the disk or share of their directory, whatever is at its path meanwhile. On the same
 * disk, another directory is somebody's copy or fresh start, unless it is empty and older than the first use of the data.
 */
export class BoundDirectoryGuard {
  constructor(private readonly deps: BoundDirectoryGuardDeps) {}

  /** Why the task has to wait, with the remedy. Undefined if it may start. */
  async findObstacle(task: VolumeUser, nodeName: string): Promise<Failure | undefined> {
    if (volumePolicyOf(task.serviceAnnotations) === 'fresh') return undefined
    for (const { kind, source } of writtenDataOf(task)) {
      const path = kind === 'path' || kind === 'directory' || kind === 'remote' ? this.pathOf(source) : undefined
      if (path === undefined || isSystemPath(path)) continue
      const folder = await this.inspect(path)
      const cause = await this.explainLoss(path, folder)
      if (cause !== undefined)
        return {
          kind: 'obstacle',
          detail: `its directory ${path} has vanished, ${cause}`,
          remedy: `Mount its disk. To go on without that data, ${folder ? '' : 'create the directory, and '}run "skep volume confirm ${nodeName}:${source}"`,
        }
      if (folder) await this.noteUse(path, folder)
      else await this.remakeIfCleared(path).catch(() => undefined)
    }
    return undefined
  }

  /** Accepts what is at the path now. Returns whether tasks had to wait for it. */
  async confirm(source: string): Promise<boolean> {
    const path = this.pathOf(source)
    if (path === undefined || (await this.explainLoss(path, await this.inspect(path))) === undefined) return false
    await this.deps.used.forget(path)
    return true
  }

  private pathOf(source: string): string | undefined {
    return source.startsWith('/') ? source : this.deps.boundPathOf(source)
  }

  /** The container's start reports a path that cannot be read. */
  private inspect(path: string): Promise<FolderState | undefined> {
    return this.deps.files.inspectFolder(path).catch(() => undefined)
  }

  private async explainLoss(path: string, folder: FolderState | undefined): Promise<string | undefined> {
    const { files, used, isMounted } = this.deps
    const known = used.get(path)
    if (!known || folder?.id === known.id) return undefined
    const { mountPoint = '/' } = known
    if (mountPoint !== '/' && !isMounted(mountPoint)) return `because ${mountPoint} is not mounted`
    // A share may give the same directory another id each time that it is mounted.
    const isUncovered = folder?.isEmpty && birthMsOf(folder) < known.sinceMs && (await files.isOnOwnDisk(path))
    return isUncovered ? 'and an empty one is in its place' : undefined
  }

  /** The system empties `/tmp` at each boot, so what was there will not come back. The container's start reports a failure. */
  private async remakeIfCleared(path: string): Promise<void> {
    const { files, used } = this.deps
    if (!used.get(path)) return
    for (let above = path; above !== '/'; above = dirname(above)) {
      const found = await files.find(above)
      if (found) return found.isTemporary && above !== path ? files.makeFolder(path) : undefined
    }
  }

  private async noteUse(path: string, { id }: FolderState): Promise<void> {
    const { files, used, clock } = this.deps
    const known = used.get(path)
    const { mountPoint = known?.mountPoint } = (await files.findDisk(path).catch(() => undefined)) ?? {}
    if (id === known?.id && mountPoint === known.mountPoint) return
    await used.put(path, { id, sinceMs: id === known?.id ? known.sinceMs : clock.nowMs(), mountPoint })
  }
}

import { chmodSync, chownSync, mkdirSync, writeFileSync } from 'node:fs'
import { mkdir, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { createHash } from 'node:crypto'
import { internal, messageOf } from '#base/errors.js'
import type { FileKeeper, TaskFile } from './executor/task-files.js'
import { isMounted, mount, MountFlag, unmountAll } from '#engine/kernel/mount.js'
import { removeFolder } from '#engine/runtime/remove-folder.js'

const tmpfsOptions = 'mode=0700,size=1g'

/**
 * Secrets and configs of tasks, on a tmpfs that only root can enter. They are never on a disk, and are gone when the
 * host stops. It stays mounted without the daemon, for running containers.
 */
export class TmpfsFileKeeper implements FileKeeper {
  private ready: Promise<void> | undefined

  /** `root` is an absolute path that is empty after a reboot: `<exec-root>/tasks`. */
  constructor(private readonly root: string) {}

  async write(taskId: string, files: readonly TaskFile[]): Promise<string[]> {
    await this.ensureMounted()
    const folder = join(this.root, taskId)
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    const paths: string[] = []
    for (const file of files) {
      // Targets may contain slashes, so files have other names here, which must not change.
      const path = join(folder, createHash('sha256').update(file.target).digest('hex').slice(0, 32))
      writeOwned(path, file)
      paths.push(path)
    }
    return paths
  }

  async remove(taskId: string): Promise<void> {
    removeFolder(join(this.root, taskId))
  }

  async keepOnly(isKnown: (taskId: string) => boolean): Promise<void> {
    await this.ensureMounted()
    for (const name of await readdir(this.root)) if (!isKnown(name)) await this.remove(name)
  }

  /** Removes everything, because this node leaves the swarm. */
  async destroy(): Promise<void> {
    this.ready = undefined
    unmountAll(this.root)
    await rm(this.root, { recursive: true, force: true })
  }

  private ensureMounted(): Promise<void> {
    this.ready ??= this.mountOnce().catch((thrown: unknown) => {
      this.ready = undefined
      throw thrown
    })
    return this.ready
  }

  private async mountOnce(): Promise<void> {
    await mkdir(this.root, { recursive: true, mode: 0o700 })
    if (isMounted(this.root)) return
    try {
      mount({
        source: 'tmpfs',
        target: this.root,
        type: 'tmpfs',
        flags: MountFlag.noSuid | MountFlag.noDev | MountFlag.noExec,
        data: tmpfsOptions,
      })
    } catch (thrown) {
      throw internal(`cannot mount a tmpfs for secrets on ${this.root}: ${messageOf(thrown)}`, thrown)
    }
  }
}

/** Writes in place, so that containers that have the file see the new content. In memory, that is cheaper than a thread. */
function writeOwned(path: string, { data, uid, gid, mode }: TaskFile): void {
  writeFileSync(path, data, { mode: 0o600 })
  chownSync(path, uid, gid)
  chmodSync(path, mode)
}

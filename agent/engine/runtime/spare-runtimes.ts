import { accessSync, constants } from 'node:fs'
import { copyFile, mkdir, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import type { OciRuntime } from './oci-runtime.js'

/**
 * Copies of the runtimes that containers run with. Only the runtime that has created a container can enter it, for an
 * exec or a health check, and its package may be removed meanwhile, as runc is with Docker's. A bind mount would not
 * do: runc 1.2 opens its own program through an overlay of its directory, which shows no mounts.
 */
export class SpareRuntimes {
  private readonly copied = new WeakSet<OciRuntime>()
  private readonly turns = new Sequencer()

  constructor(
    private readonly folder: string,
    private readonly log: Logger,
  ) {}

  /** The path of the copy. Undefined if there is none that can be run. */
  find(name: string): string | undefined {
    const path = join(this.folder, name)
    try {
      accessSync(path, constants.X_OK)
      return path
    } catch {
      return undefined
    }
  }

  /** Copies the program, once. Never rejects. */
  keep(runtime: OciRuntime): Promise<void> {
    return this.turns.run(async () => {
      if (this.copied.has(runtime)) return
      const path = join(this.folder, runtime.name)
      const unfinished = `${path}.new`
      try {
        await mkdir(this.folder, { recursive: true, mode: 0o700 })
        await copyFile(runtime.program, unfinished)
        // A program that has changed since it was examined may not work.
        await (runtime.hasChanged ? rm(unfinished) : rename(unfinished, path))
        this.copied.add(runtime)
      } catch (err) {
        this.log.warn('cannot keep a copy of the OCI runtime', { runtime: runtime.name, err })
      }
    })
  }

  /** Never rejects. */
  async removeExcept(names: ReadonlySet<string>): Promise<void> {
    for (const name of await readdir(this.folder).catch(() => []))
      if (!names.has(name)) await rm(join(this.folder, name)).catch(() => undefined)
  }
}

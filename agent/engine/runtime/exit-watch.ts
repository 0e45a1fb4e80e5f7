import { existsSync, readdirSync, readFileSync, unlinkSync, watch, type FSWatcher } from 'node:fs'
import { join } from 'node:path'
import { ErrorBoundary } from '#base/error-boundary.js'
import { errnoOf } from '#base/errors.js'

/**
 * Reports ended containers from conmon's files in the exit directory: the name is the container's id, the content its
 * exit code. The inotify watch starts before the directory is read, so no exit is missed. A code may be reported
 * several times, until it is forgotten. A file `ID.oom` means that a container ran out of memory: conmon creates it
 * through the link `oom` in its bundle.
 */
export class ExitWatch implements Disposable {
  private readonly watcher: FSWatcher

  constructor(
    private readonly folder: string,
    private readonly onExit: (id: string, exitCode: number) => void,
    /** An exit may have been missed, so the recorded ones must be checked regularly. */
    onFailure: (cause: unknown) => void,
    private readonly onOutOfMemory: (id: string) => void = () => undefined,
  ) {
    this.watcher = new ErrorBoundary(onFailure).watch(watch(folder))
    this.watcher.on('change', (_event, name) => {
      if (name !== null) this.check(String(name))
    })
    this.watcher.on('error', onFailure)
  }

  /** Reports all recorded exits that were not forgotten. */
  reportAll(): void {
    for (const id of readdirSync(this.folder)) this.check(id)
  }

  /** The recorded exit code of a container. Undefined if there is none. */
  read(id: string): number | undefined {
    return readExitCode(join(this.folder, id))
  }

  /** Removes the records, before a new start or after they were stored elsewhere. */
  forget(id: string): void {
    this.forgetOutOfMemory(id)
    unlinkIfThere(join(this.folder, id))
  }

  /** Also removes the temporary file of a conmon that was killed while it wrote: the id with a dot and a random suffix. */
  forgetAll(isForgotten: (id: string) => boolean): void {
    for (const name of readdirSync(this.folder))
      if (isForgotten(name.replace(/\..*/, ''))) unlinkIfThere(join(this.folder, name))
  }

  /** Removes the record of a lack of memory, so that the next one is reported again. */
  forgetOutOfMemory(id: string): void {
    unlinkIfThere(this.outOfMemoryMark(id))
  }

  /** The path that exists after memory ran out. */
  outOfMemoryMark(id: string): string {
    return join(this.folder, `${id}.oom`)
  }

  [Symbol.dispose](): void {
    this.watcher.close()
  }

  private check(name: string): void {
    const starved = /^([0-9a-f]+)\.oom$/.exec(name)?.[1]
    if (starved !== undefined && existsSync(join(this.folder, name))) this.onOutOfMemory(starved)
    // conmon writes a temporary file and renames it.
    if (!/^[0-9a-f]+$/.test(name)) return
    const exitCode = this.read(name)
    if (exitCode !== undefined) this.onExit(name, exitCode)
  }
}

function unlinkIfThere(path: string): void {
  try {
    unlinkSync(path)
  } catch (thrown) {
    if (errnoOf(thrown) !== 'ENOENT') throw thrown
  }
}

function readExitCode(path: string): number | undefined {
  let text: string
  try {
    text = readFileSync(path, 'utf8').trim()
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT') return undefined
    throw thrown
  }
  return /^-?\d+$/.test(text) ? Number(text) : undefined
}

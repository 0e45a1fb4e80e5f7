import { lstatSync, readdirSync, watch, type FSWatcher } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { errnoOf, StatusError } from '#base/errors.js'
import type { Clock, Timer } from '#base/clock.js'
import { isInside } from './rules.js'

/** Changes are reported together when nothing has changed for so long. */
const debounceMs = 500

export interface FileWatcherOptions {
  clock: Clock
  /** Whether nothing below a directory counts. It is not watched then. */
  isIgnored: (folder: string) => boolean
  onChange: (files: readonly string[]) => void
  onError: (thrown: unknown) => void
}

/**
 * Reports the files that change below some paths. A path need not exist yet: the nearest directory above it is watched
 * until it does.
 */
export class FileWatcher implements Disposable {
  private readonly folders = new Map<string, FSWatcher>()
  private readonly changed = new Set<string>()
  private timer: Timer | undefined

  constructor(
    private readonly roots: readonly string[],
    private readonly options: FileWatcherOptions,
  ) {
    for (const root of roots) this.observeRoot(root)
  }

  [Symbol.dispose](): void {
    this.timer?.cancel()
    for (const watcher of this.folders.values()) watcher.close()
    this.folders.clear()
  }

  /** Watches a path, and the directories above it, because it may be replaced. */
  private observeRoot(root: string): void {
    let folder = dirname(root)
    while (!isFolder(folder)) folder = dirname(folder)
    this.open(folder)
    this.observe(root, false)
  }

  /** Watches a directory with all below it. With `isNew`, its files count as changed. */
  private observe(path: string, isNew: boolean): void {
    if (isNew) this.report(path)
    if (!isFolder(path) || this.options.isIgnored(path)) return
    // Watch first, so that no file is missed.
    this.open(path)
    for (const name of namesIn(path)) this.observe(join(path, name), isNew)
  }

  private open(folder: string): void {
    if (this.folders.has(folder)) return
    try {
      const watcher = watch(folder, (_, name) => this.onChange(folder, name ?? ''))
      watcher.on('error', () => this.close(folder))
      this.folders.set(folder, watcher)
    } catch (thrown) {
      if (errnoOf(thrown) === 'ENOENT') return
      if (errnoOf(thrown) !== 'ENOSPC') throw thrown
      throw new StatusError(
        'unavailable',
        `cannot watch more than ${this.folders.size} directories: ignore some, or raise fs.inotify.max_user_watches`,
        { cause: thrown },
      )
    }
  }

  private close(folder: string): void {
    for (const [path, watcher] of this.folders)
      if (isInside(folder, path)) {
        watcher.close()
        this.folders.delete(path)
      }
  }

  private onChange(folder: string, name: string): void {
    const path = join(folder, name)
    try {
      // The end of the directory itself has its own name. Another may be there by now.
      if (name === basename(folder) && !isThere(path)) {
        this.close(folder)
        this.onChange(dirname(folder), name)
        return
      }
      const isKnown = this.folders.has(path)
      if (isKnown && !isFolder(path)) this.close(path)
      if (!isKnown && isFolder(path)) {
        if (this.roots.some((root) => isInside(root, path))) this.observe(path, true)
        else for (const root of this.roots) if (isInside(path, root)) this.onParentCreated(root)
      } else this.report(path)
    } catch (thrown) {
      this.options.onError(thrown)
    }
  }

  /** A directory above a path was made: perhaps the path is there now too. */
  private onParentCreated(root: string): void {
    this.observeRoot(root)
    if (isFolder(root)) for (const name of namesIn(root)) this.observe(join(root, name), true)
  }

  private report(path: string): void {
    if (!this.roots.some((root) => isInside(root, path))) return
    this.changed.add(path)
    this.timer?.cancel()
    this.timer = this.options.clock.setTimer(debounceMs, () => {
      const files = [...this.changed]
      this.changed.clear()
      this.options.onChange(files)
    })
  }
}

function isThere(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) !== undefined
}

function isFolder(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isDirectory() === true
}

/** The names in a directory. None if it was removed. */
function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder)
  } catch (thrown) {
    if (errnoOf(thrown) === undefined) throw thrown
    return []
  }
}

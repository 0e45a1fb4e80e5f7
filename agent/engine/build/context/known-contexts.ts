import { linkSync, mkdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { rfc3339, type Clock } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import type { ByteString } from '../../snapshot/paths.js'
import type { CachePart } from '../cache/cache-prune.js'
import type { ContextIndex } from './context-index.js'

/** The list of a context's files and its Dockerfile. */
export interface ContextContents {
  /** Without ignored files. */
  index: ContextIndex
  named: ReadonlyMap<string, ContextIndex>
  /** The text of the Dockerfile. */
  dockerfile: string
  /** The text of the `.dockerignore`. */
  ignored: string
  /** Files of the archive that are ignored. */
  removed: readonly ByteString[]
}

/** The archives of a context, which belong to the build cache. */
interface KeptArchives {
  paths: string[]
  bytes: number
  createdMs: number
  lastUsedMs: number
  usageCount: number
}

interface KnownContext extends ContextContents {
  kept?: KeptArchives
}

/** All contexts together. Each file takes about 300 bytes of memory. */
const filesMax = 100_000
/** All archives together, as in BuildKit. */
const archiveBytesMax = 512e6
/** One context. Each change adds an archive, until the client sends everything again. */
const archivesMax = 16

/**
 * Recent contexts, by the names that clients gave them: their contents in memory, and the archives as far as they fit. So
 * a client need not send files again that have not changed.
 */
export class KnownContexts {
  private readonly known = new Map<string, KnownContext>()
  private files = 0
  private bytes = 0
  private archives = 0

  constructor(
    /** The directory for archives, which is created for the first one. */
    private readonly folder: string,
    private readonly clock: Clock,
    private readonly max = { files: filesMax, archiveBytes: archiveBytesMax },
  ) {}

  get(key: string): ContextContents | undefined {
    const found = this.known.get(key)
    if (found) {
      // A map keeps the order in which its keys were added.
      this.known.delete(key)
      this.known.set(key, found)
    }
    return found
  }

  /**
   * `archives` are the paths of the archives, which are kept under other names. The archives of `base` are dropped
   * then.
   */
  add(key: string, contents: ContextContents, archives: readonly string[] = [], base?: string): void {
    this.remove(key)
    const kept = archives.length === 0 ? undefined : this.keep(archives)
    this.known.set(key, { ...contents, ...(kept && { kept }) })
    this.files += sizeOf(contents)
    this.bytes += kept?.bytes ?? 0
    const earlier = base === undefined ? undefined : this.known.get(base)
    if (earlier && base !== key) this.dropArchives(earlier)
    for (const [oldest] of this.known) if (this.files > this.max.files) this.remove(oldest)
    for (const [, oldest] of this.known) if (this.bytes > this.max.archiveBytes) this.dropArchives(oldest)
  }

  /**
   * Gives the archives of a context names in this directory too, which stay valid whatever is removed here. Undefined
   * if they are not kept. With `toChange`, another one may follow them.
   */
  linkArchives(key: string, folder: string, toChange = false): string[] | undefined {
    const kept = this.known.get(key)?.kept
    if (!kept || (toChange && kept.paths.length >= archivesMax)) return undefined
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    kept.lastUsedMs = this.clock.nowMs()
    kept.usageCount++
    return kept.paths.map((path, n) => {
      const own = join(folder, `earlier-${n}.tar`)
      linkSync(path, own)
      return own
    })
  }

  /** The archives, as parts of the build cache. */
  parts(): CachePart[] {
    return [...this.known].flatMap(([key, known]): CachePart[] => {
      const { kept } = known
      if (!kept) return []
      return [
        {
          entry: {
            ID: key.slice(0, 25),
            Parents: [],
            Type: 'source.local',
            Description: 'local source for context',
            InUse: false,
            Shared: false,
            Size: kept.bytes,
            CreatedAt: rfc3339(kept.createdMs),
            LastUsedAt: rfc3339(kept.lastUsedMs),
            UsageCount: kept.usageCount,
          },
          lastUsedMs: kept.lastUsedMs,
          remove: () => Promise.resolve(this.dropArchives(known)),
        },
      ]
    })
  }

  private keep(archives: readonly string[]): KeptArchives | undefined {
    const bytes = archives.reduce((sum, path) => sum + statSync(path).size, 0)
    if (bytes > this.max.archiveBytes) return undefined
    mkdirSync(this.folder, { recursive: true, mode: 0o700 })
    const paths: string[] = []
    try {
      for (const from of archives) {
        const path = join(this.folder, `${this.archives++}.tar`)
        linkSync(from, path)
        paths.push(path)
      }
    } catch (thrown) {
      for (const path of paths) rmSync(path, { force: true })
      // Some file systems have no links. The client then sends the files each time.
      if (errnoOf(thrown) === 'EPERM' || errnoOf(thrown) === 'ENOTSUP') return undefined
      throw thrown
    }
    const nowMs = this.clock.nowMs()
    return { paths, bytes, createdMs: nowMs, lastUsedMs: nowMs, usageCount: 1 }
  }

  private remove(key: string): void {
    const found = this.known.get(key)
    if (!found) return
    this.dropArchives(found)
    this.known.delete(key)
    this.files -= sizeOf(found)
  }

  private dropArchives(known: KnownContext): boolean {
    if (!known.kept) return false
    for (const path of known.kept.paths) rmSync(path, { force: true })
    this.bytes -= known.kept.bytes
    delete known.kept
    return true
  }
}

function sizeOf({ index }: ContextContents): number {
  return index.size
}

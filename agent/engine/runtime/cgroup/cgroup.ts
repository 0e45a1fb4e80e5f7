import { readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { delay, type Clock } from '#base/clock.js'
import { conflict, errnoOf } from '#base/errors.js'
import { isWritable } from '#sys/files.js'
import { identify, sendSignal } from '../../kernel/process.js'
import { GroupFiles } from './group-files.js'
import type { CgroupMode } from './mode.js'
import { cgroupRoot } from './root.js'
import { liftingWrites, type LiftedLimits } from './lift-limits.js'
import { readCgroupSupport, type CgroupSupport } from './support.js'
import { readStatsV1 } from './v1.js'
import { readStatsV2 } from './v2.js'
import type { CgroupStats } from './stats.js'
import { readUsage, type CgroupUsage } from './usage.js'
import type { ThawSwitch } from '../../kernel/thaw-guard.js'

const sigkill = 9
/** A group is busy until its last process has ended. */
const removalTriesMax = 100
const removalRetryMs = 20

/** The cgroups of containers, by path (`/skep-1a2b3c4d/<id>`), for both versions. */
export class Cgroups {
  private knownSupport: CgroupSupport | undefined

  constructor(
    readonly mode: CgroupMode,
    private readonly clock: Clock,
  ) {}

  /** The directories of a group: one with v2, one for each hierarchy with v1 (the one without controllers last). */
  folders(path: string): string[] {
    const inside = groupPath(path)
    if (this.mode.isForbidden) return []
    if (this.mode.version === 2) return [join(this.root, inside)]
    const { hierarchies, unified } = this.mode
    return [...new Set([...hierarchies.values(), ...(unified === undefined ? [] : [unified])])].map((folder) =>
      join(folder, inside),
    )
  }

  /** The path of a cgroup as an OCI runtime expects it. Undefined if this daemon may not make groups. */
  ociPath(path: string): string | undefined {
    if (this.mode.isForbidden) return undefined
    return this.mode.version === 2 ? groupPath(this.mode.root ?? '/', groupPath(path)) : path
  }

  /** The directory of all groups of version 2. */
  private get root(): string {
    return join(cgroupRoot, (this.mode.version === 2 && this.mode.root) || '/')
  }

  get support(): CgroupSupport {
    return (this.knownSupport ??= readCgroupSupport(this.mode))
  }

  /** Removes limits from a group with running processes. */
  liftLimits(path: string, limits: LiftedLimits): void {
    for (const { file, value } of liftingWrites(this.mode.version, limits)) {
      const controller = file.split('.')[0] ?? ''
      const root = this.mode.version === 2 ? this.root : this.hierarchy(controller)
      writeFileSync(join(root, path, file), value)
    }
  }

  /**
   * Asks the kernel to freeze the group, and says whether all its processes are frozen. One that waits for a disk is
   * frozen only when its system call ends, so repeat this until it is true. The request holds until `thaw`.
   */
  tryFreeze(path: string): boolean {
    if (this.mode.isForbidden)
      throw conflict(
        'containers cannot be paused without cgroups; skepd without root has them if it runs as a service of "systemctl --user" on a host with cgroups of version 2',
      )
    const { file } = this.thawSwitch(path)
    if (this.mode.version === 2) {
      writeFileSync(file, '1')
      return readFileSync(join(dirname(file), 'cgroup.events'), 'utf8').includes('frozen 1')
    }
    // A v1 group that gets a new process during the change stays FREEZING until the state is written again.
    writeFileSync(file, 'FROZEN')
    return readFileSync(file, 'utf8').trim() === 'FROZEN'
  }

  /** Ends a freeze, also one that is not complete. Unlike freezing, that takes effect at once. */
  thaw(path: string): void {
    if (this.mode.isForbidden) return
    const { file, value } = this.thawSwitch(path)
    writeFileSync(file, value)
  }

  /** False from the first `tryFreeze` on. */
  isThawed(path: string): boolean {
    if (this.mode.isForbidden) return true
    const { file, value } = this.thawSwitch(path)
    return readFileSync(file, 'utf8').trim() === value
  }

  /** For `startThawGuard`. */
  thawSwitch(path: string): ThawSwitch {
    return this.mode.version === 2 || this.mode.isForbidden
      ? { file: join(this.root, path, 'cgroup.freeze'), value: '0' }
      : { file: join(this.hierarchy('freezer'), path, 'freezer.state'), value: 'THAWED' }
  }

  /** The group's current usage. Undefined if it does not exist. */
  stats(path: string): CgroupStats | undefined {
    using reader = this.statsReader(path)
    return reader.read()
  }

  /** The CPU time and memory of `stats`, at a fraction of its cost. */
  usage(path: string, before?: CgroupUsage): CgroupUsage | undefined {
    const { mode } = this
    if (mode.isForbidden) return undefined
    using files = new GroupFiles()
    return readUsage(mode.version, (controller) => this.folderOf(controller, path), files.read, before)
  }

  /** The directory with a group's files of one controller. Undefined if this host lacks its hierarchy. */
  folderOf(controller: string, path: string): string | undefined {
    const root = this.mode.version === 2 ? this.root : this.mode.hierarchies.get(controller)
    return root && join(root, path)
  }

  /** Like `stats`, for repeated reads, with the group's files kept open. The caller disposes it. */
  statsReader(path: string): { read(): CgroupStats | undefined } & Disposable {
    const files = new GroupFiles()
    const { mode } = this
    const folder = join(this.root, path)
    const folders = new Map(
      mode.version === 1 && !mode.isForbidden
        ? [...mode.hierarchies].map(([name, root]): [string, string] => [name, join(root, path)])
        : [],
    )
    return {
      read: () => {
        const stats = mode.version === 2 ? readStatsV2(folder, files.read) : readStatsV1(folders, files.read)
        return files.isGone && !mode.isForbidden ? undefined : stats
      },
      [Symbol.dispose]: () => files[Symbol.dispose](),
    }
  }

  /** Process ids in the group and the groups below it. */
  processes(path: string): number[] {
    if (this.mode.isForbidden) return []
    const root =
      this.mode.version === 2 ? join(this.root, path) : join(this.hierarchy('pids', 'memory', 'devices'), path)
    const found: number[] = []
    const walk = (folder: string): void => {
      const text = readOr(join(folder, 'cgroup.procs'), '')
      for (const line of text.split('\n')) if (line !== '') found.push(Number(line))
      for (const child of childGroups(folder)) walk(join(folder, child))
    }
    walk(root)
    return found
  }

  /** Kills the remaining processes of the group and removes it, if it exists. */
  async remove(path: string): Promise<void> {
    for (let tries = 0; ; tries++) {
      const busy = this.foldersToClean(path).filter((folder) => !removeTree(folder))
      if (busy.length === 0) return
      for (const pid of this.processes(path)) {
        const process = identify(pid)
        if (process) sendSignal(process, sigkill)
      }
      // With v1, a frozen process ends only when it is thawed.
      const freezer = this.mode.version === 1 && this.folderOf('freezer', groupPath(path))
      if (freezer && busy.includes(freezer)) this.thaw(groupPath(path))
      if (tries >= removalTriesMax) throw new Error(`cgroup ${path} stays busy: ${busy.join(', ')}`)
      await delay(this.clock, removalRetryMs)
    }
  }

  /** Removes the group if it is empty. */
  removeIfEmpty(path: string): void {
    // Its directories are mount points, which belong to the host.
    if (groupPath(path) === '/') return
    for (const folder of this.foldersToClean(path)) {
      try {
        rmdirSync(folder)
      } catch (thrown) {
        const code = errnoOf(thrown)
        if (code !== 'ENOENT' && code !== 'EBUSY' && code !== 'ENOTEMPTY') throw thrown
      }
    }
  }

  /** Names of the groups directly below a path, in any hierarchy. */
  children(path: string): string[] {
    return [...new Set(this.foldersToClean(path).flatMap((folder) => childGroups(folder)))]
  }

  /**
   * Adds the group's directories in hierarchies that another program has mounted since this daemon's start. A runtime
   * puts each container into all hierarchies that it finds at that moment.
   */
  private foldersToClean(path: string): string[] {
    const known = this.folders(path)
    if (this.mode.version === 2 || this.mode.isForbidden) return known
    const later = childGroups(cgroupRoot)
      .map((hierarchy) => join(cgroupRoot, hierarchy, groupPath(path)))
      .filter((folder) => !known.includes(folder) && isWritable(folder))
    return [...later, ...known]
  }

  private hierarchy(...controllers: string[]): string {
    if (this.mode.version === 1) {
      for (const name of controllers) {
        const folder = this.mode.hierarchies.get(name)
        if (folder !== undefined) return folder
      }
    }
    throw new Error(`this host has no cgroup hierarchy for ${controllers.join(' or ')}`)
  }
}

/** False while it is busy. Few groups have others below them, so these are searched only if the kernel refuses. */
function removeTree(folder: string): boolean {
  if (removeOne(folder)) return true
  const children = childGroups(folder)
  return children.length > 0 && children.every((child) => removeTree(join(folder, child))) && removeOne(folder)
}

/** False while the group has processes or groups. */
function removeOne(folder: string): boolean {
  try {
    rmdirSync(folder)
    return true
  } catch (thrown) {
    const code = errnoOf(thrown)
    if (code === 'ENOENT') return true
    if (code === 'EBUSY' || code === 'ENOTEMPTY') return false
    throw thrown
  }
}

function childGroups(folder: string): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []))
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT') return []
    throw thrown
  }
}

function readOr(path: string, fallback: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return fallback
  }
}

/**
 * The path of a cgroup below a parent that the user gave, from the root of the hierarchies. As in Docker, `..`
 * does not lead above that root: `../../web` becomes `/web`.
 */
export function groupPath(parent: string, name = ''): string {
  return posix.join('/', parent, name)
}

import { mkdirSync, readFileSync, rmdirSync } from 'node:fs'
import { readFile, rmdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { errnoOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { delegatedGroup } from './delegated.js'
import { cgroupRoot } from './root.js'

/** Twice the CPU weight of all containers together, and memory that the kernel reclaims last. See cgroup-v2.rst. */
const shares = { 'cpu.weight': '200', 'memory.low': '64M' }

export const supervisorsGroupOf = (containers: string): string => `${containers}-supervisors`

/** How this process was started. */
export interface ProcessOrigin {
  /** Whether systemd started it as a service, of the system or of a user. */
  isService: boolean
  /** The text of /proc/self/cgroup. */
  groups: string
  /** Where cgroups are mounted. */
  root: string
}

/** One hierarchy in which systemd keeps the processes of its units. */
interface UnitHierarchy {
  /** The directory of this process's unit. */
  unit: string
  /** The directory of the group for processes that outlive the daemon. */
  outside: string
  /** The directory below which this process may make groups. */
  base: string
}

/**
 * Moves processes that outlive the daemon, such as the supervisors of containers, out of the cgroup of its
 * systemd unit. Otherwise systemd warns about them at each restart of the daemon, `systemctl kill` reaches them, and
 * they count as the daemon's memory. Their group is beside that of the containers, so that the proxy keeps its share
 * however many containers there are, and whatever they use. Does nothing for a daemon that systemd did not start.
 */
export class UnitGroup {
  private constructor(
    private readonly hierarchies: readonly UnitHierarchy[],
    private readonly log: Logger,
  ) {}

  /** `containers`: the path of the containers' group, below the part of the cgroups that this process has. */
  static open(containers: string, log: Logger, origin: ProcessOrigin = ownOrigin()): UnitGroup {
    const part = delegatedGroup()
    // All processes of the unit would stay in it.
    if (part === undefined) return new UnitGroup([], log)
    const hierarchies = unitHierarchies(origin).map(({ mounted, path }) => ({
      unit: join(mounted, path),
      outside: join(mounted, part, supervisorsGroupOf(containers)),
      base: join(mounted, part),
    }))
    return new UnitGroup(hierarchies, log)
  }

  /** Moves one process. A failure is logged: the process works in either group. */
  async release(pid: number): Promise<void> {
    for (const { outside } of this.hierarchies) await this.move(pid, outside)
  }

  /** Moves all processes of the unit but this one. */
  async releaseAll(): Promise<void> {
    for (const { unit, outside } of this.hierarchies) await this.moveAll(unit, outside)
  }

  /** Moves the processes of another group here, and removes that group. It need not exist. */
  async takeOver(path: string): Promise<void> {
    for (const { base, outside } of this.hierarchies) {
      await this.moveAll(join(base, path), outside)
      await rmdir(join(base, path)).catch(() => undefined)
    }
  }

  /** Removes the group if it is empty. */
  removeIfEmpty(): void {
    for (const { outside } of this.hierarchies) {
      try {
        rmdirSync(outside)
      } catch {
        // Supervisors of running containers are in it, or it was never made.
      }
    }
  }

  private async moveAll(from: string, to: string): Promise<void> {
    const text = await readFile(join(from, 'cgroup.procs'), 'utf8').catch(() => '')
    const pids = text.split('\n').filter((line) => line !== '' && Number(line) !== process.pid)
    for (const pid of pids) await this.move(Number(pid), to)
  }

  private async move(pid: number, folder: string): Promise<void> {
    try {
      // A file is missing if the host has not enabled its controller.
      if (mkdirSync(folder, { recursive: true }) !== undefined)
        for (const [file, value] of Object.entries(shares))
          await writeFile(join(folder, file), value).catch(() => undefined)
      await writeFile(join(folder, 'cgroup.procs'), String(pid))
    } catch (thrown) {
      // The process has ended.
      if (errnoOf(thrown) === 'ESRCH') return
      this.log.warn('cannot move a process out of the cgroup of the daemon', { pid, err: thrown })
    }
  }
}

function ownOrigin(): ProcessOrigin {
  const isUsers = process.env['SYSTEMD_EXEC_PID'] === String(process.pid)
  return {
    isService: process.ppid === 1 || isUsers,
    groups: readFileSync('/proc/self/cgroup', 'utf8'),
    root: cgroupRoot,
  }
}

/**
 * The hierarchies in which this process is the main process of a service. With version 1, systemd uses one without
 * controllers, and in newer releases the unified one beside it too.
 */
function unitHierarchies({ isService, groups, root }: ProcessOrigin): { mounted: string; path: string }[] {
  // Other processes in the unit of a script or a login session are not ours.
  if (!isService) return []
  const unified = groups.includes(':name=systemd:') ? join(root, 'unified') : root
  return groups.split('\n').flatMap((line) => {
    const [, name, path = ''] = /^\d+:([^:]*):(.*\.service)$/.exec(line) ?? []
    if (name === 'name=systemd') return [{ mounted: join(root, 'systemd'), path }]
    return name === '' ? [{ mounted: unified, path }] : []
  })
}

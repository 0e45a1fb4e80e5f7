import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { binarySize } from '#base/byte-size.js'
import { joinWords } from '#base/words.js'
import { identify, sendSignal, setOomScoreAdj, type ProcessIdentity } from '../../kernel/process.js'
import { counterIn, readGroupFile, readHeldBytes, readPids } from './build-limits.js'
import type { Cgroups } from './cgroup.js'

export type BuildResource = 'memory' | 'pids'

/** The parts of a `BuildGroup` that each command in the group uses. */
export interface MemberGroup {
  readonly cgroups: Cgroups
  readonly path: string
  /** Whether builds have to spare tasks. */
  readonly isGuarded: boolean
  /** For all builds together. Infinite while there is none. */
  readonly limits: Readonly<Record<BuildResource, number>>
  leave(member: BuildMember): Promise<void>
}

/** Why a command of a build has failed, or cannot be trusted. */
export interface Shortage {
  /** It completes "The command failed: ", and has the limit and a remedy. */
  reason: string
  /** Whether a process was killed to spare the tasks. The command may not have noticed, as in `compile | tee log`. */
  isFatal: boolean
}

/**
 * The kernel kills these processes first when memory runs out: see proc_pid_oom_score_adj(5). A step of many small
 * processes has to go before the program that runs its build, which can then report the failure.
 */
const oomScores = { step: 1000, program: 800 }
const sigkill = 9
const controllers = ['cpu', 'memory', 'pids', 'blkio']
const elsewhere = 'build the image on another host and push it to a registry'

/** One command of a build, in a cgroup of its own. Disposing it kills what is left of the command. */
export class BuildMember implements AsyncDisposable {
  /** The resource that the command has run out of. Undefined until a shortage is detected. */
  lacked: BuildResource | undefined
  isStopped = false
  private oomScoreAdj = oomScores.step
  private readonly countsAtStart: Record<BuildResource, number>

  constructor(
    private readonly group: MemberGroup,
    readonly path: string,
    /** The limit that the user has given to this command, or 0. */
    private readonly ownMemoryBytes: number,
  ) {
    this.countsAtStart = this.readCounts()
  }

  /** Creates the cgroup, and returns commands with which a shell enters it. They never fail. */
  prepareShell(): string {
    const { cgroups, isGuarded } = this.group
    const folders = cgroups.mode.isForbidden ? [] : controllers.flatMap((name) => this.folderOf(name) ?? [])
    const writes = [...new Set(folders)].flatMap((folder) => {
      try {
        mkdirSync(folder, { recursive: true })
        return `echo 0 >${joinWords([join(folder, 'cgroup.procs')])}`
      } catch {
        // The command also works outside of it.
        return []
      }
    })
    this.oomScoreAdj = oomScores.program
    if (isGuarded) writes.push(`echo ${this.oomScoreAdj} >/proc/self/oom_score_adj`)
    return writes.map((write) => `{ ${write}; } 2>/dev/null || :\n`).join('')
  }

  /** Makes the processes and their future children the first victims of the OOM killer, if the node has tasks. */
  offerToOomKiller(processes = this.listProcesses()): void {
    if (this.group.isGuarded) for (const process of processes) setOomScoreAdj(process, this.oomScoreAdj)
  }

  usageOf(resource: BuildResource): number {
    const folder = this.folderOf(resource)
    return resource === 'pids' ? readPids(folder) : readHeldBytes(this.group.cgroups.mode.version, folder)
  }

  stop(lacked: BuildResource): void {
    this.lacked = lacked
    this.isStopped = true
    for (const process of this.listProcesses()) sendSignal(process, sigkill)
  }

  /** Call it before the cgroup is removed, because its counters go with it. */
  noteShortage(): void {
    const counts = this.readCounts()
    this.lacked ??= (['memory', 'pids'] as const).find((resource) => counts[resource] > this.countsAtStart[resource])
  }

  /** `wasKilled`: whether the command itself has ended by SIGKILL. */
  findShortage(wasKilled: boolean): Shortage | undefined {
    this.noteShortage()
    const { cgroups, limits, isGuarded } = this.group
    const { ownMemoryBytes, lacked } = this
    const shared = (limit: string): string =>
      `All builds on this node may use ${limit} together, because its tasks and skepd need the rest`
    if (lacked === 'pids') {
      const cause = limits.pids < Infinity ? `${shared(`${limits.pids} processes and threads`)}. ` : ''
      const reason = `it has started too many processes. ${cause}Run fewer jobs in parallel, or ${elsewhere}`
      return { reason, isFatal: this.isStopped }
    }
    // Without the controller, only the host's count of kills is known, and the victim may be any process.
    if (lacked === undefined || (!cgroups.support.memory && !wasKilled)) return undefined
    if (ownMemoryBytes > 0 && ownMemoryBytes <= limits.memory && !this.isStopped) {
      const limit = binarySize(ownMemoryBytes, 3)
      return { reason: `it has run out of memory. The build's own limit is ${limit}. Raise --memory`, isFatal: false }
    }
    const cause = limits.memory < Infinity ? `${shared(binarySize(limits.memory, 3))}. ` : ''
    return { reason: `it has run out of memory. ${cause}Add memory to the node, or ${elsewhere}`, isFatal: isGuarded }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.group.leave(this)
  }

  /** The processes that the kernel has killed, and those that it has refused. See cgroup-v2.rst and cgroup-v1/. */
  private readCounts(): Record<BuildResource, number> {
    const { cgroups, path } = this.group
    const kills = cgroups.support.memory
      ? readGroupFile(this.folderOf('memory'), cgroups.mode.version === 2 ? 'memory.events' : 'memory.oom_control')
      : readGroupFile('/proc', 'vmstat')
    // Since Linux 6.11, version 2 counts a refusal in the cgroup that has the limit.
    const refusals = [this.folderOf('pids'), cgroups.folderOf('pids', path)].map((folder) =>
      counterIn(readGroupFile(folder, 'pids.events'), 'max'),
    )
    return { memory: counterIn(kills, 'oom_kill'), pids: refusals.reduce((sum, count) => sum + count) }
  }

  private folderOf(controller: string): string | undefined {
    return this.group.cgroups.folderOf(controller, this.path)
  }

  private listProcesses(): ProcessIdentity[] {
    return this.group.cgroups.processes(this.path).flatMap((pid) => identify(pid) ?? [])
  }
}

import { mkdirSync, writeFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Clock, Timer } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import { lowWeights } from './background-group.js'
import {
  memoryLimitFiles,
  memoryLimitOf,
  pidsLimitOf,
  readHeldBytes,
  readMemorySupplies,
  readPids,
  readPidsSupplies,
  readTogether,
} from './build-limits.js'
import { BuildMember, type BuildResource, type MemberGroup } from './build-member.js'
import { groupPath, type Cgroups } from './cgroup.js'

/** How often the limits are set again. If a task uses up the reserve in between, the OOM killer picks a build. */
const adjustPeriodMs = 500

/** A tenth of the default. A host has those of its version of cgroups and its I/O scheduler, or none. */
const lowIoWeights = { 'io.weight': '10', 'io.bfq.weight': '10', 'blkio.weight': '50', 'blkio.bfq.weight': '10' }

interface BuildGroupDeps {
  hasTasks(): boolean
  clock: Clock
  ids: IdSource
  log: Logger
}

/**
 * The cgroup of all commands that builds run on this node, beside those of the containers. It exists while it has members.
 * From the moment that the node has a task, it has a low weight, and limits that follow what the rest of the host uses.
 */
export class BuildGroup implements MemberGroup, Disposable {
  readonly path: string
  /** It stays set until the last member has left, so that a task which restarts finds its room again. */
  isGuarded = false
  limits = { memory: Infinity, pids: Infinity }
  private readonly members = new Set<BuildMember>()
  private readonly adjustments = new Sequencer()
  private timer: Timer | undefined

  constructor(
    readonly cgroups: Cgroups,
    parent: string,
    private readonly deps: BuildGroupDeps,
  ) {
    this.path = groupPath(parent, 'skep-builds')
  }

  /** Resolves when the limits are set. A command with a `parent` that the user has chosen is outside of them. */
  async join(options: { id?: string; parent?: string; memoryBytes?: number } = {}): Promise<BuildMember> {
    const { id = this.deps.ids.hexId(), parent = '', memoryBytes = 0 } = options
    const member = new BuildMember(this, groupPath(parent || this.path, id), memoryBytes)
    this.members.add(member)
    await this.adjust()
    return member
  }

  async leave(member: BuildMember): Promise<void> {
    const onFailure = (err: unknown): void => this.deps.log.warn('cannot remove the cgroup of a build', { err })
    await this.cgroups.remove(member.path).catch(onFailure)
    this.members.delete(member)
    await this.adjustments.run(async () => (this.members.size === 0 ? this.end() : undefined)).catch(onFailure)
  }

  [Symbol.dispose](): void {
    this.members.clear()
    this.end()
  }

  private end(): void {
    this.timer?.cancel()
    this.isGuarded = false
    this.limits = { memory: Infinity, pids: Infinity }
    this.cgroups.removeIfEmpty(this.path)
  }

  private adjust(): Promise<void> {
    return this.adjustments.run(async () => {
      this.timer?.cancel()
      if (this.members.size === 0) return
      try {
        if (!this.isGuarded && this.deps.hasTasks()) this.beginGuard()
        if (this.isGuarded) this.limitPids()
        if (this.isGuarded) await this.limitMemory()
      } catch (err) {
        this.deps.log.debug('cannot limit the builds', { err })
      }
      if (this.members.size > 0) this.timer = this.deps.clock.setTimer(adjustPeriodMs, () => void this.adjust())
    })
  }

  private beginGuard(): void {
    const { mode } = this.cgroups
    this.isGuarded = true
    for (const member of this.members) member.offerToOomKiller()
    if (mode.isForbidden) return
    if (mode.version === 2) {
      // The members need the controllers too, for their counters.
      const folder = this.makeFolder('') ?? ''
      for (const name of ['cpu', 'memory', 'pids', 'io'])
        for (const one of [dirname(folder), folder]) writeIfAccepted(one, 'cgroup.subtree_control', `+${name}`)
    }
    const { file, value } = lowWeights[mode.version]
    writeIfAccepted(this.makeFolder('cpu'), file, value)
    for (const [name, weight] of Object.entries(lowIoWeights)) writeIfAccepted(this.makeFolder('blkio'), name, weight)
  }

  private limitPids(): void {
    const folder = this.cgroups.support.pids ? this.makeFolder('pids') : undefined
    if (folder === undefined) return
    const [held, supplies] = readTogether(
      () => readPids(folder),
      () => readPidsSupplies(folder),
      0,
    )
    const limit = pidsLimitOf(held, supplies)
    if (!writeIfAccepted(folder, 'pids.max', String(limit))) return
    this.limits.pids = limit
    // A build that has merely reached the limit fails by itself, or copes.
    if (held > 1.1 * limit) this.stopLargest('pids')
  }

  private async limitMemory(): Promise<void> {
    const { version } = this.cgroups.mode
    const folder = this.cgroups.support.memory ? this.makeFolder('memory') : undefined
    if (folder === undefined) return
    const readHeld = (): number => readHeldBytes(version, folder)
    const limit = memoryLimitOf(...readTogether(readHeld, () => readMemorySupplies(version, folder), 1024 ** 2))
    try {
      // The write lasts until the kernel has freed the excess. For that, version 2 kills processes, and version 1 gives up.
      await writeFile(join(folder, memoryLimitFiles[version]), String(limit))
    } catch (thrown) {
      if (errnoOf(thrown) !== 'EBUSY') throw thrown
      if (readHeld() > limit) this.stopLargest('memory')
    }
    this.limits.memory = limit
  }

  /** One at a time, because its end may be enough. */
  private stopLargest(resource: BuildResource): void {
    const inside = [...this.members].filter(({ path }) => dirname(path) === this.path)
    const [largest] = inside
      .map((member) => ({ member, used: member.usageOf(resource) }))
      .sort((a, b) => Number(b.member.isStopped) - Number(a.member.isStopped) || b.used - a.used)
    largest?.member.stop(resource)
  }

  /** Undefined if this host lacks the controller's hierarchy. */
  private makeFolder(controller: string): string | undefined {
    const folder = this.cgroups.folderOf(controller, this.path)
    if (folder !== undefined) mkdirSync(folder, { recursive: true })
    return folder
  }
}

/** False if the host lacks the setting. Builds work without it. */
function writeIfAccepted(folder: string | undefined, file: string, value: string): boolean {
  try {
    if (folder !== undefined) writeFileSync(join(folder, file), value)
    return folder !== undefined
  } catch {
    return false
  }
}

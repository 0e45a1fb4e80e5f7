import { join } from 'node:path'
import type { Clock } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { fileStamp, knownRuntimes, searchedFolders, type InstalledPrograms } from '#engine/runtime/programs.js'
import { deepEqual } from '#model/schema/equality.js'
import type { findTools, HostTools } from './host-check.js'
import { describeLack, type HostLack } from './host-lack.js'

/** ldconfig rewrites it whenever a package brings or takes a library. */
const libraryCache = '/etc/ld.so.cache'
/** A host that was examined in the middle of an upgrade, or that lacks something, is examined again after this time. */
const recheckMs = 10_000

interface ProgramWatchDeps {
  /** The check for programs that the daemon also runs when it starts. */
  findTools: () => ReturnType<typeof findTools>
  environment: NodeJS.ProcessEnv
  clock: Clock
  log: Logger
}

/**
 * Notices that an OCI runtime or conmon was installed, replaced or removed under the daemon. It has no timer: whoever
 * needs the programs asks, and pays for a look at their files.
 */
export class ProgramWatch {
  /** The faults that would keep the daemon from starting now. The last good programs stay in use. */
  missing: readonly HostLack[] = []
  private programs: InstalledPrograms
  private readonly paths: string[]
  private stamps: string
  private libraryStamp = fileStamp(libraryCache)
  private recheckAtMs = Infinity
  private examining: Promise<void> | undefined

  /** `tools` are those of the start. They are kept up to date. */
  constructor(
    private readonly tools: HostTools,
    private readonly deps: ProgramWatchDeps,
  ) {
    const names = [...knownRuntimes, 'conmon']
    const usual = searchedFolders(deps.environment).flatMap((folder) => names.map((name) => join(folder, name)))
    this.paths = [...new Set([...usual, ...tools.runtimes.map(({ path }) => path)])]
    this.programs = { runtimes: tools.runtimes, conmon: tools.conmon }
    this.stamps = this.readStamps()
  }

  /** Returns the installed programs, as the same object until one of them changes. Never rejects. */
  async find(): Promise<InstalledPrograms> {
    const hasChanged = this.readStamps() !== this.stamps || fileStamp(libraryCache) !== this.libraryStamp
    if (hasChanged || this.deps.clock.monotonicMs() >= this.recheckAtMs)
      this.examining ??= this.examine().finally(() => (this.examining = undefined))
    await this.examining
    return this.programs
  }

  private readStamps(): string {
    return this.paths.map(fileStamp).join()
  }

  private async examine(): Promise<void> {
    const { clock, log } = this.deps
    const [stamps, libraryStamp] = [this.readStamps(), fileStamp(libraryCache)]
    const hasChanged = stamps !== this.stamps || this.missing.length > 0
    const { missing, tools } = await this.deps
      .findTools()
      .catch((thrown: unknown) => ({ missing: [{ part: 'programs', fault: messageOf(thrown) }], tools: undefined }))
    if (!deepEqual(missing, this.missing) && missing.length > 0)
      log.error('this host has lost something that skepd needs', { missing: missing.map(describeLack) })
    this.stamps = stamps
    this.libraryStamp = libraryStamp
    this.missing = missing
    this.recheckAtMs = hasChanged || !tools ? clock.monotonicMs() + recheckMs : Infinity
    if (!tools) return
    const { runtimes, conmon, conmonVersion, warnings } = tools
    const isOther = JSON.stringify({ runtimes, conmon }) !== JSON.stringify(this.programs)
    if (isOther) log.info('the programs that run containers have changed', { runtimes, conmon })
    if (isOther || hasChanged) this.programs = { runtimes, conmon }
    Object.assign(this.tools, { runtimes, conmon, conmonVersion, warnings })
  }
}

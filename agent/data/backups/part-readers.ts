import { must } from '#base/assert.js'
import type { LiveReading, ReadingCall } from '#engine/volume/patch/live-reading.js'
import { NotLiveError, type FollowedSource, type LiveSource } from '#engine/volume/patch/live-source.js'
import type { Moment } from '#engine/volume/volume-moments.js'
import type { BackupChain } from './backup-chains.js'
import { BackupRun, type SaveDeps, type SaveRequest } from './backup-run.js'
import { BaseReader, type BaseAttempt } from './base-reader.js'
import type { ResticRepository } from './repository.js'

/** Sources of a moment that become one backup in the repository, which can be restored without the others. */
export interface MomentPart {
  run: BackupRun
  /** Has only the sources of this part. */
  moment: Moment
  /** Those of which the run has saved the base. */
  live: readonly LiveSource[]
  /** Set if it continues this chain, which then has the base. */
  chain?: BackupChain | undefined
}

/** A part gets a new base, or continues a chain. */
interface PartReader extends Omit<MomentPart, 'moment'> {
  base?: BaseReader | undefined
}

/** Has restic read the base of each part of one moment, one after the other. */
export class PartReaders implements LiveReading, AsyncDisposable {
  readonly mayDeleteKept: boolean
  /** By the names of their sources. */
  private readonly readers = new Map<string, PartReader>()

  constructor(
    private readonly deps: SaveDeps,
    private readonly repository: ResticRepository,
    private readonly request: SaveRequest,
    private readonly attempt: BaseAttempt,
  ) {
    this.mayDeleteKept = attempt.mayDeleteKept
  }

  begin(names: readonly string[]): void {
    for (const part of this.request.parts ?? [names]) {
      const run = new BackupRun(this.deps, this.repository, this.request)
      const chain = this.request.takeChain?.(part)
      const reader = { run, live: [], chain, base: chain ? undefined : new BaseReader(this.deps, run, this.attempt) }
      for (const name of part) this.readers.set(name, reader)
      reader.base?.begin(part)
    }
  }

  takeFollowed(name: string): FollowedSource | undefined {
    const { followed } = this.readers.get(name)?.chain ?? {}
    const source = followed?.get(name)
    followed?.delete(name)
    return source
  }

  onFound(...[name, ...found]: Parameters<LiveReading['onFound']>): void {
    this.readers.get(name)?.base?.onFound(name, ...found)
  }

  onChanged(...[name, ...changed]: Parameters<LiveReading['onChanged']>): void {
    this.readers.get(name)?.base?.onChanged(name, ...changed)
  }

  async read(sources: readonly LiveSource[], call: ReadingCall): Promise<void> {
    const readers = new Set(this.readers.values())
    for (const reader of readers) {
      const isOwn = (name: string): boolean => this.readers.get(name) === reader
      reader.live = sources.filter(({ name }) => isOwn(name))
      const ofPart = { names: call.names.filter(isOwn), roomBytes: call.roomBytes / readers.size }
      if (reader.live.length > 0) await reader.base?.read(reader.live, { ...call, ...ofPart })
    }
  }

  /** Call it after the moment. Throws if the base and the patch of a part would not make a backup. */
  checkComplete(moment: Moment): void {
    for (const base of this.listBases()) {
      base.checkComplete()
      const { sources } = base
      const count = moment.volumes.filter(({ name }) => this.readers.get(name)?.base === base).length
      if (
        !this.attempt.mayPatch &&
        sources.length > 0 &&
        (sources.length < count || sources.some(({ patch }) => patch))
      )
        throw new NotLiveError('its files are in use, and "skep swarm upgrade" has not yet upgraded all managers')
    }
  }

  /** `moment` has the sources of one part. */
  findPart(moment: Moment): MomentPart {
    const { run, live, chain } = must(this.readers.get(moment.volumes[0]?.name ?? ''), 'each source is in a part')
    return { run, moment, live, chain }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { chain } of this.readers.values()) chain?.[Symbol.dispose]()
    for (const base of this.listBases()) await base.remember()
  }

  private listBases(): BaseReader[] {
    return [...new Set([...this.readers.values()].flatMap(({ base }) => base ?? []))]
  }
}

import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { withTimeout, type Clock } from '#base/clock.js'
import { conflict, internal, messageOf } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { WriteRefusedError } from '#base/key-value.js'
import { removalKeptForMs } from '#model/backups/stack-snapshot.js'
import { removedIdOf, type DataFate, type RemovedVolume } from '#model/data/removed-volume.js'
import { isThrowawayName } from '#model/stacks/stack-seal.js'
import { stackLabel } from '#model/stacks/stack.js'
import { isAnonymousName } from '#model/stacks/takeover.js'
import { exists } from '../directory-swap.js'
import { isDiskFull, isNearlyFull } from '../room.js'
import { surveySmallTree } from '../tree-size.js'
import type { VolumeContentsDeps } from '../volume-contents.js'
import { birthMsOf } from '../volume-files.js'
import type { VolumeOrigin } from '../volume-record.js'
import type { KeptRecord, KeptSource } from './kept-record.js'
import type { KeptStore } from './kept-store.js'

interface RemovedVolumesDeps extends Pick<VolumeContentsDeps, 'recordOf' | 'folderOf' | 'files'> {
  kept: KeptStore
  hasRecord(name: string): boolean
  hasVanished(name: string): Promise<boolean>
  ids: IdSource
  clock: Clock
}

/** An answer has a limit, and a script may remove a volume of one name every minute. */
const listedOfNameMax = 100
/** A node learns that a restore has ended a little later than its client does. */
const releaseWaitMs = 5_000

/** The bin of this host. Keeps each removed volume for a while, as a set of its own. */
export class RemovedVolumes {
  /** When a container last released each volume. To store that would slow every container's end. */
  private readonly releasedAtMs = new Map<string, number>()

  constructor(private readonly deps: RemovedVolumesDeps) {}

  noteRelease(name: string): void {
    if (this.deps.recordOf(name)) this.releasedAtMs.set(name, this.deps.clock.nowMs())
  }

  /** Call it when the volume's record goes. */
  forget(name: string): void {
    this.releasedAtMs.delete(name)
  }

  /**
   * Takes the directory of a volume that is being removed, if the result is `kept`. The caller removes the rest.
   * `lastUser` stands in if the record does not say for which container an anonymous volume was made.
   */
  async keep(name: string, lastUser?: VolumeOrigin): Promise<DataFate> {
    const { kept, recordOf, folderOf, files, ids, clock } = this.deps
    const record = recordOf(name)
    if (!record) return 'deleted'
    const { labels, createdMs, madeFor = lastUser } = record
    const stack = labels[stackLabel] ?? this.findTaskStack(name) ?? madeFor?.stack ?? ''
    if (isThrowawayName(stack)) return 'deleted'
    const folder = await files.inspectFolder(folderOf(name))
    // A removed stack comes back only with all its volumes. The empty directory under a missing disk is none of them.
    if (!folder || (folder.isEmpty && (!(stackLabel in labels) || (await this.deps.hasVanished(name)))))
      return 'deleted'
    const [id, timeMs] = [removedIdOf(ids.hexId()), clock.nowMs()]
    // A volume that has come back from here has a new record, but still its old directory.
    const sinceMs = Math.min(createdMs, birthMsOf(folder) || Infinity)
    const small = await surveySmallTree(folderOf(name))
    const source: KeptSource = {
      name,
      labels,
      createdMs,
      folderId: folder.id,
      bytes: small?.apparentBytes ?? record.content?.bytes ?? 0,
      ...(small && { size: small.size }),
      use: { sinceMs, untilMs: Math.max(this.releasedAtMs.get(name) ?? sinceMs, small?.changedMs ?? 0) },
      ...(madeFor && isAnonymousName(name) && { origin: `${madeFor.container}:${madeFor.path}` }),
    }
    const expiresAtMs = timeMs + removalKeptForMs
    try {
      await kept.takeVolumes({ id, stack, kind: 'removed', timeMs, expiresAtMs, sources: [source] })
    } catch (thrown) {
      if (kept.find(id)) return 'kept'
      await kept.drop(id)
      if (isDiskFull(thrown) || (thrown instanceof WriteRefusedError && (await isNearlyFull(kept.root))))
        return 'no-room'
      const remedy = `To delete it for good, run "skep volume rm --purge ${name}"`
      throw internal(`volume ${name} stays, because its data cannot be kept: ${messageOf(thrown)}. ${remedy}`, thrown)
    }
    return kept.find(id) ? 'kept' : 'no-room'
  }

  /** Returns the stack whose ended task has left this volume of its image, unless somebody has mounted it since. */
  findTaskStack(name: string): string | undefined {
    return this.deps.recordOf(name)?.keptAside?.stack
  }

  /** Whether the volume still has its record only because a crash came right after `keep`. */
  isInterrupted(name: string): boolean {
    const { kept, recordOf } = this.deps
    const record = recordOf(name)
    if (!record || exists(join(kept.root, name))) return false
    return this.listSources((set) => hasVolume(set, name)).some(({ createdMs }) => createdMs === record.createdMs)
  }

  /** Repeats the renames that a power cut has undone after the volumes' records had gone. */
  async recover(): Promise<void> {
    const { kept, files, folderOf, hasRecord } = this.deps
    const names = await readdir(kept.root).catch(() => [])
    const strays = new Set(names.filter((name) => !name.startsWith('.') && !hasRecord(name)))
    for (const set of strays.size > 0 ? kept.listAll() : []) {
      const [source] = set.sources
      if (source?.folderId === undefined || !strays.has(source.name)) continue
      const folder = await files.inspectFolder(folderOf(source.name)).catch(() => undefined)
      // A full disk must not keep the daemon from starting. The directory then stays until the next start.
      if (folder?.id === source.folderId) await kept.takeVolumes(set).catch(() => undefined)
    }
  }

  /** Lists the last removed volumes with this name, or the named ones of this stack. The oldest is first. */
  async list(wanted: { name: string } | { stack: string }): Promise<RemovedVolume[]> {
    const { kept, files, clock } = this.deps
    const sources =
      'name' in wanted
        ? this.listSources((set) => hasVolume(set, wanted.name)).slice(-listedOfNameMax)
        : this.listSources(
            ({ stack, sources, isRun }) => stack === wanted.stack && !isRun && !isAnonymousName(sources[0]?.name ?? ''),
          )
    const found: RemovedVolume[] = []
    for (const { set, name, bytes: estimate } of sources) {
      const [{ id, stack }, timeMs] = [set, endMsOf(set)]
      const path = kept.contentOf(id, { name })
      const bytes = (await files.inspectFolder(path))?.isEmpty ? 0 : estimate || undefined
      found.push({ id, name, stack, path, timeMs, ageMs: Math.max(0, clock.nowMs() - timeMs), bytes })
    }
    return found
  }

  /** Deletes every set with data of this volume, of the stacks that `isOwn` accepts. Returns whether there was one. */
  async purgeVolume(name: string, isOwn: (stack: string) => boolean = () => true): Promise<boolean> {
    return (await this.purge((set) => hasVolume(set, name) && isOwn(set.stack))) > 0
  }

  async purgeStack(stack: string): Promise<void> {
    await this.purge((set) => set.stack === stack)
  }

  /** Deletes the removed volumes whose labels match, with their snapshots. A later volume of the same name keeps its own. */
  async purgeMatching(
    matches: (labels: Record<string, string>) => boolean,
  ): Promise<{ name: string; bytes: number }[]> {
    const chosen = this.listSources(({ sources }) => sources.some(({ labels }) => matches(labels)))
    const lastTimesMs = new Map(chosen.map(({ set, name }) => [`${set.stack}/${name}`, set.timeMs]))
    await this.purge(({ stack, timeMs, sources }) =>
      sources.some(({ name }) => timeMs <= (lastTimesMs.get(`${stack}/${name}`) ?? -Infinity)),
    )
    return chosen.map(({ name, bytes }) => ({ name, bytes }))
  }

  private async purge(isChosen: (set: KeptRecord) => boolean): Promise<number> {
    const { kept, clock } = this.deps
    const sets = kept.listAll().filter(isChosen)
    await withTimeout(clock, releaseWaitMs, kept.waitForRelease(sets.map(({ id }) => id)), () =>
      conflict(`a restore or a fork is using the kept data of ${sets[0]?.stack}: wait until it has ended`),
    )
    for (const { id } of sets) await kept.drop(id)
    return sets.length
  }

  private listSources(isWanted: (set: KeptRecord) => boolean): (KeptSource & { set: KeptRecord })[] {
    return this.deps.kept
      .list((set) => isInBin(set) && isWanted(set))
      .sort((a, b) => endMsOf(a) - endMsOf(b))
      .flatMap((set) => set.sources.map((source) => ({ ...source, set })))
  }
}

/** The files of a task outside stacks are there too. */
const isInBin = ({ kind, layer, stack }: KeptRecord): boolean => kind === 'removed' || (layer !== undefined && !stack)
/** The ended tasks of a service are removed in any order. */
const endMsOf = ({ layer, timeMs }: KeptRecord): number => layer?.endedMs ?? timeMs
const hasVolume = ({ sources }: KeptRecord, name: string): boolean => sources.some((source) => source.name === name)

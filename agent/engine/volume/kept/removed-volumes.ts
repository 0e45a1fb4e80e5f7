import { join } from 'node:path'
import type { Clock } from '#base/clock.js'
import { conflict, internal, messageOf } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { removalKeptForMs } from '#model/backups/stack-snapshot.js'
import { removedIdOf, type DataFate, type RemovedVolume } from '#model/data/removed-volume.js'
import { isThrowawayName } from '#model/stacks/stack-seal.js'
import { stackLabel } from '#model/stacks/stack.js'
import { exists } from '../directory-swap.js'
import { isNearlyFull } from '../room.js'
import type { VolumeContents, VolumeContentsDeps } from '../volume-contents.js'
import type { KeptRecord, KeptSource } from './kept-record.js'
import type { KeptStore } from './kept-store.js'

interface RemovedVolumesDeps extends Pick<VolumeContentsDeps, 'recordOf' | 'files'> {
  kept: KeptStore
  contents: VolumeContents
  ids: IdSource
  clock: Clock
}

/** Keeps the removed volumes of stacks for a while, each as a set of its own. */
export class RemovedVolumes {
  constructor(private readonly deps: RemovedVolumesDeps) {}

  /** Takes the directory of a volume that is being removed, if the result is `kept`. The caller removes the rest. */
  async keep(name: string): Promise<DataFate> {
    const { kept, contents, recordOf, ids, clock } = this.deps
    const record = recordOf(name)
    const stack = record?.labels[stackLabel] ?? this.findTaskStack(name)
    if (!record || !stack || isThrowawayName(stack)) return 'deleted'
    if (await contents.hasVanished(name)) return 'deleted'
    if (await isNearlyFull(kept.root)) return 'no-room'
    const [id, timeMs] = [removedIdOf(ids.hexId()), clock.nowMs()]
    const sources = [{ name, labels: record.labels, createdMs: record.createdMs, bytes: record.content?.bytes ?? 0 }]
    try {
      await kept.takeVolumes({ id, stack, kind: 'removed', timeMs, expiresAtMs: timeMs + removalKeptForMs, sources })
    } catch (thrown) {
      if (kept.find(id)) return 'kept'
      await kept.drop(id)
      const remedy = `To delete it for good, run "skep volume rm --purge ${name}"`
      throw internal(`volume ${name} stays, because its data cannot be kept: ${messageOf(thrown)}. ${remedy}`, thrown)
    }
    return 'kept'
  }

  /** Returns the stack whose ended task has left this volume of its image, unless somebody has mounted it since. */
  findTaskStack(name: string): string | undefined {
    return this.deps.recordOf(name)?.keptAside?.stack
  }

  /** Lists the volumes that still have their records, because a crash came right after `keep`. */
  listInterrupted(): string[] {
    const { kept, recordOf } = this.deps
    return this.listSources()
      .filter(({ name, createdMs }) => recordOf(name)?.createdMs === createdMs && !exists(join(kept.root, name)))
      .map(({ name }) => name)
  }

  /** Lists the removed volumes with this name or of this stack, the oldest first. */
  async list(wanted: { name: string } | { stack: string }): Promise<RemovedVolume[]> {
    const { kept, files, clock } = this.deps
    const found: RemovedVolume[] = []
    for (const { set, name, bytes: estimate } of this.listSources()) {
      const { id, stack, timeMs } = set
      if ('name' in wanted ? name !== wanted.name : stack !== wanted.stack) continue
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
    const chosen = this.listSources().filter(({ labels }) => matches(labels))
    await this.purge((other) =>
      chosen.some(({ set, name }) => hasVolume(other, name) && other.stack === set.stack && other.timeMs <= set.timeMs),
    )
    return chosen.map(({ name, bytes }) => ({ name, bytes }))
  }

  private async purge(isChosen: (set: KeptRecord) => boolean): Promise<number> {
    const { kept } = this.deps
    const sets = kept.listAll().filter(isChosen)
    const held = sets.find(({ id }) => kept.isHeld(id))
    if (held) throw conflict(`a restore or a fork is using the kept data of ${held.stack}: wait until it has ended`)
    for (const { id } of sets) await kept.drop(id)
    return sets.length
  }

  private listSources(): (KeptSource & { set: KeptRecord })[] {
    return this.deps.kept
      .list()
      .flatMap((set) => (set.kind === 'removed' ? set.sources.map((source) => ({ ...source, set })) : []))
  }
}

const hasVolume = ({ sources }: KeptRecord, name: string): boolean => sources.some((source) => source.name === name)

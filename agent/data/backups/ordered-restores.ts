import type { Clock } from '#base/clock.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { backupSeriesLabel, type VolumeBackup } from '#model/data/volume-backup.js'
import { isRuledOut, type BackupSource, type RestoreOrder, type RestoreReport } from '#model/data/volume-restore.js'
import type { FoundBackup, HostBackups } from './host-backups.js'
import { PolledJobs } from './polled-jobs.js'

export interface OrderedRestoresDeps {
  backups: Pick<HostBackups, 'findLast' | 'restore'>
  volumes: Pick<VolumeStore, 'has' | 'labelsOf'>
  /** Has `doctor` name a volume that was set aside for a backup of that moment. */
  markSuperseded(name: string, momentMs: number, signal: AbortSignal): Promise<unknown>
  clock: Clock
}

/** A backup, and the volumes of an order for which it is the newest. */
interface Choice extends FoundBackup {
  source: BackupSource
  names: string[]
}

/** Provides the volumes that the leader of a restored swarm orders: from this host's own data, or from their backups. */
export class OrderedRestores implements AsyncDisposable {
  private readonly jobs: PolledJobs<RestoreReport>
  /** The finished restores, by `restoredKey`. A repeated order must not download a volume again. */
  private readonly restored = new Set<string>()

  constructor(private readonly deps: OrderedRestoresDeps) {
    this.jobs = new PolledJobs(deps.clock)
  }

  /** Answers `questions.volumeRestore`. */
  async answer(order: RestoreOrder): Promise<RestoreReport> {
    const key = `${order.sourceId} ${order.volumes.join()}`
    const { result } = await this.jobs.poll(key, ({ signal }) => this.provideVolumes(order, signal))
    return result ?? { isDone: false }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.jobs[Symbol.asyncDispose]()
  }

  private async provideVolumes(order: RestoreOrder, signal: AbortSignal): Promise<RestoreReport> {
    const { volumes } = this.deps
    let choices: Choice[] = []
    try {
      choices = await this.chooseBackups(order, signal)
    } catch (thrown) {
      signal.throwIfAborted()
      // The node that has the data does not depend on a repository.
      if (order.targetId !== order.sourceId || !order.volumes.every((name) => volumes.has(name))) throw thrown
    }
    for (const choice of choices)
      if (!choice.names.every((name) => this.isCurrent(order, choice, name))) await this.restore(order, choice, signal)
    const timeOf = (name: string): number => {
      const choice = choices.find(({ names }) => names.includes(name))
      return choice ? Date.parse(choice.backup.Time) : 0
    }
    const lacking = order.volumes.filter((name) => !volumes.has(name))
    return { isDone: true, lacking, momentMs: Math.min(...order.volumes.map(timeOf)) }
  }

  /** Each volume comes from the newest backup that has it, so the volumes of a task show one moment. */
  private async chooseBackups(order: RestoreOrder, signal: AbortSignal): Promise<Choice[]> {
    const { sources, sourceId, volumes } = order
    const accepts = ({ Time, NodeID }: VolumeBackup): boolean =>
      !isRuledOut({ timeMs: Date.parse(Time), nodeId: NodeID }, order)
    const found: Omit<Choice, 'names'>[] = []
    for (const source of sources) {
      // A repository that the schedule has left may be gone for good.
      const isOutdated = found.some(
        (one) => one.source.volume === source.volume && Date.parse(one.backup.Time) >= (source.lastMs ?? Infinity),
      )
      const last = isOutdated
        ? undefined
        : await this.deps.backups.findLast({ ...source, nodeId: sourceId, accepts, signal })
      if (last) found.push({ ...last, source })
    }
    const left = new Set(volumes)
    return found
      .sort((a, b) => Date.parse(b.backup.Time) - Date.parse(a.backup.Time))
      .map((one) => ({ ...one, names: one.backup.Volumes.map(({ Name }) => Name).filter((name) => left.delete(name)) }))
  }

  /** Whether this host's volume is at least as new as the backup. */
  private isCurrent(order: RestoreOrder, { backup, isMadeHere }: Choice, name: string): boolean {
    const { volumes } = this.deps
    if (!volumes.has(name)) return false
    if (this.restored.has(restoredKey(order, backup.ID, name))) return true
    if (order.targetId === order.sourceId && order.recovery) return true
    // A later backup from another node shows that the old swarm went on without this one.
    if (order.targetId === order.sourceId) return isMadeHere || Date.parse(backup.Time) <= order.backupTimeMs
    const series = backup.Volumes.find(({ Name }) => Name === name)?.Series
    return isMadeHere && volumes.labelsOf(name)[backupSeriesLabel] === series
  }

  private async restore(order: RestoreOrder, { backup, source, names }: Choice, signal: AbortSignal): Promise<void> {
    const { repository, credentials } = source
    const { Volumes: results } = await this.deps.backups.restore({
      volume: names[0] ?? '',
      only: names,
      id: backup.ID,
      takesOver: true,
      repository,
      credentials,
      signal,
    })
    for (const name of names) this.restored.add(restoredKey(order, backup.ID, name))
    for (const { KeptAs: kept } of results)
      if (kept !== undefined) await this.deps.markSuperseded(kept, Date.parse(backup.Time), signal)
  }
}

/** A host has another node id in each restore of a swarm, unless it is a worker that returns. */
function restoredKey({ targetId, backupTimeMs }: RestoreOrder, backupId: string, volume: string): string {
  return `${targetId} ${backupTimeMs} ${backupId} ${volume}`
}

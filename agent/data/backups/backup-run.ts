import { must } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import { internal } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { backupSeriesLabel, type BackupRequest, type VolumeBackup } from '#model/data/volume-backup.js'
import type { BackupChain } from './backup-chains.js'
import type { ResticRepository } from './repository.js'
import type { ResticDeps, ResticEnd, ResticOptions } from './restic.js'
import {
  dataTagOf,
  incrementTag,
  manifestTag,
  originOf,
  tagFlags,
  type BackupIdentity,
  type ManifestVolume,
} from './snapshots.js'

export interface SaveDeps extends Pick<ResticDeps, 'workFolder' | 'cacheFolder'> {
  volumes: VolumeStore
  identity(): Promise<BackupIdentity>
  environment: NodeJS.ProcessEnv
  ids: IdSource
  clock: Clock
  log: Logger
}

export interface SaveRequest extends Pick<BackupRequest, 'onProgress'> {
  isScheduled?: boolean
  /** Completes "cannot back up ...". */
  subject: string
  /** Set if the backup is a part of that stack's backup. */
  partOf?: string
  /** The names of the sources, by the backups that they become. Without it, all are one backup. */
  parts?: readonly (readonly string[])[]
  /** See `SaveOrder`. */
  units?: readonly (readonly string[])[] | undefined
  /** The manifest gets these fields for the bound directories and files, by their names. */
  paths?: ReadonlyMap<string, Pick<ManifestVolume, 'path' | 'isFile' | 'optedOut'>>
  /** False while a program that knows no patches may come to read the backup without its manifest. */
  mayPatch: boolean
  /** Hands over the chain that this part continues. Without one, the part gets a new base. */
  takeChain?(names: readonly string[]): BackupChain | undefined
  /** Set for a backup that is not worth the deletion of a snapshot. */
  sparesKept?: boolean
  /** Throws if these sources must not be saved. */
  checkSources?(names: readonly string[]): void
}

type Sources = NonNullable<ResticOptions['sources']>

/** Writes the two restic snapshots of one attempt at a backup, or the one of an increment. */
export class BackupRun {
  /** The id of the snapshot with the data. restic 0.14 prints only its start. */
  snapshotId = ''
  private readonly runId: string
  private described: { backup: VolumeBackup; command: string[] } | undefined

  constructor(
    private readonly deps: SaveDeps,
    readonly repository: ResticRepository,
    readonly request: SaveRequest,
  ) {
    this.runId = deps.ids.hexId().slice(0, 16)
  }

  /** Sets the tags of the following snapshots. */
  async describe(
    names: readonly string[],
    timeMs: number,
    bytes: number,
    stamp?: string,
    sources: readonly ManifestVolume[] = [],
  ): Promise<VolumeBackup> {
    const { volumes, ids } = this.deps
    const { partOf, paths, isScheduled = false } = this.request
    const identity = await this.deps.identity()
    const volumeNames = names.filter((name) => !paths?.has(name))
    for (const name of volumeNames)
      if (!/^\w+$/.test(volumes.labelsOf(name)[backupSeriesLabel] ?? ''))
        await volumes.setLabel(name, backupSeriesLabel, ids.hexId().slice(0, 16))
    const backup: VolumeBackup = {
      ID: '',
      Time: new Date(timeMs).toISOString(),
      Volumes: volumeNames.map((name) => ({ Name: name, Series: volumes.labelsOf(name)[backupSeriesLabel] ?? '' })),
      Bytes: bytes,
      Origin: originOf(identity),
      Foreign: false,
      Hostname: identity.hostname,
      NodeID: identity.swarm?.nodeId ?? '',
      ...(stamp !== undefined && { Stamp: stamp }),
      Scheduled: isScheduled,
    }
    const units = (this.request.units ?? []).flatMap((unit) => {
      const own = sources.filter(({ name }) => unit.includes(name))
      return own.length > 0
        ? { names: own.map(({ name }) => name), bytes: own.reduce((sum, one) => sum + one.apparentBytes, 0) }
        : []
    })
    const ofStack = { stack: partOf, units, directories: names.filter((name) => paths?.has(name)) }
    const command = ['backup', '--json', ...tagFlags(this.runId, backup, identity.engineId, ofStack)]
    this.described = { backup, command }
    return backup
  }

  saveData(sources: Sources, flags: string[], options: Pick<ResticOptions, 'signal' | 'onUnread'>): Promise<ResticEnd> {
    const { backup, command } = must(this.described, 'a backup is described before it is saved')
    const onProgress = (doneBytes: number): void =>
      this.request.onProgress?.({ phase: 'saving', doneBytes, totalBytes: backup.Bytes })
    onProgress(0)
    this.snapshotId = ''
    const args = [...command, ...flags, '--cleanup-cache', ...sources.map(({ name }) => name)]
    return this.repository.attemptUnlocked(args, {
      ...options,
      sources,
      onJson: (value) => {
        const { snapshot_id: id, bytes_done: doneBytes } = value as { snapshot_id?: string; bytes_done?: number }
        if (id !== undefined) this.snapshotId = id
        if (doneBytes !== undefined) onProgress(doneBytes)
      },
    })
  }

  /** Without its manifest, restic's snapshot is no backup. */
  checkEnd(end: ResticEnd): void {
    if (end.code === 3) throw unreadError(end)
    if (end.code !== 0 || this.snapshotId === '') throw this.repository.explain(`back up ${this.request.subject}`, end)
  }

  /**
   * Completes the backup, and returns the id of that snapshot. `paths` are the manifest and what lies beside it, each within
   * one of the `sources`.
   */
  saveManifest(sources: Sources, paths: string[], signal: AbortSignal): Promise<string> {
    const { command } = must(this.described, 'a backup is described before it is saved')
    const tags = ['--tag', manifestTag, '--tag', dataTagOf(this.snapshotId)]
    return this.saveLast([...command, ...tags], sources, paths, signal)
  }

  /** As `saveManifest`. It has no tags of volumes, so the commands for single volumes pass over it. */
  async saveIncrement(before: VolumeBackup, sources: Sources, paths: string[], signal: AbortSignal): Promise<void> {
    const tags = [`run=${this.runId}`, `stack=${this.request.partOf}`, `${incrementTag}=${before.ID}`]
    const command = ['backup', '--json', '--host', before.Origin, ...tags.flatMap((tag) => ['--tag', tag])]
    this.snapshotId = await this.saveLast(command, sources, paths, signal)
  }

  private async saveLast(command: string[], sources: Sources, paths: string[], signal: AbortSignal): Promise<string> {
    const { repository } = this
    let id: string | undefined
    const end = await repository.attemptUnlocked([...command, '--force', ...paths], {
      sources,
      signal,
      onJson: (value) => (id ??= (value as { snapshot_id?: string }).snapshot_id),
    })
    if (end.code === 0 && id !== undefined) return id
    // restic has saved it all the same.
    if (id !== undefined) await repository.runDeleting('remove a backup that lacks files', ['forget', id])
    throw end.code === 3 ? unreadError(end) : repository.explain('complete the backup', end)
  }

  /** restic 0.14 prints only the start of a new snapshot's id. */
  async findWholeId(): Promise<string> {
    let id = this.snapshotId
    if (id.length < 64)
      await this.repository.run('find the new snapshot', ['snapshots', '--json', '--no-lock', id], {
        onJson: (value) => (id = (value as { id: string }[])[0]?.id ?? id),
      })
    return id
  }
}

const unreadError = ({ messages }: ResticEnd): Error =>
  internal(`some files cannot be read, so the backup does not count: ${messages}. Check the volume's disk`)

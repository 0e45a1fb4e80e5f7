import { Writable } from 'node:stream'
import { conflict, invalid, notFound } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import type { Bucket } from '#base/key-value.js'
import { KeyedSequencer } from '#base/keyed-sequencer.js'
import type { VolumeMoments } from '#engine/volume/volume-moments.js'
import { checkVolumeName } from '#engine/volume/volume-record.js'
import type { JobCall, OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import { isDirectoryName } from '#model/backups/directory-name.js'
import { isIncrementId } from '#model/backups/increment-id.js'
import { mergeVolumeLabels } from '#model/data/restored-labels.js'
import { followSeries, haveOneOrigin } from '#model/data/backup-lineage.js'
import { repositoryError } from '#model/data/repository-faults.js'
import {
  backedUpWithLabel,
  backupSeriesLabel,
  type BackupCall,
  type BackupRequest,
  type RestoreRequest,
  type RestoreResult,
  type VolumeBackup,
  type VolumeBackups,
} from '#model/data/volume-backup.js'
import { backupsBeforeLosses, lossesOf, withLossesOf } from '#model/data/volume-loss.js'
import { isFromSetback, setbackOf } from '#model/data/volume-stamp.js'
import { stackLabel } from '#model/stacks/stack.js'
import { attemptBackup } from './backup-attempts.js'
import { listLongPauses, type LongPause } from './long-pauses.js'
import { forecastNextKeep } from './next-keep-forecast.js'
import { PathSupplier } from './path-supplier.js'
import { KeepJobs } from './keep-jobs.js'
import { KeptReaders } from './kept-readers.js'
import { readManifest, readManifestOf } from './manifest.js'
import { ResticRepository } from './repository.js'
import { Restorer, type RestorerDeps } from './restorer.js'
import { findSizeClass } from './size-class.js'
import {
  chooseBackup,
  isComplete,
  listStored,
  narrowToUnit,
  selectManifest,
  seriesOf,
  type ManifestVolume,
  type StoredBackup,
} from './snapshots.js'
import { checkOfStack, selectStackBackups, type StackBackup } from './stack-backups.js'
import { StackSaver } from './stack-saver.js'
import { holdsRepository } from './stack-sources.js'
import { refuseStandaloneUsers } from './standalone-users.js'
import { StagedRestores, type StagedRestoresDeps } from './staged-restores.js'
import { WriteTurn } from './write-turn.js'

export interface HostBackupsDeps extends StagedRestoresDeps, RestorerDeps {
  /**
   * The repositories that this host has backed up to. One that is missing later is not created again unasked. A number
   * is the time at which this host has created it, perhaps in place of a lost one.
   */
  usedRepositories: Bucket<true | number>
  moments: Pick<
    VolumeMoments,
    'capture' | 'captureExactly' | 'keepers' | 'keptWatches' | 'listStrains' | 'saveWriters' | 'sweep'
  >
}

export interface FoundBackup {
  backup: VolumeBackup
  /** Whether this host has made it, as whichever node. */
  isMadeHere: boolean
}

/** Backs up and restores the volumes of this host with restic. */
export class HostBackups implements VolumeBackups {
  readonly kept: KeepJobs
  readonly readers: KeptReaders
  readonly saver: StackSaver
  readonly staged: StagedRestores
  readonly supplier: PathSupplier
  private readonly restorer: Restorer
  /** By repository for single volumes, because two restics must not create one at once. Stacks add their size class. */
  private readonly writes = new KeyedSequencer()
  /** By volume: the last repository that it was compared with. */
  private readonly compared = new Map<string, string>()

  constructor(private readonly deps: HostBackupsDeps) {
    this.restorer = new Restorer(deps)
    this.kept = new KeepJobs(deps)
    this.readers = new KeptReaders(deps)
    this.saver = new StackSaver(deps, {
      openTurn: ({ name }, sources, { onProgress, signal }) =>
        new WriteTurn(this.writes, async () => `${await findSizeClass(deps, sources, signal)} ${name}`, onProgress),
      compare: (repository, names) => this.compareUnlessKnown(repository, names),
      listHeldIds: (repository, names) => this.listHeldIds(repository, names),
    })
    this.staged = new StagedRestores(deps, this.restorer)
    this.supplier = new PathSupplier(deps, this.staged)
  }

  /** Finishes or undoes the restores that a crash interrupted. Call it before containers start. */
  async recover(): Promise<void> {
    await this.restorer.recover()
    await this.staged.recover()
  }

  listLongPauses(): LongPause[] {
    return listLongPauses(this.deps)
  }

  forecastKeep(order: OrderOf<'forecastKeep'>, call: JobCall): Promise<ResultOf<'forecastKeep'>> {
    return forecastNextKeep(this.deps, order, call)
  }

  async backUp(request: BackupRequest): Promise<VolumeBackup> {
    const { volumes } = this.deps
    const { volume } = request
    if (!volumes.has(volume)) throw notFound(`get ${volume}: no such volume`)
    this.checkMayBackUp(request, [volume])
    const repository = await this.prepare(request)
    if (holdsRepository(volumes, volume, repository.name))
      throw invalid(`the repository is inside volume ${volume}: use a directory on another disk`)
    return this.writeInTurn(repository, request, async () => {
      const isNew = await this.ensureExists(repository, request)
      // A snapshot that cannot be read must not prevent the next one.
      if (!isNew && !this.isCompared(repository, volume))
        await this.listAndCompare(repository, [volume]).catch(() => undefined)
      const checkSources = (names: readonly string[]): void => this.checkMayBackUp(request, names)
      // Each reader of a volume's own backup begins with the manifest.
      const saving = { ...request, subject: `volume ${volume}`, mayPatch: true, checkSources }
      const { backup } = await attemptBackup(this.deps, repository, saving, {
        capture: (reading) => {
          request.onProgress?.({ phase: 'capturing' })
          return this.deps.moments.capture(volume, request.signal, this.findIdleCompanions(request), undefined, reading)
        },
        finish: async (moment, save) => {
          const names = moment.volumes.map(({ name }) => name)
          checkSources(names)
          for (const name of names) await this.noteCompanions(name, names)
          return save()
        },
      })
      const createdMs = this.deps.usedRepositories.get(repository.name)
      return typeof createdMs === 'number'
        ? { ...backup, RepositoryCreated: new Date(createdMs).toISOString() }
        : backup
    })
  }

  async checkUnused(
    { names }: OrderOf<'checkUnused'>,
    isTask: (container: string) => boolean,
  ): Promise<ResultOf<'checkUnused'>> {
    await refuseStandaloneUsers(this.deps, names, isTask)
    return {}
  }

  async probe(order: OrderOf<'probe'>, call: JobCall): Promise<ResultOf<'probe'>> {
    const repository = await ResticRepository.prepare(this.deps, { ...order, ...call })
    let repositoryId = ''
    const end = await repository.attemptFirst(['cat', 'config', '--no-lock'], {
      onLine: (line) => (repositoryId ||= /"id": *"([0-9a-f]{64})"/.exec(line)?.[1] ?? ''),
    })
    if (end.code !== 0 || repositoryId === '') throw repository.explain('open the repository', end)
    return { repositoryId }
  }

  /** Backs up a part of a stack's data. */
  save(order: OrderOf<'save'>, call: JobCall): Promise<ResultOf<'save'>> {
    return this.saver.save(order, call)
  }

  async readThrough(order: OrderOf<'readThrough'>, call: JobCall): Promise<ResultOf<'readThrough'>> {
    const { snapshotId } = order
    if (!/^[0-9a-f]{64}$/.test(snapshotId)) throw invalid('the backup names a restic snapshot with an invalid id')
    const repository = await ResticRepository.prepare(this.deps, { ...order, ...call })
    await repository.checkExists()
    const output = new Writable({ write: (_chunk, _encoding, done) => done() })
    const { chain } = isIncrementId(snapshotId) ? await readManifestOf(repository, snapshotId) : {}
    const { baseId = snapshotId, links = [] } = chain ?? {}
    for (const snapshot of [[baseId], ...[baseId, ...links.map(({ id }) => id)].map(selectManifest)]) {
      const end = await repository.attemptReading(
        ['dump', '--quiet', ...snapshot, '/'],
        { output },
        async () => undefined,
      )
      if (end.code === 0) continue
      // A repository that has stopped answering is not damaged.
      await repository.checkExists()
      throw repository.explain(`read backup ${snapshotId.slice(0, 8)}`, end)
    }
    return {}
  }

  async list(request: BackupCall): Promise<VolumeBackup[]> {
    return (await this.listComplete(await this.prepare(request), request)).map(({ backup }) => backup)
  }

  /** The newest backup of this swarm in the series or its successors. By default, that is the node's latest series. */
  async findLast(
    request: BackupCall & { series?: string; nodeId: string; accepts?: (backup: VolumeBackup) => boolean },
  ): Promise<FoundBackup | undefined> {
    const { volume, accepts = () => true } = request
    const stored = await this.listStored(await this.prepare(request), volume)
    const own = stored.filter((one) => isComplete(one) && !one.backup.Foreign && accepts(one.backup))
    const ofNode = own.findLast(({ backup }) => backup.NodeID === request.nodeId)
    const known = request.series ?? (ofNode && seriesOf(ofNode, volume))
    const followed = followSeries(
      own.map(({ backup }) => backup),
      volume,
      known,
    )
    const newest = own.findLast((one) => followed.has(seriesOf(one, volume)))
    const series = newest && seriesOf(newest, volume)
    const ofSeries = own.filter((one) => seriesOf(one, volume) === series)
    if (ofSeries.length === 0) return undefined
    const { backup, engineId } = chooseBackup(ofSeries, { volume }, series, this.deps.clock.nowMs())
    return { backup, isMadeHere: engineId === (await this.deps.identity()).engineId }
  }

  async restore(request: RestoreRequest): Promise<RestoreResult> {
    if (request.as !== undefined) return this.restoreAs(request.as, request)
    const { volume } = request
    if (isDirectoryName(volume)) throw invalid('a path comes back as a new volume: name that with --as')
    const repository = await this.prepare(request)
    this.checkMayReplace(request, [volume])
    await this.restorer.checkMayBegin([volume])
    const all = await this.listComplete(repository, request)
    // A volume that is here already is outdated if this host takes over, and may be of an earlier series.
    const ownSeries = request.takesOver ? undefined : this.labelsOf(volume)[backupSeriesLabel]
    const chosen = chooseBackup(all, request, ownSeries, this.deps.clock.nowMs())
    const { backup } = chosen
    const names = request.isAlone ? [volume] : (request.only ?? backup.Volumes.map(({ Name }) => Name))
    if (chosen.hasOthers && !request.isAlone)
      throw conflict(
        `backup ${backup.ID.slice(0, 8)} also contains a volume that is not the stack's: restore only ${volume} with --alone, or ask an admin`,
      )
    this.checkMayReplace(request, names)
    const isSuccessor =
      !backup.Foreign && (request.takesOver || chosen.engineId === (await this.deps.identity()).engineId)
    /** Undefined if the backup is of another volume. */
    const findSeries = (name: string): string | undefined => {
      const [own, saved] = [this.labelsOf(name)[backupSeriesLabel], seriesOf(chosen, name)]
      if (isSuccessor) return saved
      return haveOneOrigin(own, saved) ? own : undefined
    }
    for (const name of names) checkVolumeName(name)
    await this.restorer.checkMayBegin(names)
    for (const name of names) {
      if (this.deps.volumes.has(name) && findSeries(name) === undefined && !backup.Foreign && request.id === undefined)
        throw conflict(
          `the backup is of the volume ${name} on ${backup.Hostname}, and this host has another of that name: replace it all the same with --id ${backup.ID.slice(0, 8)}`,
        )
    }
    if (request.isDryRun) return { Backup: backup, Volumes: names.map((name) => ({ Name: name })) }
    const described = await this.readVolumes(repository, chosen, names, request)
    const volumes = described.map((one) => {
      // A copy beside the original gets a series of its own.
      const series = findSeries(one.name) || this.newSeries()
      const labels = { ...mergeVolumeLabels(one.labels, this.labelsOf(one.name)), [backupSeriesLabel]: series }
      // A backup from before a loss ends it.
      return { ...one, labels: withLossesOf(labels, one.labels) }
    })
    const source = { repository, snapshotId: backup.ID, volumes }
    return { Backup: backup, Volumes: await this.restorer.restore(this.deps.ids.hexId(), source, request) }
  }

  /**
   * The new volume has none of the original's labels, which would give it its schedule, series, standby copy and stack.
   * Only a deployer's volume needs the last.
   */
  private async restoreAs(name: string, request: RestoreRequest): Promise<RestoreResult> {
    const { volume, stack } = request
    checkVolumeName(name)
    if (name === volume) throw invalid(`--as needs another name than ${volume}: leave it out to replace the volume`)
    this.restorer.checkNew(name)
    const repository = await this.prepare(request)
    const all = await this.listComplete(repository, request)
    const chosen = chooseBackup(all, request, this.labelsOf(volume)[backupSeriesLabel], this.deps.clock.nowMs())
    const hosts = new Set(all.map(({ backup }) => backup.NodeID))
    if (isDirectoryName(volume) && hosts.size > 1 && request.id === undefined)
      throw conflict(
        'the repository has that path of several hosts: choose one from "skep volume backups PATH" with --id',
      )
    const result = { Backup: chosen.backup, Hostname: (await this.deps.identity()).hostname }
    if (request.isDryRun) return { ...result, Volumes: [{ Name: name }] }
    const labels: Record<string, string> = stack === undefined ? {} : { [stackLabel]: stack }
    const volumes = (await this.readVolumes(repository, chosen, [volume], request)).map((one) => ({ ...one, labels }))
    const source = { repository, snapshotId: chosen.backup.ID, volumes }
    return { ...result, Volumes: await this.restorer.restore(this.deps.ids.hexId(), source, request) }
  }

  restoreKept(
    kept: Parameters<Restorer['restoreKept']>[1],
    id = this.deps.ids.hexId(),
  ): Promise<RestoreResult['Volumes']> {
    return this.restorer.restoreKept(id, kept)
  }

  private async prepare(call: BackupCall): Promise<ResticRepository> {
    if (!isDirectoryName(call.volume)) checkVolumeName(call.volume)
    const repository = await ResticRepository.prepare(this.deps, call)
    call.onProgress?.({ phase: 'opening' })
    return repository
  }

  private async writeInTurn<T>({ name }: ResticRepository, call: JobCall, write: () => Promise<T>): Promise<T> {
    using turn = new WriteTurn(this.writes, () => Promise.resolve(name), call.onProgress)
    await turn.take()
    return await write()
  }

  private checkMayBackUp(request: BackupRequest, names: readonly string[]): void {
    checkOfStack(
      request,
      names.map((name) => this.labelsOf(name)),
      'Ask an admin to back it up',
    )
  }

  private checkMayReplace(request: RestoreRequest, names: readonly string[]): void {
    const present = names.filter((name) => this.deps.volumes.has(name))
    checkOfStack(
      request,
      present.map((name) => this.labelsOf(name)),
      'Ask an admin to restore it',
    )
  }

  private async readVolumes(
    repository: ResticRepository,
    stored: StoredBackup,
    names: readonly string[],
    request: RestoreRequest,
  ): Promise<ManifestVolume[]> {
    const described = await readManifest(repository, stored, names)
    checkOfStack(
      request,
      described.map(({ labels }) => labels),
      'Choose another backup with --id',
    )
    return described
  }

  /** The volumes that belong to a backup for which no running container names them. */
  private findIdleCompanions({ volume, beside = [] }: BackupRequest): string[] {
    if (this.deps.runningUsers(volume).length > 0) return []
    const earlier = this.labelsOf(volume)[backedUpWithLabel]?.split(',') ?? []
    return [...beside, ...earlier].filter((name) => this.deps.volumes.has(name))
  }

  /** Returns whether it was missing. */
  private async ensureExists(repository: ResticRepository, request: BackupRequest): Promise<boolean> {
    const { usedRepositories, clock } = this.deps
    const isForced = request.forceInit === true
    const wasUsed = usedRepositories.get(repository.name) !== undefined
    const isMissing = !(await repository.exists())
    let createdMs: number | undefined
    if (isMissing) {
      if (wasUsed && !isForced)
        throw repositoryError(
          'repository-gone',
          repository.name,
          `, though this host has backed up to it: mount its disk, or create a new one with "skep volume backup --init ${request.volume}"`,
        )
      // Each host may have its own directory at the same path, so only `--init` says that a new one replaces another.
      if (repository.isOnServer || isForced) createdMs = clock.nowMs()
      await repository.create(isForced)
    }
    if (!wasUsed || createdMs !== undefined) await usedRepositories.put(repository.name, createdMs ?? true)
    return isMissing
  }

  private async noteCompanions(name: string, namesInBackup: readonly string[]): Promise<void> {
    const { volumes } = this.deps
    const labels = volumes.labelsOf(name)
    const others = namesInBackup.filter((other) => other !== name).join(',')
    // The backups of a volume that only rides along may have other volumes.
    if (name !== namesInBackup[0] && backedUpWithLabel in labels) return
    if (others !== (labels[backedUpWithLabel] ?? '')) await volumes.setLabel(name, backedUpWithLabel, others)
  }

  private async listStored(repository: ResticRepository, volume: string): Promise<StoredBackup[]> {
    const stored = await listStored(repository, [volume], await this.deps.identity())
    // A stack's backup has a volume with `o=bind` as a directory, which only the restore of the stack brings back.
    return stored
      .filter((one) => one.partOf === undefined || isDirectoryName(volume) || seriesOf(one, volume) !== undefined)
      .map((one) => narrowToUnit(one, volume))
  }

  private async listComplete(repository: ResticRepository, { volume, stack }: BackupCall): Promise<StackBackup[]> {
    const all = (await this.listStored(repository, volume)).filter(isComplete)
    return stack === undefined ? all : selectStackBackups(repository, all, { volume, stack })
  }

  /** Lists the backups, and notices if one of their volumes has gone back in time. */
  private async listAndCompare(repository: ResticRepository, names: readonly string[]): Promise<StoredBackup[]> {
    const identity = await this.deps.identity()
    const stored = await listStored(repository, names, identity)
    const { hostname, swarm } = identity
    const stamped = stored.filter(isComplete).flatMap(({ backup: { Volumes, Stamp, Hostname, NodeID } }) => {
      // Hosts that were cloned from one image take each other's stamps for their own.
      const isMadeHere = swarm && NodeID !== '' ? NodeID === swarm.nodeId : Hostname === hostname
      return Volumes.map((one) => ({ ...one, Stamp, isMadeHere }))
    })
    for (const [name, ofName] of groupBy(stamped, ({ Name }) => Name)) {
      const series = this.labelsOf(name)[backupSeriesLabel]
      await this.deps.volumes.stamps.check(
        name,
        ofName.flatMap(({ Stamp, Series, isMadeHere }) => ((isMadeHere || Series === series) && Stamp) || []),
        ofName.flatMap(({ Stamp, Series }) => (Series === series && Stamp) || []),
      )
    }
    for (const name of names) this.compared.set(name, repository.name)
    return stored
  }

  private async compareUnlessKnown(repository: ResticRepository, names: readonly string[]): Promise<void> {
    if (names.every((name) => this.isCompared(repository, name))) await repository.checkExists()
    // A snapshot that cannot be read must not prevent the next one.
    else await this.listAndCompare(repository, names).catch(() => repository.checkExists())
  }

  /** Listing a repository takes seconds, so it is skipped while the volume cannot have gone back. */
  private isCompared(repository: ResticRepository, volume: string): boolean {
    return this.compared.get(volume) === repository.name && this.deps.volumes.stamps.isUnbroken(volume)
  }

  /** The backups with data that one of their volumes has lost, until somebody confirms that. */
  private findHeld(backups: readonly VolumeBackup[]): VolumeBackup[] {
    const names = new Set(backups.flatMap(({ Volumes }) => Volumes.map(({ Name }) => Name)))
    const losses = [...names].flatMap((name) => lossesOf(this.labelsOf(name)))
    const setbacks = [...names].flatMap((name) => setbackOf(this.labelsOf(name)) ?? [])
    const newer = backups.filter((backup) => setbacks.some((setback) => isFromSetback(backup, setback)))
    return [...backupsBeforeLosses(backups, losses), ...newer]
  }

  /** The held backups among those of stacks. The repository is only listed if a volume has lost data. */
  private async listHeldIds(repository: ResticRepository, names: readonly string[]): Promise<string[]> {
    const harmed = names.filter((name) => lossesOf(this.labelsOf(name)).length > 0 || setbackOf(this.labelsOf(name)))
    if (harmed.length === 0) return []
    const stored = await listStored(repository, harmed, await this.deps.identity())
    const own = stored.filter((one) => isComplete(one) && one.partOf !== undefined && !one.backup.Foreign)
    const held = harmed.flatMap((name) => {
      const labels = this.labelsOf(name)
      const setback = setbackOf(labels)
      // A volume that has gone back to before its first backup has lost its series too.
      const ofVolume = own.filter(
        (one) =>
          haveOneOrigin(labels[backupSeriesLabel], seriesOf(one, name)) ||
          (setback && isFromSetback(one.backup, setback)),
      )
      return this.findHeld(ofVolume.map(({ backup }) => backup))
    })
    return [...new Set(held.map(({ ID }) => ID))]
  }

  private labelsOf(name: string): Record<string, string> {
    return this.deps.volumes.has(name) ? this.deps.volumes.labelsOf(name) : {}
  }

  private newSeries(): string {
    return this.deps.ids.hexId().slice(0, 16)
  }
}

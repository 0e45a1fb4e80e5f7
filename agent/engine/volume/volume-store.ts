import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { delay, type Clock } from '#base/clock.js'
import { ExpiryClock } from '#base/clock-watch.js'
import { conflict, internal, invalid, messageOf, unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { mayBeLeftover, type KeyValueStore } from '#base/key-value.js'
import type { KeyedSequencer } from '#base/keyed-sequencer.js'
import { LenientBucket } from '#base/lenient-bucket.js'
import { maxPauseLabel } from '#model/data/backup-labels.js'
import { parseCopyLabels } from '#model/data/copy-labels.js'
import { backupSeriesLabel } from '#model/data/volume-backup.js'
import type { ConfirmedLoss } from '#model/data/volume-loss.js'
import type { Volume, VolumeCreateOptions } from '#model/engine-api/volume.js'
import type { DataFate } from '#model/data/removed-volume.js'
import { checkVolumeBackupLabels } from '#model/upgrade/own-repositories.js'
import { AbsentVolumes } from './absent-volumes.js'
import { makeDataFolder } from './capture/subvolumes.js'
import { KeptStore } from './kept/kept-store.js'
import { RemovedVolumes } from './kept/removed-volumes.js'
import { ImageVolumes } from './image-volumes.js'
import { parseMountOptions } from './mount-options.js'
import { findPlugin, ignoreIfGone } from './plugin-volumes.js'
import { ProjectVolumes } from './project-volumes.js'
import { VolumeContents, type VolumeContentsDeps } from './volume-contents.js'
import { volumeFilesHere, type VolumeFiles } from './volume-files.js'
import type { VolumeFolder } from './volume-folder.js'
import { isCapture, VolumeHolders } from './volume-holders.js'
import { VolumeListing } from './volume-listing.js'
import { VolumeMounts, type HeldVolume } from './volume-mounts.js'
import { VolumePlugins } from './volume-plugins.js'
import {
  boundPathOf,
  checkVolumeName,
  localDriver,
  needsMount,
  type VolumeOrigin,
  type VolumeRecord,
} from './volume-record.js'
import { VolumeRecords } from './volume-records.js'
import { VolumeRenames } from './volume-renames.js'
import { VolumeStamps } from './volume-stamps.js'
import { MountFlag } from '../kernel/mount.js'
import { Plugins } from '../plugin-protocol/plugins.js'

/** Docker's label for volumes that were created without a name. */
export const anonymousLabel = 'com.docker.volume.anonymous'

const firstMeasurementMaxMs = 60_000
const captureWaitMaxMs = 10_000
const capturePollMs = 20

/** Keeps a name from being mounted, created or removed. */
interface VolumeLock {
  owner: string
  /** Completes "volume NAME ...", with the remedy. */
  reason: string
}

/** The engine's operations that the store needs. */
interface VolumeUsers {
  /** The containers of each volume by its name, running or not. */
  users(): ReadonlyMap<string, readonly string[]>
}

/** A change, for `docker events`. */
interface VolumeEvent {
  action: 'create' | 'destroy' | 'mount' | 'unmount' | 'prune'
  /** Empty for `prune`. */
  name: string
  attributes: Record<string, string>
}

/** A volume from a container's view. */
interface VolumeInfo {
  name: string
  driver: string
  /** The directory with its content. */
  mountpoint: string
}

/**
 * The named volumes of this host. With the driver `local`, each is a directory `<root>/<name>/_data`. The options
 * `type`, `o` and `device` mount another file system there while a container uses it. Other volumes come from plugins.
 */
export class VolumeStore {
  readonly contents: VolumeContents
  readonly absent: AbsentVolumes
  readonly stamps: VolumeStamps
  readonly kept: KeptStore
  readonly removed: RemovedVolumes
  readonly project: ProjectVolumes
  readonly ofImages: ImageVolumes
  private readonly mounts: VolumeMounts
  private readonly records: VolumeRecords
  private readonly listing: VolumeListing
  private readonly holders: VolumeHolders
  private readonly locks: LenientBucket<VolumeLock>
  private readonly renames: VolumeRenames
  private readonly changes: KeyedSequencer
  private readonly expiries: ExpiryClock
  private listener: (event: VolumeEvent) => void = () => undefined

  constructor(
    readonly root: string,
    private readonly store: KeyValueStore,
    private readonly ids: IdSource,
    private readonly clock: Clock,
    private readonly engine: VolumeUsers,
    private readonly plugins = new VolumePlugins(new Plugins(clock)),
    private readonly files: VolumeFiles = volumeFilesHere,
    hostId = root,
  ) {
    this.expiries = new ExpiryClock(clock)
    this.kept = new KeptStore(root, store)
    this.holders = new VolumeHolders(store)
    const records = new VolumeRecords({
      store,
      holders: this.holders,
      plugins,
      usersOf: (name) => this.usersOf(name),
      clock,
    })
    this.records = records
    this.changes = records.changes
    this.locks = new LenientBucket(store.bucket('volume-locks'))
    const access: VolumeContentsDeps = {
      recordOf: (name) => (this.isPlainFolder(name) ? this.records.require(name) : undefined),
      change: (name, decide) => records.change(name, decide),
      folderOf: (name) => this.folder(name),
      removals: store.bucket('volume-removals'),
      files,
      clock,
    }
    this.contents = new VolumeContents(access)
    this.stamps = new VolumeStamps({ ...access, contents: this.contents, hostId, saved: store.bucket('volume-stamps') })
    this.absent = new AbsentVolumes({ ...access, contents: this.contents, records: records.all })
    this.removed = new RemovedVolumes({
      ...access,
      kept: this.kept,
      hasRecord: (name) => this.has(name),
      hasVanished: (name) => this.contents.hasVanished(name),
      ids,
    })
    this.project = new ProjectVolumes(access)
    this.ofImages = new ImageVolumes(access)
    this.listing = new VolumeListing({ ...access, records, plugins })
    this.mounts = new VolumeMounts(this.holders, plugins, files, access.folderOf)
    this.renames = new VolumeRenames(root, store, {
      has: (name) => this.records.all.has(name),
      add: (name, record) => this.addRecord(name, record),
      remove: (name) => this.removeRecord(name),
    })
  }

  /** Finishes the renames and removals that a crash interrupted. Call it before anything uses a volume. */
  async recover(): Promise<void> {
    await this.renames.recover()
    for (const name of [...this.records.all.keys()]) if (this.removed.isInterrupted(name)) await this.removeRecord(name)
    await this.removed.recover()
  }

  /** Whether a directory beside the volumes may be deleted if it has no record. */
  mayBeLeftover(path: string): boolean {
    return mayBeLeftover(this.store, path)
  }

  /** The listener for all changes. */
  onEvent(listener: (event: VolumeEvent) => void): void {
    this.listener = listener
  }

  /** Reports that unused volumes of this size were removed. */
  publishPruneEvent(bytes: number): void {
    this.listener({ action: 'prune', name: '', attributes: { reclaimed: String(bytes) } })
  }

  /** Finds or creates the volume of this name, or creates an anonymous one without a name. Throws like `create`. */
  async ensure(request: {
    name?: string
    driver?: string
    options?: Record<string, string>
    labels?: Record<string, string>
    madeFor?: VolumeOrigin
  }): Promise<VolumeInfo> {
    const anonymous = request.name === undefined || request.name === ''
    const name = anonymous ? this.ids.hexId() : (request.name as string)
    const driver = request.driver === undefined || request.driver === '' ? localDriver : request.driver
    checkVolumeName(name)
    const options = request.options ?? {}
    const asked = driver === localDriver ? parseMountOptions(options) : undefined
    if (asked?.type === 'none' && (asked.flags & MountFlag.bind) === 0)
      throw invalid('a volume of type "none" needs the option o=bind')
    const labels = { ...(anonymous && { [anonymousLabel]: '' }), ...request.labels }
    parseCopyLabels(name, labels)
    // A plugin may have a volume of that name from another host.
    if (!anonymous) await this.records.findOrAdopt(name).catch(() => undefined)
    return this.changes.run(name, async () => {
      const known = await this.records.checkInDriver(name)
      // Without a driver, any volume of that name matches.
      if (known) {
        // A plugin may be named without its tag.
        const same =
          !request.driver ||
          known.driver === driver ||
          (driver !== localDriver && (await findPlugin(this.plugins, driver, `create ${name}`)).name === known.driver)
        if (!same) throw conflict(`create ${name}: conflict: volume name must be unique`)
        // Only a volume that has grown needs a longer pause.
        const maxPause = request.labels?.[maxPauseLabel]
        if (maxPause !== undefined && maxPause !== known.labels[maxPauseLabel])
          await this.saveLabels(name, { ...known.labels, [maxPauseLabel]: maxPause })
        return { name, driver: known.driver, mountpoint: known.driver === localDriver ? this.folder(name) : '' }
      }
      checkVolumeBackupLabels(name, labels)
      this.checkUnlocked(name)
      const plugin = driver === localDriver ? undefined : await findPlugin(this.plugins, driver, `create ${name}`, true)
      if (!plugin && !asked && !anonymous) await makeDataFolder(this.folder(name), process.env)
      // A volume that the plugin has already is used as it is.
      if (!plugin) await this.files.makeFolder(this.folder(name))
      else if (!(await plugin.get(name))) await plugin.create(name, options)
      const record: VolumeRecord = {
        driver: plugin?.name ?? localDriver,
        options,
        labels,
        createdMs: this.clock.nowMs(),
        ...(anonymous && request.madeFor && { madeFor: request.madeFor }),
      }
      await this.addRecord(name, record)
      return { name, driver: record.driver, mountpoint: plugin ? '' : this.folder(name) }
    })
  }

  /**
   * The found or created volume in the format of the Engine API. Throws `invalid` and `notFound` with Docker's texts.
   */
  async create(options: Pick<VolumeCreateOptions, 'Name' | 'Driver' | 'DriverOpts' | 'Labels'>): Promise<Volume> {
    const { name } = await this.ensure({
      ...(options.Name !== undefined && { name: options.Name }),
      ...(options.Driver !== undefined && { driver: options.Driver }),
      ...(options.DriverOpts && { options: options.DriverOpts }),
      ...(options.Labels && { labels: options.Labels }),
    })
    return this.listing.describe(name)
  }

  /** Throws `notFound`, also if the plugin does not have the volume any more. */
  inspect(name: string): Promise<Volume> {
    return this.listing.inspect(name)
  }

  /** Ordered by name. `usage` adds the size and containers of each. */
  async list({ usage }: { usage: boolean }): Promise<Volume[]> {
    return this.listing.list(usage ? this.engine.users() : undefined)
  }

  /**
   * Moves the volume to the bin. `purge` deletes it with its snapshots, also if the volume was removed
   * earlier. Throws `conflict` while a container uses it, and `notFound` unless `force` is set.
   */
  async remove(name: string, force: boolean, purge = false): Promise<DataFate> {
    if (purge && !this.has(name) && (await this.removed.purgeVolume(name))) return 'deleted'
    const found = await this.records.findOrAdopt(name).catch((thrown: unknown) => {
      if (force) return undefined
      throw thrown
    })
    if (!found) return 'deleted'
    return this.changeBetweenCaptures(name, async () => {
      this.records.require(name)
      this.checkUnlocked(name)
      const users = this.usersOf(name)
      if (users.length > 0) throw conflict(`remove ${name}: volume is in use - [${users.join(', ')}]`)
      if (purge) await this.removed.purgeVolume(name)
      const fate = purge ? 'deleted' : await this.removed.keep(name)
      await (fate === 'kept' ? this.removeRecord(name) : this.drop(name, force))
      return fate
    })
  }

  /**
   * Removes a volume that was created for a container which is being removed. Keeps one that others use or that has its
   * own name. It goes to the bin, unless `purge` is set.
   */
  async removeAnonymous(
    name: string,
    containerId: string,
    { purge = false, origin }: { purge?: boolean; origin?: VolumeOrigin } = {},
  ): Promise<void> {
    const record = this.records.get(name)
    if (!record || !(anonymousLabel in record.labels)) return
    await this.changeBetweenCaptures(name, async () => {
      if (this.locks.get(name) || this.usersOf(name).some((user) => user !== containerId)) return
      this.holders.clear(name)
      const isKept = !purge && (await this.removed.keep(name, origin)) === 'kept'
      await (isKept ? this.removeRecord(name) : this.drop(name))
    })
  }

  /** See `VolumeContents.confirm`. Throws `notFound`, and `conflict` during a move or a restore. */
  async confirmLoss(name: string, isDryRun: boolean): Promise<ConfirmedLoss> {
    this.records.require(name)
    if (!isDryRun) this.checkUnlocked(name)
    return this.contents.confirm(name, isDryRun)
  }

  users(): Promise<ReadonlyMap<string, readonly string[]>> {
    return Promise.resolve(this.engine.users())
  }

  /** Whether there are volumes of this driver. */
  usesDriver(driver: string): boolean {
    return [...this.records.all.values()].some((record) => record.driver === driver)
  }

  /** Whether containers have volumes of this driver mounted. */
  holdsDriver(driver: string): boolean {
    return this.holders.listVolumes().some((name) => this.records.get(name)?.driver === driver)
  }

  /** Available drivers, including the plugins that answer. `own` adds the plugins that this daemon runs. */
  async driverNames({ own }: { own: boolean }): Promise<string[]> {
    const plugins = await this.plugins.listResponding()
    return [localDriver, ...plugins.filter((plugin) => own || !plugin.isOwn).map(({ name }) => name)]
  }

  isAnonymous(volume: Volume): boolean {
    return volume.Labels !== undefined && anonymousLabel in volume.Labels
  }

  /**
   * Mounts the volume's options once for all containers, or lets its plugin mount it, and returns the directory. May be
   * repeated for the same container. Throws `notFound`, and `internal` if it cannot be mounted.
   */
  async acquire(
    name: string,
    containerId: string,
    location?: { destination: string; readWrite: boolean; propagation: string },
  ): Promise<VolumeFolder> {
    const { folder, isNew, driver } = await this.hold(name, containerId)
    if (isNew) {
      const seen = {
        destination: location?.destination ?? join(folder.root, folder.path),
        propagation: '',
        'read/write': String(location?.readWrite ?? true),
      }
      this.listener({ action: 'mount', name, attributes: { container: containerId, driver, ...seen } })
    }
    return folder
  }

  /** Whether this host knows the volume. Plugins are not asked. */
  has(name: string): boolean {
    return this.records.all.has(name)
  }

  /** Whether it is a directory in the data root, and not a mount or a plugin's. */
  isPlainFolder(name: string): boolean {
    const record = this.records.get(name)
    return record?.driver === localDriver && !needsMount(record)
  }

  /** The host's path behind a volume with the option `o=bind`. */
  boundPathOf(name: string): string | undefined {
    return boundPathOf(this.records.get(name))
  }

  /** Whether only containers put files into it: a plain directory or a new tmpfs. Others may show files of the host. */
  isPrivate(name: string): boolean {
    const record = this.records.get(name)
    if (record?.driver !== localDriver) return false
    const wanted = parseMountOptions(record.options)
    return !wanted || (wanted.type === 'tmpfs' && (wanted.flags & MountFlag.bind) === 0)
  }

  /** The container no longer uses the volume: unmounts it after the last one. May be repeated. */
  async release(name: string, containerId: string): Promise<void> {
    this.removed.noteRelease(name)
    const driver = await this.releaseHold(name, containerId)
    if (driver !== undefined) this.listener({ action: 'unmount', name, attributes: { container: containerId, driver } })
  }

  /**
   * Runs `act` with the volume's directory while it is mounted for a container that has not acquired it. Sends no
   * events. Throws `conflict` if the volume has vanished, because a copy of its stand-in could replace a good one.
   */
  async use<T>(
    name: string,
    containerId: string,
    act: (folder: VolumeFolder) => Promise<T>,
    { acceptsStandIn = false } = {},
  ): Promise<T> {
    if (!acceptsStandIn) await this.contents.checkPresent(name)
    const { folder } = await this.hold(name, containerId)
    try {
      return await act(folder)
    } finally {
      await this.releaseHold(name, containerId)
    }
  }

  /** Mounts a plugin's volume once more, as Docker does while it copies files, until the result is disposed. */
  async keepMounted(name: string): Promise<AsyncDisposable> {
    const driver = this.records.get(name)?.driver ?? localDriver
    const plugin = driver === localDriver ? undefined : await findPlugin(this.plugins, driver, `mount ${name}`)
    const userId = this.ids.hexId()
    await plugin?.mount(name, userId)
    return { [Symbol.asyncDispose]: async () => plugin?.unmount(name, userId) }
  }

  /**
   * Fills an empty volume, or an empty directory in it, with the content and attributes of the image's directory at
   * that path. The path in `target` has no links. Does nothing if there is content, or `source` is not a directory.
   */
  async copyUp(name: string, source: string, target: VolumeFolder): Promise<void> {
    await this.changes.run(name, async () => {
      try {
        await this.files.fillEmpty(target.root, target.path, source)
      } catch (thrown) {
        // Remove all of it: a partial copy would look like content and never be completed.
        throw internal(`cannot copy the image's content into volume ${name}: ${messageOf(thrown)}`, thrown)
      }
    })
  }

  /**
   * Until `unlock`, also after a restart, the volume cannot be mounted, created or removed. Containers that have it
   * mounted keep it. Throws `unavailable` if another owner has locked it. A lock for `reading` is also
   * granted if the disk refuses to store it, and then ends with the daemon.
   */
  lock(name: string, lock: VolumeLock, purpose?: 'reading'): Promise<void> {
    return this.changes.run(name, async () => {
      const present = this.locks.get(name)
      if (!present) await (purpose ? this.locks.putOrRemember(name, lock) : this.locks.put(name, lock))
      else if (present.owner !== lock.owner) throw unavailable(`volume ${name} ${present.reason}`)
    })
  }

  /** Does nothing unless this owner has locked it. */
  unlock(name: string, owner: string): Promise<void> {
    return this.changes.run(name, async () => {
      if (this.lockOf(name)?.owner === owner) await this.locks.delete(name)
    })
  }

  lockOf(name: string): VolumeLock | undefined {
    return this.locks.get(name)
  }

  /** Containers that have acquired the volume since the daemon started, and not released it. */
  holdersOf(name: string): string[] {
    return this.holders.of(name)
  }

  /** What a copy of the volume inherits. Throws `notFound`. */
  labelsOf(name: string): Record<string, string> {
    return this.records.require(name).labels
  }

  /** Distinguishes the volume from an earlier one of its name. A move keeps it. Throws `notFound`. */
  createdMsOf(name: string): number {
    return this.records.require(name).createdMs
  }

  /** Throws `notFound`. */
  setLabel(name: string, key: string, value: string): Promise<void> {
    return this.changeLabels(name, (labels) => ({ ...labels, [key]: value }))
  }

  listRecords(): ReadonlyMap<string, Readonly<VolumeRecord>> {
    return this.records.all
  }

  /** The labels of all volumes, by their names. */
  listLabels(): Map<string, Record<string, string>> {
    return new Map([...this.records.all].map(([name, { labels }]) => [name, labels]))
  }

  /** Throws `notFound`. */
  changeLabels(name: string, change: (labels: Record<string, string>) => Record<string, string>): Promise<void> {
    return this.changes.run(name, async () => this.saveLabels(name, change(this.records.require(name).labels)))
  }

  /**
   * Turns a directory with a `_data` in it into a volume. `from` is relative to the root. May be repeated. Throws
   * `conflict` if the name is taken.
   */
  async adopt(
    name: string,
    from: string,
    labels: Record<string, string>,
    createdMs = this.clock.nowMs(),
    more: Pick<VolumeRecord, 'copiedIn' | 'keptAside'> = {},
  ): Promise<void> {
    const record = { driver: localDriver, options: {}, labels, createdMs, ...more }
    await this.changes.run(name, () => this.renames.run(name, { from, record }))
    // If it were emptied before its first measurement, its next backups would replace the good ones.
    if (backupSeriesLabel in labels) await this.contents.refresh(name, AbortSignal.timeout(firstMeasurementMaxMs))
  }

  /** Gives an anonymous plain volume a name, also while containers have it mounted. Throws `conflict` if that is taken. */
  rename(name: string, newName: string, added: Record<string, string>): Promise<void> {
    return this.changes.run(name, async () => {
      const {
        labels: { [anonymousLabel]: _, ...labels },
        ...record
      } = this.records.require(name)
      await this.changes.run(newName, async () => {
        this.checkUnlocked(newName)
        await this.renames.run(newName, { from: name, record: { ...record, labels: { ...labels, ...added } } })
      })
    })
  }

  /**
   * Gives a plain volume that no container has mounted another name. It loses its labels, so that nothing takes it for
   * a part of a stack. `removeExpired` removes it after `untilMs`. The last argument says how to list it.
   * May be repeated.
   */
  setAside(
    name: string,
    newName: string,
    untilMs?: number,
    { createdMs, ...former }: { name: string; createdMs: number; stack?: string } = {
      name,
      createdMs: this.clock.nowMs(),
    },
  ): Promise<void> {
    const keptAside = { ...former, ...(untilMs !== undefined && { untilMs }) }
    const record = { driver: localDriver, options: {}, labels: {}, createdMs, keptAside }
    return this.changes.run(name, async () => {
      const path = join(this.root, name)
      await this.absent.removeRemains(name)
      if (existsSync(path) || existsSync(join(this.root, newName)))
        await this.changes.run(newName, () => this.renames.run(newName, { from: name, record }))
      // Nothing is left of it, so it must not look like a copy.
      else if (this.has(name)) await this.removeRecord(name)
    })
  }

  /** Sets when a volume that was set aside expires. Without a time, it stays. */
  keepUntil(name: string, untilMs: number | undefined): Promise<void> {
    return this.changes.run(name, async () => {
      const record = this.records.get(name)
      if (!record?.keptAside || record.keptAside.untilMs === untilMs) return
      const { untilMs: _, ...former } = record.keptAside
      await this.records.save(name, { ...record, keptAside: { ...former, ...(untilMs !== undefined && { untilMs }) } })
    })
  }

  /** Removes the volumes that were set aside and whose time is over, unless a container names them. */
  async removeExpired(): Promise<void> {
    const isExpired = (name: string): boolean =>
      this.expiries.hasPassed(this.records.get(name)?.keptAside?.untilMs ?? Infinity)
    for (const name of [...this.records.all.keys()].filter(isExpired))
      await this.changes.run(name, async () => {
        if (isExpired(name) && !this.locks.get(name) && this.usersOf(name).length === 0) await this.drop(name)
      })
  }

  /** A backup holds any volume for moments, and must not make its removal fail. After a long pass, `change` runs all the same. */
  private async changeBetweenCaptures<T>(name: string, change: () => Promise<T>): Promise<T> {
    for (let waitedMs = 0; ; waitedMs += capturePollMs) {
      const waits = (): boolean => waitedMs < captureWaitMaxMs && this.holders.of(name).some(isCapture)
      const done = await this.changes.run(name, async () => (waits() ? undefined : { result: await change() }))
      if (done) return done.result
      await delay(this.clock, capturePollMs)
    }
  }

  private checkUnlocked(name: string): void {
    const lock = this.locks.get(name)
    if (lock) throw conflict(`volume ${name} ${lock.reason}`)
  }

  private async hold(name: string, containerId: string): Promise<HeldVolume> {
    await this.records.findOrAdopt(name)
    if (!this.lockOf(name)) await this.absent.ensureStandIn(name)
    return this.changes.run(name, async () => {
      this.checkUnlocked(name)
      const record = this.records.require(name)
      // Somebody has taken the old copy into use, so it may get data that no other copy has.
      if (record.keptAside?.untilMs !== undefined) {
        await this.records.save(name, { ...record, keptAside: { name: record.keptAside.name } })
      }
      return this.mounts.hold(name, this.records.require(name), containerId)
    })
  }

  /** Returns the driver, or undefined if the container did not hold the volume. */
  private releaseHold(name: string, containerId: string): Promise<string | undefined> {
    return this.changes.run(name, () => this.mounts.release(name, this.records.get(name), containerId))
  }

  /** Containers that use it, running or not. */
  private usersOf(name: string): string[] {
    return [...new Set([...(this.engine.users().get(name) ?? []), ...this.holders.of(name)])]
  }

  /** With `force`, removes a volume even if its driver is missing or disabled. */
  private async drop(name: string, force = false): Promise<void> {
    const record = this.records.get(name)
    if (!record) return
    // Remove the record last, because no one would find a directory without one.
    if (record.driver !== localDriver)
      await (
        await findPlugin(this.plugins, record.driver, `remove ${name}`).catch((thrown: unknown) =>
          ignoreIfGone(thrown, force),
        )
      )?.remove(name)
    else {
      await this.mounts.unmount(name)
      await this.files.removeTree(join(this.root, name))
    }
    await this.removeRecord(name)
  }

  private async addRecord(name: string, record: VolumeRecord): Promise<void> {
    await this.records.save(name, { ...record, stamps: this.stamps.begin() })
    this.listener({ action: 'create', name, attributes: { driver: record.driver } })
  }

  private async removeRecord(name: string): Promise<void> {
    const { driver, labels } = this.records.require(name)
    // Both share one commit.
    await Promise.all([anonymousLabel in labels || this.contents.noteRemoval(name), this.records.delete(name)])
    this.removed.forget(name)
    this.listener({ action: 'destroy', name, attributes: { driver } })
  }

  /** The directory with the content of a local volume. */
  folder(name: string): string {
    return join(this.root, name, '_data')
  }

  private saveLabels(name: string, labels: Record<string, string>): Promise<void> {
    return this.records.save(name, { ...this.records.require(name), labels })
  }
}

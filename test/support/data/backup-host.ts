import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Bind } from '#agent/data/backups/bound-paths.js'
import { catalogOpener, type CatalogDeps } from '#agent/data/backups/catalog/restic-catalog.js'
import { HostBackups } from '#agent/data/backups/host-backups.js'
import type { Layers } from '#agent/data/backups/layers.js'
import { LockOwners } from '#agent/data/backups/lock-owners.js'
import type { BackupIdentity } from '#agent/data/backups/snapshots.js'
import { UsedDirectories } from '#agent/data/used-directories.js'
import type { Clock } from '#base/clock.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { userFilesHere } from '#engine/containers/files/user-files.js'
import { VolumeMoments } from '#engine/volume/volume-moments.js'
import { VolumeStore } from '#engine/volume/volume-store.js'
import { KernelWatches } from '#engine/volume/watch/kernel-watches.js'
import type { BackupCatalog } from '#model/backups/backup-catalog.js'
import type { BackupCall } from '#model/data/volume-backup.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { samplePlace } from './catalog-contract.js'
import { MortalStore } from './move-node.js'

/** The parts of a host that back up and restore, with real volumes and the real restic. One task uses all its volumes. */
export class BackupHost {
  readonly store = new MortalStore()
  readonly running = new Map<string, string[]>()
  /** The volumes of its task. Empty while it has no container. */
  mounted = ['data', 'wal']
  /** What its stamps are made of. By default, its folder. */
  hostId: string | undefined
  binds: Bind[] = []
  /** It applies from the next start. */
  openLayers: ((volumes: VolumeStore) => Layers) | undefined
  /** Called at each freeze, with the volumes and paths whose writers it is for. */
  onFreeze: (names: readonly string[]) => void = () => undefined
  /** Stops a real writer for the time of each freeze. */
  pauseWriter = <T>(work: () => Promise<T>): Promise<T> => work()
  isFrozen = false
  /** It applies from the next start. The test then has to dispose of `watches`. */
  isWatched = false
  watches: KernelWatches | undefined
  volumes!: VolumeStore
  moments!: VolumeMoments
  backups!: HostBackups
  private restic!: CatalogDeps

  constructor(
    readonly folder: string,
    readonly identity: BackupIdentity,
    readonly environment: NodeJS.ProcessEnv,
  ) {}

  /** Starts its daemon, or the next one. */
  async start(clock: Clock = systemClock): Promise<this> {
    const { store, environment } = this
    const ids = idSource(systemRng)
    this.backups?.staged[Symbol.dispose]()
    await this.backups?.kept[Symbol.asyncDispose]()
    store.momentsLeft = Infinity
    const [root, users] = [join(this.folder, 'volumes'), { users: () => new Map() }]
    const volumes = new VolumeStore(root, store, ids, clock, users, undefined, undefined, this.hostId)
    await volumes.recover()
    const engine: ConstructorParameters<typeof VolumeMoments>[0]['engine'] = {
      findVolumesBeside: (name) => [name, ...this.mounted.filter((other) => other !== name && volumes.has(other))],
      whileWritersFrozen: (names, _signal, work) => {
        this.onFreeze(names)
        this.isFrozen = true
        return this.pauseWriter(() => work({ containerCount: 0, waitedMs: 0 })).finally(() => (this.isFrozen = false))
      },
    }
    this.volumes = volumes
    this.watches?.[Symbol.dispose]()
    this.watches = this.isWatched ? new KernelWatches({ clock, log: nullLogger }, join(root, '.watches')) : undefined
    this.moments = new VolumeMoments({
      volumes,
      engine,
      environment,
      clock,
      ids,
      log: nullLogger,
      watches: this.watches,
    })
    this.restic = {
      checks: store.bucket('backup-checks'),
      lockOwners: new LockOwners(join(this.folder, 'cache/lock-owners'), { ids, clock }),
      rememberCredentials: () => Promise.resolve(),
      workFolder: join(this.folder, 'work'),
      cacheFolder: join(this.folder, 'cache'),
      environment,
      clock,
      ids,
    }
    this.backups = new HostBackups({
      volumes,
      environment,
      ids,
      clock,
      moments: this.moments,
      restores: store.bucket('volume-restores'),
      stagedRestores: store.bucket('staged-restores'),
      filledDirectories: store.bucket('backup-directories'),
      usedDirectories: new UsedDirectories(store),
      engine,
      files: userFilesHere,
      listBinds: () => this.binds,
      layers: this.openLayers?.(volumes),
      ownFolders: [this.folder],
      log: nullLogger,
      usedRepositories: store.bucket('backup-repositories'),
      lockOwners: this.restic.lockOwners,
      rememberCredentials: this.restic.rememberCredentials,
      runningUsers: (volume) => this.running.get(volume) ?? [],
      identity: async () => this.identity,
      workFolder: this.restic.workFolder,
      cacheFolder: this.restic.cacheFolder,
    })
    await this.backups.recover()
    return this
  }

  /** The swarm's catalog in this repository, as this host opens it while it leads. */
  openCatalog({ repository, credentials, signal }: Omit<BackupCall, 'volume'>): BackupCatalog {
    return catalogOpener(this.restic)({ ...samplePlace, repository, credentials }, signal)
  }

  async write(volume: string, content: string | Buffer): Promise<void> {
    await this.volumes.ensure({ name: volume, labels: { of: volume } })
    writeFileSync(join(this.volumes.folder(volume), 'file'), content)
  }

  read(volume: string): string {
    return readFileSync(join(this.volumes.folder(volume), 'file'), 'utf8')
  }

  /** What a restore has left behind: directories and locks. */
  leftovers(): string[] {
    const incoming = join(this.volumes.root, '.incoming')
    const locks = ['data', 'wal'].filter((name) => this.volumes.lockOf(name))
    return [...(existsSync(incoming) ? readdirSync(incoming) : []), ...locks]
  }
}

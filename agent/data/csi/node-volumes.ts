import { mkdir, realpath, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { Backoff, retry } from '#base/backoff.js'
import type { Clock } from '#base/clock.js'
import { conflict, errnoOf, internal, unavailable } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import { KeyedSequencer } from '#base/keyed-sequencer.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { unmountAll } from '#engine/kernel/mount.js'
import { isSameDriver } from '#model/data/csi.js'
import type { VolumeAssignment } from '#model/volume.js'
import { shortCallMs, type CsiDrivers, type FoundDriver } from './drivers.js'
import { capabilityOf, capabilityTypes, csiMethods, NodeCapability } from './messages.js'

/** A volume that may be mounted here. Written before the driver is called, so that nothing is forgotten. */
export interface MountedVolume {
  name: string
  driver: string
  /** The driver's own id. */
  volumeId: string
  /** As the driver sees them. */
  stagingPath: string
  targetPath: string
}

/** Where a task finds a volume on this host: a directory, or a block device. */
export interface PublishedVolume {
  path: string
  isDevice: boolean
}

/** The assignments of volumes that arrive from the managers. */
export interface VolumeAssignments {
  kind: 'complete' | 'incremental'
  volumes: VolumeAssignment[]
  removedVolumes: string[]
}

/** Mounting may include checking a whole file system. */
const longCallMs = 120_000
const releaseRetryFirstMs = 1_000
const releaseRetryMaxMs = 60_000

/** Where plugins have their volumes, as in Docker. The second directory has to be in the plugin's propagated mount. */
const inPlugin = { staged: '/data/staged', published: '/data/published' }

export interface NodeVolumesDeps {
  drivers: CsiDrivers
  bucket: Bucket<MountedVolume>
  /** For drivers that run outside of plugins. */
  folder: string
  /** Whether a container that runs, or may still start, has this path. */
  isHeld(path: string): boolean
  clock: Clock
  rng: Rng
  log: Logger
}

/**
 * This node's part of cluster volumes: it has drivers mount them for tasks, and unmount them when the managers withdraw
 * them. One directory serves all tasks of the node.
 */
export class NodeVolumes {
  private readonly assigned = new Map<string, VolumeAssignment>()
  /**
   * Volumes that this process has mounted. The records are no proof of a mount, because a restart of the host ends it.
   */
  private readonly ready = new Map<string, PublishedVolume>()
  /** The specification allows one call at a time for each volume. */
  private readonly turns = new KeyedSequencer()
  private readonly releasing = new Set<string>()
  private closing = new AbortController()

  constructor(private readonly deps: NodeVolumesDeps) {}

  /** Takes note of what the managers assign. Volumes that they withdraw are unmounted in the background. */
  apply({ kind, volumes, removedVolumes }: VolumeAssignments): void {
    if (kind === 'complete') this.assigned.clear()
    for (const volume of volumes) this.assigned.set(volume.id, volume)
    for (const id of removedVolumes) this.assigned.delete(id)
    const known = kind === 'complete' ? this.deps.bucket.list().map(({ key }) => key) : removedVolumes
    for (const id of known) if (!this.assigned.has(id)) this.releaseLater(id)
  }

  /**
   * Mounts a volume for a task unless it is mounted, and returns its place. Throws `unavailable` until the managers
   * have attached it to this node as the task needs it, and otherwise the driver's error.
   */
  mount(id: string, readOnly: boolean): Promise<PublishedVolume> {
    return this.turns.run(id, async () => {
      const volume = this.assigned.get(id)
      if (!volume) throw unavailable('it is not attached to this node yet')
      if (volume.readOnly && !readOnly) throw unavailable('it is not attached to this node for writing yet')
      const driver = await this.deps.drivers.find(volume.driver)
      const paths = pathsFor(driver, this.deps.folder, id)
      const known = this.ready.get(id)
      if (known) return known
      await this.deps.bucket.put(id, {
        name: volume.name,
        driver: volume.driver,
        volumeId: volume.volumeId,
        stagingPath: paths.staging.seen,
        targetPath: paths.target.seen,
      })
      await this.publish(driver, volume, paths)
      const path = await this.checkedPath(driver, paths.target.host)
      const published = { path, isDevice: !volume.accessMode.mount }
      this.ready.set(id, published)
      return published
    })
  }

  /**
   * Unmounts a volume. Does nothing if it is not mounted. Throws `conflict` while the managers assign it or a container
   * has it, and otherwise the driver's error.
   */
  release(id: string): Promise<void> {
    return this.turns.run(id, async () => {
      const { bucket, drivers, isHeld } = this.deps
      const record = bucket.get(id)
      if (!record) return
      const { name, volumeId, stagingPath, targetPath } = record
      if (this.assigned.has(id)) throw conflict(`volume ${name} is assigned to this node again`)
      const driver = await drivers.find(record.driver)
      if (isHeld(onHost(driver, targetPath))) throw conflict(`a container still has volume ${name}`)
      this.ready.delete(id)
      using connection = drivers.connect(driver)
      const can = capabilityTypes(await connection.call(csiMethods.nodeCapabilities, {}, shortCallMs))
      await connection.call(csiMethods.nodeUnpublish, { volumeId, targetPath }, longCallMs)
      if (can.has(NodeCapability.stageUnstageVolume)) {
        await connection.call(csiMethods.nodeUnstage, { volumeId, stagingTargetPath: stagingPath }, longCallMs)
        // The driver only empties it.
        await rm(onHost(driver, stagingPath), { recursive: false, force: true }).catch(() => undefined)
      }
      await bucket.delete(id)
    })
  }

  /** Whether a driver has volumes mounted here. */
  usesDriver(name: string): boolean {
    return this.deps.bucket.list().some(({ value }) => isSameDriver(value.driver, name))
  }

  /**
   * This node leaves the swarm: unmounts everything, and waits for it. If a driver refuses or is gone, the mounts are
   * removed without it.
   */
  async clear(): Promise<void> {
    this.closing.abort(new Error('this node left the swarm'))
    this.closing = new AbortController()
    this.assigned.clear()
    for (const { key, value } of this.deps.bucket.list()) {
      try {
        await this.release(key)
      } catch (err) {
        this.deps.log.error('a storage driver did not unmount a volume: its mounts are removed', {
          volume: value.name,
          err,
        })
        // Mounts inside a plugin end with the plugin.
        for (const path of [value.targetPath, value.stagingPath])
          if (path.startsWith(this.deps.folder)) unmountAll(path)
        await this.deps.bucket.delete(key)
      }
    }
  }

  /** Ends the work in the background. Volumes stay mounted. */
  close(): void {
    this.closing.abort(new Error('the daemon is stopping'))
  }

  private async publish(driver: FoundDriver, volume: VolumeAssignment, { staging, target }: Paths): Promise<void> {
    using connection = this.deps.drivers.connect(driver)
    const can = capabilityTypes(await connection.call(csiMethods.nodeCapabilities, {}, shortCallMs))
    const { volumeId, publishContext, volumeContext, secrets, accessMode } = volume
    const stages = can.has(NodeCapability.stageUnstageVolume)
    const common = {
      volumeId,
      publishContext,
      volumeContext,
      secrets,
      stagingTargetPath: stages ? staging.seen : '',
      volumeCapability: capabilityOf(accessMode, can.has(NodeCapability.singleNodeMultiWriter)),
    }
    if (stages) {
      await mkdir(staging.host, { recursive: true, mode: 0o750 })
      await connection.call(csiMethods.nodeStage, common, longCallMs)
    }
    await mkdir(dirname(target.host), { recursive: true, mode: 0o750 })
    const readonly = volume.readOnly === true || accessMode.sharing === 'readonly'
    await connection.call(csiMethods.nodePublish, { ...common, targetPath: target.seen, readonly }, longCallMs)
  }

  /** Plugins can put links on the path, which would lead containers anywhere on the host. */
  private async checkedPath({ name, managed }: FoundDriver, path: string): Promise<string> {
    try {
      const found = await realpath(path)
      if (!managed || found === join(await realpath(dirname(path)), path.slice(dirname(path).length))) return path
    } catch (thrown) {
      if (errnoOf(thrown) !== 'ENOENT') throw thrown
    }
    throw internal(`driver ${name} said that it mounted the volume, but there is nothing at ${path}`)
  }

  /** Repeats until it is done, or the volume is assigned again. */
  private releaseLater(id: string): void {
    if (this.releasing.has(id)) return
    this.releasing.add(id)
    const { clock, rng, log } = this.deps
    const backoff = new Backoff(rng, releaseRetryFirstMs, releaseRetryMaxMs)
    const attempt = async (): Promise<void> => {
      if (!this.assigned.has(id)) await this.release(id)
    }
    retry(attempt, { clock, backoff, signal: this.closing.signal }, (err) =>
      log.warn('cannot unmount a CSI volume, retrying', { volume: id, err }),
    )
      .catch(() => undefined)
      .finally(() => this.releasing.delete(id))
  }
}

/** A path as the driver sees it, and the same on the host. */
interface MountPath {
  seen: string
  host: string
}

interface Paths {
  staging: MountPath
  target: MountPath
}

function pathsFor(driver: FoundDriver, folder: string, id: string): Paths {
  const { staged, published } = driver.managed
    ? inPlugin
    : { staged: join(folder, 'staged'), published: join(folder, 'published') }
  const toMountPath = (seen: string): MountPath => ({ seen, host: onHost(driver, seen) })
  return { staging: toMountPath(join(staged, id)), target: toMountPath(join(published, id)) }
}

function onHost({ managed }: FoundDriver, path: string): string {
  if (!managed) return path
  const found = managed.onHost(path)
  return join(found.root, found.path)
}

import { kindOf } from '#base/errors.js'
import { parseMountOptions } from './mount-options.js'
import { lookupHost, mountVolume } from './mount-volume.js'
import { findPlugin, ignoreIfGone } from './plugin-volumes.js'
import type { VolumeFiles } from './volume-files.js'
import type { VolumeFolder } from './volume-folder.js'
import type { VolumeHolders } from './volume-holders.js'
import type { VolumePlugins } from './volume-plugins.js'
import { localDriver, needsMount, type VolumeRecord } from './volume-record.js'
import { isMounted } from '../kernel/mount.js'

export interface HeldVolume {
  folder: VolumeFolder
  /** False if the container had it already. */
  isNew: boolean
  driver: string
}

/** Mounts a volume for its first container, and unmounts it after the last. The caller serializes each volume's calls. */
export class VolumeMounts {
  constructor(
    private readonly holders: VolumeHolders,
    private readonly plugins: VolumePlugins,
    private readonly files: VolumeFiles,
    private readonly folder: (name: string) => string,
  ) {}

  async hold(name: string, record: VolumeRecord, containerId: string): Promise<HeldVolume> {
    const isNew = this.holders.add(name, containerId)
    // Save the user before the mount, so that a crash leaves no forgotten mount.
    if (isNew && needsMount(record)) await this.holders.save(name)
    try {
      return { folder: await this.ensureMounted(name, record, containerId), isNew, driver: record.driver }
    } catch (thrown) {
      if (isNew) {
        this.holders.remove(name, containerId)
        if (needsMount(record)) await this.holders.save(name)
      }
      throw thrown
    }
  }

  /** Returns the driver, or undefined if the container did not hold the volume. */
  async release(name: string, record: VolumeRecord | undefined, containerId: string): Promise<string | undefined> {
    const holders = this.holders.of(name)
    if (!holders.includes(containerId)) return undefined
    if (record && record.driver !== localDriver) {
      // A volume that was removed by force is already unmounted.
      await (
        await findPlugin(this.plugins, record.driver, `unmount ${name}`).catch((thrown: unknown) =>
          ignoreIfGone(thrown, true),
        )
      )?.unmount(name, containerId)
    } else if (record && holders.length === 1 && needsMount(record)) await this.unmount(name)
    this.holders.remove(name, containerId)
    if (record && needsMount(record)) await this.holders.save(name)
    return record?.driver ?? localDriver
  }

  private async ensureMounted(name: string, record: VolumeRecord, containerId: string): Promise<VolumeFolder> {
    if (record.driver !== localDriver)
      return (await findPlugin(this.plugins, record.driver, `mount ${name}`)).mount(name, containerId)
    const folder = this.folder(name)
    const location = { root: folder, path: '' }
    const wanted = parseMountOptions(record.options)
    if (wanted && !isMounted(folder)) {
      await this.files.makeFolder(folder)
      await mountVolume(wanted, folder, { files: this.files, lookup: lookupHost })
    }
    return location
  }

  /** The kernel's unwritten data for an unreachable server may delay this. The directory is already free then. */
  async unmount(name: string): Promise<void> {
    const folder = this.folder(name)
    await this.files.unmountAll(folder).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'deadline' || isMounted(folder)) throw thrown
    })
  }
}

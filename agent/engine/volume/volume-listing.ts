import { rfc3339 } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import type { Volume } from '#model/engine-api/volume.js'
import { addPluginDetails, addPluginVolumes } from './plugin-volumes.js'
import type { VolumeFiles } from './volume-files.js'
import type { VolumePlugins } from './volume-plugins.js'
import { keptAsideLabels, localDriver, type VolumeRecord } from './volume-record.js'
import { noVolume, type VolumeRecords } from './volume-records.js'

interface VolumeListingDeps {
  records: VolumeRecords
  plugins: VolumePlugins
  files: VolumeFiles
  folderOf(name: string): string
}

/** Describes this host's volumes in the format of the Engine API. */
export class VolumeListing {
  constructor(private readonly deps: VolumeListingDeps) {}

  /** Throws `notFound`. */
  async describe(name: string): Promise<Volume> {
    const shown = this.toApiVolume(name, this.deps.records.require(name))
    return (await addPluginDetails(this.deps.plugins, shown)) ?? shown
  }

  /** Throws `notFound`, also if the plugin does not have the volume any more. */
  async inspect(name: string): Promise<Volume> {
    const { records, plugins } = this.deps
    const volume = await addPluginDetails(plugins, this.toApiVolume(name, await records.findOrAdopt(name)))
    if (!volume) throw noVolume(name)
    return volume
  }

  /** Ordered by name. With `users`, the containers by volume, it adds the size and the number of containers of each. */
  async list(users?: ReadonlyMap<string, readonly string[]>): Promise<Volume[]> {
    const { records, plugins } = this.deps
    const volumes: Volume[] = []
    for (const name of [...records.all.keys()].sort()) {
      const record = records.get(name)
      if (!record) continue
      const shown = this.toApiVolume(name, record)
      if (users) {
        const size = record.driver === localDriver ? await this.bytesOf(name) : -1
        shown.UsageData = { Size: size, RefCount: users.get(name)?.length ?? 0 }
      }
      volumes.push(shown)
    }
    await addPluginVolumes(plugins, volumes)
    return volumes.sort((a, b) => ((a.Name ?? '') < (b.Name ?? '') ? -1 : 1))
  }

  private toApiVolume(name: string, record: VolumeRecord): Volume {
    return {
      Name: name,
      Driver: record.driver,
      Mountpoint: record.driver === localDriver ? this.deps.folderOf(name) : '',
      CreatedAt: rfc3339(record.createdMs),
      Labels: { ...record.labels, ...keptAsideLabels(record) },
      Scope: 'local',
      Options: record.options,
    }
  }

  /** -1, which clients show as unknown, for a disk that does not answer. The others are still counted. */
  private bytesOf(name: string): Promise<number> {
    return this.deps.files.folderBytes(this.deps.folderOf(name)).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'deadline') throw thrown
      return -1
    })
  }
}

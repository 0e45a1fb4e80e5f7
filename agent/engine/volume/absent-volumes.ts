import { rm, rmdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { makeDataFolder } from './capture/subvolumes.js'
import { imageFilesRecord } from './image-files.js'
import type { VolumeContents, VolumeContentsDeps } from './volume-contents.js'
import type { VolumeRecord } from './volume-record.js'
import { stampsFile } from './volume-stamps.js'

interface AbsentVolumesDeps extends Pick<VolumeContentsDeps, 'change' | 'folderOf' | 'files'> {
  contents: VolumeContents
  records: ReadonlyMap<string, VolumeRecord>
}

/** Decides what containers get, and what their users hear, when a volume has vanished or has left this host. */
export class AbsentVolumes {
  constructor(private readonly deps: AbsentVolumesDeps) {}

  /** The warnings for a new container with the volume. */
  async warnOfEmptyStart(name: string): Promise<string[]> {
    const { contents, records } = this.deps
    if (await contents.hasVanished(name))
      return [
        `${contents.describeVanished(name)}, so the container starts without its data. If its disk is not mounted, mount it. Tasks and backups wait for that, or for "skep volume confirm ${name}"`,
      ]
    if (records.has(name) || ![...records.values()].some(({ keptAside }) => keptAside?.name === name)) return []
    return [
      `the volume ${name} starts empty, because this host has given it up: "skep volume copies ${name}" on a manager shows where its data is`,
    ]
  }

  /**
   * Gives a volume that has vanished a directory. The volume counts as vanished whatever is written there, so that a new
   * database in it neither releases the tasks nor replaces a backup.
   */
  async ensureStandIn(name: string): Promise<void> {
    const { contents, change, files, folderOf } = this.deps
    await change(name, async (record) => {
      if (!record || !(await contents.hasVanished(name))) return undefined
      await makeDataFolder(folderOf(name), process.env)
      const folder = await files.inspectFolder(folderOf(name))
      return folder && { ...record, standInId: folder.id }
    })
  }

  /** Removes the empty directories that are left of a volume that has vanished. */
  async removeRemains(name: string): Promise<void> {
    const folder = this.deps.folderOf(name)
    if (!(await this.deps.contents.hasVanished(name))) return
    for (const file of [stampsFile, imageFilesRecord])
      await rm(join(dirname(folder), file), { force: true }).catch(() => undefined)
    for (const path of [folder, dirname(folder)]) await rmdir(path).catch(() => undefined)
  }
}

import { existsSync } from 'node:fs'
import { rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { conflict } from '#base/errors.js'
import type { Bucket, KeyValueStore } from '#base/key-value.js'
import { syncFolder } from '#sys/atomic-file.js'
import { checkVolumeName, type VolumeRecord } from './volume-record.js'

/**
 * Where moves, restores and imports write. It is beside the volumes, so that a rename makes a volume of a directory in
 * it. No volume's name begins with a dot.
 */
export const incomingFolder = '.incoming'

/** A directory that is becoming a volume. */
interface Rename {
  /** Relative to the volumes' root. For a volume, this is its name. */
  from: string
  record: VolumeRecord
}

interface VolumeRecords {
  has(name: string): boolean
  add(name: string, record: VolumeRecord): Promise<void>
  remove(name: string): Promise<void>
}

/** Changes a directory and the records together. A rename is stored first, so that the next daemon can finish it. */
export class VolumeRenames {
  /** By the new name. */
  private readonly begun: Bucket<Rename>

  constructor(
    private readonly root: string,
    store: KeyValueStore,
    private readonly records: VolumeRecords,
  ) {
    this.begun = store.bucket('volume-renames')
  }

  async recover(): Promise<void> {
    for (const { key, value } of this.begun.list()) await this.finish(key, value)
  }

  /** May be repeated. Throws `conflict` if a volume or a directory has the name. */
  async run(name: string, change: Rename): Promise<void> {
    const begun = this.begun.get(name)
    if (begun) return this.finish(name, begun)
    if (!existsSync(join(this.root, change.from)) && this.records.has(name)) return
    checkVolumeName(name)
    if (this.records.has(name) || existsSync(join(this.root, name)))
      throw conflict(`cannot create volume ${name}: ${join(this.root, name)} exists; remove the volume or directory`)
    await this.begun.put(name, change)
    await this.finish(name, change)
  }

  private async finish(name: string, { from, record }: Rename): Promise<void> {
    const [oldPath, newPath] = [join(this.root, from), join(this.root, name)]
    if (!existsSync(newPath) && existsSync(oldPath)) await rename(oldPath, newPath)
    for (const parent of new Set([dirname(oldPath), this.root])) if (existsSync(parent)) await syncFolder(parent)
    await this.records.add(name, record)
    if (this.records.has(from)) await this.records.remove(from)
    await this.begun.delete(name)
  }
}

import type { FileOwner } from '#model/containers/id-mapping.js'
import { replacedPathLabel } from '#model/stacks/project-paths.js'
import type { VolumeContentsDeps } from './volume-contents.js'
import type { VolumeRecord } from './volume-record.js'

/** A container's mount of a volume, just before it is made. */
export interface ProjectMount {
  subpath: string
  isWritable: boolean
  /** Finds the right owner for the files. Undefined if the container runs as root, and so can change owners by itself. */
  findOwner(): FileOwner | undefined
}

/**
 * The volumes that take the place of a project's paths. Like binds, they get no files of the image. Unlike binds, they belong
 * to the user of their first writer, because the owners on a client's machine mean nothing here.
 */
export class ProjectVolumes {
  constructor(private readonly deps: Pick<VolumeContentsDeps, 'recordOf' | 'change' | 'folderOf' | 'files'>) {}

  /** Whether a client has copied its files in, and nothing has used them. Only such a volume may get another copy. */
  isUnusedCopy(name: string): boolean {
    return this.deps.recordOf(name)?.copiedIn?.isUsed === false
  }

  /** `uid` owns the copied files on the client's machine. */
  noteCopy(name: string, uid: number): Promise<void> {
    return this.deps.change(name, async (record) => record && { ...record, copiedIn: newCopy(uid) })
  }

  async noteUse(name: string): Promise<void> {
    if (!this.isUnusedCopy(name)) return
    await this.deps.change(
      name,
      async (record) => record?.copiedIn && { ...record, copiedIn: { ...record.copiedIn, isUsed: true } },
    )
  }

  /** Call it before a container starts with the volume. Does nothing for other volumes. May be repeated. */
  async prepare(name: string, mount: ProjectMount): Promise<void> {
    const { recordOf, change, folderOf, files } = this.deps
    const { labels, copiedIn } = recordOf(name) ?? {}
    const isDirectory = labels?.[replacedPathLabel]?.endsWith('/') ?? false
    if (!isDirectory && !copiedIn) return
    await this.noteUse(name)
    await change(name, async (record) => {
      const { subpath: part, isWritable } = mount
      const copy = isWritable && !record?.copiedIn?.claimed.includes(part) ? record?.copiedIn : undefined
      const owner = isWritable ? mount.findOwner() : undefined
      await files.handOver(folderOf(name), { part, makesPart: isDirectory, owner, formerUid: copy?.uid })
      return record && copy && { ...record, copiedIn: { ...copy, claimed: [...copy.claimed, part] } }
    })
  }
}

export function newCopy(uid: number): NonNullable<VolumeRecord['copiedIn']> {
  return { uid, isUsed: false, claimed: [] }
}

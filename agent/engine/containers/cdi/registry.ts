import { readdir, stat } from 'node:fs/promises'
import { extname, join } from 'node:path'
import { errnoOf, messageOf } from '#base/errors.js'
import type { UserFiles } from '../files/user-files.js'
import type { CdiSpec, ContainerEdits } from './spec-file.js'

const fileBytesMax = 4 * 1024 * 1024
const filesPerFolderMax = 256
/** These directories are on the host's own disk, which always answers. */
const localFolder = /^\/(etc|run|var\/run)\//

/** The devices in this host's files of the Container Device Interface. */
export interface CdiDevices {
  /** By full name, `vendor.com/class=name`. */
  devices: ReadonlyMap<string, FoundDevice>
  /** The unusable files and directories, with the reason. */
  problems: { path: string; reason: string }[]
}

export interface FoundDevice {
  /** The needs of all devices in a file, as one shared object, and the needs of this device. */
  edits: [shared: ContainerEdits, own: ContainerEdits]
}

/** The last version of a file. It is parsed again when its stamp changes. */
interface KnownFile {
  stamp: string
  spec?: CdiSpec
  problem?: string
}

/**
 * Reads the directories with vendors' device descriptions. They are checked at each use, because files change while the
 * daemon runs.
 */
export class CdiRegistry {
  private known = new Map<string, KnownFile>()

  /** A device in a later directory replaces one with the same name in an earlier directory. */
  constructor(
    readonly folders: readonly string[],
    private readonly files: Pick<UserFiles, 'find' | 'readDevices'>,
  ) {}

  async read(): Promise<CdiDevices> {
    const devices = new Map<string, FoundDevice & { path: string; folder: string }>()
    const problems: CdiDevices['problems'] = []
    const known = new Map<string, KnownFile>()
    for (const folder of this.folders) {
      const conflicts = new Set<string>()
      for (const path of await this.specFiles(folder, problems)) {
        const file = await this.readFile(path)
        if (!file) continue
        known.set(path, file)
        if (file.problem !== undefined) problems.push({ path, reason: file.problem })
        const { kind = '', devices: described = [], containerEdits: shared = {} } = file.spec ?? {}
        for (const { name, containerEdits: own } of described) {
          const fullName = `${kind}=${name}`
          const other = devices.get(fullName)
          if (other?.folder === folder) {
            conflicts.add(fullName)
            problems.push({ path, reason: `conflicting device "${fullName}" (specs "${path}", "${other.path}")` })
          } else devices.set(fullName, { edits: [shared, own], path, folder })
        }
      }
      // It is not clear which of the two is meant.
      for (const name of conflicts) devices.delete(name)
    }
    this.known = known
    return { devices, problems }
  }

  /** Undefined for a file that was just removed. */
  private async readFile(path: string): Promise<KnownFile | undefined> {
    let stamp = ''
    try {
      const { ino, size, mtimeMs } = await stat(path)
      stamp = `${ino} ${size} ${mtimeMs}`
      const before = this.known.get(path)
      if (before?.stamp === stamp) return before
      if (size > fileBytesMax) return { stamp, problem: `the file is over ${fileBytesMax} bytes` }
      return { stamp, spec: await this.files.readDevices(path) }
    } catch (thrown) {
      if (errnoOf(thrown) === 'ENOENT') return undefined
      // The parser shows the position in lines of their own.
      return { stamp, problem: (messageOf(thrown).split('\n')[0] ?? '').replace(/:$/, '') }
    }
  }

  /** The directory's files of this format. None if the directory does not exist. */
  private async specFiles(folder: string, problems: CdiDevices['problems']): Promise<string[]> {
    try {
      if (!localFolder.test(folder)) await this.files.find(folder)
      const names = (await readdir(folder)).filter((name) => ['.json', '.yaml'].includes(extname(name))).sort()
      if (names.length > filesPerFolderMax)
        problems.push({ path: folder, reason: `only the first ${filesPerFolderMax} files are read` })
      return names.slice(0, filesPerFolderMax).map((name) => join(folder, name))
    } catch (thrown) {
      if (errnoOf(thrown) !== 'ENOENT') problems.push({ path: folder, reason: messageOf(thrown) })
      return []
    }
  }
}

import { constants } from 'node:fs'
import { open, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { errnoOf } from '#base/errors.js'
import { decodeText } from '#base/text-file.js'
import { listIfPresent } from './stored-in-docker.js'

const fileBytesMax = 512 * 1024
const filesMax = 2_000

/** Reads the files of scheduled jobs, one at a time, and remembers those that it could not read. */
export class JobFiles {
  /** By path, the reason. */
  readonly unread = new Map<string, string>()
  /** By path, whether it is a regular file. */
  private readonly examined = new Map<string, boolean>()
  private readonly lines = new Map<string, string[]>()

  /** `checkDisk` throws if the disk of a path hangs. */
  constructor(
    private readonly root: string,
    private readonly checkDisk: (path: string) => Promise<unknown>,
  ) {}

  /** The paths of the entries of those directories that exist. */
  async listAll(folders: readonly string[]): Promise<string[]> {
    const paths: string[][] = []
    for (const folder of folders)
      paths.push(((await this.attempt(folder, listIfPresent)) ?? []).sort().map((name) => join(folder, name)))
    return paths.flat()
  }

  async isFile(path: string): Promise<boolean> {
    const isFile = this.examined.get(path) ?? (await this.attempt(path, stat))?.isFile() ?? false
    this.examined.set(path, isFile)
    return isFile
  }

  /** The trimmed lines. A missing file, a directory and a compiled program have none. */
  async readLines(path: string): Promise<string[]> {
    if (!this.lines.has(path) && (await this.isFile(path))) {
      if (this.lines.size >= filesMax) this.unread.set(path, `the jobs have more than ${filesMax} files`)
      else this.lines.set(path, this.splitLines(path, await this.attempt(path, readStart)))
    }
    return this.lines.get(path) ?? []
  }

  private splitLines(path: string, bytes: Buffer | undefined): string[] {
    if (!bytes || bytes.toString('latin1', 0, 4) === '\x7fELF') return []
    if (bytes.length > fileBytesMax) this.unread.set(path, `it is larger than ${fileBytesMax / 1024} kB`)
    return decodeLeniently(bytes)
      .split('\n')
      .map((line) => line.trim())
  }

  private async attempt<T>(path: string, read: (path: string) => Promise<T>): Promise<T | undefined> {
    if (path.includes('\0')) return undefined
    try {
      await this.checkDisk(join(this.root, path))
      return await read(join(this.root, path))
    } catch (thrown) {
      const errno = errnoOf(thrown) ?? 'its disk does not answer'
      if (!['ENOENT', 'ENOTDIR', 'ENAMETOOLONG'].includes(errno)) this.unread.set(path, errno)
      return undefined
    }
  }
}

async function readStart(path: string): Promise<Buffer> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK)
  try {
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(fileBytesMax + 1))
    return buffer.subarray(0, bytesRead)
  } finally {
    await file.close()
  }
}

/** A shell also runs a script whose comments are not UTF-8. */
function decodeLeniently(bytes: Buffer): string {
  try {
    return decodeText(bytes, '')
  } catch {
    return bytes.toString('latin1')
  }
}

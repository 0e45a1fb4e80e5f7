import { closeSync, openSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { errnoOf } from '#base/errors.js'

/** More than the length of any of the kernel's files for a group. */
const bufferBytes = 64 * 1024
const shared = Buffer.allocUnsafeSlow(bufferBytes)

/**
 * The files of one group, which are opened once and then read repeatedly. This costs a third of opening them each time.
 */
export class GroupFiles implements Disposable {
  /** Descriptors by directory and name, so that each path is built only once. */
  private readonly open = new Map<string, Map<string, number | undefined>>()
  private found = 0
  private gone = false

  /** Whether the group does not exist. */
  get isGone(): boolean {
    return this.gone || this.found === 0
  }

  /** The file's text. Empty if the controller, file or group does not exist. */
  readonly read = (folder: string | undefined, file: string): string => {
    if (folder === undefined || this.gone) return ''
    let files = this.open.get(folder)
    if (!files) this.open.set(folder, (files = new Map()))
    let fd = files.get(file)
    if (fd === undefined) {
      if (files.has(file)) return ''
      fd = this.openOne(join(folder, file))
      files.set(file, fd)
      if (fd === undefined) return ''
    }
    try {
      return shared.toString('latin1', 0, readSync(fd, shared, 0, bufferBytes, 0))
    } catch (thrown) {
      const code = errnoOf(thrown)
      if (code === 'EOPNOTSUPP') return ''
      if (code !== 'ENODEV' && code !== 'ENOENT') throw thrown
      this.gone = true
      return ''
    }
  };

  [Symbol.dispose](): void {
    for (const files of this.open.values()) for (const fd of files.values()) if (fd !== undefined) closeSync(fd)
    this.open.clear()
    this.gone = true
  }

  private openOne(path: string): number | undefined {
    try {
      const fd = openSync(path, 'r')
      this.found++
      return fd
    } catch (thrown) {
      const code = errnoOf(thrown)
      if (code === 'ENOENT' || code === 'ENODEV' || code === 'EOPNOTSUPP') return undefined
      throw thrown
    }
  }
}

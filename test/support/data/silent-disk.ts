import { closeSync, constants, openSync, readSync, writeSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { mount, MountFlag, unmountAll } from '#engine/kernel/mount.js'

/** Constants of linux/fuse.h. */
const opcodes = { getAttributes: 3, init: 26, openFolder: 27, statx: 52 }
const notImplemented = -38
const rootMode = 0o40755

/**
 * A file system whose server does not answer, like a disconnected file server. Processes that access it wait in the
 * kernel, even after SIGKILL. With `knowsRoot`, the kernel has cached the root directory, and the server lets it be
 * opened that many times. Disposing ends all waits.
 */
export class SilentDisk implements Disposable {
  private readonly fd = openSync('/dev/fuse', constants.O_RDWR | constants.O_NONBLOCK)
  private readonly polling: NodeJS.Timeout
  private readonly buffer = Buffer.alloc(1 << 20)

  constructor(
    readonly folder: string,
    private readonly options: { knowsRoot?: { opens: number } } = {},
  ) {
    const data = `fd=${this.fd},rootmode=${rootMode.toString(8)},user_id=0,group_id=0,allow_other`
    mount({ source: 'silent', target: folder, type: 'fuse', flags: MountFlag.noSuid | MountFlag.noDev, data })
    this.polling = setInterval(() => this.read(), 5)
  }

  [Symbol.dispose](): void {
    clearInterval(this.polling)
    closeSync(this.fd)
    unmountAll(this.folder)
  }

  /** A request that was read blocks its caller for ever. */
  private read(): void {
    try {
      readSync(this.fd, this.buffer, 0, this.buffer.length, null)
    } catch (thrown) {
      if (errnoOf(thrown) === 'EAGAIN') return
      throw thrown
    }
    const opcode = this.buffer.readUInt32LE(4)
    const node = this.buffer.readBigUInt64LE(16)
    if (opcode === opcodes.init) {
      // Version 7.31, and writes of at least one page.
      const answer = Buffer.alloc(64)
      answer.writeUInt32LE(7, 0)
      answer.writeUInt32LE(31, 4)
      answer.writeUInt32LE(4096, 20)
      this.answer(answer)
    } else if (opcode === opcodes.openFolder && this.options.knowsRoot && this.options.knowsRoot.opens-- > 0) {
      this.answer(Buffer.alloc(16))
    } else if (opcode === opcodes.statx && this.options.knowsRoot) {
      // Then the kernel asks for the attributes.
      this.answer(Buffer.alloc(0), notImplemented)
    } else if (opcode === opcodes.getAttributes && node === 1n && this.options.knowsRoot) {
      // Valid for an hour: inode 1, its mode, two links.
      const answer = Buffer.alloc(104)
      answer.writeBigUInt64LE(3600n, 0)
      answer.writeBigUInt64LE(1n, 16)
      answer.writeUInt32LE(rootMode, 76)
      answer.writeUInt32LE(2, 80)
      this.answer(answer)
    }
  }

  private answer(body: Buffer, error = 0): void {
    const head = Buffer.alloc(16)
    head.writeUInt32LE(head.length + body.length, 0)
    head.writeInt32LE(error, 4)
    this.buffer.copy(head, 8, 8, 16)
    writeSync(this.fd, Buffer.concat([head, body]))
  }
}

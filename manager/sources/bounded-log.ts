import { complete, count, text } from '#model/schema/json-check.js'
import type { BuildLogPart } from '#model/stacks/source-build.js'

const headBytesMax = 128 * 1024
const tailBytesMax = 256 * 1024
const newline = 0x0a

/** `tailOffset` is the position of the tail in all that was written, in bytes. */
const storedLog = complete<{ head: string; tail: string; tailOffset: number; message: string }>({
  head: text,
  tail: text,
  tailOffset: count,
  message: text,
})

/** The first and the last lines of a build's output. Offsets count all bytes that were written, so they stay valid. */
export class BoundedLog {
  message = ''
  private head = Buffer.alloc(0)
  private tail = Buffer.alloc(0)
  private tailOffset = 0

  static decode(json: string): BoundedLog {
    const { head, tail, tailOffset, message } = storedLog(JSON.parse(json), '')
    const log = new BoundedLog()
    log.head = Buffer.from(head)
    log.tail = Buffer.from(tail)
    log.tailOffset = tailOffset
    log.message = message
    return log
  }

  encode(): string {
    const { head, tail, tailOffset, message } = this
    return JSON.stringify({ head: head.toString(), tail: tail.toString(), tailOffset, message })
  }

  /** Takes whole lines. */
  append(lines: string): void {
    let bytes = Buffer.from(lines)
    if (this.tail.length === 0 && this.tailOffset === this.head.length) {
      const fitting = bytes.subarray(0, headBytesMax - this.head.length).lastIndexOf(newline) + 1
      this.head = Buffer.concat([this.head, bytes.subarray(0, fitting)])
      this.tailOffset = this.head.length
      bytes = bytes.subarray(fitting)
    }
    const tail = Buffer.concat([this.tail, bytes])
    const dropped = tail.length > tailBytesMax ? tail.indexOf(newline, tail.length - tailBytesMax - 1) + 1 : 0
    this.tail = tail.subarray(dropped)
    this.tailOffset += dropped
  }

  read(offset: number): BuildLogPart {
    const { head, tail, tailOffset, message } = this
    const missing = tailOffset - Math.max(offset, head.length)
    const gap = missing > 0 ? `[${missing} bytes of output are left out]\n` : ''
    const output = head.subarray(offset).toString() + gap + tail.subarray(Math.max(0, offset - tailOffset)).toString()
    return { output, offset: tailOffset + tail.length, message }
  }
}

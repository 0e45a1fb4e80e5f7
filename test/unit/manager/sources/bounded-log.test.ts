import { strict as assert } from 'node:assert'
import { BoundedLog } from '#manager/sources/bounded-log.js'

const numbered = (from: number, count: number): string =>
  Array.from({ length: count }, (_, at) => `line é ${from + at}\n`).join('')

describe("the bounded log of a followed stack's build", () => {
  it('keeps the beginning and the end in whole lines, also on disk', () => {
    const log = new BoundedLog()
    log.append(numbered(0, 100_000))
    log.append('the end\n')
    const { output } = BoundedLog.decode(log.encode()).read(0)
    assert.match(output, /^line é 0\n[^]*\d\n\[\d+ bytes of output are left out\]\nline é [^]*99999\nthe end\n$/)
    assert.ok(Buffer.byteLength(output) < 385 * 1024)
  })

  it('gives a reader who keeps up each line once', () => {
    const log = new BoundedLog()
    let [read, offset] = ['', 0]
    for (let at = 0; at < 100_000; at += 5_000) {
      log.append(numbered(at, 5_000))
      const part = log.read(offset)
      read += part.output
      offset = part.offset
    }
    assert.ok(read === numbered(0, 100_000))
  })
})

const headBytes = 32
const frameHeadBytes = 24
const magicBytes = [0x377f0682, 0x377f0683]

/**
 * The database with the changes of its write-ahead log, which stay there if a program was killed
 * (sqlite.org/fileformat2.html#walformat). Frames after the last complete transaction do not count.
 */
export function withWriteAheadLog(file: Buffer, log: Buffer): Buffer {
  if (log.length <= headBytes || !magicBytes.includes(log.readUInt32BE(0))) return file
  const pageBytes = log.readUInt32BE(8)
  const little = log.readUInt32BE(0) === magicBytes[0]
  const add = ([first, second]: Sums, from: number, to: number): Sums => {
    const word = (at: number): number => (little ? log.readUInt32LE(at) : log.readUInt32BE(at))
    for (let at = from; at < to; at += 8) {
      first = (first + word(at) + second) >>> 0
      second = (second + word(at + 4) + first) >>> 0
    }
    return [first, second]
  }
  let sums = add([0, 0], 0, 24)
  const pending = new Map<number, Buffer>()
  const pages = new Map<number, Buffer>()
  let length = file.length
  for (let at = headBytes; at + frameHeadBytes + pageBytes <= log.length; at += frameHeadBytes + pageBytes) {
    const start = at + frameHeadBytes
    sums = add(add(sums, at, at + 8), start, start + pageBytes)
    // Frames of an earlier use of the log have other numbers.
    const isCurrent = log.compare(log, 16, 24, at + 8, at + 16) === 0
    if (!isCurrent || log.readUInt32BE(at + 16) !== sums[0] || log.readUInt32BE(at + 20) !== sums[1]) break
    pending.set(log.readUInt32BE(at), log.subarray(start, start + pageBytes))
    const pagesAfter = log.readUInt32BE(at + 4)
    if (pagesAfter === 0) continue
    for (const [page, data] of pending) pages.set(page, data)
    pending.clear()
    length = pagesAfter * pageBytes
  }
  if (pages.size === 0) return file
  const changed = Buffer.alloc(Math.min(length, file.length + log.length))
  file.copy(changed)
  for (const [page, data] of pages) if (page > 0) data.copy(changed, Math.min((page - 1) * pageBytes, changed.length))
  return changed
}

type Sums = [number, number]

const magic = 0x061561
const pageHeadBytes = 26
const hashPages = [2, 13]
const overflowPage = 7
const [inlineItem, overflowItem] = [1, 3]

const isLittle = (file: Buffer): boolean => file.length >= 512 && file.readUInt32LE(12) === magic

export const isBerkeleyHash = (file: Buffer): boolean =>
  isLittle(file) || (file.length >= 512 && file.readUInt32BE(12) === magic)

/**
 * The values of a hash table of Berkeley DB (`Packages` of rpm before 4.16; src/dbinc/db_page.h in Berkeley DB), except
 * the one with key 0, which rpm uses for a counter. Throws for a damaged table.
 */
export function* berkeleyValues(file: Buffer): Generator<Buffer, void, undefined> {
  const little = isLittle(file)
  const word = (at: number): number => (little ? file.readUInt32LE(at) : file.readUInt32BE(at))
  const half = (at: number): number => (little ? file.readUInt16LE(at) : file.readUInt16BE(at))
  const [pageBytes, lastPage] = [word(20), word(32)]
  if (pageBytes < 512 || pageBytes > 65_536) throw new Error(`its pages have ${pageBytes} bytes`)
  if ((lastPage + 1) * pageBytes > file.length) throw new Error('it is cut off')
  const read = new Uint8Array(lastPage + 1)

  /** The data of a value that has pages of its own. */
  const longValue = (at: number): Buffer => {
    const length = word(at + 8)
    const chunks: Buffer[] = []
    let found = 0
    for (let page = word(at + 4); found < length; page = word(page * pageBytes + 16)) {
      const start = page * pageBytes
      // A page belongs to one value, so that pages in a circle end here too.
      if (page === 0 || page > lastPage || read[page] === 1 || file[start + 25] !== overflowPage)
        throw new Error(`page ${page} does not continue a package`)
      read[page] = 1
      const used = half(start + 22)
      if (used === 0 || used > pageBytes - pageHeadBytes) throw new Error(`page ${page} is damaged`)
      chunks.push(file.subarray(start + pageHeadBytes, start + pageHeadBytes + used))
      found += used
    }
    return Buffer.concat(chunks, length)
  }

  for (let page = 1; page <= lastPage; page++) {
    const start = page * pageBytes
    if (!hashPages.includes(file[start + 25] ?? 0)) continue
    const entries = half(start + 20)
    if (pageHeadBytes + 2 * entries > pageBytes) throw new Error(`page ${page} is damaged`)
    // Each key is followed by its value. They fill the page from its end.
    for (let entry = 1; entry < entries; entry += 2) {
      const offset = (n: number): number => (n < 0 ? pageBytes : half(start + pageHeadBytes + 2 * n))
      const [value, key, keyEnd] = [offset(entry), offset(entry - 1), offset(entry - 2)]
      if (value >= key || key >= keyEnd || keyEnd > pageBytes) throw new Error(`page ${page} is damaged`)
      const isCounter = file.subarray(start + key + 1, start + keyEnd).every((byte) => byte === 0)
      const type = file[start + value]
      if (isCounter) continue
      if (type === inlineItem) yield file.subarray(start + value + 1, start + key)
      else if (type === overflowItem) yield longValue(start + value)
      else throw new Error(`page ${page} has a value of the unknown type ${type}`)
    }
  }
}

const pageBytes = 4096
const slotBytes = 16
const blockBytes = 16
/** The file's head takes the place of the first slots. */
const headBytes = 32

export const isNdb = (file: Buffer): boolean => file.toString('latin1', 0, 4) === 'RpmP'

/**
 * The packages' headers in a database of rpm's own format `ndb` (`Packages.db`, lib/backend/ndb/rpmpkg.c in rpm's
 * source). Throws for a damaged one.
 */
export function* ndbValues(file: Buffer): Generator<Buffer, void, undefined> {
  const slotsEnd = file.readUInt32LE(12) * pageBytes
  if (slotsEnd > file.length) throw new Error('it is cut off')
  for (let at = headBytes; at < slotsEnd; at += slotBytes) {
    if (file.toString('latin1', at, at + 4) !== 'Slot') throw new Error(`there is no slot at byte ${at}`)
    const [key, start] = [file.readUInt32LE(at + 4), file.readUInt32LE(at + 8) * blockBytes]
    if (start === 0) continue
    const length = file.readUInt32LE(start + 12)
    if (file.toString('latin1', start, start + 4) !== 'BlbS' || file.readUInt32LE(start + 4) !== key)
      throw new Error(`there is no package at byte ${start}`)
    if (start + blockBytes + length > file.length) throw new Error('it is cut off')
    yield file.subarray(start + blockBytes, start + blockBytes + length)
  }
}

import { blockBytes, TarType, type TarEntry } from './header.js'

const flags: Record<TarType, string> = {
  file: '0',
  link: '1',
  symlink: '2',
  character: '3',
  block: '4',
  directory: '5',
  fifo: '6',
}

const octal8Max = 0o7777777
const octal12Max = 0o77777777777

/**
 * The header blocks of an entry: ustar, after a PAX header if ustar is not sufficient (long or non-ASCII names, large
 * numbers, extended attributes). Content and padding follow. `more` are further PAX records.
 */
export function encodeHeader(entry: TarEntry, more?: Record<string, Buffer | string>): Buffer {
  const name = nameOf(entry)
  const records: Buffer[] = []
  const record = (key: string, value: Buffer | string): void => void records.push(paxRecord(key, value))
  const split = splitName(name)
  if (!split) record('path', Buffer.from(name, 'latin1'))
  if (entry.linkName.length > 100 || !ascii(entry.linkName)) record('linkpath', Buffer.from(entry.linkName, 'latin1'))
  if (entry.size > octal12Max) record('size', String(entry.size))
  if (entry.uid > octal8Max) record('uid', String(entry.uid))
  if (entry.gid > octal8Max) record('gid', String(entry.gid))
  if (entry.xattrs.size > 0)
    for (const [key, value] of [...entry.xattrs].sort(([a], [b]) => (a < b ? -1 : 1)))
      record(`SCHILY.xattr.${key}`, value)
  if (more) for (const [key, value] of Object.entries(more)) record(key, value)
  const header = Buffer.allocUnsafe(blockBytes)
  ustar(header, 0, entry, split?.name ?? name.slice(0, 100), split?.prefix ?? '', flags[entry.type])
  if (records.length === 0) return header
  const data = Buffer.concat(records)
  const pax: TarEntry = {
    ...entry,
    name: 'PaxHeaders.0/entry',
    linkName: '',
    size: data.length,
    mode: 0o644,
    device: { major: 0, minor: 0 },
  }
  const paxHeader = Buffer.allocUnsafe(blockBytes)
  ustar(paxHeader, 0, pax, pax.name, '', 'x')
  return Buffer.concat([paxHeader, data, paddingFor(data.length), header])
}

/**
 * Writes the header of an entry at `at`, where there must be room for a block. Returns false for one that needs more: see
 * `encodeHeader`. Archives have very many headers, and this creates no objects.
 */
export function writeHeader(target: Buffer, at: number, entry: TarEntry): boolean {
  const name = nameOf(entry)
  const { linkName, size, uid, gid, xattrs } = entry
  if (name.length > 100 || linkName.length > 100 || !ascii(name) || !ascii(linkName)) return false
  if (size > octal12Max || uid > octal8Max || gid > octal8Max || xattrs.size > 0) return false
  ustar(target, at, entry, name, '', flags[entry.type])
  return true
}

function nameOf({ type, name }: TarEntry): string {
  return type === TarType.directory && !name.endsWith('/') ? `${name}/` : name
}

/** The number of zeros that complete the last block of content with this size. */
export function paddingBytes(size: number): number {
  return (blockBytes - (size % blockBytes)) % blockBytes
}

/** These zeros. */
export function paddingFor(size: number): Buffer {
  return Buffer.alloc(paddingBytes(size))
}

/** The two blocks of zeros that end an archive. */
export function endOfArchive(): Buffer {
  return Buffer.alloc(2 * blockBytes)
}

/** A path or link as the name of an entry, which has one character for each byte. */
export function entryName(path: string): string {
  return ascii(path) ? path : Buffer.from(path, 'utf8').toString('latin1')
}

const noDevice = { major: 0, minor: 0 }
const noXattrs: TarEntry['xattrs'] = new Map()

/** An entry with the defaults of a file that belongs to root. */
export function tarEntry(given: Partial<TarEntry> & { name: string }): TarEntry {
  return {
    linkName: '',
    type: TarType.file,
    mode: given.type === TarType.directory ? 0o755 : 0o644,
    uid: 0,
    gid: 0,
    size: 0,
    mtimeSeconds: 0,
    device: noDevice,
    xattrs: noXattrs,
    ...given,
  }
}

/** An entry with its content. */
export type TarFile = Partial<TarEntry> & { name: string; content?: string | Uint8Array }

/** A whole archive in memory. The size of an entry is the size of its content by default. */
export function tarOf(...files: TarFile[]): Buffer {
  const parts = files.flatMap(({ content = '', ...entry }) => {
    const body = typeof content === 'string' ? Buffer.from(content) : content
    return [encodeHeader(tarEntry({ size: body.length, ...entry })), body, paddingFor(body.length)]
  })
  return Buffer.concat([...parts, endOfArchive()])
}

/** Works byte by byte and sums up on the way, because each native call costs more than all of this. */
function ustar(block: Buffer, at: number, entry: TarEntry, name: string, prefix: string, flag: string): void {
  block.fill(0, at, at + blockBytes)
  const sum =
    text(block, name, at) +
    octal(block, entry.mode & 0o7777, at + 100, 8) +
    octal(block, entry.uid, at + 108, 8) +
    octal(block, entry.gid, at + 116, 8) +
    octal(block, entry.size, at + 124, 12) +
    octal(block, entry.mtimeSeconds, at + 136, 12) +
    // The field of the sum counts as spaces.
    8 * 32 +
    text(block, flag, at + 156) +
    text(block, entry.linkName.slice(0, 100), at + 157) +
    text(block, 'ustar\u000000', at + 257) +
    octal(block, entry.device.major, at + 329, 8) +
    octal(block, entry.device.minor, at + 337, 8) +
    text(block, prefix, at + 345)
  octal(block, sum, at + 148, 7)
  block[at + 155] = 32
}

/** Returns the sum of the bytes. */
function text(block: Buffer, value: string, start: number): number {
  let sum = 0
  for (let i = 0; i < value.length; i++) {
    const byte = value.charCodeAt(i) & 0xff
    block[start + i] = byte
    sum += byte
  }
  return sum
}

/**
 * Fills a field with octal digits, except its last byte. A number that is too large becomes the largest. Returns the sum
 * of the bytes.
 */
function octal(block: Buffer, value: number, start: number, length: number): number {
  let left = Math.min(Math.max(0, Math.floor(value)), length === 12 ? octal12Max : octal8Max)
  let sum = 48 * (length - 1)
  for (let at = start + length - 2; at >= start; at--) {
    // Shifts would cut off what is beyond 32 bits.
    const rest = left < 0x8000_0000 ? left >>> 3 : Math.floor(left / 8)
    const digit = left - rest * 8
    block[at] = 48 + digit
    sum += digit
    left = rest
  }
  return sum
}

/** Splits a name at a slash so that both parts fit. Undefined if that is impossible. */
function splitName(name: string): { prefix: string; name: string } | undefined {
  if (!ascii(name)) return undefined
  if (name.length <= 100) return { prefix: '', name }
  if (name.length > 256) return undefined
  const cut = name.indexOf('/', name.length - 101)
  if (cut < 1 || cut > 155 || cut === name.length - 1) return undefined
  return { prefix: name.slice(0, cut), name: name.slice(cut + 1) }
}

function ascii(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 126) return false
  return true
}

/**
 * `LENGTH key=value
 * `, where the length includes its own digits.
 */
function paxRecord(key: string, value: Buffer | string): Buffer {
  const payload = Buffer.concat([
    Buffer.from(` ${key}=`),
    Buffer.isBuffer(value) ? value : Buffer.from(value),
    Buffer.from('\n'),
  ])
  let length = payload.length + 1
  while (String(length).length + payload.length !== length) length = String(length).length + payload.length
  return Buffer.concat([Buffer.from(String(length)), payload])
}

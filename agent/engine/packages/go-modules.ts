/** The start of the information that Go's linker writes into programs (debug/buildinfo in Go's source). */
const mark = Buffer.from('\xff Go buildinf:', 'latin1')
/** The mark, the size of pointers, flags and unused bytes. */
const headBytes = 32
/** The flag of Go 1.18 and later: the texts follow the head. */
const inlineFlag = 2
const infoBytesMax = 1024 * 1024
const elf = Buffer.from('\x7fELF', 'latin1')

/**
 * The modules in a Go program, with its main module, and Go's own packages as `stdlib`. Empty for other files, and for Go
 * before 1.18.
 */
export async function findGoModules(file: AsyncIterable<Uint8Array>): Promise<{ name: string; version: string }[]> {
  let kept: Buffer = Buffer.alloc(0)
  let isFirst = true
  let found = false
  for await (const chunk of file) {
    if (isFirst && !elf.equals(chunk.subarray(0, elf.length))) return []
    isFirst = false
    kept = Buffer.concat([kept, chunk])
    if (!found) {
      const at = headIn(kept)
      found = at >= 0
      // The head may be divided between two chunks.
      kept = Buffer.from(kept.subarray(found ? at : Math.max(0, kept.length - headBytes)))
    }
    if (found && kept.length >= infoBytesMax) break
  }
  return found ? modulesOf(kept) : []
}

/** The position of the head, or -1. Programs that read other Go programs also have the mark alone, among their texts. */
function headIn(data: Buffer): number {
  for (let at = data.indexOf(mark); at >= 0 && at + headBytes <= data.length; at = data.indexOf(mark, at + 1)) {
    const [, flags = 0, ...unused] = data.subarray(at + mark.length, at + headBytes)
    if ((flags & inlineFlag) !== 0 && unused.every((byte) => byte === 0)) return at
  }
  return -1
}

function modulesOf(data: Buffer): { name: string; version: string }[] {
  let at = headBytes
  const text = (): Buffer => {
    let length = 0
    for (let scale = 1; at < data.length && scale < 2 ** 35; scale *= 128) {
      const byte = data[at++] ?? 0
      length += (byte & 127) * scale
      if (byte < 128) break
    }
    at += length
    return data.subarray(at - length, at)
  }
  // Some distributions add their own words: `go1.22.1 X:nocoverageredesign`.
  const [, release] = /^go(\S+)/.exec(text().toString()) ?? []
  // The list has 16 bytes before and after it.
  const lines = text().subarray(16, -16).toString().split('\n')
  const modules: { name: string; version: string }[] = []
  for (const line of lines) {
    const [kind, name = '', version = ''] = line.split('\t')
    if (kind === 'dep' || kind === 'mod') modules.push({ name, version })
    // Another module replaces the one before it. If a directory does, its version is the best that is known.
    else if (kind === '=>' && !/^[./]/.test(name)) modules.splice(-1, 1, { name, version })
  }
  return release === undefined ? modules : [...modules, { name: 'stdlib', version: release }]
}

import { createHash } from 'node:crypto'
import { closeSync, mkdirSync, openSync, readdirSync, readFileSync, readSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { writeFileAtomic } from '#sys/atomic-file.js'
import type { ContextFile } from './context-files.js'
import { attributesOf, attributesCount, nameOf, type ContextListing } from './context-key.js'

/** Each takes about 100 bytes for each file of its context. */
const savedMax = 20
const headerBytesMax = 200
const header = /^skep-context 1 ([0-9a-f]{64}) ([0-9a-f]{64}) (\d+)\n/

/** An earlier state of a context, which the daemon may have. Tells which files have not changed since. */
export class EarlierContext {
  private readonly positions = new Map<string, number>()

  constructor(
    readonly key: string,
    names: string,
    private readonly numbers: Float64Array,
  ) {
    const words = names.split('\0')
    for (let n = 0; n * 3 < words.length; n++)
      this.positions.set(words.slice(n * 3, n * 3 + 3).join('\0'), n * attributesCount)
  }

  /** Whether a regular file is the same, as git decides it for its index. */
  has(file: ContextFile): boolean {
    const at = this.positions.get(nameOf(file))
    return at !== undefined && attributesOf(file).every((number, n) => this.numbers[at + n] === number)
  }
}

/**
 * The listings of the contexts that were sent last. They only save work: a damaged one counts as missing, and one that
 * cannot be written is left out.
 */
export class SentContexts {
  constructor(private readonly folder: string) {}

  /** The key of the last one. `name` is the name of the daemon and the context's directory. */
  keyOf(name: string): string | undefined {
    try {
      const fd = openSync(this.path(name), 'r')
      try {
        const start = Buffer.alloc(headerBytesMax)
        return header.exec(start.toString('latin1', 0, readSync(fd, start)))?.[1]
      } finally {
        closeSync(fd)
      }
    } catch {
      return undefined
    }
  }

  find(name: string): EarlierContext | undefined {
    try {
      const data = readFileSync(this.path(name))
      const [line, key = '', digest, namesBytes] = header.exec(data.toString('latin1', 0, headerBytesMax)) ?? []
      if (line === undefined) return undefined
      const content = data.subarray(line.length)
      if (digestOf(content) !== digest) return undefined
      const names = content.toString('utf8', 0, Number(namesBytes))
      // A copy, because numbers must begin at a multiple of their size.
      const numbers = new Uint8Array(content.subarray(Number(namesBytes)))
      return new EarlierContext(key, names, new Float64Array(numbers.buffer))
    } catch {
      return undefined
    }
  }

  async save(name: string, { key, names, numbers }: ContextListing): Promise<void> {
    try {
      const text = Buffer.from(names.join('\0'))
      const content = Buffer.concat([text, ...numbers.map(({ buffer }) => Buffer.from(buffer))])
      mkdirSync(this.folder, { recursive: true, mode: 0o700 })
      const line = `skep-context 1 ${key} ${digestOf(content)} ${text.length}\n`
      await writeFileAtomic(this.path(name), Buffer.concat([Buffer.from(line), content]))
      this.removeOldest()
    } catch {
      // The next build sends all files.
    }
  }

  private removeOldest(): void {
    const all = readdirSync(this.folder).map((name) => join(this.folder, name))
    if (all.length <= savedMax) return
    const byAge = all.map((path) => ({ path, atMs: statSync(path).mtimeMs })).sort((a, b) => b.atMs - a.atMs)
    for (const { path } of byAge.slice(savedMax)) rmSync(path, { force: true })
  }

  private path(name: string): string {
    return join(this.folder, digestOf(Buffer.from(name)).slice(0, 32))
  }
}

function digestOf(data: Buffer): string {
  return createHash('sha256').update(data).digest('hex')
}

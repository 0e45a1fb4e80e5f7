import { mkdir, open, readFile, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { errnoOf } from '#base/errors.js'
import type { AuditEntry } from '#model/access/audit-json.js'

/** Files `NAME-000001.jsonl` and so on, of which the newest grows and the oldest is removed. One writer at a time. */
export class Segments {
  private first = 1
  /** 0 until something is written. */
  private last = 0
  private isLastFull = true

  constructor(
    private readonly folder: string,
    private readonly name: string,
    private readonly limits: { count: number; bytes: number },
  ) {}

  /** Continues with the files that the directory has. */
  adopt(fileNames: readonly string[]): void {
    const pattern = new RegExp(`^${this.name}-(\\d{6,12})\\.jsonl$`)
    const numbers = fileNames.flatMap((name) => pattern.exec(name)?.[1] ?? []).map(Number)
    this.last = Math.max(0, ...numbers)
    this.first = Math.max(1, this.last - this.limits.count + 1)
    this.isLastFull = this.last === 0
  }

  get isRotated(): boolean {
    return this.first > 1
  }

  /** The files that should exist, oldest first. */
  listPaths(): string[] {
    return Array.from({ length: this.last - this.first + 1 }, (_, index) => this.pathOf(this.first + index))
  }

  /** Returns the file that has got the text. */
  async append(text: string): Promise<string> {
    const number = this.last + Number(this.isLastFull)
    if (number - this.first >= this.limits.count) await rm(this.pathOf(this.first++), { force: true })
    this.isLastFull = (await appendLines(this.pathOf(number), text)) >= this.limits.bytes
    this.last = number
    return this.pathOf(number)
  }

  private pathOf(number: number): string {
    return join(this.folder, `${this.name}-${String(number).padStart(6, '0')}.jsonl`)
  }
}

/** Appends all of the text or nothing, and returns the file's size. */
export async function appendLines(path: string, text: string): Promise<number> {
  await using file = await open(path, 'a', 0o600).catch(async (thrown: unknown) => {
    if (errnoOf(thrown) !== 'ENOENT') throw thrown
    await mkdir(dirname(path), { mode: 0o700 })
    return open(path, 'a', 0o600)
  })
  const { size } = await file.stat()
  try {
    await file.appendFile(text)
  } catch (thrown) {
    await file.truncate(size).catch(() => undefined)
    throw thrown
  }
  return size + Buffer.byteLength(text)
}

export function encodeEntries(entries: Iterable<AuditEntry>): string {
  return Array.from(entries, (entry) => `${JSON.stringify(entry)}\n`).join('')
}

/** A damaged line is undefined in the result. */
export async function readEntries(path: string): Promise<(AuditEntry | undefined)[]> {
  // What follows the last newline is still being written.
  const lines = (await readFile(path, 'utf8')).split('\n').slice(0, -1)
  return lines.filter((line) => line.trim() !== '').map(parseEntry)
}

function parseEntry(line: string): AuditEntry | undefined {
  try {
    const entry = JSON.parse(line) as AuditEntry
    return [entry.ID, entry.Time, entry.Stack].every((field) => typeof field === 'string') ? entry : undefined
  } catch {
    return undefined
  }
}

import { createReadStream } from 'node:fs'
import { appendFile } from 'node:fs/promises'
import type { ByteString } from '../../snapshot/paths.js'
import type { Entry } from './listing.js'

const batchCharactersMin = 32 * 1024

export type ListedEntry = [path: ByteString, entry: Entry]

/** A listing on the disk, with a line of JSON for each entry. It is written once, and then read in the same order. */
export class ListingFile {
  private unwritten = ''

  constructor(private readonly path: string) {}

  async add(listed: ListedEntry): Promise<void> {
    this.unwritten += `${JSON.stringify(listed)}\n`
    if (this.unwritten.length >= batchCharactersMin) await this.flush()
  }

  async *read(): AsyncGenerator<ListedEntry, undefined> {
    await this.flush()
    let rest = ''
    for await (const text of createReadStream(this.path, 'utf8') as AsyncIterable<string>) {
      const lines = `${rest}${text}`.split('\n')
      rest = lines.pop() ?? ''
      for (const line of lines) yield JSON.parse(line) as ListedEntry
    }
  }

  private async flush(): Promise<void> {
    await appendFile(this.path, this.unwritten, { mode: 0o600 })
    this.unwritten = ''
  }
}

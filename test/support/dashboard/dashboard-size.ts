import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'

/** The gzipped bytes of the built pages in `directory`. A browser loads the terminal's files only for a terminal. */
export function measurePageBytes(directory: string): { beforeTerminal: number; terminal: number } {
  const bytes = { beforeTerminal: 0, terminal: 0 }
  for (const name of readdirSync(join(directory, 'assets'))) {
    const part = name.startsWith('xterm-') ? 'terminal' : 'beforeTerminal'
    bytes[part] += gzipSync(readFileSync(join(directory, 'assets', name))).length
  }
  return bytes
}

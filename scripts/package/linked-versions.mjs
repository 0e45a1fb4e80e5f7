// Keeps the listed versions of libraries true when Node.js or a native module is upgraded.
import { lstatSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { libraries } from './programs.mjs'

/** @type {(symbol: string, other: string) => boolean} */
const isNewer = (symbol, other) => symbol.localeCompare(other, 'en', { numeric: true }) > 0

/**
 * Throws if a binary in the directory needs a newer library than the package asks for.
 * @param {string} folder
 */
export function checkLinkedVersions(folder) {
  for (const path of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    if (!lstatSync(join(folder, path)).isFile()) continue
    const content = readFileSync(join(folder, path))
    if (content.toString('latin1', 1, 4) !== 'ELF') continue
    // The needed versions, such as GLIBC_2.34, are in the table of strings. This works for each CPU, and without readelf.
    const needed = content.toString('latin1').match(/(?:GLIBC|GLIBCXX|CXXABI)_\d[\d.]*/g) ?? []
    for (const { name, min, symbols = [] } of libraries)
      for (const newest of symbols) {
        const later = needed.find((one) => one.split('_')[0] === newest.split('_')[0] && isNewer(one, newest))
        if (later) throw new Error(`${path} needs ${later}, which ${name} ${min} lacks: correct host-programs.json`)
      }
  }
}

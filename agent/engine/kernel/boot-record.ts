import { closeSync, openSync, readFileSync, renameSync, writeFileSync, writevSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { encodeRecord } from '#base/json-parts.js'
import { bootId, readSysctl } from './sysctl.js'

/**
 * Writes a JSON file about processes or namespaces, for a later process of the same boot. A reader sees the old content
 * or the new one. It is not flushed to disk, because it means nothing after a power failure.
 */
export function writeBootRecord(path: string, record: object): void {
  const parts = encodeRecord({ boot: readSysctl(bootId), ...record })
  const file = openSync(`${path}.new`, 'w', 0o600)
  try {
    const written = writevSync(file, parts)
    // A full disk first cuts a write short. The next write gets the error.
    if (written < parts.reduce((sum, { length }) => sum + length, 0))
      writeFileSync(file, Buffer.concat(parts).subarray(written))
  } finally {
    closeSync(file)
  }
  renameSync(`${path}.new`, path)
}

/** Undefined if there is none, if it is damaged, or if it is from before the last boot. */
export function readBootRecord<T extends object>(path: string): T | undefined {
  try {
    const { boot, ...record } = JSON.parse(readFileSync(path, 'utf8')) as T & { boot: string }
    return boot === readSysctl(bootId) ? (record as T) : undefined
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT' || thrown instanceof SyntaxError) return undefined
    throw thrown
  }
}

import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { bootId, readSysctl } from './sysctl.js'

/**
 * Writes a JSON file about processes or namespaces, for a later process of the same boot. A reader sees the old content
 * or the new one. It is not flushed to disk, because it means nothing after a power failure.
 */
export function writeBootRecord(path: string, record: object): void {
  writeFileSync(`${path}.new`, JSON.stringify({ boot: readSysctl(bootId), ...record }), { mode: 0o600 })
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

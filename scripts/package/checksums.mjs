// Keeps code out of the packages that npm could not compare with a checksum in package-lock.json.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * @typedef {object} LockEntry
 * @property {string} version
 * @property {string} [integrity]
 * @property {boolean} [dev]
 * @property {boolean} [optional]
 * @property {string[]} [os]
 * @property {string[]} [cpu]
 * @property {Record<string, string>} [optionalDependencies]
 */

const lockPath = join(import.meta.dirname, '../../package-lock.json')

/** @returns {{ packages: Record<string, LockEntry> }} */
export const readLock = () => JSON.parse(readFileSync(lockPath, 'utf8'))

/**
 * Throws unless the lock file has a checksum for each npm package among the components, in the same version.
 * @param {readonly Pick<import('../licences/components.mjs').Component, 'name' | 'version' | 'purl'>[]} components
 */
export function requireChecksums(components) {
  const entries = Object.entries(readLock().packages)
  for (const { name, version, purl } of components) {
    if (!purl?.startsWith('pkg:npm/')) continue
    const locked = entries.filter(([path, entry]) => path.endsWith(`node_modules/${name}`) && entry.version === version)
    if (locked.length === 0)
      throw new Error(`${name} ${version} is installed, but package-lock.json does not list it. Run "npm ci".`)
    if (locked.some(([, { integrity }]) => !integrity))
      throw new Error(
        `package-lock.json has no checksum for ${name} ${version}, so no package may contain it. Restore the file with "git checkout package-lock.json".`,
      )
  }
}

/**
 * As `requireChecksums`, for the binaries of a CPU for Linux with glibc, before they are downloaded.
 * @param {string} cpu
 */
export function requireBinaryChecksums(cpu) {
  const binaries = Object.entries(readLock().packages)
    .filter(
      ([path, entry]) =>
        !entry.dev && entry.os?.includes('linux') && entry.cpu?.includes(cpu) && !path.endsWith('musl'),
    )
    .map(([path, { version }]) => ({ name: path.replace(/.*node_modules\//, ''), version }))
  requireChecksums(binaries.map((binary) => ({ ...binary, purl: `pkg:npm/${binary.name}` })))
}

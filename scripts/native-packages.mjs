// Packages with native code cannot be bundled, so they are copied beside the programs.
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { findComponents } from './licences/components.mjs'
import { collectLicences } from './licences/notices.mjs'

/** Packages that load a .node file. */
export const native = ['koffi', 'lmdb']

/** @param {string} directory */
const readManifest = (directory) => JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'))

/**
 * Copies them with their dependencies from the project in `from` into `<to>/node_modules`, with a LICENSES.txt.
 * Takes nothing from a project around it, whose binaries may be for another system.
 * @param {string} from
 * @param {string} to
 */
export function copyNativePackages(from, to) {
  const copied = new Set()
  /** @type {(name: string, dependent: string) => void} */
  const copy = (name, dependent) => {
    const directory = findPackage(name, dependent, from)
    if (directory === undefined || copied.has(name)) return
    copied.add(name)
    cpSync(directory, join(to, 'node_modules', name), { recursive: true, dereference: true })
    const { dependencies, optionalDependencies } = readManifest(directory)
    for (const dependency of Object.keys({ ...dependencies, ...optionalDependencies })) copy(dependency, directory)
  }
  for (const name of native) copy(name, from)
  writeFileSync(join(to, 'node_modules/LICENSES.txt'), collectLicences(findNativeComponents(to)))
}

/**
 * The components in `<directory>/node_modules`, while it still has the sources of the native modules.
 * @param {string} directory
 */
export function findNativeComponents(directory) {
  const files = readdirSync(join(directory, 'node_modules'), { recursive: true, encoding: 'utf8' })
  return findComponents(
    directory,
    files.map((file) => `node_modules/${file.replaceAll('\\', '/')}`).filter((file) => /\/[^/@]+\.\w+$/.test(file)),
  )
}

/**
 * The packages in the project that came without their binaries for Linux on this CPU. npm goes on if it cannot get those.
 * @param {string} project
 * @param {string} cpu
 */
export const listPackagesWithoutBinary = (project, cpu) =>
  native.filter((name) => {
    const directory = join(project, 'node_modules', name)
    const platforms = Object.keys(readManifest(directory).optionalDependencies).filter((platform) =>
      platform.replace(/-gnu$/, '').endsWith(`-linux-${cpu}`),
    )
    return platforms.every((platform) => findPackage(platform, directory, project) === undefined)
  })

/**
 * Looks where Node.js would, but not above the directory `top`.
 * @param {string} name
 * @param {string} from
 * @param {string} top
 */
function findPackage(name, from, top) {
  for (let directory = from; ; directory = dirname(directory)) {
    const candidate = join(directory, 'node_modules', name)
    if (existsSync(join(candidate, 'package.json'))) return candidate
    if (directory === top || directory === dirname(directory)) return undefined
  }
}

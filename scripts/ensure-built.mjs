// Builds dist/ unless it is newer than all sources. npm runs `prepare` in both `npm install` and `npm link`.
//   node scripts/ensure-built.mjs [--types]     with --types, also the types of the client library
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'

const root = join(import.meta.dirname, '..')
/** @type {(path: string, field: 'mtimeMs' | 'ctimeMs') => number} */
const readTime = (path, field) => statSync(join(root, path), { throwIfNoEntry: false })?.[field] ?? 0
/**
 * tar and rsync set the mtime of a new file to an earlier time, but cannot set its ctime.
 * @param {string} path
 */
const changedMs = (path) => Math.max(readTime(path, 'mtimeMs'), readTime(path, 'ctimeMs'))
/**
 * The time of a directory tells that a file was removed from it.
 * @param {string} directory
 */
const listTree = (directory) => [
  directory,
  ...readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name)),
]
const sources = ['package.json', 'package-lock.json', ...['agent', 'manager', 'scripts', 'src'].flatMap(listTree)]
const newestSourceMs = Math.max(...sources.map(changedMs))

/** The compiled code beside a program is of use only to the Node.js that has written it, whose version it names first. */
const isOfOtherNode = () =>
  readTime('dist/skep.cache', 'mtimeMs') > 0 &&
  !readFileSync(join(root, 'dist/skep.cache')).subarray(0, 32).includes(process.version)

/**
 * @param {readonly string[]} outputs
 * @param {string} script
 */
function ensureCurrent(outputs, script, isOutdated = false) {
  if (!isOutdated && outputs.every((output) => readTime(output, 'mtimeMs') > newestSourceMs)) return
  console.log(`==> building ${outputs.join(' and ')}: about 20 seconds`)
  const { status } = spawnSync(process.execPath, [join(root, script)], { stdio: 'inherit' })
  if (status !== 0) process.exit(status ?? 1)
}

ensureCurrent(['dist/skep', 'dist/skepd'], 'scripts/build.mjs', isOfOtherNode())
if (process.argv.includes('--types')) ensureCurrent(['dist/client.d.mts'], 'scripts/client-types.mjs')

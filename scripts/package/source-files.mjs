import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { cleanEnvironment } from './environment.mjs'

/**
 * The paths of the files below a directory of the project, relative to it, without those that git ignores. A project
 * that is no clone has no such files.
 * @param {string} directory
 */
export function listSourceFiles(directory) {
  const words = ['ls-files', '-z', '--cached', '--others', '--exclude-standard']
  const { stdout } = spawnSync('git', words, { cwd: directory, env: cleanEnvironment(), encoding: 'utf8' })
  const paths = stdout ? stdout.split('\0') : readdirSync(directory, { recursive: true, encoding: 'utf8' })
  return paths.filter((path) => existsSync(join(directory, path)) && statSync(join(directory, path)).isFile())
}

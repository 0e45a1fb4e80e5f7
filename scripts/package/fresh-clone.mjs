// Makes the files of a release from a commit alone. The user's clone also has ignored files, node_modules and caches,
// which anything may have changed.
import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { devNull, tmpdir } from 'node:os'
import { join } from 'node:path'
import { cleanEnvironment } from './environment.mjs'

/**
 * Builds `commit` of the clone in `root`. The directory `out` appears when it is complete.
 * @param {string} root
 * @param {string} commit
 * @param {string} out
 * @param {readonly string[]} architectures
 */
export function packInFreshClone(root, commit, out, architectures) {
  // Not below `root`, whose node_modules Node.js and esbuild would search too.
  const directory = mkdtempSync(join(tmpdir(), 'skep-fresh-'))
  const [clone, files, draft] = [join(directory, 'skep'), join(directory, 'files'), `${out}.partial`]
  const env = cleanEnvironment()
  /** @type {(program: string, args: string[], more?: NodeJS.ProcessEnv) => void} */
  const runInClone = (program, args, more) =>
    void execFileSync(program, args, { cwd: clone, env: { ...env, ...more }, stdio: 'inherit' })
  try {
    // With the user's settings, which may have to allow a clone that belongs to another user.
    execFileSync('git', ['clone', '--quiet', '--shared', '--no-checkout', '--template=', root, clone])
    // Filters and hooks of the user could change the files.
    runInClone('git', ['checkout', '--quiet', commit], { GIT_CONFIG_GLOBAL: devNull, GIT_CONFIG_NOSYSTEM: '1' })
    const all = ['--include=dev', '--include=optional']
    runInClone('npm', ['ci', ...all, '--ignore-scripts', '--prefer-offline', '--loglevel=error'])
    runInClone(process.execPath, ['scripts/package/release.mjs', files, ...architectures])
    for (const old of [draft, out]) rmSync(old, { recursive: true, force: true })
    cpSync(files, draft, { recursive: true })
    renameSync(draft, out)
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

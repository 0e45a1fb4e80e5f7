// Runs all tests, then writes the packages with their SBOMs and SHA256SUMS into dist/release-<version>.
//   npm run release             for amd64 and arm64
//   npm run release -- amd64    for one of them
// After an interruption or a failure, it goes on with the test files that have not passed with the same source.
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { packInFreshClone } from './package/fresh-clone.mjs'
import { architectures } from './package/programs.mjs'

const root = join(import.meta.dirname, '..')
const work = join(root, '.cache/release')
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const wanted = process.argv.length > 2 ? [...new Set(process.argv.slice(2))] : architectures
/** With these variables, the tests would run other programs than those of this commit, such as the ones in SKEP_DIST. */
const changesPrograms = /^(SKEP_(?!LAB_DIR$)|ESBUILD_|NODE_(OPTIONS|ENV|PATH)$)/
const env = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !changesPrograms.test(name))),
  // A test whose program is missing fails, instead of being skipped.
  SKEP_REQUIRE_PROGRAMS: '1',
}

/**
 * What git prints, or undefined if it fails.
 * @param {string[]} args
 */
function git(...args) {
  const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8' })
  return status === 0 ? stdout.trimEnd() : undefined
}

function findMachineFaults() {
  /** @param {string} program */
  const isInstalled = (program) => spawnSync('sh', ['-c', 'command -v "$0"', program]).status === 0
  // The set-up uses micromamba and Go for programs that Debian lacks. It installs the last three only in a CI.
  const forTests = process.env.CI === 'true' ? [] : ['firewalld', 'apparmor_parser', 'systemd-analyze']
  return [
    ...(process.getuid?.() === 0 ? [] : ['The tests of a release need root. Run it as root.']),
    ...['dpkg-deb', 'micromamba', 'go', ...forTests]
      .filter((program) => !isInstalled(program))
      .map((program) => `A release needs the program ${program}. Install it.`),
  ]
}

/** @param {string} commit */
function findCloneFaults(commit) {
  if (commit === '' || git('rev-parse', '--show-prefix') !== '')
    return ['git cannot read this directory as a clone. Make the release in a clone of your own.']
  const changes = git('status', '--porcelain', '--untracked-files=normal')
  const tagged = git('rev-parse', '--verify', `refs/tags/v${version}^{commit}`) ?? commit
  return [
    changes !== '' && `These changes are not committed. Commit or remove them.\n${changes}`,
    git('rev-parse', 'HEAD') !== commit && 'Another commit was checked out during the release. Run it again.',
    git('rev-parse', '--is-shallow-repository') === 'true' &&
      'The tests of upgrades need the history. Run "git fetch --unshallow".',
    tagged !== commit && `The tag v${version} is on another commit. Raise the version in package.json.`,
  ].filter((fault) => fault !== false)
}

/** @param {readonly string[]} faults */
function refuse(faults) {
  if (faults.length > 0) throw new Error(faults.join('\n'))
}

/** @param {string[]} args */
function npm(...args) {
  console.log(`==> npm ${args.join(' ')}`)
  const { status } = spawnSync('npm', args, { cwd: root, env, stdio: 'inherit' })
  if (status !== 0) throw new Error(`"npm ${args.join(' ')}" failed.`)
}

process.umask(0o022)
try {
  const commit = git('rev-parse', 'HEAD') ?? ''
  const unknown = wanted.filter((arch) => !architectures.includes(arch))
  refuse(unknown.map((arch) => `Unknown architecture '${arch}'. Name ${architectures.join(' or ')}.`))
  refuse([...findMachineFaults(), ...findCloneFaults(commit)])
  npm('run', 'setup')
  // It needs the npm packages that the set-up has installed.
  const { download } = await import('./package/linux.mjs')
  // Before the tests, which take hours.
  for (const arch of wanted) download(work, arch)
  npm('test', '--', 'all', 'host', '--resume=.cache/release/passes.txt')
  refuse(findCloneFaults(commit))
  const out = join(root, `dist/release-${version}`)
  packInFreshClone(root, commit, out, wanted)
  console.log(`skep ${version}, commit ${commit.slice(0, 7)}, is in ${out}`)
} catch (thrown) {
  console.error(`${thrown instanceof Error ? thrown.message : String(thrown)}\nNo release was made.`)
  process.exit(1)
}

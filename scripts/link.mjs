// Installs the command skep from this clone, as any user: `npm run link`. Each step is called here, because npm's versions
// and settings differ in which scripts they run by themselves. `npm link` alone succeeds even if nothing was built.
import { spawnSync } from 'node:child_process'
import { accessSync, constants, existsSync, mkdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

// A Node.js that is too old has no `import.meta.dirname`.
const root = dirname(dirname(fileURLToPath(import.meta.url)))

/**
 * @param {string} message
 * @returns {never}
 */
function fail(message) {
  console.error(message)
  process.exit(1)
}

/**
 * Returns what the program printed, if `stdout` is `pipe`.
 * @param {string} program
 * @param {readonly string[]} words
 * @param {{ stdout?: 'pipe' | 'inherit', variables?: Record<string, string> }} options
 */
function run(program, words, { stdout = 'inherit', variables = {} } = {}) {
  const env = { ...process.env, ...variables }
  const result = spawnSync(program, words, { cwd: root, env, stdio: ['ignore', stdout, 'inherit'], encoding: 'utf8' })
  if (result.status !== 0) fail(`skep was not installed, because "${[program, ...words].join(' ')}" failed.`)
  return result.stdout?.trim()
}

/**
 * Whether the user may write into the directory, or create it.
 * @param {string} directory
 * @returns {boolean}
 */
function mayWrite(directory) {
  if (!existsSync(directory)) return mayWrite(dirname(directory))
  try {
    accessSync(directory, constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** npm's global prefix, or `~/.local` if the first belongs to root. */
function choosePrefix() {
  const prefix = run('npm', ['prefix', '--global'], { stdout: 'pipe' })
  return ['bin', 'lib/node_modules'].every((path) => mayWrite(join(prefix, path))) ? prefix : join(homedir(), '.local')
}

/** @param {string} bin The directory with the link. */
function requireInPath(bin) {
  const paths = (process.env.PATH ?? '').split(delimiter).map((directory) => join(directory, 'skep'))
  const found = paths.find((path) => existsSync(path) && statSync(path).isFile())
  if (found && realpathSync(found) === realpathSync(join(bin, 'skep'))) return
  const problem = found ? `your PATH has ${found} first` : 'that directory is not in your PATH'
  fail(`skep is in ${bin}, but ${problem}.
Run this line, and add it to your shell's profile, such as ~/.bashrc or ~/.zshrc:
  export PATH="${bin}:$PATH"`)
}

const oldestNode = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).engines.node.replace('>=', '')
if (process.versions.node.localeCompare(oldestNode, 'en', { numeric: true }) < 0)
  fail(`skep needs Node.js ${oldestNode} or later, and this is ${process.versions.node}. Install a newer one.`)
if (process.platform === 'win32') fail('Windows cannot make packages for Linux. Run this in WSL.')

// No library needs its install script, some of which would call a compiler.
const quietly = ['--ignore-scripts', '--no-audit', '--loglevel=error']
console.log('==> installing npm packages: up to a minute')
run('npm', ['install', '--include=dev', '--include=optional', '--no-save', ...quietly])
run(process.execPath, ['scripts/ensure-built.mjs', '--types'])
const prefix = choosePrefix()
mkdirSync(join(prefix, 'lib'), { recursive: true })
run('npm', ['link', ...quietly], { variables: { npm_config_prefix: prefix } })
run(join(prefix, 'bin/skep'), ['--version'])
requireInPath(join(prefix, 'bin'))

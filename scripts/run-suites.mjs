// Runs the test suites and adds up their counts. Each mocha suite writes its result as JSON beside its readable output.
// The checks of types, format, lint and generated code count as one test each. A suite that hangs is killed and counts
// as failed, and the others still run. Suites that leave a processor idle run in parallel with others, and each line of
// their output starts with their name.
//   run-suites.mjs                   everything
//   run-suites.mjs unit kernel       only these
//   run-suites.mjs mine=/some/folder the tests of a folder
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as wait } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { downloadNode } from './download-node.mjs'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const results = process.env.SKEP_SUITE_RESULTS ?? join(root, '.cache/results')
rmSync(results, { recursive: true, force: true })
mkdirSync(results, { recursive: true })

/**
 * Limits for the end of a process after its last test, for a whole suite, and then for the current test and its
 * clean-up.
 */
const [endMs, maxMs, graceMs] = (process.env.SKEP_SUITE_LIMITS_MS ?? '60000,2700000,240000').split(',').map(Number)
/** A suite's own process enforces these limits, unless its event loop is blocked. This is the extra time for that. */
const overdueMs = 30_000
const checkMaxMs = 20 * 60_000
const optionalMaxMs = 6 * 3_600_000

/** Mocha does nothing if it is started through a link. */
const mocha = realpathSync(join(root, 'node_modules/mocha/lib/cli/cli.js'))

const totals = { passed: 0, failed: 0, skipped: 0 }
const failures = []

async function check(name, shared, program, args) {
  const started = performance.now()
  const { child, printed } = start(name, shared, program, args)
  const overdue = setTimeout(() => child.kill('SIGKILL'), checkMaxMs)
  const how = await new Promise((resolve) => {
    child.once('error', (thrown) => resolve(thrown.message))
    child.once('exit', (code, signal) => resolve(signal ?? code))
  })
  clearTimeout(overdue)
  await printed()
  const seconds = ((performance.now() - started) / 1000).toFixed(1)
  if (how === 0) totals.passed++
  else {
    totals.failed++
    failures.push(typeof how === 'number' ? name : `${name}: ${how}`)
  }
  console.log(`-- ${name}: ${how === 0 ? 'passed' : 'FAILED'} (${seconds} s)`)
}

/** Starts a program. If others run beside it (`shared`), each line that it prints begins with its name. */
function start(name, shared, program, args, env) {
  const child = spawn(program, args, {
    cwd: root,
    env,
    stdio: ['inherit', ...Array(2).fill(shared ? 'pipe' : 'inherit')],
  })
  for (const stream of [child.stdout, child.stderr]) {
    if (stream) createInterface({ input: stream }).on('line', (line) => console.log(`${name} | ${line}`))
  }
  // A process that the suite left behind may keep the streams open.
  const closed = once(child, 'close').catch(() => undefined)
  return { child, printed: () => Promise.race([closed, wait(1000, undefined, { ref: false })]) }
}

/** Runs the tests of a folder, or only those in `files`. */
async function suite(name, shared, folder, timeoutMs, settings = {}) {
  const { limitMs = maxMs, files = ['**/*.test.ts'], node = process.execPath, env } = settings
  if (!existsSync(join(root, folder)) && !existsSync(folder)) return
  const started = performance.now()
  const report = join(results, `${name}.json`)
  const options = Object.entries({ output: report, name, endMs, maxMs: limitMs, graceMs }).flatMap(([key, value]) => [
    '--reporter-option',
    `${key}=${value}`,
  ])
  // Do not use mocha's own program: it starts another process, which could not be killed from here.
  const args = [
    '--import',
    'tsx',
    mocha,
    '--no-config',
    '--extension',
    'ts',
    '--recursive',
    '--timeout',
    String(timeoutMs),
    '--reporter',
    join(root, 'scripts/mocha-reporter.cjs'),
    ...options,
    ...files.map((file) => `${folder}/${file}`),
  ]
  const { child, printed } = start(name, shared, node, args, env)
  const { how, hung } = await ended(child, report, limitMs)
  await printed()
  const seconds = ((performance.now() - started) / 1000).toFixed(1)
  let stats
  try {
    stats = JSON.parse(readFileSync(report, 'utf8'))
  } catch {
    totals.failed++
    failures.push(`${name}: ${hung ?? `the suite ended without a result (${how})`}`)
    console.log(`-- ${name}: FAILED without a result (${seconds} s)`)
    return
  }
  // If all tests passed and the suite still failed, it left something broken or running.
  const more =
    hung ??
    (how !== 'exit code 0' && stats.failures === 0 ? `all tests passed but the suite ended with ${how}` : undefined)
  if (more !== undefined) {
    stats.failures++
    stats.failed.push(more)
    console.log(`${name}: ${more}`)
  }
  totals.passed += stats.passes
  totals.failed += stats.failures
  totals.skipped += stats.pending
  failures.push(...stats.failed.map((title) => `${name}: ${title}`))
  console.log(`-- ${name}: ${stats.passes} passed, ${stats.failures} failed, ${stats.pending} skipped (${seconds} s)`)
}

/** Resolves when the process has ended: how, and if it had to be killed why. */
function ended(child, report, limitMs) {
  return new Promise((resolve) => {
    let hung
    const kill = (why) => {
      hung ??= `${why}, nor does its event loop go on: it was killed`
      child.kill('SIGKILL')
    }
    const started = performance.now()
    let reported
    const watch = setInterval(() => {
      const now = performance.now()
      if (existsSync(report)) reported ??= now
      if (reported !== undefined && now - reported > endMs + overdueMs)
        kill('its process did not end after its last test')
      else if (now - started > limitMs + graceMs + overdueMs) kill(`not over after ${Math.round(limitMs / 60_000)} min`)
    }, 1000)
    const settle = (how) => {
      clearInterval(watch)
      resolve({ how, hung })
    }
    child.once('error', (thrown) => settle(thrown.message))
    child.once('exit', (code, signal) => settle(signal ?? `exit code ${code}`))
  })
}

/**
 * End-to-end tests that can run beside others, because they do not measure how soon a swarm recovers from a failure or
 * whether it loses requests. Two lists that take about the same time. All other files run alone.
 */
const endToEndBesideOthers = [
  [
    ...['skep-build', 'build', 'names', 'mesh', 'root-rotation', 'membership', 'docker-answers', 'swarm-backup'],
    ...['http', 'http-certificates', 'usage', 'sdk'],
  ],
  [
    ...['compose', 'workloads', 'engine', 'daemon', 'buildkit', 'own-images', 'standby-copy', 'compose-data'],
    ...['local-volumes', 'volume-move', 'volume-promote', 'volume-backup', 'peers'],
  ],
].map((names) => names.map((name) => `${name}.test.ts`))
const endToEndAlone = (file) => file.endsWith('.test.ts') && !endToEndBesideOthers.flat().includes(file)
/** Prefers the current docker client that `setup.sh` installs. The other suites use the machine's, which is often older. */
const withCurrentDocker = {
  ...process.env,
  PATH: [join(root, '.cache/docker-29/bin'), process.env.PATH].join(delimiter),
}
const endToEnd = (name, shared, files) => suite(name, shared, 'test/e2e', 180_000, { files, env: withCurrentDocker })

/** The newest line with long-term support. */
const newestNodeVersion = '26.15.1'

/** Tests the API's server, its client and V8's flags with another Node.js, because they rely on its internals. */
async function withNewestNode(name, shared) {
  let node
  try {
    node = downloadNode(join(root, '.cache'), newestNodeVersion, process.arch)
  } catch (thrown) {
    totals.failed++
    failures.push(`${name}: cannot download Node.js ${newestNodeVersion}: ${thrown.message}`)
    return
  }
  await suite(name, shared, 'test/unit', 20_000, {
    node,
    files: ['api/**/*.test.ts', 'client/**/*.test.ts', 'sys/v8-flags.test.ts'],
  })
}

const all = {
  types: (shared) =>
    check('types', shared, process.execPath, [
      join(root, 'node_modules/typescript-native/bin/tsc'),
      '--noEmit',
      '-p',
      'tsconfig.json',
    ]),
  format: (shared) => check('format', shared, join(root, 'node_modules/.bin/biome'), ['format', '.']),
  lint: (shared) => check('lint', shared, join(root, 'node_modules/.bin/oxlint'), []),
  generated: (shared) =>
    check('generated', shared, process.execPath, ['--import', 'tsx', 'scripts/gen-proto.mjs', '--check']),
  unit: (shared) => suite('unit', shared, 'test/unit', 20_000),
  'newest-node': (shared) => withNewestNode('newest-node', shared),
  sim: (shared) => suite('sim', shared, 'test/sim', 60_000),
  conformance: (shared) => suite('conformance', shared, 'test/conformance', 60_000),
  kernel: (shared) => suite('kernel', shared, 'test/kernel', 60_000),
  'e2e-1': (shared) => endToEnd('e2e-1', shared, endToEndBesideOthers[0]),
  'e2e-2': (shared) => endToEnd('e2e-2', shared, endToEndBesideOthers[1]),
  'e2e-3': (shared) => endToEnd('e2e-3', shared, readdirSync(join(root, 'test/e2e')).filter(endToEndAlone)),
  long: (shared) => suite('long', shared, 'test/long', 600_000, { env: withCurrentDocker, limitMs: optionalMaxMs }),
  host: (shared) => suite('host', shared, 'test/host', 60_000, { limitMs: optionalMaxMs }),
}
/** Only when they are named, because they take long. */
const optional = ['long', 'host']
/** Two of these run at a time. The next one starts when one ends, so the long ones come first. */
const besideOthers = [
  'kernel',
  'e2e-2',
  'unit',
  'e2e-1',
  'sim',
  'conformance',
  'newest-node',
  'types',
  'lint',
  'generated',
  'format',
]
const alone = ['e2e-3', 'long', 'host']
const wanted = process.argv.slice(2).flatMap((name) => (name === 'e2e' ? ['e2e-1', 'e2e-2', 'e2e-3'] : [name]))
const folders = wanted.filter((one) => one.includes('=')).map((one) => one.split('=', 2))
for (const name of wanted) {
  if (!(name in all) && !name.includes('=')) {
    console.error(`unknown suite '${name}' (known: ${[...Object.keys(all), 'e2e'].join(', ')})`)
    process.exit(2)
  }
}
if (wanted.length === 0) console.log('All suites together take about 25 minutes with two processors.')
const chosen = (name) => (wanted.length === 0 ? !optional.includes(name) : wanted.includes(name))
const queue = besideOthers.filter(chosen)
const shared = queue.length > 1
await Promise.all(
  [1, 2].map(async () => {
    for (let name = queue.shift(); name !== undefined; name = queue.shift()) await all[name](shared)
  }),
)
for (const name of alone.filter(chosen)) await all[name](false)
for (const [name, folder] of folders) await suite(name, false, folder, 60_000)

if (failures.length > 0) console.log(`\nfailed:\n${failures.map((failure) => `  ${failure}`).join('\n')}`)
console.log(`\n${totals.passed} passed, ${totals.failed} failed, ${totals.skipped} skipped`)
process.exit(totals.failed === 0 ? 0 : 1)

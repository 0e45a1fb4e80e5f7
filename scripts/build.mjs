// Bundles the two programs into dist/skep and dist/skepd. Packages with native code cannot be bundled, so they are
// copied to dist/node_modules. dist/ still works after it was moved.
//   node scripts/build.mjs [skep] [skepd] [FOLDER]     both programs into dist/ by default
import { build } from 'esbuild'
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildDashboard, webSocketsApart } from './build-dashboard.mjs'
import { asciiOnly, firstLine, lateModules, writeCached } from './fast-start.mjs'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const programs = ['skep', 'skepd']
const args = process.argv.slice(2)
const wanted = args.filter((arg) => programs.includes(arg))
const out = resolve(args.find((arg) => !programs.includes(arg)) ?? join(root, 'dist'))
const version = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version
/** The modules that other programs import. */
const library = 'client.mjs'
/** Packages that load a .node file. */
const native = ['koffi', 'lmdb', 'node-unix-socket']

// Only the owner may write to the programs, whatever the umask is.
process.umask(0o022)
// Replace every file by a rename, never in place, because the programs may be running.
const staging = join(out, `.staging-${process.pid}`)
mkdirSync(staging, { recursive: true })
process.on('exit', () => rmSync(staging, { recursive: true, force: true }))
// The programs are CommonJS without a file extension, but the project's package.json says "module".
writeFileSync(
  join(staging, 'package.json'),
  `${JSON.stringify({ name: 'skep', version, type: 'commonjs', private: true })}\n`,
)

const copied = new Set()
function copyPackage(name, from) {
  if (copied.has(name)) return
  const folder = findPackage(name, from)
  if (!folder) return
  copied.add(name)
  cpSync(folder, join(staging, 'node_modules', name), { recursive: true, dereference: true })
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  for (const dependency of Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies })) {
    copyPackage(dependency, folder)
  }
}
function findPackage(name, from) {
  for (let folder = from; ; folder = dirname(folder)) {
    const candidate = join(folder, 'node_modules', name)
    if (existsSync(join(candidate, 'package.json'))) return candidate
    if (folder === dirname(folder)) return undefined
  }
}
/** The command line needs none. */
const needed = wanted.length === 0 || wanted.includes('skepd') ? native : []
for (const name of needed) copyPackage(name, root)

/** Moves what was built into place. */
function install() {
  for (const name of ['node_modules', 'dashboard'].filter((one) => existsSync(join(staging, one)))) {
    if (existsSync(join(out, name))) renameSync(join(out, name), join(staging, `old-${name}`))
    renameSync(join(staging, name), join(out, name))
  }
  const files = entries.flatMap(({ name, startsOften }) => (startsOften ? [`${name}.cache`, name] : [name]))
  for (const name of ['package.json', library, ...files]) renameSync(join(staging, name), join(out, name))
}

/** The commit the programs were built from, for `version`. */
function commit() {
  const head = join(root, '.git/HEAD')
  if (!existsSync(head)) return 'unknown'
  const text = readFileSync(head, 'utf8').trim()
  if (!text.startsWith('ref: ')) return text.slice(0, 7)
  const ref = join(root, '.git', text.slice(5))
  return existsSync(ref) ? readFileSync(ref, 'utf8').trim().slice(0, 7) : 'unknown'
}

const entries = [
  { entry: 'src/cli/main.ts', name: 'skep', startsOften: true },
  {
    entry: 'src/daemon/main.ts',
    name: 'skepd',
    nodeFlags: ['--min-semi-space-size=2', '--max-semi-space-size=32', '--no-deprecation'],
  },
].filter(({ name }) => wanted.length === 0 || wanted.includes(name))

/**
 * Bundles a program that the daemon runs in threads or processes, as a text within the daemon's own file. `home` is an
 * expression for the daemon's path, from which packages are resolved.
 */
async function textOf(entry, home) {
  const { outputFiles } = await build({
    entryPoints: [join(root, entry)],
    write: false,
    bundle: true,
    platform: 'node',
    target: 'node20',
    format: 'cjs',
    external: native,
    minifySyntax: true,
    minifyWhitespace: true,
    legalComments: 'none',
    logLevel: 'warning',
    define: { 'import.meta.url': '""' },
    banner: { js: '(function(require){' },
    footer: { js: `})(require('node:module').createRequire(${home}))` },
  })
  return JSON.stringify(outputFiles[0].text)
}
const [fileThread, scanThread, fileProcess] = await Promise.all([
  textOf('agent/engine/file-threads/program.ts', "require('node:worker_threads').workerData.program"),
  textOf('agent/engine/scan/program.ts', "require('node:worker_threads').workerData.program"),
  textOf('agent/engine/file-processes/program.ts', 'process.argv[1]'),
])

await build({
  entryPoints: [join(root, 'src/library/main.ts')],
  outfile: join(staging, library),
  bundle: true,
  platform: 'node',
  target: 'node20',
  format: 'esm',
  minifySyntax: true,
  legalComments: 'none',
  logLevel: 'warning',
})
if (entries.some(({ name }) => name === 'skep')) await buildDashboard(root, join(staging, 'dashboard'))
await Promise.all(
  entries.map(async ({ entry, name, nodeFlags, startsOften }) => {
    await build({
      entryPoints: [join(root, entry)],
      outfile: join(staging, name),
      bundle: true,
      platform: 'node',
      target: 'node20',
      format: 'cjs',
      external: native,
      plugins: startsOften ? [lateModules, webSocketsApart] : [],
      minifySyntax: true,
      minifyWhitespace: true,
      keepNames: false,
      legalComments: 'none',
      logLevel: 'warning',
      // Modules that look for files beside themselves use import.meta. In a CommonJS bundle, that is the bundle.
      banner: {
        js: `${firstLine(nodeFlags)}\nconst __bundleUrl=require('node:url').pathToFileURL(__filename).href;`,
      },
      define: {
        'import.meta.url': '__bundleUrl',
        'process.env.SKEP_VERSION': JSON.stringify(version),
        'process.env.SKEP_COMMIT': JSON.stringify(commit()),
        ...(name === 'skepd' && {
          'process.env.SKEP_FILE_THREAD': fileThread,
          'process.env.SKEP_SCAN_THREAD': scanThread,
          'process.env.SKEP_FILE_PROCESS': fileProcess,
        }),
      },
    })
    const path = join(staging, name)
    const text = readFileSync(path, 'utf8')
    if (startsOften) writeCached(path, text, `skep version ${version}, build ${commit()}`)
    else writeFileSync(path, asciiOnly(text))
    chmodSync(path, 0o755)
  }),
)
// Load every native package once, so that a broken copy fails the build and not the first start. Other systems
// cannot run the daemon, and Windows lacks one of the packages.
const require = createRequire(join(staging, 'package.json'))
if (process.platform === 'linux') for (const name of needed) require(name)
install()
console.log(`built ${entries.map(({ name }) => join(relative(process.cwd(), out), name)).join(' and ')}`)

// Turns TypeScript into JavaScript for `loader.mjs`, and keeps the results in `.cache`.
import { hash, randomUUID } from 'node:crypto'
import {
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'

const root = resolve(import.meta.dirname, '../..')
const folder = join(root, '.cache/compiled-tests')
const readText = (/** @type {string} */ path) => readFileSync(path, 'utf8')
const tsconfigRaw = readText(join(root, 'tsconfig.json'))
const settings = hash(
  'sha1',
  [tsconfigRaw, readText(import.meta.filename), readText(join(root, 'package.json'))].join(),
)

/** The work of one call of esbuild grows with the square of its files. */
const batchFiles = 100

export const formatOf = (path = '') => (path.endsWith('.cts') ? 'cjs' : 'esm')

/** @param {string} path */
function nameOf(path) {
  const { ctimeNs, size } = statSync(path, { bigint: true })
  return hash('sha1', `${settings} ${path} ${ctimeNs} ${size}`)
}

/**
 * One call for many files takes a tenth of the time of one for each. They must have one format. Throws for a syntax error.
 * @param {string[]} paths
 */
function compile(paths) {
  // The names come first, so that a file that is saved meanwhile is compiled again.
  const names = new Map(paths.map((path) => [path.replace(/\.c?tsx?$/, '.js'), nameOf(path)]))
  const esbuild = /** @type {typeof import('esbuild')} */ (createRequire(import.meta.url)('esbuild'))
  const { outputFiles } = esbuild.buildSync({
    entryPoints: paths,
    // As if each result lay beside its source, which its map then names.
    ...{ outbase: '/', outdir: '/', write: false },
    ...{
      format: formatOf(paths[0]),
      target: 'node26',
      sourcemap: 'inline',
      sourcesContent: false,
      tsconfigRaw,
      logLevel: 'silent',
    },
  })
  mkdirSync(folder, { recursive: true })
  for (const { path, contents } of outputFiles) {
    const partial = join(folder, `partial.${randomUUID()}`)
    writeFileSync(partial, contents)
    renameSync(partial, join(folder, names.get(path) ?? ''))
  }
  return outputFiles
}

/** @param {string} path */
export function readCompiled(path) {
  try {
    return readText(join(folder, nameOf(path)))
  } catch {
    return compile([path])[0]?.text ?? ''
  }
}

/** Compiles all that has changed, and removes what is out of date. */
export function compileSources() {
  const exclude = ['**/node_modules', '**/*.d.ts']
  const paths = globSync('{src,agent,manager,scripts,test}/**/*.{ts,tsx,cts}', { cwd: root, exclude }).map((path) =>
    join(root, path),
  )
  const wanted = new Map(paths.map((path) => [nameOf(path), path]))
  for (const name of existsSync(folder) ? readdirSync(folder) : [])
    if (!wanted.delete(name) && !name.includes('.')) rmSync(join(folder, name), { force: true })
  try {
    const batches = Map.groupBy(wanted.values(), (path, at) => `${formatOf(path)} ${Math.floor(at / batchFiles)}`)
    for (const batch of batches.values()) compile(batch)
  } catch {
    // The test that loads the faulty file fails with its error.
  }
}

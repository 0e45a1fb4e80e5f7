// The npm package of the command line and its dashboard. It has no dependencies, install scripts or native code.
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import tar from 'tar-stream'
import { findBundledComponents } from '../licences/components.mjs'
import { requireChecksums } from './checksums.mjs'
import { cleanEnvironment } from './environment.mjs'

/**
 * Builds in the directory `work`, writes skep-client-<version>.tgz into `out`, and returns its path and components.
 * @param {string} root
 * @param {string} work
 * @param {string} out
 */
export async function packClient(root, work, out) {
  const { version, license, engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const built = join(work, 'client')
  rmSync(built, { recursive: true, force: true })
  execFileSync(process.execPath, [join(root, 'scripts/build.mjs'), 'skep', '--interpreter=node', built], {
    env: cleanEnvironment(),
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  const components = findBundledComponents(built, ['skep', 'dashboard'])
  requireChecksums(components)
  const description = 'The command line and dashboard of skep, for swarms on other hosts'
  const manifest = {
    name: 'skep-client',
    version,
    description,
    license,
    engines,
    type: 'commonjs',
    bin: { skep: 'skep' },
  }

  // npm installs a gzipped tar archive whose files are in one directory (npm-install(1)).
  const archive = tar.pack()
  /**
   * @param {string} name
   * @param {string | Buffer} content
   */
  const add = (name, content, mode = 0o644) => archive.entry({ name: `package/${name}`, mode }, content)
  add('package.json', `${JSON.stringify(manifest, undefined, 2)}\n`)
  add('LICENSE', readFileSync(join(root, 'LICENSE')))
  add('compose.schema.json', readFileSync(join(root, 'docs/reference/compose.schema.json')))
  add('skep', readFileSync(join(built, 'skep')), 0o755)
  add('skep.LICENSES.txt', readFileSync(join(built, 'skep.LICENSES.txt')))
  for (const name of readdirSync(join(built, 'dashboard'), { recursive: true, encoding: 'utf8' })) {
    const path = join(built, 'dashboard', name)
    if (statSync(path).isFile()) add(`dashboard/${name.replaceAll('\\', '/')}`, readFileSync(path))
  }
  archive.finalize()
  const path = join(out, `skep-client-${version}.tgz`)
  writeFileSync(path, gzipSync(await buffer(archive)))
  return { path, components }
}

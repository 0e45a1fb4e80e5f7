// Writes the files of a release: all packages, an SBOM beside each, and SHA256SUMS. fresh-clone.mjs runs it.
//   node scripts/package/release.mjs DIRECTORY ARCHITECTURE...
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { findBundledComponents } from '../licences/components.mjs'
import { formatSbom } from '../licences/sbom.mjs'
import { requireChecksums } from './checksums.mjs'
import { packClient } from './client.mjs'
import { packLinux } from './linux.mjs'

const root = join(import.meta.dirname, '../..')
const work = join(root, '.cache/release')
const { version, license } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const [out, ...architectures] = process.argv.slice(2)
if (out === undefined) throw new Error('name a directory, or use "npm run release"')

/** @param {string} path */
const hashFile = (path) => createHash('sha256').update(readFileSync(path)).digest('hex')

/**
 * Both programs and the client library. The native modules are not in it: npm installs them.
 * @param {string} directory
 */
function packForNpm(directory) {
  /** @type {import('node:child_process').ExecFileSyncOptions} */
  const options = { cwd: root, stdio: ['ignore', 'ignore', 'inherit'] }
  // Not through npm, which gives its scripts the `node-options` of the user's .npmrc.
  execFileSync(process.execPath, ['scripts/ensure-built.mjs', '--types'], options)
  const components = findBundledComponents(join(root, 'dist'), ['skep', 'skepd', 'client', 'dashboard'])
  requireChecksums(components)
  // npm 10 runs `prepare` all the same, which finds nothing to build.
  const flags = ['--ignore-scripts', '--node-options=', '--loglevel=error']
  execFileSync('npm', ['pack', ...flags, '--pack-destination', directory], options)
  return { path: join(directory, `skep-${version}.tgz`), components }
}

mkdirSync(out, { recursive: true })
const packages = [packForNpm(out), await packClient(root, work, out)]
for (const arch of architectures) packages.push(...(await packLinux(work, out, arch)))
for (const { path, components } of packages) {
  const subject = { name: basename(path), version, license, sha256: hashFile(path) }
  writeFileSync(`${path}.cdx.json`, formatSbom(subject, components))
}
// In the format of sha256sum(1).
const sums = readdirSync(out)
  .sort()
  .map((name) => `${hashFile(join(out, name))}  ${name}\n`)
writeFileSync(join(out, 'SHA256SUMS'), sums.join(''))

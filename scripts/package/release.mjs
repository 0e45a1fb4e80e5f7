// The files of a release: all packages, an SBOM beside each, and SHA256SUMS.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { findBundledComponents } from '../licences/components.mjs'
import { formatSbom } from '../licences/sbom.mjs'
import { packClient } from './client.mjs'
import { packLinux } from './linux.mjs'

const hashFile = (path) => createHash('sha256').update(readFileSync(path)).digest('hex')

/** Builds in the directory `work`. The directory `out` appears when it is complete. */
export async function packRelease(root, work, out, architectures) {
  const { version, license } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const draft = `${out}.partial`
  rmSync(draft, { recursive: true, force: true })
  mkdirSync(draft, { recursive: true })
  const packages = [packForNpm(root, join(draft, `skep-${version}.tgz`)), await packClient(root, work, draft)]
  for (const arch of architectures) packages.push(...(await packLinux(work, draft, arch)))
  for (const { path, components } of packages) {
    const subject = { name: basename(path), version, license, sha256: hashFile(path) }
    writeFileSync(`${path}.cdx.json`, formatSbom(subject, components))
  }
  // In the format of sha256sum(1).
  const sums = readdirSync(draft)
    .sort()
    .map((name) => `${hashFile(join(draft, name))}  ${name}\n`)
  writeFileSync(join(draft, 'SHA256SUMS'), sums.join(''))
  rmSync(out, { recursive: true, force: true })
  renameSync(draft, out)
}

/** Both programs and the client library. The native modules are not in it: npm installs them. */
function packForNpm(root, path) {
  const options = { cwd: root, stdio: ['ignore', 'ignore', 'inherit'] }
  // `prepare` would keep a build from before the last commit, whose version names another commit.
  execFileSync(process.execPath, ['scripts/build.mjs'], options)
  execFileSync(
    'npm',
    ['pack', '--ignore-scripts=false', '--loglevel=error', '--pack-destination', join(path, '..')],
    options,
  )
  return { path, components: findBundledComponents(join(root, 'dist'), ['skep', 'skepd', 'client', 'dashboard']) }
}

// Makes the packages for Linux, and skep-client-<version>.tgz, the command line for npm.
//   npm run package                  for amd64 and arm64, into dist/packages
//   npm run package -- amd64         for one of them
//   npm run package -- --deb amd64   only the .deb
//   npm run package -- client        only the command line
import { mkdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { packClient } from './package/client.mjs'
import { packLinux } from './package/linux.mjs'
import { architectures } from './package/programs.mjs'

const root = join(import.meta.dirname, '..')
const out = join(root, 'dist/packages')
const work = join(root, '.cache/package')

process.umask(0o022)
const isDebOnly = process.argv.includes('--deb')
/** `SKEP_DEB_COMPRESSION=none` saves tests the time that gzip takes. */
const isCompressed = process.env.SKEP_DEB_COMPRESSION !== 'none'
const wanted = process.argv.slice(2).filter((word) => word !== '--deb')
for (const arch of wanted) {
  if (architectures.includes(arch) || arch === 'client') continue
  console.error(`unknown architecture '${arch}' (known: ${architectures.join(', ')}, client)`)
  process.exit(2)
}

mkdirSync(out, { recursive: true })
/** @param {{ path: string }} made */
const announce = ({ path }) => console.log(`${path} (${(statSync(path).size / 1e6).toFixed(1)} MB)`)
try {
  if (!isDebOnly) announce(await packClient(root, work, out))
  for (const arch of architectures.filter((one) => wanted.length === 0 || wanted.includes(one))) {
    console.log(`packing for ${arch}: about a minute`)
    for (const one of await packLinux(work, out, arch, { isDebOnly, isCompressed })) announce(one)
  }
} catch (thrown) {
  console.error(thrown instanceof Error ? thrown.message : thrown)
  process.exit(1)
}

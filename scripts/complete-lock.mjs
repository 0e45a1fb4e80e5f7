// Adds the optional packages for other systems to package-lock.json, with the checksums that the registry has. npm
// leaves out those that its registry lacks, as some mirrors do, but `npm ci` requires an entry for each. Such an entry
// stays without a checksum, and no package of skep may contain it. Run this after changing dependencies.
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { lockPath, readLock } from './package/checksums.mjs'

const systems = ['android', 'darwin', 'freebsd', 'linux', 'netbsd', 'openbsd', 'openharmony', 'sunos', 'win32', 'aix']
const processors = [
  'arm64',
  'armeabi',
  'arm',
  'ia32',
  'loong64',
  'mips64el',
  'ppc64',
  'riscv64',
  's390x',
  'x64',
  'wasm32',
]

/**
 * Returns undefined if the registry lacks the package. Throws if the registry cannot be asked.
 * @param {string} spec
 * @returns {string | undefined}
 */
function fetchChecksum(spec) {
  const { status, stdout, stderr } = spawnSync('npm', ['view', '--json', spec, 'dist.integrity'], { encoding: 'utf8' })
  const answer = stdout ? JSON.parse(stdout) : undefined
  if (status === 0 || answer?.error?.code === 'E404') return typeof answer === 'string' ? answer : undefined
  throw new Error(`cannot ask the registry for ${spec}: ${stderr}`)
}

const lock = readLock()
for (const entry of Object.values(lock.packages)) {
  // npm 11 writes this field for a new package, and npm 10 removes it at every install.
  delete entry.libc
  for (const [name, version] of Object.entries(entry.optionalDependencies ?? {})) {
    if (lock.packages[`node_modules/${name}`]?.integrity) continue
    const words = name.split(/[-/@]/)
    const os = systems.find((system) => words.includes(system))
    const cpu = processors.find((processor) => words.includes(processor))
    // npm itself must have got the package for the usual system. Anything else is a broken lock.
    if (os === 'linux' && (cpu === 'x64' || cpu === undefined)) throw new Error(`${name} is missing from the lock`)
    if (!os) continue
    const integrity = fetchChecksum(`${name}@${version}`)
    console.log(
      `${name} ${version}: ${integrity ? 'added its checksum' : 'not in the registry, so it has no checksum'}`,
    )
    lock.packages[`node_modules/${name}`] = {
      version,
      ...(integrity && { integrity }),
      ...(cpu && { cpu: [cpu] }),
      ...(entry.dev && { dev: true }),
      optional: true,
      os: [os],
    }
  }
}
// In npm's order, which it would restore at the next install.
lock.packages = Object.fromEntries(Object.entries(lock.packages).sort(([a], [b]) => a.localeCompare(b, 'en')))
writeFileSync(lockPath, `${JSON.stringify(lock, null, 2)}\n`)

// Adds the optional packages for other systems to package-lock.json. They are missing if the registry did not have them
// when the lock was created, as some mirrors do not. `npm ci` requires an entry for each, although it never installs
// packages for another `os` or `cpu`. Run this after changing dependencies.
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const path = join(dirname(dirname(fileURLToPath(import.meta.url))), 'package-lock.json')
const lock = JSON.parse(readFileSync(path, 'utf8'))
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

let added = 0
for (const entry of Object.values(lock.packages)) {
  // npm 11 writes this field for a new package, and npm 10 removes it at every install.
  delete entry.libc
  for (const [name, version] of Object.entries(entry.optionalDependencies ?? {})) {
    if (lock.packages[`node_modules/${name}`]) continue
    const words = name.split(/[-/@]/)
    const os = systems.find((system) => words.includes(system))
    const cpu = processors.find((processor) => words.includes(processor)) ?? (words.includes('arm') ? 'arm' : undefined)
    // The package for this system must come from the registry with its checksum. Anything else is a broken lock.
    if (os === 'linux' && (cpu === 'x64' || cpu === undefined)) throw new Error(`${name} is missing from the lock`)
    if (!os) continue
    lock.packages[`node_modules/${name}`] = {
      version,
      ...(cpu && { cpu: [cpu] }),
      ...(entry.dev && { dev: true }),
      optional: true,
      os: [os],
    }
    added++
  }
}
// In npm's order, which it would restore at the next install.
lock.packages = Object.fromEntries(Object.entries(lock.packages).sort(([a], [b]) => a.localeCompare(b, 'en')))
writeFileSync(path, `${JSON.stringify(lock, null, 2)}\n`)
console.log(`added ${added} entries`)

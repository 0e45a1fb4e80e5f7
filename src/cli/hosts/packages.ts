import { createHash } from 'node:crypto'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { must } from '#base/assert.js'
import { invalid, messageOf } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { architectures } from '#model/hosts/host-versions.js'
import { currentRelease } from '#model/release.js'
import { execOk } from '#sys/exec.js'
import { readAtMost } from '#base/streams.js'
import type { Context } from '../context.js'
import { warn, type Faults } from './faults.js'
import { keptPackagePath, type HostFacts } from './host-facts.js'
import { listInstallFaults, listInstallWarnings } from './install-checks.js'
import type { RemoteHost } from './remote-host.js'

export const packageFlags = {
  package: flag.list(
    'Package (.deb) to install, one per CPU architecture (default: built from the git clone, if skep runs from one)',
    {
      valueName: 'file',
    },
  ),
} as const

const packageBytesMax = 1024 ** 3
/** The control fields are at the start of a package. */
const headBytes = 128 * 1024

export interface Package {
  version: string
  content: Buffer
  sha256: string
}

/** A host that has been reached and examined. */
export interface ExaminedHost {
  name: string
  host: RemoteHost
  facts: HostFacts
}

/** The packages of one command, by architecture: those that the user has named, or else those of the clone. */
export class Packages {
  private readonly known = new Map<string, Package>()

  private constructor(private readonly areNamed: boolean) {}

  /** Reads the named files. This computer may lack dpkg, so one of the hosts reads their control fields. */
  static async read(paths: readonly string[], hosts: readonly ExaminedHost[], faults: Faults): Promise<Packages> {
    const packages = new Packages(paths.length > 0)
    const reader = hosts.find(({ facts }) => facts.programs.has('apt-get'))?.host
    for (const path of paths) {
      await faults.attempt(`--package ${path}`, async () => {
        if (/^\d+\.\d+\.\d+$/.test(path)) return packages.addKept(path, hosts)
        const content = readPackage(path)
        if (!reader) return
        const fields = await reader.run('dpkg-deb --field /dev/stdin', [], content.subarray(0, headBytes))
        const field = (name: string): string => new RegExp(`^${name}: ([\\w.+~:-]+)$`, 'm').exec(fields)?.[1] ?? ''
        if (field('Package') !== 'skep') throw invalid(`it is the package "${field('Package')}": name one of skep`)
        if (packages.known.has(field('Architecture')))
          throw invalid(`name only one package for ${field('Architecture')}`)
        packages.add(field('Architecture'), field('Version'), content)
      })
    }
    if (new Set([...packages.known.values()].map(({ version }) => version)).size > 1)
      faults.add('--package', 'the files have different versions: name those of one release')
    return packages
  }

  get version(): string {
    return [...this.known.values()][0]?.version ?? currentRelease
  }

  /** Adds the reasons why the host cannot get a package, and warns of what speaks against it. */
  check(context: Context, { name, facts }: ExaminedHost, faults: Faults): void {
    const { architecture } = facts
    const found = listInstallFaults(facts)
    for (const fault of found) faults.add(name, fault)
    if (found.length === 0) for (const text of listInstallWarnings(facts)) warn(context, name, text)
    if (!architectures.includes(architecture) || this.known.has(architecture)) return
    if (this.areNamed || !existsSync(locateInClone('scripts/package.mjs')))
      faults.add(
        name,
        `it needs a package for ${architecture}: make one with "npm run package" in a clone, and name it with --package`,
      )
  }

  /** Makes the packages that the hosts need, unless the clone has them from after its last build. */
  async make({ stdout, environment, signal }: Context, hosts: readonly ExaminedHost[]): Promise<void> {
    for (const { architecture } of hosts.map(({ facts }) => facts)) {
      if (this.known.has(architecture)) continue
      const path = locateInClone(`dist/packages/skep_${currentRelease}_${architecture}.deb`)
      if (!existsSync(path) || statSync(path).mtimeMs < statSync(locateInClone('dist/skep')).mtimeMs) {
        stdout.write(`Making the package for ${architecture}, which takes a minute or two.\n`)
        const words = [locateInClone('scripts/package.mjs'), '--deb', architecture]
        await execOk(process.execPath, words, { env: environment, signal }).catch((thrown: unknown) => {
          throw invalid(
            `${messageOf(thrown)}\nNo host was changed. To use a package from another computer, name it with --package.`,
          )
        })
      }
      this.add(architecture, currentRelease, readPackage(path))
    }
  }

  /** The package of a host that `make` was called with. */
  for({ facts }: ExaminedHost): Package {
    return must(this.known.get(facts.architecture), 'the package was named or made')
  }

  /** Hosts keep the package that an upgrade has replaced. One of each architecture gives it to the others. */
  private async addKept(version: string, hosts: readonly ExaminedHost[]): Promise<void> {
    const path = keptPackagePath(version)
    const keepers = hosts.filter(({ facts }) => facts.keptPackages.includes(path))
    if (keepers.length === 0) throw invalid(`no host has ${path}: name the file of that package instead`)
    const tooLarge = (): Error => invalid(`${path} is too large for a package of skep: name a file instead`)
    for (const { host, facts } of keepers) {
      if (this.known.has(facts.architecture)) continue
      const session = (await host.start(['cat', path])).end() as AsyncIterable<Buffer>
      this.add(facts.architecture, version, checkPackage(await readAtMost(session, packageBytesMax, tooLarge)))
    }
  }

  private add(architecture: string, version: string, content: Buffer): void {
    this.known.set(architecture, { version, content, sha256: createHash('sha256').update(content).digest('hex') })
  }
}

/** In a clone, this program is `dist/skep`. */
const locateInClone = (path: string): string => join(dirname(fileURLToPath(import.meta.url)), '..', path)

const remedy = 'name a .deb file of "npm run package"'

function readPackage(path: string): Buffer {
  const found = statSync(path, { throwIfNoEntry: false })
  if (!found) throw invalid(`the file does not exist: ${remedy}`)
  return checkPackage(found.isFile() && found.size <= packageBytesMax ? readFileSync(path) : undefined)
}

/** The format is that of deb(5): an ar archive of three or more members, each after a header of 60 bytes. */
function checkPackage(content: Buffer | undefined): Buffer {
  if (content?.toString('latin1', 0, 21) !== '!<arch>\ndebian-binary')
    throw invalid(`it is not a Debian package: ${remedy}`)
  let end = 8
  for (let member = 0; member < 3; member++) {
    const header = end + (end % 2)
    end = header + 60 + Number.parseInt(content.toString('latin1', header + 48, header + 58), 10)
  }
  if (Number.isNaN(end) || end > content.length) throw invalid('the package is incomplete: copy or make it again')
  return content
}

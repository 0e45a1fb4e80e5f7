// The packages with a Node.js of their own: skep_<version>_<arch>.deb and skep-<version>-linux-<arch>.tar.gz.
// Every computer makes them in the same way, even one that could run them: all binaries are downloaded, and none is run.
import { spawnSync } from 'node:child_process'
import {
  cpSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { downloadNode, packageNodeVersion } from '../download-node.mjs'
import { describeNode, findBundledComponents, mergeComponents } from '../licences/components.mjs'
import { collectLicences } from '../licences/notices.mjs'
import { copyNativePackages, findNativeComponents, listPackagesWithoutBinary } from '../native-packages.mjs'
import { writeDeb, writeTarGz } from './archives.mjs'
import { requireBinaryChecksums, requireChecksums } from './checksums.mjs'
import { cleanEnvironment } from './environment.mjs'
import { checkLinkedVersions } from './linked-versions.mjs'
import { archiveScript, debianScripts } from './maintainer-scripts.mjs'
import { debianRelations } from './programs.mjs'
import { isNeededAtRuntime } from './runtime-files.mjs'
import { listSourceFiles } from './source-files.mjs'

const root = join(import.meta.dirname, '../..')
const { version, description } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const downloads = join(root, '.cache/package')
const home = '/usr/lib/skep'

/**
 * @param {string} program
 * @param {readonly string[]} args
 */
function run(program, args, cwd = root) {
  const { status, error, stdout } = spawnSync(program, args, {
    cwd,
    env: cleanEnvironment(),
    stdio: ['ignore', 'pipe', 'inherit'],
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
  })
  if (error) throw new Error(`cannot run ${program}: ${error.message}`)
  if (status !== 0) throw new Error(`${program} ${args.join(' ')} ended with exit code ${status}`)
  return stdout
}

/**
 * Without native modules, the server's code cannot load. So a step that imports it fails on Linux too, not only on a Mac.
 * @param {string[]} args
 */
const runNode = (...args) => run(process.execPath, ['--no-addons', ...args])

/**
 * The name that Node.js and npm have for an architecture of Debian.
 * @param {string} arch
 */
const cpuOf = (arch) => (arch === 'amd64' ? 'x64' : arch)

/**
 * Downloads what the packages of an architecture contain. Returns the path of Node.js, and the project that has the native
 * modules in the versions of package-lock.json. Throws if the registry lacks one, or the lock file its checksum.
 * @param {string} work
 * @param {string} arch
 */
export function download(work, arch) {
  requireBinaryChecksums(cpuOf(arch))
  const program = downloadNode(downloads, packageNodeVersion, cpuOf(arch))
  const project = join(work, `npm-${arch}`)
  mkdirSync(project, { recursive: true })
  for (const name of ['package.json', 'package-lock.json', '.npmrc']) cpSync(join(root, name), join(project, name))
  const platform = [`--cpu=${cpuOf(arch)}`, '--os=linux', '--libc=glibc', '--include=optional']
  const words = ['ci', '--omit=dev', '--ignore-scripts', '--prefer-offline', '--loglevel=error', ...platform]
  // npm 9.2, which Debian and Ubuntu have, ignores the platform.
  const isOld = Number.parseInt(run('npm', ['--version']), 10) < 10
  run('npm', isOld ? ['exec', '--yes', '--', 'npm@10.9.3', ...words] : words, project)
  const lacking = listPackagesWithoutBinary(project, cpuOf(arch))
  if (lacking.length > 0)
    throw new Error(
      `npm did not get the ${arch} binary of ${lacking.join(' and ')}, without which skepd cannot start. Use a registry that has it.`,
    )
  return { program, project }
}

/**
 * Writes the files of the package, as they are on the host. Returns their directory and components.
 * @param {string} work
 * @param {string} arch
 */
function tree(work, arch) {
  const folder = join(work, `tree-${arch}`)
  rmSync(folder, { recursive: true, force: true })
  /** @param {string} path */
  const at = (path) => {
    const whole = join(folder, path)
    mkdirSync(dirname(whole), { recursive: true })
    return whole
  }
  const { program, project } = download(work, arch)
  runNode(join(root, 'scripts/build.mjs'), `--interpreter=${home}/node`, at(`${home}/.`))
  copyNativePackages(project, at(`${home}/.`))
  // The installation runs it (`store_code` in service.sh).
  cpSync(join(root, 'scripts/fast-start.mjs'), at(`${home}/fast-start.mjs`))
  const components = mergeComponents([
    describeNode(program, packageNodeVersion),
    ...findBundledComponents(at(`${home}/.`), ['skep', 'skepd', 'dashboard']),
    // Packages for other C libraries are pruned whole.
    ...findNativeComponents(at(`${home}/.`)).filter(({ name }) => isNeededAtRuntime(`${name}/package.json`)),
  ])
  requireChecksums(components)
  rmSync(at(`${home}/inputs.json`))
  // Programs get it from the npm package.
  for (const name of ['client.mjs', 'client.LICENSES.txt']) rmSync(at(`${home}/${name}`))
  prune(at(`${home}/node_modules`))
  cpSync(program, at(`${home}/node`))
  symlinkSync(`..${home.slice(4)}/skep`, at('/usr/bin/skep'))
  mkdirSync(at('/usr/sbin/.'), { recursive: true })
  symlinkSync(`..${home.slice(4)}/skepd`, at('/usr/sbin/skepd'))
  for (const [manager, folder] of Object.entries({ system: 'examples/systemd', user: 'examples/systemd-user' })) {
    for (const name of listSourceFiles(join(root, folder))) {
      const unit = readFileSync(join(root, folder, name), 'utf8')
        .replace('/usr/local/bin/skepd', '/usr/sbin/skepd')
        .replace('file:///opt/skep/README.md', 'man:skepd(8)')
      writeFileSync(at(`/usr/lib/systemd/${manager}/${name}`), unit)
    }
  }
  writeFileSync(at('/etc/skep/daemon.json'), '{}\n')
  const shells = {
    bash: '/usr/share/bash-completion/completions/skep',
    zsh: '/usr/share/zsh/vendor-completions/_skep',
    fish: '/usr/share/fish/vendor_completions.d/skep.fish',
  }
  for (const [shell, path] of Object.entries(shells))
    writeFileSync(at(path), runNode(at(`${home}/skep`), 'completion', shell))
  runNode('--import', 'tsx', join(root, 'scripts/package/write-man-pages.ts'), at('/usr/share/man'), version)
  // The remedies of `doctor` name pages of the manual.
  for (const name of [
    'README.md',
    'CHANGELOG.md',
    ...listSourceFiles(join(root, 'docs')).map((path) => `docs/${path}`),
  ])
    cpSync(join(root, name), at(`/usr/share/doc/skep/${name}`))
  writeFileSync(at('/usr/share/doc/skep/copyright'), collectLicences(components))
  return { folder, components }
}

/**
 * Removes what only developers need.
 * @param {string} modules
 */
function prune(modules) {
  // In reverse order, a directory comes after its content.
  for (const path of readdirSync(modules, { recursive: true, encoding: 'utf8' }).sort().reverse()) {
    const whole = join(modules, path)
    const isNeeded = lstatSync(whole).isDirectory() ? readdirSync(whole).length > 0 : isNeededAtRuntime(path)
    if (!isNeeded) rmSync(whole, { recursive: true })
  }
}

/**
 * @param {string} out
 * @param {string} arch
 * @param {string} folder
 * @param {boolean} isCompressed
 */
async function deb(out, arch, folder, isCompressed) {
  const fields = {
    Package: 'skep',
    Version: version,
    Architecture: arch,
    Maintainer: 'skep <noreply@skep.invalid>',
    Depends: debianRelations('required').join(', '),
    Recommends: debianRelations('feature', 'someHosts').join(', '),
    Suggests: debianRelations('rare').join(', '),
    Section: 'admin',
    Priority: 'optional',
    Description: description,
  }
  const files = { conffiles: '/etc/skep/daemon.json\n', ...debianScripts(version) }
  const path = join(out, `skep_${version}_${arch}.deb`)
  await writeDeb(path, folder, { fields, files, isCompressed })
  return path
}

/**
 * The same files with a script that installs and removes them, for other distributions.
 * @param {string} work
 * @param {string} out
 * @param {string} arch
 * @param {string} folder
 */
async function archive(work, out, arch, folder) {
  const name = `skep-${version}-linux-${arch}`
  const staging = join(work, name)
  rmSync(staging, { recursive: true, force: true })
  mkdirSync(staging)
  renameSync(folder, join(staging, 'files'))
  writeFileSync(join(staging, 'install.sh'), archiveScript(version))
  const path = join(out, `${name}.tar.gz`)
  await writeTarGz(path, staging, name)
  rmSync(staging, { recursive: true })
  return path
}

/**
 * Builds in the directory `work`, writes the packages into `out`, and returns their paths and components.
 * @param {string} work
 * @param {string} out
 * @param {string} arch
 */
export async function packLinux(work, out, arch, { isDebOnly = false, isCompressed = true } = {}) {
  if (process.platform === 'win32') throw new Error('Windows cannot make packages for Linux: run this in WSL')
  const { folder, components } = tree(work, arch)
  checkLinkedVersions(folder)
  const paths = [
    await deb(out, arch, folder, isCompressed),
    ...(isDebOnly ? [] : [await archive(work, out, arch, folder)]),
  ]
  return paths.map((path) => ({ path, components }))
}

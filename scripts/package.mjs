// Makes packages with a Node.js of their own: skep_<version>_<arch>.deb and skep-<version>-linux-<arch>.tar.gz.
// Also makes skep-client-<version>.tgz, the command line for npm.
//   npm run package                  for amd64 and arm64, into dist/packages
//   npm run package -- amd64         for one of them
//   npm run package -- --deb amd64   only the .deb
//   npm run package -- client        only the command line, which needs no tools of Linux
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  chmodSync,
  cpSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { downloadNode } from './download-node.mjs'
import { packClient } from './package/client.mjs'
import { debianRelations, shellChecks } from './package/programs.mjs'
import { isNeededAtRuntime } from './package/runtime-files.mjs'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const { version, description } = manifest
const out = join(root, 'dist/packages')
const work = join(root, '.cache/package')
/** The line with long-term support that starts fastest. */
const nodeVersion = '24.24.0'
const cpus = { amd64: 'x64', arm64: 'arm64' }
const native = ['koffi', 'lmdb', 'node-unix-socket']
const home = '/usr/lib/skep'
/** `SKEP_DEB_COMPRESSION=none` saves tests the minutes that xz takes. */
const compression = process.env.SKEP_DEB_COMPRESSION ?? 'xz'
/** What Node.js is linked with. */
const libraries = ['libc6 (>= 2.28)', 'libstdc++6 (>= 5)', 'libgcc-s1 | libgcc1']
/** The control group above the containers of a daemon with the default exec root. */
const cgroup = `skep-${createHash('sha256').update('/run/skep').digest('hex').slice(0, 8)}`

process.umask(0o022)
const isDebOnly = process.argv.includes('--deb')
const wanted = process.argv.slice(2).filter((word) => word !== '--deb')
for (const arch of wanted) {
  if (arch in cpus || arch === 'client') continue
  console.error(`unknown architecture '${arch}' (known: ${Object.keys(cpus).join(', ')}, client)`)
  process.exit(2)
}

function run(program, args, options = {}) {
  const { status, error, stdout } = spawnSync(program, args, {
    cwd: root,
    stdio: ['ignore', 'pipe', 'inherit'],
    encoding: 'utf8',
    maxBuffer: 2 ** 26,
    ...options,
  })
  if (error) throw new Error(`cannot run ${program}: ${error.message}`)
  if (status !== 0) throw new Error(`${program} ${args.join(' ')} ended with exit code ${status}`)
  return stdout
}

/** Packages with native code for another processor, of the versions in package-lock.json. */
function foreignPackages(cpu) {
  const folder = join(work, `npm-${cpu}`)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const dependencies = Object.fromEntries(native.map((name) => [name, manifest.dependencies[name]]))
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true, dependencies }))
  run(
    'npm',
    [
      'install',
      '--silent',
      '--ignore-scripts',
      '--no-audit',
      '--no-fund',
      `--cpu=${cpu}`,
      '--os=linux',
      '--libc=glibc',
    ],
    { cwd: folder },
  )
  return join(folder, 'node_modules')
}

/** The files of the package, as they are on the host. */
function tree(arch) {
  const cpu = cpus[arch]
  const runsHere = process.platform === 'linux' && cpu === process.arch
  const folder = join(work, `tree-${arch}`)
  rmSync(folder, { recursive: true, force: true })
  const at = (path) => {
    const whole = join(folder, path)
    mkdirSync(dirname(whole), { recursive: true })
    return whole
  }
  const program = downloadNode(work, nodeVersion, cpu)
  // The compiled code beside the program is for the Node.js that wrote it.
  const builder = runsHere ? program : process.execPath
  run(builder, [join(root, 'scripts/build.mjs'), at(`${home}/.`)], {
    env: { ...process.env, SKEP_INTERPRETER: `${home}/node` },
  })
  if (!runsHere) {
    rmSync(at(`${home}/skep.cache`), { force: true })
    rmSync(at(`${home}/node_modules`), { recursive: true })
    renameSync(foreignPackages(cpu), at(`${home}/node_modules`))
  }
  // Programs get it from the npm package.
  rmSync(at(`${home}/client.mjs`))
  prune(at(`${home}/node_modules`))
  if (runsHere) run(program, ['-e', native.map((name) => `require('${name}')`).join()], { cwd: at(`${home}/.`) })
  cpSync(program, at(`${home}/node`))
  chmodSync(at(`${home}/node`), 0o755)
  symlinkSync(`..${home.slice(4)}/skep`, at('/usr/bin/skep'))
  mkdirSync(at('/usr/sbin/.'), { recursive: true })
  symlinkSync(`..${home.slice(4)}/skepd`, at('/usr/sbin/skepd'))
  for (const [folder, manager] of [
    ['examples/systemd', 'system'],
    ['examples/systemd-user', 'user'],
  ]) {
    for (const name of readdirSync(join(root, folder))) {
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
    writeFileSync(at(path), run(process.execPath, [at(`${home}/skep`), 'completion', shell]))
  // It may have the pages of another version.
  rmSync(join(work, 'man'), { recursive: true, force: true })
  run(process.execPath, ['--import', 'tsx', join(root, 'scripts/write-docs.ts'), '--man', join(work, 'man')])
  for (const page of readdirSync(join(work, 'man'))) {
    const target = at(`/usr/share/man/man${page.slice(-1)}/${page}`)
    cpSync(join(work, 'man', page), target)
    run('gzip', ['-9nf', target])
  }
  // The remedies of `doctor` name pages of the manual.
  for (const name of ['README.md', 'docs'])
    cpSync(join(root, name), at(`/usr/share/doc/skep/${name}`), { recursive: true })
  cpSync(join(root, 'LICENSE'), at('/usr/share/doc/skep/copyright'))
  cpSync(join(dirname(dirname(program)), 'LICENSE'), at('/usr/share/doc/skep/copyright.nodejs'))
  return folder
}

/** Removes what only developers need. */
function prune(modules) {
  for (const path of readdirSync(modules, { recursive: true })) {
    const whole = join(modules, path)
    if (!lstatSync(whole).isDirectory() && !isNeededAtRuntime(path)) rmSync(whole)
  }
  run('find', [modules, '-type', 'd', '-empty', '-delete'])
}

const service = readFileSync(join(root, 'scripts/package/service.sh'), 'utf8')
const script = (body) => `#!/bin/sh\nset -e\nCGROUP=${cgroup}\n${service}\n${body}\n`

function deb(arch, folder) {
  const size = Number(run('du', ['-sk', folder]).split('\t')[0])
  const control = join(folder, 'DEBIAN')
  mkdirSync(control)
  const fields = {
    Package: 'skep',
    Version: version,
    Architecture: arch,
    Maintainer: 'skep <noreply@skep.invalid>',
    'Installed-Size': size,
    Depends: [...libraries, ...debianRelations('required')].join(', '),
    Recommends: debianRelations('feature', 'someHosts').join(', '),
    Suggests: debianRelations('rare').join(', '),
    Section: 'admin',
    Priority: 'optional',
    Description: description,
  }
  writeFileSync(
    join(control, 'control'),
    `${Object.entries(fields)
      .map(([key, value]) => `${key}: ${value}`)
      .join('\n')}\n`,
  )
  writeFileSync(join(control, 'conffiles'), '/etc/skep/daemon.json\n')
  const scripts = {
    postinst: 'if [ "$1" = configure ]; then add_group; start_service "$2"; fi',
    prerm: 'if [ "$1" = remove ]; then stop_service; fi',
    postrm:
      'case "$1" in\n  remove)\n    ! has_systemd || systemctl daemon-reload\n    clean_kernel\n    say_what_stays "apt purge skep"\n    ;;\n  purge) purge_host ;;\nesac',
  }
  for (const [name, body] of Object.entries(scripts)) writeFileSync(join(control, name), script(body), { mode: 0o755 })
  const path = join(out, `skep_${version}_${arch}.deb`)
  // An interrupted run must leave no package that a later command would take.
  run('dpkg-deb', ['--root-owner-group', `-Z${compression}`, '--build', folder, `${path}.partial`])
  renameSync(`${path}.partial`, path)
  rmSync(control, { recursive: true })
  return path
}

/** The same files with a script that installs and removes them, for other distributions. */
function archive(arch, folder) {
  const name = `skep-${version}-linux-${arch}`
  const staging = join(work, name)
  rmSync(staging, { recursive: true, force: true })
  mkdirSync(staging)
  renameSync(folder, join(staging, 'files'))
  const installer = readFileSync(join(root, 'scripts/package/install.sh'), 'utf8')
  writeFileSync(join(staging, 'install.sh'), script(`${shellChecks()}\n${installer}`), { mode: 0o755 })
  const path = join(out, `${name}.tar.gz`)
  run('tar', ['--owner=0', '--group=0', '-czf', path, '-C', work, name])
  rmSync(staging, { recursive: true })
  return path
}

mkdirSync(out, { recursive: true })
const announce = (path) => console.log(`${path} (${(statSync(path).size / 1e6).toFixed(1)} MB)`)
if (!isDebOnly) announce(await packClient(root, work, out))
for (const arch of Object.keys(cpus).filter((one) => wanted.length === 0 || wanted.includes(one))) {
  console.log(`packing for ${arch}: about a minute`)
  const folder = tree(arch)
  for (const path of [deb(arch, folder), ...(isDebOnly ? [] : [archive(arch, folder)])]) announce(path)
}

// Mends `npm install -g <git URL>`. npm installs the packages for the build in a clone of its own, but passes its
// option `global` on to that install, which instead replaces the folder that the first one is filling by a link to the
// clone, and then runs `prepare` there. This puts the folder back and installs the packages.
//
// The folder has to be empty still: package.json has `bundleDependencies`, because npm unpacks a package that has them
// before any other. The list names a development package, which npm never packs, so nothing is bundled in fact.
import { spawnSync } from 'node:child_process'
import { existsSync, lstatSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const { npm_config_global: global, npm_config_global_prefix: prefix, npm_execpath: npm } = process.env
// npm sets the last one for installs within its clones.
if (global === 'true' && prefix && npm && process.env._PACOTE_NO_PREPARE_) {
  putBack(join(prefix, 'lib/node_modules'))
  installPackages(npm)
}

/**
 * Replaces npm's link by the folder that it has set aside under a hidden name.
 * @param {string} modules
 */
function putBack(modules) {
  const { name, bin } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const folder = join(modules, name)
  const aside = readdirSync(modules).find((one) => one.startsWith(`.${name}-`))
  if (aside === undefined || !lstatSync(folder).isSymbolicLink()) return
  rmSync(folder)
  renameSync(join(modules, aside), folder)
  // The install in the clone links the programs next. The first one replaces them by those that are built.
  for (const program of Object.values(bin)) {
    mkdirSync(dirname(join(folder, program)), { recursive: true })
    writeFileSync(join(folder, program), '')
  }
}

/** @param {string} npm The path of npm's program. */
function installPackages(npm) {
  if (existsSync(join(root, 'node_modules'))) return
  const options = [
    '--global=false',
    '--location=project',
    '--include=dev',
    '--ignore-scripts',
    '--no-save',
    '--no-audit',
  ]
  const { status } = spawnSync(process.execPath, [npm, 'install', ...options], {
    cwd: root,
    stdio: 'inherit',
  })
  if (status === 0) return
  console.error('cannot install the packages that the build needs')
  process.exit(1)
}

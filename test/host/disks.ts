import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execOk } from '#sys/exec.js'
import { readIfPresent } from '#sys/files.js'
import { shopImages } from '../support/images/application-images.js'
import { busyboxArchive } from '../support/images/busybox-image.js'
import { earlierSource, type EarlierRelease } from '../support/releases/earlier-release.js'
import { diskFolder, writeFilesDisk, type Architecture, type Guest } from './guest.js'

const root = join(import.meta.dirname, '../..')
const files = join(diskFolder, 'files')
export const imagesArchive = join(files, 'images.tar')

/** Makes the disk with Debian, unless there is one from the same scripts and packages. The guest has to be off. */
export async function ensureSystemDisk(guest: Guest): Promise<void> {
  const { folder, scripts, board } = guest.machine
  const describe = `find disk.sh files -type f -exec sha256sum {} + | sort && node ../../scripts/host-programs.mjs debian`
  // A saved state runs only on the board that it was saved on.
  const recipe = (await execOk('sh', ['-c', describe], { cwd: scripts })) + board.join(' ')
  const recipeFile = join(folder, 'recipe')
  if (readIfPresent(recipeFile) === recipe) return
  rmSync(recipeFile, { force: true })
  guest.removeDisk()
  await execOk('bash', [join(scripts, 'disk.sh'), folder])
  writeFileSync(recipeFile, recipe)
}

/** The path of an earlier release's package, as its own script makes it. */
export async function earlierPackage(release: EarlierRelease): Promise<string> {
  const source = await earlierSource(release)
  const path = join(source, `dist/packages/skep_${release}_amd64.deb`)
  if (!existsSync(path)) await execOk(process.execPath, [join(source, 'scripts/package.mjs'), '--deb', 'amd64'])
  return path
}

/** Makes the project's package, and returns its path. */
export async function makePackage(architecture: Architecture): Promise<string> {
  const env = { ...process.env, SKEP_DEB_COMPRESSION: 'none' }
  await execOk(process.execPath, [join(root, 'scripts/package.mjs'), '--deb', architecture], { env })
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }
  return join(root, `dist/packages/skep_${version}_${architecture}.deb`)
}

/**
 * The project's package, the same with a lower version, and images, on a disk for the guests, which reach no network.
 */
export async function makeFilesDisk(): Promise<void> {
  const current = await makePackage('amd64')
  rmSync(files, { recursive: true, force: true })
  mkdirSync(files)
  copyFileSync(current, join(files, 'skep.deb'))
  const older = join(diskFolder, 'older')
  rmSync(older, { recursive: true, force: true })
  await execOk('dpkg-deb', ['--raw-extract', current, older])
  const control = readFileSync(join(older, 'DEBIAN/control'), 'utf8')
  writeFileSync(join(older, 'DEBIAN/control'), control.replace(/^Version: /m, 'Version: 0.0.0~'))
  await execOk('dpkg-deb', ['--root-owner-group', '-Znone', '--build', older, join(files, 'older.deb')])
  rmSync(older, { recursive: true })
  // `swarm init` has to show that it makes its own.
  rmSync(current)
  writeFileSync(imagesArchive, await busyboxArchive([{ name: 'busybox:latest', command: ['sh'] }]))
  writeFileSync(join(files, 'shop.tar'), await busyboxArchive(shopImages.map((makeRecipe) => makeRecipe())))
  await writeFilesDisk(files)
}

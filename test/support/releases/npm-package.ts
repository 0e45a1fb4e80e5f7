import { mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { execOk } from '#sys/exec.js'
import { repositoryRoot } from '../../lab/lab-paths.js'

/** The packages that the built programs load. */
const native = ['koffi', 'lmdb']

/**
 * Packs what `npm pack` does and unpacks it into `node_modules` of a project, beside links to the packages that it
 * needs, as `npm install` would without a registry. Returns the directory of the package.
 */
export async function installPackage(project: string): Promise<string> {
  const modules = join(project, 'node_modules')
  const folder = join(modules, 'skep')
  mkdirSync(folder, { recursive: true })
  await execOk(process.execPath, [join(repositoryRoot, 'scripts/client-types.mjs')])
  await execOk('npm', ['pack', '--ignore-scripts', '--pack-destination', project, repositoryRoot], { cwd: project })
  await execOk('sh', ['-c', `tar -xzf skep-*.tgz --strip-components=1 -C '${folder}'`], { cwd: project })
  for (const name of native) symlinkSync(join(repositoryRoot, 'node_modules', name), join(modules, name))
  return folder
}

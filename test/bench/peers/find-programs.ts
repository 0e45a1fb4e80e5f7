import { delimiter, join } from 'node:path'
import { findProgram } from '#engine/runtime/programs.js'
import { repositoryRoot } from '../../lab/lab-paths.js'

/** The directories of `.cache` into which `scripts/setup.sh` installs the optional peers. */
const installed = ['nomad/bin', 'kubernetes/bin', 'kubernetes/lib/cni'].map((one) =>
  join(repositoryRoot, '.cache', one),
)

/** The paths of programs. Throws if one is missing, and `remedy` completes "run …" in that error. */
export async function findPrograms(system: string, names: readonly string[], remedy: string): Promise<string[]> {
  const PATH = [...installed, process.env['PATH'], '/usr/lib/cni', '/opt/cni/bin'].join(delimiter)
  const paths = await Promise.all(names.map((name) => findProgram(name, { PATH })))
  const missing = names.filter((_, at) => paths[at] === undefined)
  if (missing.length > 0)
    throw new Error(`${system} needs ${missing.join(', ')}. Put them on the PATH, or run ${remedy}.`)
  return paths.filter((path) => path !== undefined)
}

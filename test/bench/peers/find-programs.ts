import { delimiter, join } from 'node:path'
import { findProgram } from '#engine/runtime/programs.js'
import { repositoryRoot } from '../../lab/lab-paths.js'

/** The directories of `.cache` into which `scripts/setup.sh` installs the optional peers. */
const installed = ['nomad/bin', 'kubernetes/bin', 'kubernetes/lib/cni'].map((one) =>
  join(repositoryRoot, '.cache', one),
)
const searched = [...installed, process.env['PATH'], '/usr/lib/cni', '/opt/cni/bin'].join(delimiter)

export function findPeerProgram(name: string): Promise<string | undefined> {
  return findProgram(name, { PATH: searched })
}

/** The paths of programs. Throws if one is missing, and `remedy` completes "run …" in that error. */
export async function findPrograms(system: string, names: readonly string[], remedy: string): Promise<string[]> {
  const paths = await Promise.all(names.map(findPeerProgram))
  const missing = names.filter((_, at) => paths[at] === undefined)
  if (missing.length > 0)
    throw new Error(`${system} needs ${missing.join(', ')}. Put them on the PATH, or run ${remedy}.`)
  return paths.filter((path) => path !== undefined)
}

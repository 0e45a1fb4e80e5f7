import { conflict } from '#base/errors.js'
import { BoundPaths, type BoundPathsDeps } from './bound-paths.js'
import type { RestorerDeps } from './restorer.js'

type Deps = BoundPathsDeps & Pick<RestorerDeps, 'runningUsers'>

/** A restore stops only tasks. Any other container with these volumes or paths would hold it up while the stack is down. */
export async function refuseStandaloneUsers(
  deps: Deps,
  names: readonly string[],
  isTask: (container: string) => boolean,
): Promise<void> {
  for (const name of names) {
    const users = name.startsWith('/') ? await listPathUsers(deps, name) : deps.runningUsers(name)
    const user = users.find((one) => !isTask(one))
    if (user !== undefined)
      throw conflict(`container ${user} uses ${name}, which the restore would replace. Stop it first`)
  }
}

async function listPathUsers(deps: Deps, path: string): Promise<string[]> {
  const paths = new BoundPaths(deps)
  const place = await paths.examine(path, { paths: [], repository: '' })
  const binds = typeof place === 'string' ? [] : await paths.findBinds(place.realPath)
  return binds.filter(({ isRunning, isAbove }) => isRunning && !isAbove).map(({ container }) => container)
}

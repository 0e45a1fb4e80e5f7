import { messageOf, notFound } from '#base/errors.js'
import { copyOfBackup, sortCopies, type VolumeCopies } from '#model/data/volume-copy.js'
import { openUsualBackups } from './backups.js'
import { describeUnknownVolume } from '../access/checks.js'
import type { Scope } from '../access/scope.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'

export type StackCopiesDeps = Pick<ApiDeps, 'access' | 'backups' | 'copies' | 'remote' | 'swarm'>

/**
 * The copies of a volume for a deployer, whose restore has to warn of newer data too. Other stacks may have a volume of
 * the same name, so these are only the copies of what the stack's services have used, its removed volumes and its own backups.
 */
export async function listStackCopies(deps: StackCopiesDeps, exchange: Exchange, scope: Scope): Promise<VolumeCopies> {
  const volume = exchange.param('name')
  const homeIds = deps.backups.cluster()?.findStackHomes(volume, scope.volumeStack ?? '') ?? []
  const { Copies: onNodes, Unasked: unasked } = await deps.copies.listOnNodes(volume, exchange.signal, scope.user)
  const copies = onNodes.filter(({ Kind, HomeID }) => Kind === 'removed' || homeIds.includes(HomeID))
  if (scope.volumeStack === undefined) {
    const removed = copies.filter(({ Kind }) => Kind === 'removed')
    if (removed.length === 0) throw notFound(describeUnknownVolume(volume))
    return { Copies: removed, Unasked: unasked }
  }
  // The route has no parameters, and the backups' own would choose another repository.
  for (const name of ['repository', 'secret', 'node']) exchange.query.replace(name, [])
  const usual = openUsualBackups(deps, exchange)
  if (usual) {
    const place = { Volume: volume, Repository: usual.repository }
    try {
      for (const backup of await usual.list()) {
        const HomeID = homeIds.find((id) => id === backup.NodeID) ?? homeIds[0] ?? ''
        copies.push({ ...copyOfBackup(backup, { ...place, HomeID }), Secret: usual.secret })
      }
    } catch (thrown) {
      unasked.push({ Place: usual.repository, Reason: messageOf(thrown) })
    }
  }
  return { Copies: sortCopies(copies), Unasked: unasked }
}

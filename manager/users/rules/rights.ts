import { StatusError } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { adminRights, type Rights } from '#model/access/user.js'
import type { ReadTx } from '../../store/store.js'

/** Throws `forbidden` for a removed user, and for an unknown actor in a swarm with users, who could be any of them. */
export function rightsOf(tx: ReadTx, actor: Actor | undefined): Rights {
  if (actor?.kind === 'user') {
    const user = tx.get('user', actor.name)
    if (!user) throw new StatusError('forbidden', `user ${actor.name} was removed`)
    return user
  }
  if (actor?.kind === 'follower') return { role: 'deployer', stacks: [actor.stack] }
  if ((actor === undefined || actor.kind === 'unknown') && tx.count('user') > 0)
    throw new StatusError('forbidden', 'this swarm has users, and the request does not say who has sent it')
  return adminRights
}

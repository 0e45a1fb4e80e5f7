import { listSome } from '#base/list-some.js'
import { grantCommand } from '#model/access/grant.js'
import { matchesStack } from '#model/access/user.js'
import { listStacksWithServices } from './members.js'
import type { ReadTx } from '../../store/store.js'

/**
 * Why a grant `--max-stacks` leaves no room for this stack. Undefined if there is room, or the stack has services. A stack
 * takes its place when it begins to follow a repository, even if it never gets a commit.
 */
export function explainStackLimit(tx: ReadTx, stack: string): string | undefined {
  for (const { id: pattern, grants } of tx.list('stackGrants')) {
    const limit = grants.find(({ kind }) => kind === 'max-stacks')
    if (!limit || !matchesStack(pattern, stack)) continue
    const stacks = listStacksWithServices(tx)
    // More stacks may follow than a later grant allows. Those that are still waiting must not block each other.
    const following = tx.get('stackSource', stack) ? [] : tx.list('stackSource').map(({ id }) => id)
    const present = [...new Set([...stacks, ...following])].filter((name) => matchesStack(pattern, name)).sort()
    if (stacks.has(stack) || present.length < Number(limit.value)) continue
    const raise = grantCommand(pattern, [{ kind: 'max-stacks', value: String(present.length + 1) }])
    return `stack ${stack} cannot be created, because ${pattern} has reached its limit of ${limit.value} (${listSome(present)}). Remove one with "skep stack rm", or have an admin run: ${raise}`
  }
  return undefined
}

import type { Actor } from '#model/access/actor.js'
import { coversStack } from '#model/access/user.js'
import type { ReadTx } from '../../store/store.js'
import { checkMayDeploy, checkNeeds, deployerRights } from './refusal.js'

/** A fork has all data and secrets of its original. So a deployer needs both stacks, or the fork needs the grant. */
export function checkMayFork(tx: ReadTx, actor: Actor, original: string, stack: string): void {
  checkMayDeploy(tx, actor, stack)
  const rights = deployerRights(tx, actor)
  if (rights && !coversStack(rights, original))
    checkNeeds({ tx, stack, name: stack }, 'stack', [{ kind: 'fork', value: original }])
}

import { StatusError } from '#base/errors.js'
import { unknownActor } from '#model/access/actor.js'
import { coversStack } from '#model/access/user.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import type { Control } from '#model/control.js'
import { checkStackName } from '#model/stacks/stack.js'
import type { ControlDeps } from './deps.js'
import { checkOwnPlace, writeBackupPlace } from '../stack-copies/rules/place.js'
import { requestBackups } from '../stack-copies/rules/records.js'
import { checkMayDeploy } from '../specs/access/refusal.js'
import { rightsOf } from '../users/rules/rights.js'

/** The control API's methods that set up backups, and start them. */
export function backupRunControl({
  store,
  clock,
  ids,
}: ControlDeps): Pick<Control, 'setBackupPlace' | 'requestBackups'> {
  return {
    setBackupPlace({ repositoryId, ...place }, actor = unknownActor) {
      const secretId = ids.objectId()
      return store.update((tx) => {
        if (rightsOf(tx, actor).role !== 'admin') throw new StatusError('forbidden', 'only admins can set up backups')
        checkOwnPlace(tx, place)
        tx.actor = actor
        writeBackupPlace(tx, place, { nowMs: clock.nowMs(), secretId, repositoryId })
      })
    },
    requestBackups: (stacks, actor = unknownActor) =>
      store.update((tx) => {
        checkMayDeploy(tx, actor, undefined)
        for (const stack of stacks) {
          checkStackName(stack)
          checkMayDeploy(tx, actor, stack)
        }
        const rights = rightsOf(tx, actor)
        const covers = (stack: string): boolean =>
          rights.role === 'admin' || (stack !== wholeSwarm && coversStack(rights, stack))
        return requestBackups(tx, stacks, covers, clock.nowMs())
      }),
  }
}

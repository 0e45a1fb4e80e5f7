import { asSentence } from '#base/sentence.js'
import { isFailedDrill } from '#model/backups/backup-drill.js'
import { policyOf } from '#model/backups/restore-kind.js'
import { hasRestoreEnded, isSwitching } from '#model/backups/stack-restore.js'
import { isDeadHost } from '#model/hosts/outages.js'
import { failureOfRestore } from '#model/monitoring/failure-of.js'
import { describeRemedy, describeRestoreFailure } from '#model/monitoring/failure-text.js'
import { stackSubject, type Fault } from '#model/monitoring/problem.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { backupPolicyOf } from '../../stack-copies/rules/policy.js'
import { adviseRepair } from '../../stack-copies/rules/way-back-advice.js'
import type { ReadTx } from '../../store/store.js'

/** A restore tries again by itself, so an early error is no problem yet. */
const obstacleMaxMs = 60_000
/** Stopping the tasks and renaming their data takes seconds. A download may rightly take hours. */
const switchMaxMs = 10 * 60_000

export function stuckRestoreFaults(tx: ReadTx, nowMs: number): Fault[] {
  return tx.list('stackRestore').flatMap((restore): Fault[] => {
    const { stack, phase, error, isMixed, changedAtMs, parts } = restore
    const { name, isThrowaway } = policyOf(restore)
    const limitMs = error !== '' ? obstacleMaxMs : isSwitching(phase) ? switchMaxMs : Infinity
    if (isThrowaway || (hasRestoreEnded(phase) ? !isMixed : nowMs - changedAtMs < limitMs)) return []
    const effect = isMixed ? ', and its services are stopped' : ''
    const wait = phase === 'stopping' ? 'Its old tasks have not ended.' : 'Its nodes have not put the data in place.'
    const failure = failureOfRestore(restore)
    const wayOut = `Fix the cause, then ${adviseRepair(tx, restore)}.`
    const remedy = hasRestoreEnded(phase) ? wayOut : failure && describeRemedy(failure)
    return [
      {
        code: 'restore-stuck',
        subject: stackSubject(stack),
        level: 'problem',
        message: `The ${name} of stack ${stack} is stuck${effect}. ${failure ? describeRestoreFailure(failure) : wait}`,
        ...(remedy && { remedy }),
        nodeId: parts.find(({ nodeId }) => isDeadHost(tx.get('node', nodeId)))?.nodeId ?? '',
      },
    ]
  })
}

/** A check's output may have the application's data, so it is in no problem. */
export function backupTestFaults(tx: ReadTx): Fault[] {
  return tx.list('backupDrill').flatMap(({ id: stack, last, postponed }) => {
    const faults: Fault[] = []
    if (!tx.get('stackBackup', stack)) return faults
    const subject = stackSubject(stack)
    const testAgain = `run "skep backup test ${stack}"`
    if (last && isFailedDrill(last.outcome))
      faults.push({
        code: 'backup-test-failed',
        subject,
        level: 'problem',
        message: `The backup of stack ${stack} failed its test at ${describeTime(last.timeMs)}. ${asSentence(last.message)}`,
        remedy: `Fix the cause and make a new backup, then ${testAgain}.`,
      })
    if (postponed && backupPolicyOf(tx, stack).test !== undefined)
      faults.push({
        code: 'backup-untested',
        subject,
        level: 'warning',
        message: `The backup of stack ${stack} could not be ${postponed.outcome === 'read-through' ? 'fully ' : ''}tested. ${asSentence(postponed.message)}`,
        ...(postponed.outcome === 'interrupted' && { remedy: `To finish it, ${testAgain}.` }),
        ...(postponed.outcome === 'nothing-tested' && {
          remedy: 'Let a service run in the test, or turn the tests off with x-backup in the Compose file.',
        }),
      })
    return faults
  })
}

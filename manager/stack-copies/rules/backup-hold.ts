import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { awaitsRecovery, findRecovery } from './recovery.js'
import { holdsSchedules } from '../../activities/rules/schedule-hold.js'
import type { ReadTx } from '../../store/store.js'

/**
 * Whether a restored swarm makes no scheduled backup of the stack, or of `wholeSwarm`. A swarm from a recovery file waits
 * only for the data, because its backups are a series of its own. Any other would mix them with those of the old swarm.
 */
export function holdsBackup(tx: ReadTx, stack: string): boolean {
  if (!holdsSchedules(tx)) return false
  const recovery = findRecovery(tx)
  if (!recovery || (stack === wholeSwarm && recovery.loose?.phase === 'waiting')) return true
  const name = stack === wholeSwarm ? '' : stack
  const { phase = 'back' } = recovery.stacks.find((one) => one.name === name) ?? {}
  return phase === 'failed' ? awaitsRecovery(tx, name) : phase !== 'back'
}

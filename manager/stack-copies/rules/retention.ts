import { conflict } from '#base/errors.js'
import { protectedError } from '#model/access/protection.js'
import {
  defaultRetention,
  formatRetention,
  keepsLess,
  parseRetention,
  type Retention,
} from '#model/backups/retention-setting.js'
import { listProtectedStacks } from '../../stacks/rules/protection.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

export const undeletableRemedy =
  'Allow them to delete, or keep all backups with "skep backup setup REPOSITORY --recovery-file FILE --keep all"'

export function retentionOf(tx: ReadTx): Retention {
  const keep = tx.list('cluster')[0]?.backups?.keep
  return keep === undefined ? defaultRetention : parseRetention(keep)
}

/** The retention after this change. The counts that `text` does not name stay as they are. */
export function planRetention(tx: ReadTx, text: string | undefined): Retention {
  const old = retentionOf(tx)
  const next = text === undefined ? old : parseRetention(text, old)
  const [stack] = listProtectedStacks(tx)
  if (stack !== undefined && keepsLess(next, old)) throw protectedError(stack, 'the retention cannot be shortened')
  return next
}

export function writeRetention(tx: WriteTx, text: string): void {
  const next = planRetention(tx, text)
  const [cluster] = tx.list('cluster')
  if (!cluster?.backups) throw conflict('this swarm has no place for backups. See "skep backup setup --help"')
  tx.update('cluster', { ...cluster, backups: { ...cluster.backups, keep: formatRetention(next) } })
}

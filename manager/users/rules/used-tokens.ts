import { StatusError } from '#base/errors.js'
import type { ReadTx } from '../../store/store.js'

/** Throws `unauthorized`. */
export function checkTokenIsUnused(tx: ReadTx, id: string): void {
  const used = tx.get('usedToken', id)
  if (used)
    throw new StatusError(
      'unauthorized',
      `this token was already used at ${new Date(used.meta.createdAtMs).toISOString()}: get a new one, or run the job again`,
    )
}

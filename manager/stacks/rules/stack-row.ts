import type { StackGrants } from '#model/access/grant.js'
import type { WriteTx } from '../../store/store.js'

type Fields = { [K in 'grants' | 'isProtected' | 'hold' | 'lifetime']?: StackGrants[K] | undefined }

/** Changes the row with a stack's grants, protection, hold and lifetime, which exists only while it has one of them. */
export function updateStackRow(tx: WriteTx, id: string, fields: Fields): void {
  const old = tx.get('stackGrants', id)
  const { grants = [], isProtected, hold, lifetime } = { ...old, ...fields }
  if (grants.length === 0 && !isProtected && !hold && !lifetime) return old && tx.remove('stackGrants', id)
  const row = { id, grants, ...(isProtected && { isProtected }), ...(hold && { hold }), ...(lifetime && { lifetime }) }
  if (old) tx.update('stackGrants', { ...row, meta: old.meta })
  else tx.create('stackGrants', row)
}

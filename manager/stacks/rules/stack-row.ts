import type { StackGrants } from '#model/access/grant.js'
import type { WriteTx } from '../../store/store.js'

type Fields = { [K in Exclude<keyof StackGrants, 'id' | 'meta'>]?: StackGrants[K] | undefined }

/** Updates a stack's grants, protection, hold, lifetime, maintenance, page, seal or defaults. A stack without any of them has no row. */
export function updateStackRow(tx: WriteTx, id: string, fields: Fields): void {
  const old = tx.get('stackGrants', id)
  const { grants = [], isProtected, hold, lifetime, maintenance, page, seal, hasDefaults } = { ...old, ...fields }
  const others = {
    ...(isProtected && { isProtected }),
    ...(hold && { hold }),
    ...(lifetime && { lifetime }),
    ...(maintenance && { maintenance }),
    ...(seal && { seal }),
    ...(page && { page }),
    ...(hasDefaults && { hasDefaults }),
  }
  if (grants.length === 0 && Object.keys(others).length === 0) return old && tx.remove('stackGrants', id)
  if (old) tx.update('stackGrants', { id, grants, ...others, meta: old.meta })
  else tx.create('stackGrants', { id, grants, ...others })
}

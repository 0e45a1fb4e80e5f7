import { protectedError } from '#model/access/protection.js'
import type { KeptObjectJson } from '#model/stacks/stack.js'
import { membersOf } from './rules/members.js'
import { fileObjectKinds, isFromStackFile } from './rules/file-objects.js'
import { findBackupOpenedBy } from '../data/rules/recorded-backups.js'
import type { ReadTx } from '../store/store.js'

/** Returns the objects of the stack that its removal leaves. Throws `forbidden` if it is protected. */
export function checkRemoval(tx: ReadTx, stack: string): KeptObjectJson[] {
  if (tx.get('stackGrants', stack)?.isProtected) throw protectedError(stack, 'it cannot be removed')
  const opensBackup = (secret: string): boolean => findBackupOpenedBy(tx, secret) !== undefined
  return fileObjectKinds.flatMap((kind) =>
    membersOf(tx, stack, kind)
      .filter((object) => !isFromStackFile(tx, kind, object))
      // The removal of such a secret is refused anyway, with a reason that users need to know.
      .filter(({ spec }) => kind !== 'secret' || !opensBackup(spec.name))
      .map(({ id, spec }) => ({ Kind: kind, ID: id, Name: spec.name })),
  )
}

/** Whether nothing is left that the stack's removal would remove. */
export function isRemoved(tx: ReadTx, stack: string): boolean {
  return (
    membersOf(tx, stack, 'service').length === 0 &&
    fileObjectKinds.every((kind) => membersOf(tx, stack, kind).every((object) => !isFromStackFile(tx, kind, object)))
  )
}

import { hasServicesOrNetworks } from './existence.js'
import { sourceOf } from './source.js'
import { updateStackRow } from './stack-row.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** Whether the stack has the defaults of `skep deploy`. It keeps them until it is removed. */
export function hasDefaults(tx: ReadTx, stack: string | undefined): boolean {
  return stack !== undefined && tx.get('stackGrants', stack)?.hasDefaults === true
}

export function turnOnDefaults(tx: WriteTx, stack: string): void {
  if (!hasDefaults(tx, stack)) updateStackRow(tx, stack, { hasDefaults: true })
}

/** A stack that follows a repository keeps them for its next commit, also while it has no services. */
export function endDefaultsIfRemoved(tx: WriteTx, stack: string): void {
  if (hasDefaults(tx, stack) && !sourceOf(tx, stack) && !hasServicesOrNetworks(tx, stack))
    updateStackRow(tx, stack, { hasDefaults: undefined })
}

import { defaultsSince } from '#model/stacks/stack-defaults.js'
import { updateStackRow } from './stack-row.js'
import { useRelease } from '../../store/releases.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** Whether the stack has the defaults of `skep deploy`. It keeps them until it is removed. */
export function hasDefaults(tx: ReadTx, stack: string | undefined): boolean {
  return stack !== undefined && tx.get('stackGrants', stack)?.hasDefaults === true
}

/** Throws `conflict` with the managers to upgrade, if some would lose the defaults. */
export function turnOnDefaults(tx: WriteTx, stack: string): void {
  if (hasDefaults(tx, stack)) return
  useRelease(tx, defaultsSince, '"skep deploy"')
  updateStackRow(tx, stack, { hasDefaults: true })
}

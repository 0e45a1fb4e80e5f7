import { stackBackupsSince } from '#model/backups/stack-backup.js'
import type { StackSeal } from '#model/stacks/stack-seal.js'
import { useRelease } from '../../store/releases.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { hasServicesOrNetworks } from './existence.js'
import { updateStackRow } from './stack-row.js'

export function sealOf(tx: ReadTx, stack: string | undefined): StackSeal | undefined {
  return stack === undefined ? undefined : tx.get('stackGrants', stack)?.seal
}

export function isDrillCopy(tx: ReadTx, stack: string | undefined): boolean {
  return sealOf(tx, stack)?.isDrill === true
}

/** The seal applies to the services and networks that are written after this call. */
export function sealStack(tx: WriteTx, stack: string, seal: StackSeal): void {
  useRelease(tx, stackBackupsSince, 'a sealed copy of a stack')
  updateStackRow(tx, stack, { seal })
}

/** A drill ends the seal of its copy itself, once the volumes are gone too. */
export function endSealIfRemoved(tx: WriteTx, stack: string): void {
  if (sealOf(tx, stack)?.isDrill === false && !hasServicesOrNetworks(tx, stack))
    updateStackRow(tx, stack, { seal: undefined })
}

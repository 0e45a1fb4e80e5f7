import type { StackHold } from '#model/stacks/stack-hold.js'
import type { ReadTx } from '../../store/store.js'

export function holdOf(tx: ReadTx, stack: string): StackHold | undefined {
  return tx.get('stackGrants', stack)?.hold
}

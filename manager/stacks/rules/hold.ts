import type { Actor } from '#model/access/actor.js'
import { describeHold, resumeRemedy, type StackHold } from '#model/stacks/stack-hold.js'
import type { ReadTx } from '../../store/store.js'
import { rightsOf } from '../../users/rules/rights.js'

export function holdOf(tx: ReadTx, stack: string): StackHold | undefined {
  return tx.get('stackGrants', stack)?.hold
}

/** Why the actor may not deploy the stack at present. Undefined if it is not held, and for an admin. */
export function explainHold(tx: ReadTx, stack: string, actor: Actor): string | undefined {
  const hold = holdOf(tx, stack)
  if (!hold || rightsOf(tx, actor).role === 'admin') return undefined
  return `${describeHold(stack, hold).replace(/\.$/, '')}. ${resumeRemedy(stack, hold)}`
}

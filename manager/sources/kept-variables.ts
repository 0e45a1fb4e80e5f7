/* Nobody can read a stored variable back, so a stack keeps them when it stops following, until it follows again or is removed. */
import type { WriteTx } from '../store/store.js'

/** Keeps nothing for a stack that was never deployed. */
export function keepVariables(tx: WriteTx, name: string, variables: Record<string, string>): void {
  const stack = tx.get('stack', name)
  if (!stack || Object.keys(variables).length === 0) return
  tx.update('stack', { ...stack, unfollowed: { variables } })
}

/** Returns the kept variables, and deletes them from the stack's record. */
export function takeKeptVariables(tx: WriteTx, name: string): Record<string, string> {
  const stack = tx.get('stack', name)
  if (!stack?.unfollowed) return {}
  const { unfollowed, ...rest } = stack
  tx.update('stack', rest)
  return unfollowed.variables
}

/* Nobody can read a stored variable back, so a stack keeps them when it stops following, until it follows again or is removed. */
import { hasDefaults } from '../stacks/rules/defaults.js'
import type { WriteTx } from '../store/store.js'

/** Only the defaults rule out older managers, which would lose the variables. */
export function keepVariables(tx: WriteTx, name: string, variables: Record<string, string>): void {
  const stack = tx.get('stack', name)
  if (stack && hasDefaults(tx, name) && Object.keys(variables).length > 0)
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

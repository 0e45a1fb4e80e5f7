import { deepEqual } from '#model/schema/equality.js'
import type { StackOrigin } from '#model/stacks/stack-origin.js'
import type { WriteTx } from '../store/store.js'
import { hasDefaults } from './rules/defaults.js'

/** Notes where a deployment comes from. The defaults rule out managers that would lose the note. */
export function recordOrigin(tx: WriteTx, name: string, origin: StackOrigin | undefined): void {
  const stack = tx.get('stack', name)
  if (origin && stack && hasDefaults(tx, name) && !deepEqual(stack.origin, origin))
    tx.update('stack', { ...stack, origin })
}

import { setMaintenance } from '#manager/stacks/maintenance.js'
import type { Store } from '#manager/store/store.js'

/** Begins or ends the maintenance of a stack with routes, as one of the leader's loops would. */
export async function setTestMaintenance(store: Store, stack: string, isOn: boolean): Promise<void> {
  const change = { stack, ...(isOn && { rules: { allowedSubnets: [], retryAfterSeconds: 300 } }) }
  await store.update((tx) => setMaintenance(tx, change, { actor: { kind: 'loop', name: 'test' }, nowMs: 0 }))
}

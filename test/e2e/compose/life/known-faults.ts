import { strict as assert } from 'node:assert'

/**
 * The expected failures: what an ordinary application meets with skep, and should not. The step that meets one checks
 * for exactly that fault, and then does what an owner would do to go on. A fix removes the name and that detour.
 */
export type KnownFault =
  | 'a missing data directory fails the first deployment'
  | 'a migration that succeeds quickly fails the deployment'
  | 'a rollback after a failed migration exits with 1, though it works'
  | 'a version that crashes stays, and the site is down'
  | 'a changed bound file does not reach the service'
  | 'a drain stops a site for a host that lacks its bound paths'

/**
 * Returns `hasOccurred`, and fails if the fault should have occurred and has not. `isCertain` is false where the fault
 * depends on a race that this run may have won.
 */
export function expectFault(fault: KnownFault, hasOccurred: boolean, { isCertain = true } = {}): boolean {
  assert.ok(hasOccurred || !isCertain, `this is no longer true, so remove it from the known faults: ${fault}`)
  if (hasOccurred) console.log(`      expected failure: ${fault}`)
  return hasOccurred
}

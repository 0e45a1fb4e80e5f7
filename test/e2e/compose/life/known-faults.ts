import { strict as assert } from 'node:assert'

/**
 * The expected failures: what an ordinary application meets with skep, and should not. The step that meets one checks
 * for exactly that fault, and then does what an owner would do to go on. A fix removes the name and that detour.
 */
export type KnownFault =
  | 'a missing data directory fails the first deployment'
  | 'a version that crashes stays, and the site is down'
  | 'a changed bound file does not reach the service'
  | 'a drain stops a site for a host that lacks its bound paths'
  | 'a published port refuses IPv6 clients if its program listens only on IPv4'

/** Fails if the fault has not occurred. */
export function expectFault(fault: KnownFault, hasOccurred: boolean): void {
  assert.ok(hasOccurred, `this is no longer true, so remove it from the known faults: ${fault}`)
  console.log(`      expected failure: ${fault}`)
}

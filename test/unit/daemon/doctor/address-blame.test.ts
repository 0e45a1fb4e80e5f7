import { strict as assert } from 'node:assert'
import { blameMissingAddress } from '#daemon/doctor/address-findings.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'

describe("the remedies in a host's own report", () => {
  const remediesOf = (...codes: ProblemCode[]): unknown[] =>
    blameMissingAddress(codes.map((Code) => ({ Check: '', Level: 'problem', Message: '', Remedy: 'own', Code }))).map(
      ({ Remedy }) => Remedy,
    )

  it('blame a firewall only while the host has its address', () => {
    const bringBack = 'Bring the missing address of this host back first.'
    assert.deepEqual(remediesOf('tunnel-down', 'port-blocked'), ['own', 'own'])
    assert.deepEqual(remediesOf('tunnel-down', 'port-blocked', 'port-taken', 'address-missing'), [
      bringBack,
      bringBack,
      'own',
      'own',
    ])
  })
})

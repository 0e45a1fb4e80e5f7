import { strict as assert } from 'node:assert'
import { findingOf } from './fault.js'
import { plantedFaults } from './report.js'

describe('planted faults', () => {
  for (const fault of plantedFaults)
    it(`are found: ${fault.name}`, async () => {
      assert.notEqual(await findingOf(fault), undefined)
    }).timeout(300_000)
})

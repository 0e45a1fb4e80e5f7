import { strict as assert } from 'node:assert'
import { checkForecast } from '../../sim/cluster/host-losses/run-seed.js'
import { lifeTimeoutMs } from '../../sim/cluster/life.js'

/** A simulation that is too long for the gate. */
describe('the forecast of a simulated swarm, right after a deployment with a migration', () => {
  for (const [seed, failure] of [
    [9, 'power cut'],
    [6, 'partition'],
    [14, 'partition'],
  ] as const)
    it(`seed ${seed}: is true of a ${failure}, and the database has the migration afterwards`, async () => {
      assert.ok((await checkForecast(seed, failure, { migrates: true })) > 0, 'no copy was older than its migration')
    }).timeout(lifeTimeoutMs)
})

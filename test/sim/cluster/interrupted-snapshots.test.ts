import { keepsOneMomentAtEveryStep, operations } from './interrupted-snapshots.js'
import { lifeTimeoutMs } from './life.js'

/** Every second round has three managers. */
const seedCount = Number(process.env['SNAPSHOT_SEEDS'] ?? 1)

describe('a stack whose leader is killed at every step', () => {
  for (let seed = 1; seed <= seedCount; seed++)
    for (const operation of operations)
      it(`seed ${seed}: gets the rows of exactly the stated moment from a ${operation}`, () =>
        keepsOneMomentAtEveryStep(operation, seed, seed % 2 === 0 ? 3 : 1)).timeout(5 * lifeTimeoutMs)
})

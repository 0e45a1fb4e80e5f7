import { checkForecast } from './host-losses/run-seed.js'
import { lifeTimeoutMs } from './life.js'

const firstSeed = Number(process.env['LOSS_FIRST_SEED'] ?? 1)
const seedCount = Number(process.env['LOSS_SEEDS'] ?? 4)

describe('the forecast of a simulated swarm', () => {
  for (let seed = firstSeed; seed < firstSeed + seedCount; seed++)
    it(`seed ${seed}: says of each host what happens when it loses power`, () => checkForecast(seed)).timeout(
      lifeTimeoutMs,
    )
})

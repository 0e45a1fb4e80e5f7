import { checkForecast } from './host-losses/run-seed.js'
import { lifeTimeoutMs } from './life.js'

const firstSeed = Number(process.env['LOSS_FIRST_SEED'] ?? 1)
const seedCount = Number(process.env['LOSS_SEEDS'] ?? 4)

describe('the forecast of a simulated swarm', () => {
  // In seed 11, a task that has waited takes the room of another after their failover.
  for (const seed of new Set([...Array.from({ length: seedCount }, (_, at) => firstSeed + at), 11]))
    it(`seed ${seed}: says of each host what happens when it loses power`, () =>
      checkForecast(seed, 'power cut')).timeout(lifeTimeoutMs)

  // Each fourth seed has one manager, which would go on alone.
  for (const seed of Array.from({ length: seedCount }, (_, at) => firstSeed + at).filter((one) => one % 4 !== 0))
    it(`seed ${seed}: says what happens when a host is cut off, and its clients write on`, () =>
      checkForecast(seed, 'partition')).timeout(lifeTimeoutMs)
})

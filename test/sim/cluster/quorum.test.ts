import { lifeTimeoutMs } from './life.js'
import { keepsQuorum, shapes, waitsForDeadHost } from './quorum-life.js'

/** The shapes take turns. From their second round on, the swarm has three managers. */
const seedCount = Number(process.env['QUORUM_SEEDS'] ?? 1)

describe('a simulated cluster', () => {
  it('waits with its update and a drain for a dead host, and goes on when that is back', () =>
    waitsForDeadHost('services')).timeout(lifeTimeoutMs)

  for (let seed = 1; seed <= seedCount; seed++) {
    const shape = shapes[(seed - 1) % shapes.length] ?? 'replicas'
    it(`seed ${seed}, as ${shape}: is never stopped beyond its budget, and ends whole`, () =>
      keepsQuorum(shape, seed, 8)).timeout(lifeTimeoutMs)
  }
})

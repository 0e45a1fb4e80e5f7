import { survivesLeaderAtEveryStep, versionKinds } from './interrupted-rollouts.js'
import { lifeTimeoutMs } from './life.js'

/** Odd seeds start the new task first, and even ones stop the old one first. Every third round has three managers. */
const seedCount = Number(process.env['VERDICT_SEEDS'] ?? 1)

describe('a deployment whose leader is killed at every step', () => {
  for (let round = 0; round < seedCount; round++)
    for (const [at, kind] of versionKinds.entries()) {
      const seed = round * versionKinds.length + at + 1
      it(`seed ${seed}: gets one true verdict, for a version of the kind ${kind}`, () =>
        survivesLeaderAtEveryStep(kind, seed, round % 3 === 1 ? 3 : 1)).timeout(lifeTimeoutMs)
    }
})

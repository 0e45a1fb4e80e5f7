import {
  failsOver,
  handsLastCopyOver,
  hasOneWriterInChaos,
  losses,
  returnsAfterBlackout,
  returnsWithQuorum,
  runsOn,
  scares,
  stopsInItsOwnTime,
} from './fenced-failover.js'
import { lifeTimeoutMs } from './life.js'

/** By their remainders, these put the database on the leader, on another manager and on a worker. */
const seeds = Array.from({ length: Number(process.env['FENCE_SEEDS'] ?? 3) }, (_, at) => at)

describe('a simulated database with x-failover', function () {
  this.timeout(lifeTimeoutMs)

  for (const [what, trouble] of Object.entries(losses))
    it(`fails over in time, and never runs twice, if ${what}`, async () => {
      for (const seed of seeds) await failsOver(seed, trouble)
    })

  for (const [what, trouble] of Object.entries(scares))
    it(`runs on if ${what}`, async () => {
      for (const seed of seeds) await runsOn(seed, trouble)
    })

  it('loses no write if its host is cut off from the managers, but not from its standby node', async () => {
    for (const seed of seeds.filter((one) => one % 3 !== 2)) await handsLastCopyOver(seed)
  })

  it('gets its whole grace period when its host shuts down without a last copy', async () => {
    for (const seed of seeds) await stopsInItsOwnTime(seed)
  })

  it('starts again when the quorum is back, whatever its restart policy says', async () => {
    for (const seed of seeds) await returnsWithQuorum(seed)
  })

  it('starts again after all hosts have lost power', async () => {
    for (const seed of seeds) await returnsAfterBlackout(seed)
  })

  for (const seed of seeds) it(`seed ${seed}: never runs twice, whatever breaks`, () => hasOneWriterInChaos(seed))
})

import { seededRng } from '#base/rng.js'
import { lifeTimeoutMs } from './life.js'
import { allPairs, namePair, runPair } from './pairs/run-pair.js'

const seed = 1

/** `all-operation-pairs.test.ts` has the others. */
describe('some pairs of the table of operations, with a change of leader', () => {
  const rng = seededRng(seed)
  const rest = [...allPairs]
  for (const pair of Array.from({ length: 6 }).flatMap(() => rest.splice(rng.below(rest.length), 1)))
    it(namePair(pair), () => runPair(pair, seed + allPairs.indexOf(pair))).timeout(lifeTimeoutMs)
})

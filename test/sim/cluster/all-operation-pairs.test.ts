import { lifeTimeoutMs } from './life.js'
import { allPairs, namePair, runPair } from './pairs/run-pair.js'

const firstSeed = Number(process.env['PAIR_SEED'] ?? 1)

describe('each pair of the table of operations, with a change of leader', () => {
  for (const [at, pair] of allPairs.entries())
    it(namePair(pair), () => runPair(pair, firstSeed + at)).timeout(lifeTimeoutMs)
})

import { strict as assert } from 'node:assert'
import type { EchoOutcome } from '#agent/network/probe/echo.js'
import { findLongestDatagram } from '#agent/network/probe/longest-datagram.js'
import { seededRng } from '#base/rng.js'

const lengths = { shortest: 57, full: 8_973 }

/** Returns the result, and the number of tries. */
async function search(passes: (bytes: number) => boolean, former?: number): Promise<[number | undefined, number]> {
  let tries = 0
  const tryLength = async (bytes: number, smaller: number): Promise<EchoOutcome> => {
    tries++
    if (passes(bytes)) return 'passed'
    return passes(smaller) ? 'lost' : 'silent'
  }
  return [await findLongestDatagram({ tryLength }, { ...lengths, former }), tries]
}

describe('the search for the longest datagram that passes', () => {
  it('takes one try on a good path', async () => {
    assert.deepEqual(await search(() => true), [lengths.full, 1])
  })

  it('finds the exact limit, and only confirms one that it knows', async () => {
    for (const limit of [57, 548, 1_472, 8_972]) {
      assert.equal((await search((bytes) => bytes <= limit))[0], limit)
      assert.equal((await search((bytes) => bytes <= limit, 1_400))[0], limit)
      assert.deepEqual(await search((bytes) => bytes <= limit, limit), [limit, 13])
    }
  })

  it('says nothing of a node that answers no length', async () => {
    assert.equal((await search(() => false))[0], undefined)
  })

  it('does not take lost packets for a limit, even if large ones are lost more often', async () => {
    const rng = seededRng(1)
    for (const percentLost of [() => 30, (bytes: number) => bytes / 150])
      for (let round = 0; round < 2_000; round++) {
        const [longest = lengths.full] = await search((bytes) => rng.below(100) >= percentLost(bytes))
        assert.equal(longest, lengths.full)
      }
  })
})

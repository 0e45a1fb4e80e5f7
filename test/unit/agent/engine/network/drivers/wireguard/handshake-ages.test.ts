import { strict as assert } from 'node:assert'
import { HandshakeAges } from '#engine/network/drivers/wireguard/handshake-ages.js'
import { ManualClock } from '../../../../../../support/clocks/manual-clock.js'

describe("the age of WireGuard's handshakes", () => {
  for (const years of [5, -5])
    it(`stays true when the clock is set by ${years} years`, async () => {
      const clock = new ManualClock()
      const ages = new HandshakeAges(clock)
      const stamp = clock.nowMs() / 1_000 - 30
      ages.update(
        new Map([
          ['dead', stamp],
          ['alive', stamp],
          ['new', 0],
        ]),
      )
      await clock.advance(10_000)
      clock.setWall(years * 365 * 86_400_000)
      ages.update(
        new Map([
          ['dead', stamp],
          ['alive', stamp + 35],
          ['new', 0],
        ]),
      )
      assert.deepEqual([ages.ageMs('dead'), ages.ageMs('new')], [40_000, Infinity])
      assert.ok(ages.ageMs('alive') <= 10_000)
    })
})

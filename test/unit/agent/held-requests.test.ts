import { strict as assert } from 'node:assert'
import { heldPerServiceMax, HeldRequests } from '#agent/network/tables/held-requests.js'
import { unavailable } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import type { SleepState } from '#model/networks/network-table.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('held requests', () => {
  const stays = new AbortController().signal
  function setUp(state: SleepState | undefined) {
    const node = { state, hasLeader: true, calls: 0 }
    const clock = new ManualClock()
    const wake = async (): Promise<void> => {
      node.calls++
      if (!node.hasLeader) throw unavailable('no leader')
    }
    return { node, clock, held: new HeldRequests({ stateOf: () => node.state, wake, clock, log: nullLogger }) }
  }

  it('ask for a wake until a leader has done it, and again if the service sleeps once more', async () => {
    const { node, clock, held } = setUp('asleep')
    node.hasLeader = false
    const outcome = held.hold('web', stays)
    await clock.advance(250)
    assert.equal(node.calls, 3)
    for (const [state, calls] of [
      ['awake', 3],
      ['asleep', 4],
      [undefined, 4],
    ] as const) {
      Object.assign(node, { state, hasLeader: true })
      held.review()
      await clock.advance(500)
      assert.equal(node.calls, calls)
    }
    assert.deepEqual([await outcome, clock.pendingTimers], ['passed', 0])
  })

  it('are limited for each service, and a client that leaves frees its place', async () => {
    const { held } = setUp('awake')
    const client = new AbortController()
    const first = held.hold('web', client.signal)
    for (let n = 1; n < heldPerServiceMax; n++) void held.hold('web', new AbortController().signal)
    assert.equal(await held.hold('web', stays), 'crowded')
    client.abort()
    assert.equal(await first, 'left')
    assert.equal(
      await Promise.race([
        held.hold('web', stays),
        Promise.resolve()
          .then()
          .then(() => 'held'),
      ]),
      'held',
    )
  })
})

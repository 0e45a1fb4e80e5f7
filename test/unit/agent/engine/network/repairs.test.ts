import { strict as assert } from 'node:assert'
import { Repairs, type Part } from '#engine/network/repairs.js'
import { nullLogger, type Logger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'

describe('network parts that the kernel refuses', () => {
  let clock: ManualClock
  let lines: string[]
  let repairs: Repairs
  let refused: Set<string>
  let tried: string[]
  const part = (key: string, leads = false): Part => ({
    key,
    balancesFlows: leads,
    trouble: `${key} fails`,
    network: key,
    applyAll: () => {
      tried.push(key)
      if (refused.has(key)) throw new Error('no buffer space')
    },
  })
  const attempt = (one: Part): Promise<void> => repairs.attempt(one, one.applyAll)

  beforeEach(() => {
    clock = new ManualClock()
    lines = []
    refused = new Set()
    tried = []
    const log: Logger = {
      ...nullLogger,
      info: (line) => void lines.push(`info ${line}`),
      error: (line) => void lines.push(`error ${line}`),
    }
    repairs = new Repairs({ clock, rng: seededRng(1), log, exclusively: (act) => act() })
  })
  afterEach(() => {
    repairs[Symbol.dispose]()
    assert.equal(clock.pendingTimers, 0)
  })

  it('are logged once and retried on their own until they work', async () => {
    refused.add('back')
    await attempt(part('back'))
    await attempt(part('front'))
    assert.deepEqual(repairs.incomplete, ['back'])
    assert.deepEqual(repairs.troubles, [{ key: 'back', networkId: undefined, text: 'back fails: no buffer space' }])
    await clock.advance(60_000)
    const tries = tried.filter((one) => one === 'back').length
    assert(tries >= 5 && tries <= 10, `${tries} tries in a minute`)
    assert.deepEqual(lines, ['error back fails; it is tried again'])
    refused.clear()
    await clock.advance(60_000)
    assert.deepEqual([repairs.incomplete, lines.slice(1)], [[], ['info back fails: it works again']])
    assert.equal(tried.filter((one) => one === 'front').length, 1)
  })

  it('delay callers if they balance new flows, but only for a limited time', async () => {
    refused.add('back').add('ports')
    await attempt(part('back'))
    await repairs.waitUntilBalanced()
    await attempt(part('ports', true))
    let led = false
    void repairs.waitUntilBalanced().then(() => (led = true))
    await clock.advance(4_900)
    assert.equal(led, false)
    await clock.advance(200)
    assert.equal(led, true)
    // The part still fails, but later callers do not wait for it.
    await repairs.waitUntilBalanced()
    refused.clear()
    await clock.advance(60_000)
    refused.add('ports')
    await attempt(part('ports', true))
    led = false
    void repairs.waitUntilBalanced().then(() => (led = true))
    await settle()
    assert.equal(led, false)
    refused.clear()
    await attempt(part('ports', true))
    await settle()
    assert.equal(led, true)
  })

  it('are left alone until they drift, and stay a trouble until a check confirms their repair', async () => {
    let drift: string | undefined
    repairs.watch(() => [{ ...part('back'), findDrift: () => drift }])
    await clock.advance(60_000)
    assert.equal(tried.length, 0)
    drift = 'a route is missing'
    await clock.advance(60_000)
    assert.ok(tried.length >= 12)
    assert.equal(repairs.troubles[0]?.text, 'back fails: a route is missing')
    drift = undefined
    await clock.advance(5_000)
    assert.deepEqual(lines, ['error back fails; it is tried again', 'info back fails: it works again'])
  })

  it('are checked although the check of another one throws', async () => {
    repairs.watch(() => [
      { ...part('back'), findDrift: () => assert.fail('no buffer space') },
      { ...part('front'), findDrift: () => (tried.includes('front') ? undefined : 'a route is missing') },
    ])
    await clock.advance(5_000)
    assert.deepEqual([repairs.incomplete, tried], [['back'], ['front']])
  })

  it('are not retried after their removal', async () => {
    refused.add('back')
    await attempt(part('back'))
    repairs.settle('back')
    tried = []
    await clock.advance(60_000)
    assert.deepEqual([repairs.incomplete, tried], [[], []])
  })
})

import { strict as assert } from 'node:assert'
import { delay } from '#base/clock.js'
import { followSites } from '#daemon/sites/follow-sites.js'
import type { SiteCheck } from '#daemon/sites/site-check.js'
import { excuseUnusedPorts } from '#daemon/sites/unused-ports.js'
import { judgeReply } from '#daemon/sites/verdicts.js'
import type { FollowedSite, FollowedSites } from '#model/monitoring/followed-sites.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

describe('following the sites', () => {
  let clock: ManualClock
  let controller: AbortController
  let programs: Map<string, { status: number; takesMs: number; asked: number }>
  let latest: FollowedSites | undefined
  let change: ((stack: string) => void) | undefined
  let following: Promise<unknown>

  const add = (name: string, takesMs = 10) => programs.set(name, { status: 200, takesMs, asked: 0 }).get(name)!
  const siteOf = (name: string): FollowedSite | undefined => latest?.Sites.find(({ Stack }) => Stack === name)
  const listChecks = (): SiteCheck[] =>
    [...programs].map(([Stack, program]) => ({
      site: { Kind: 'route', Address: `http://${Stack}.test`, Service: `${Stack}_web`, ServiceID: Stack, Stack },
      async run() {
        const { status, takesMs } = program
        program.asked++
        await delay(clock, takesMs, controller.signal)
        if (status === 0) throw new Error('it broke')
        return judgeReply({ result: 'answered', status }, false)
      },
    }))

  async function start(): Promise<void> {
    const watchChanges = (onChange: (stack: string) => void): Disposable => {
      change = onChange
      return { [Symbol.dispose]: () => (change = undefined) }
    }
    const lines = followSites({ clock, listChecks, judge: excuseUnusedPorts, watchChanges }, controller.signal)
    following = Array.fromAsync(lines, (line) => (latest = line)).catch(() => undefined)
    await clock.advance(250)
  }

  beforeEach(() => {
    ;[clock, controller, programs, latest] = [new ManualClock(), new AbortController(), new Map(), undefined]
  })
  afterEach(async () => {
    controller.abort()
    await following
    assert.deepEqual([change, clock.pendingTimers], [undefined, 0])
  })

  it('reports a site that fails and one that hangs within five seconds of their last answer', async () => {
    const [shop, blog, wiki] = [add('shop'), add('blog'), add('wiki')]
    await start()
    assert.equal(siteOf('shop')?.State, 'answers')
    shop.status = 500
    blog.takesMs = 10_000
    await clock.advance(4_500)
    assert.match(latest?.Findings[0]?.Message ?? '', /^shop_web does not answer/)
    assert.deepEqual(
      ['shop', 'blog', 'wiki'].map((name) => [siteOf(name)?.State, siteOf(name)?.WaitsSince !== undefined]),
      [
        ['fails', false],
        ['answers', true],
        ['answers', false],
      ],
    )
    await clock.advance(6_000)
    assert.deepEqual([wiki.asked, blog.asked], [4, 2], 'a site that hangs delays no other, and has one request')
  })

  it("checks a stack's sites a second after the last time if its tasks keep changing, and leaves others alone", async () => {
    const [shop, blog] = [add('shop'), add('blog')]
    await start()
    for (let round = 0; round < 20; round++) {
      change?.('shop')
      await clock.advance(100)
    }
    assert.deepEqual([shop.asked, blog.asked], [3, 1])
  })

  it('does not take a site that is always slow for one that hangs', async () => {
    add('shop', 2_500)
    await start()
    assert.deepEqual([siteOf('shop')?.State, siteOf('shop')?.CheckedAt], ['unchecked', undefined])
    await clock.advance(3_000)
    for (let round = 0; round < 30; round++) {
      assert.deepEqual([siteOf('shop')?.State, siteOf('shop')?.WaitsSince], ['answers', undefined])
      await clock.advance(250)
    }
  })

  it('follows sites that come and go, and survives a check that throws', async () => {
    add('shop')
    await start()
    programs.delete('shop')
    add('blog').status = 0
    await clock.advance(3_000)
    assert.deepEqual(
      latest?.Sites.map(({ Stack, State, Detail }) => [Stack, State, Detail]),
      [['blog', 'unchecked', 'it broke']],
    )
  })

  it('begins with the first names, a few at a time, and does not wait for those that hang', async () => {
    const all = Array.from({ length: 20 }, (_, at) => add(`stack${19 - at}`, 10_000)).reverse()
    await start()
    assert.deepEqual(
      all.map(({ asked }) => asked),
      all.map((_, at) => Number(at < 12)),
    )
    await clock.advance(250)
    assert.ok(all.every(({ asked }) => asked === 1))
  })

  it('checks at most 20 services a second in a large swarm', async () => {
    const all = Array.from({ length: 200 }, (_, at) => add(`stack${at}`, 0))
    await start()
    await clock.advance(9_000)
    assert.deepEqual(new Set(all.map(({ asked }) => asked)), new Set([1]))
  })
})

import { strict as assert } from 'node:assert'
import { CacheGc, defaultRules } from '#engine/build/cache/cache-gc.js'
import { keptBytes, pruneParts, type CachePart, type CachePruneOptions } from '#engine/build/cache/cache-prune.js'
import { cacheGcSettings } from '#daemon/builder-config.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('the limits of the build cache', () => {
  const parts = (removed: string[]): CachePart[] =>
    [
      { ID: 'new', Size: 30, usedMs: 900 },
      { ID: 'old', Size: 10, usedMs: 100 },
      { ID: 'image', Size: 500, usedMs: 50, Shared: true },
      { ID: 'running', Size: 20, usedMs: 10, InUse: true },
    ].map(({ usedMs: lastUsedMs, ...entry }) => ({
      entry,
      lastUsedMs,
      remove: () => {
        removed.push(entry.ID)
        return Promise.resolve(true)
      },
    }))

  it('remove what was not used for the longest time', async () => {
    const cases: [Partial<CachePruneOptions>, string[], number][] = [
      [{}, ['old', 'new'], 40],
      [{ all: true }, ['image', 'old', 'new'], 40],
      [{ untilMs: 900 }, ['old'], 10],
      [{ maxUsedBytes: 50 }, ['old'], 10],
      [{ maxUsedBytes: 1, reservedBytes: 50 }, ['old'], 10],
      [{ reservedBytes: 60 }, [], 0],
      // The disk has 95 free bytes.
      [{ minFreeBytes: 100 }, ['old'], 10],
      [{ minFreeBytes: 90 }, [], 0],
      [{ matches: ({ ID: id }) => id === 'new' }, ['new'], 30],
    ]
    for (const [options, expected, freed] of cases) {
      const removed: string[] = []
      const { ids, freedBytes } = await pruneParts(parts(removed), { matches: () => true, ...options }, () =>
        Promise.resolve(95),
      )
      assert.deepEqual([ids, removed, freedBytes], [expected, expected, freed], JSON.stringify(options))
    }
    assert.equal(keptBytes(100, 0, {}), 0)
  })

  it('are kept after builds, by the rules of daemon.json', async () => {
    const clock = new ManualClock()
    const pruned: CachePruneOptions[] = []
    const settings = cacheGcSettings({
      gc: {
        policy: [
          { keepStorage: '1kB', filter: ['unused-for=1h', 'type=exec.cachemount'] },
          { All: true, maxUsedSpace: '2kB' },
        ],
      },
    })
    using gc = new CacheGc({
      settings,
      clock,
      prune: (options) => Promise.resolve(pruned.push(options)),
      diskBytes: () => Promise.resolve(0),
      failed: (thrown) => assert.fail(String(thrown)),
    })
    gc.schedule()
    gc.schedule()
    await clock.advance(59_000)
    assert.equal(pruned.length, 0)
    await clock.advance(1_000)
    assert.deepEqual(
      pruned.map(({ matches, ...rest }) => [rest, matches({ Type: 'exec.cachemount' }), matches({ Type: 'regular' })]),
      [
        [
          { all: false, reservedBytes: 1024, maxUsedBytes: 0, minFreeBytes: 0, untilMs: clock.nowMs() - 3_600_000 },
          true,
          false,
        ],
        [{ all: true, reservedBytes: 0, maxUsedBytes: 2048, minFreeBytes: 0 }, true, true],
      ],
    )
  })

  it('are shares of the disk by default', () => {
    const { limits, enabled } = cacheGcSettings(undefined)
    assert.equal(enabled, true)
    assert.deepEqual(
      defaultRules(limits, 100 * 2 ** 30).map(({ reservedBytes, maxUsedBytes, minFreeBytes }) => [
        reservedBytes,
        maxUsedBytes,
        minFreeBytes,
      ]),
      [
        [undefined, 1_518_000_000, undefined],
        [11e9, 81e9, 21e9],
        [11e9, 81e9, 21e9],
      ],
    )
    const kept = cacheGcSettings({ GC: { defaultKeepStorage: '20GB' } }).limits
    assert.equal(defaultRules(kept, 0)[2]?.reservedBytes, 20 * 2 ** 30)
  })

  it('refuse wrong settings by their names', () => {
    const wrong: [unknown, RegExp][] = [
      [7, /"builder" must be an object/],
      [{ gc: { enabled: 'yes' } }, /"builder\.gc\.enabled" must be true or false/],
      [{ gc: { defaultKeepStorage: 'much' } }, /"builder\.gc\.defaultKeepStorage" must be a size/],
      [{ gc: { policy: {} } }, /"builder\.gc\.policy" must be a list/],
      [{ gc: { policy: [{ filter: ['until=x'] }] } }, /"builder\.gc\.policy\[0\]\.filter" must have one duration/],
      [{ gc: { policy: [{ filter: ['color=red'] }] } }, /unknown key: color/],
      [{ entitlements: { 'security-insecure': true } }, /"builder\.entitlements" cannot differ/],
    ]
    for (const [builder, text] of wrong) assert.throws(() => cacheGcSettings(builder), text)
  })
})

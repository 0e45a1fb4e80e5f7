import { strict as assert } from 'node:assert'
import { LineLimit, OutputLines } from '#engine/plugin/output-lines.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('the output of plugins', () => {
  it('is logged line by line for each stream, with long lines in parts', () => {
    const reported: string[] = []
    const lines = new OutputLines((stream, line) => reported.push(`${stream} ${line}`))
    lines.add('stdout', Buffer.from('a\nb'))
    lines.add('stderr', Buffer.from('e\n\n'))
    lines.add('stdout', Buffer.from('c\n'))
    lines.add('stdout', Buffer.from('x'.repeat(5000)))
    assert.deepEqual(
      reported.map((line) => line.slice(0, 12)),
      ['stdout a', 'stderr e', 'stdout bc', 'stdout xxxxx'],
    )
    lines.end()
    assert.equal(reported.at(-1), `stdout ${'x'.repeat(904)}`)
  })

  it('is logged up to a limit in each period, with the number of omitted lines', async () => {
    const clock = new ManualClock()
    const omittedCounts: number[] = []
    const limit = new LineLimit(clock, (count) => omittedCounts.push(count))
    const allowed = (lines: number): number =>
      Array.from({ length: lines }, () => limit.allows()).filter(Boolean).length
    assert.deepEqual([allowed(1_000), clock.pendingTimers], [1_000, 0])
    assert.equal(allowed(500), 0)
    await clock.advance(10_000)
    assert.deepEqual([omittedCounts, clock.pendingTimers], [[500], 0])
    assert.equal(allowed(1_001), 1_000)
    limit.end()
    assert.deepEqual([omittedCounts, clock.pendingTimers], [[500, 1], 0])
  })
})

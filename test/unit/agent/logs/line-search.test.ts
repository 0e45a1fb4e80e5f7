import { strict as assert } from 'node:assert'
import { LineSearch, SlowPatternError } from '#agent/logs/line-search.js'
import { compileLinePattern } from '#sys/line-pattern.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('the search in logs', () => {
  const matches = async (pattern: string, line: string): Promise<boolean> =>
    new LineSearch(await compileLinePattern(pattern), new ManualClock()).matches(Buffer.from(line))
  /** A search whose pattern takes this long for each line. */
  const searchTaking = (ms: number): LineSearch => {
    const clock = new ManualClock()
    return new LineSearch(() => {
      clock.jump(ms)
      return true
    }, clock)
  }

  it('matches lines without their ends', async () => {
    assert.equal(await matches('(?i)^größe \\d+$', 'GRÖßE 12\r\n'), true)
    assert.equal(await matches('error', 'ERROR\n'), false)
    assert.equal(await matches('\\Qa[0]\\E', 'x a[0]'), true)
  })

  it('answers for a pattern on which backtracking never ends', async () => {
    assert.equal(await matches('(a+)+$', `${'a'.repeat(10_000)}!\n`), false)
  })

  it('refuses patterns that are wrong, long or large', async () => {
    await assert.rejects(compileLinePattern('(a'), /invalid pattern: .*missing closing \)/)
    await assert.rejects(compileLinePattern('(a)\\1'), /without backreferences/)
    await assert.rejects(compileLinePattern('a'.repeat(501)), /at most 500/)
    await assert.rejects(compileLinePattern('.{900}.{900}'), /too large/)
  })

  it('interrupts a slow pattern within a long line', async () => {
    const digits = Array.from({ length: 60_000 }, (_, number) => number.toString(2)).join('')
    await assert.rejects(matches('1[01]{900}[^01]', digits), SlowPatternError)
    assert.equal(await matches('end$', `${digits}end`), true)
  })

  it('gives up on a pattern that is slow on many lines, but not on a long log', async () => {
    const searchAll = async (search: LineSearch): Promise<void> => {
      const line = Buffer.alloc(1000)
      for (let count = 0; count < 5_000; count++) await search.matches(line)
    }
    await assert.rejects(searchAll(searchTaking(5)), SlowPatternError)
    await searchAll(searchTaking(1))
  })

  it('lets other work run between lines', async () => {
    const search = searchTaking(10)
    let hasRun = false
    setImmediate(() => (hasRun = true))
    await search.matches(Buffer.from('a'))
    await search.matches(Buffer.from('b'))
    assert(hasRun)
  })
})

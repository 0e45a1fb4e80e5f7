import { strict as assert } from 'node:assert'
import { timeQuery } from '#cli/options/formats.js'
import { naturalOrder } from '#cli/table.js'
import { splitReference } from '#model/images/image-reference.js'
import { DetachScanner, parseDetachKeys } from '#base/detach-keys.js'
import { goDuration } from '#base/human-duration.js'
import { goTimeOf } from '#cli/units.js'

describe('detach keys', () => {
  it('are letters or control keys', () => {
    assert.deepEqual([...parseDetachKeys('ctrl-p,ctrl-q')], [16, 17])
    assert.deepEqual([...parseDetachKeys('a,ctrl-@,ctrl-[,ctrl-_')], [97, 0, 27, 31])
    for (const bad of ['', 'ctrl-1', 'ab', 'ctrl-p,']) assert.throws(() => parseDetachKeys(bad), bad)
  })

  const typed = (...chunks: string[]): string => {
    const filter = new DetachScanner(parseDetachKeys('ctrl-p,ctrl-q'))
    return chunks
      .map((chunk) => {
        const { pass, detached } = filter.scan(Buffer.from(chunk))
        return Buffer.from(pass).toString() + (detached ? '<detached>' : '')
      })
      .join('|')
  }

  it('are found across chunks, and passed on if the sequence is incomplete', () => {
    assert.equal(typed('ab\x10\x11cd'), 'ab<detached>')
    assert.equal(typed('a\x10', '\x11'), 'a|<detached>')
    assert.equal(typed('\x10', 'x'), '|\x10x')
    assert.equal(typed('\x10\x10\x11'), '\x10<detached>')
    assert.equal(typed('\x11\x10'), '\x11')
  })
})

describe('the command line', () => {
  it('parses relative times, dates and Unix seconds', () => {
    const now = Date.parse('2026-01-02T03:04:05.500Z')
    assert.equal(timeQuery('10s', now), `${Math.floor(now / 1000) - 10}.500000000`)
    assert.equal(timeQuery('7d', now), timeQuery('168h', now))
    assert.equal(timeQuery('1700000000.25', now), '1700000000.250000000')
    assert.equal(timeQuery('2026-01-02T03:04:05.123456789Z', now), `${Math.floor(now / 1000)}.123456789`)
    assert.equal(timeQuery('2026-01-02T03:04:05+01:00', now), `${Math.floor(now / 1000) - 3600}.000000000`)
    for (const bad of ['yesterday', '2026-13-01', '']) assert.throws(() => timeQuery(bad, now), bad)
  })

  it('sorts numbers in names by value', () => {
    assert.deepEqual(['web10', 'web9', 'db', 'web', 'web9a'].sort(naturalOrder), [
      'db',
      'web',
      'web9',
      'web9a',
      'web10',
    ])
  })

  it('splits image references', () => {
    assert.deepEqual(splitReference('localhost:5000/a/b'), { name: 'localhost:5000/a/b', tag: '', digest: '' })
    assert.deepEqual(splitReference('localhost:5000/a:1@sha256:ff'), {
      name: 'localhost:5000/a',
      tag: '1',
      digest: 'sha256:ff',
    })
  })

  it('prints durations and times as Go does', () => {
    assert.deepEqual([0, 1500, 2e6, 90e9, 3600e9, 3661.5e9].map(goDuration), [
      '0s',
      '1.5µs',
      '2ms',
      '1m30s',
      '1h0m0s',
      '1h1m1.5s',
    ])
    assert.equal(goTimeOf('2026-01-02T03:04:05.120000000Z'), '2026-01-02 03:04:05.12 +0000 UTC')
    assert.equal(goTimeOf('2026-01-02T03:04:05+01:00'), '2026-01-02 02:04:05 +0000 UTC')
  })
})

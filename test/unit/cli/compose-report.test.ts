import { strict as assert } from 'node:assert'
import { stripVTControlCharacters } from 'node:util'
import { Report } from '#cli/compose/report.js'
import type { Context } from '#cli/context.js'
import { JumpingClock } from './support/run-line.js'

describe("Compose's progress on a terminal", () => {
  it('wraps an error, and overwrites all of its rows', () => {
    let drawn = ''
    const stderr = { isTTY: true, columns: 40, write: (text: string) => (drawn = text) }
    const context = {
      stderr,
      environment: {},
      nounFlags: { file: [], profile: [], 'env-file': [] },
      clock: new JumpingClock(),
    } as unknown as Context
    const report = new Report(context, 'pull')
    const details = 'cannot resolve the reference registry.example.com/web: access denied'
    report.show('Image web', 'Error', { failed: true, details })
    const rows = stripVTControlCharacters(drawn).replaceAll('\r', '').trimEnd().split('\n')
    assert.ok(rows.every((row) => row.length < 40))
    assert.ok(rows.join('').replace('0.0s', '').replaceAll(' ', '').endsWith(details.replaceAll(' ', '')))
    report.show('Image db', 'Pulling')
    assert.ok(drawn.startsWith(`\x1b[${rows.length}A`))
  })
})

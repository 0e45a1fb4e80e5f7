import { strict as assert } from 'node:assert'
import { matchesPage, readSteps } from '../support/manual/console-page.js'

describe('a page with commands and their output', () => {
  it('is read as files and commands in their order', () => {
    const page =
      '```console\nhost2# ls \\\n  -l\na\nhost1# true\n```\n```sh\nfalse\n```\n  ```yaml title="a.yml"\n  a: 1\n  ```\n'
    assert.deepEqual(readSteps(page), [
      { host: 2, command: 'ls \\\n  -l', output: 'a\n' },
      { host: 1, command: 'true', output: '' },
      { path: 'a.yml', content: 'a: 1\n' },
    ])
  })

  it('matches output with other sizes, ids, dates and durations, and with what it leaves out', () => {
    assert.ok(
      matchesPage(
        '39.1MB as 5d1c09aa at 2026-03-01T14:00:02.118Z in 1m3s',
        '1GB as 00ff00ff at 2027-01-01T00:00:00Z in 0.2 s',
      ),
    )
    assert.ok(matchesPage('a\nb\non host2 since 2026-03-01\n', '…\non host… since 2026-…\n…\n'))
  })

  it('does not match other counts, states or hosts, nor more or fewer lines', () => {
    const shown = 'db 1/1 Running host2\n'
    const others = ['db 0/1 Running host2', 'db 1/1 Failed host2', 'db 1/1 Running host3', `${shown}WARNING`, '']
    assert.deepEqual(
      others.filter((printed) => matchesPage(printed, shown)),
      [],
    )
    assert.ok(!matchesPage('a\nb', '…\na'))
  })
})

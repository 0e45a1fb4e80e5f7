import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Pool } from '#test/runner/pool.js'
import type { Result } from '#test/runner/result.js'
import { listJobs } from '#test/runner/suites.js'
import { eventually } from '#test/support/eventually.js'

describe("the test runner's pool", function () {
  this.timeout(120_000)
  let folder: string
  before(() => (folder = mkdtempSync(join(tmpdir(), 'skep-pool-'))))
  after(() => rmSync(folder, { recursive: true, force: true }))

  it('fails a file that hangs when the time is up, and not one that only lacks time', async () => {
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
    for (const name of ['hangs', 'slow'])
      writeFileSync(join(folder, `${name}.test.ts`), "it('waits', () => new Promise(() => undefined))")
    const stop = new AbortController()
    const results: Result[] = []
    const pool = new Pool({
      size: 2,
      logFolder: folder,
      jobMaxMs: 600_000,
      graceMs: 100,
      stop: stop.signal,
      hasTimeFor: () => true,
      isOverdue: ({ name }) => name.endsWith('hangs.test.ts'),
      findNode: () => process.execPath,
      onResult: (result) => results.push(result),
    })
    const ended = pool.run(listJobs(folder))
    const waiting = (): number => [...pool.running.values()].filter(({ current }) => current === 'waits').length
    await eventually('both tests run', () => waiting() === 2, { timeoutMs: 60_000 }).finally(() => stop.abort())
    await ended

    const [hangs, slow] = results.toSorted((a, b) => a.name.localeCompare(b.name))
    assert.match(hangs?.failures.join() ?? '', /^not over after \d+ s, in: waits$/)
    assert.deepEqual([slow?.failures, slow?.isLeftOut], [[], true])
  })
})

import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Pool, type PoolOptions } from '#test/runner/pool.js'
import type { Result } from '#test/runner/result.js'
import { listJobs, type Job } from '#test/runner/suites.js'
import { eventually } from '#test/support/eventually.js'

describe("the test runner's pool", function () {
  this.timeout(120_000)
  let folder: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-pool-'))
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const createPool = (options: Partial<PoolOptions>): Pool =>
    new Pool({
      size: 3,
      logFolder: folder,
      jobMaxMs: 600_000,
      graceMs: 60_000,
      stop: new AbortController().signal,
      hasTimeFor: () => true,
      isOverdue: () => false,
      findNode: () => process.execPath,
      onResult: () => undefined,
      ...options,
    })

  it('runs a suite with emulated machines beside other files, but not beside another such suite', async () => {
    const [amd64, arm64, other] = ['amd64', 'arm64', 'other'].map((name) => {
      const path = join(folder, `${name}.test.ts`)
      writeFileSync(path, "it('passes', () => undefined)")
      const suite = { name, paths: [], timeoutMs: 60_000, usualSeconds: 1, isOneJob: name !== 'other' }
      return { name, suite, files: [path] }
    })
    assert(amd64 && arm64 && other)
    const runningAtStart = new Map<Job, Job[]>()
    const pool: Pool = createPool({
      hasTimeFor: (job) => {
        runningAtStart.set(job, [...pool.running.keys()])
        return true
      },
    })
    await pool.run([amd64, arm64, other])
    assert.deepEqual(runningAtStart.get(other), [amd64])
    assert.equal(runningAtStart.get(arm64)?.includes(amd64), false)
  })

  it('fails a file that hangs when the time is up, and not one that only lacks time', async () => {
    for (const name of ['hangs', 'slow'])
      writeFileSync(join(folder, `${name}.test.ts`), "it('waits', () => new Promise(() => undefined))")
    const stop = new AbortController()
    const results: Result[] = []
    const pool = createPool({
      graceMs: 100,
      stop: stop.signal,
      isOverdue: ({ name }) => name.endsWith('hangs.test.ts'),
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

import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Pool } from '#test/runner/pool.js'

describe("the test runner's pool", function () {
  this.timeout(120_000)
  let folder: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-pool-'))
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const createPool = (): Pool =>
    new Pool({
      size: 3,
      logFolder: folder,
      jobMaxMs: 600_000,
      graceMs: 60_000,
      stop: new AbortController().signal,
      findNode: () => process.execPath,
      onResult: () => undefined,
    })

  it('runs a suite with emulated machines beside other files, but not beside another such suite', async () => {
    const [amd64, arm64, other] = ['amd64', 'arm64', 'other'].map((name) => {
      const path = join(folder, `${name}.test.ts`)
      writeFileSync(path, "it('passes', () => undefined)")
      const suite = { name, paths: [], timeoutMs: 60_000, usualSeconds: 1, emulates: name !== 'other' }
      return { name, suite, files: [path] }
    })
    assert(amd64 && arm64 && other)
    const pool = createPool()
    const together = new Set<string>()
    const set = pool.running.set.bind(pool.running)
    pool.running.set = (job, worker) => {
      for (const { name } of pool.running.keys()) together.add([name, job.name].sort().join(' and '))
      return set(job, worker)
    }
    await pool.run([amd64, arm64, other])
    assert.ok(together.has('amd64 and other'))
    assert.ok(!together.has('amd64 and arm64'))
  })
})

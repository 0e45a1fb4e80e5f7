import { strict as assert } from 'node:assert'
import { listJobs } from '#test/runner/suites.js'
import { expectedSeconds, longestFirst } from '#test/runner/times.js'
import { orderByTurn } from '#test/runner/turns.js'

describe('the order of the long tests', () => {
  const jobs = listJobs('e2e')
  const order = (commit: string, paths: string[]): string[] =>
    orderByTurn(jobs, { commit, paths }, 0).map(({ name }) => name)

  for (const [path, test] of [
    ['test/e2e/engine/plugins.test.ts', 'engine/plugins'],
    ['manager/orchestrator/update/canary.ts', 'services/canary'],
    ['manager/data/mistakes.ts', 'volumes/mistakes'],
    ['docs/tutorial.md', 'manual/tutorial'],
  ] as const)
    it(`begins with ${test} after a change of ${path}`, () => {
      assert.equal(order('a', [path])[0], `test/e2e/${test}.test.ts`)
    })

  it('gives every file a turn over some commits, if only half of them fit', () => {
    const halves = Array.from({ length: 30 }, (_, commit) => order(String(commit), []).slice(0, jobs.length / 2))
    assert.equal(new Set(halves.flat()).size, jobs.length)
  })

  it('ends with short files if all only just fit', () => {
    const seconds = jobs.reduce((sum, job) => sum + expectedSeconds(job), 1)
    for (const commit of 'abcde') {
      const ordered = orderByTurn(jobs, { commit, paths: [] }, seconds).map(expectedSeconds)
      assert.deepEqual(ordered.slice(0, 10), longestFirst(jobs).map(expectedSeconds).slice(0, 10))
      assert.equal(ordered.length, jobs.length)
    }
  })

  it('is longest first if all fit', () => {
    const ordered = orderByTurn(jobs, { commit: 'a', paths: ['README.md'] }, Infinity)
    assert.deepEqual(ordered.map(expectedSeconds), longestFirst(jobs).map(expectedSeconds))
  })
})

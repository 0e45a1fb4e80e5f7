import { strict as assert } from 'node:assert'
import { whileSourcesAnswer } from '#engine/containers/life/silent-sources.js'
import { ManualClock } from '../../../../support/clocks/manual-clock.js'

describe('creating a container while a disk does not answer', () => {
  const never = new Promise<never>(() => undefined)

  it('fails with the path that does not answer', async () => {
    const clock = new ManualClock()
    const asked: string[] = []
    const files = {
      find: (path: string) => {
        asked.push(path)
        return asked.length > 3 ? Promise.reject(new Error(`${path} does not answer`)) : Promise.resolve(undefined)
      },
    }
    const made = whileSourcesAnswer(clock, files, ['/a', '/b'], never)
    made.catch(() => undefined)
    await clock.advance(10_000)
    // Both paths answer, so the host may only be busy.
    assert.deepEqual(asked, ['/a', '/b'])
    await clock.advance(10_000)
    await assert.rejects(made, /^Error: \/b does not answer$/)
    const quick = whileSourcesAnswer(clock, files, ['/a'], Promise.resolve('made'))
    assert.equal(await quick, 'made')
    assert.equal(clock.pendingTimers, 0)
  })
})

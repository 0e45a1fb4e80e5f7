import { strict as assert } from 'node:assert'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { nullLogger } from '#base/log.js'
import { Background } from '#engine/containers/background.js'

describe("the engine's background work", () => {
  it('lets all callers go on when little is left, also after a failure', async () => {
    const background = new Background(nullLogger)
    const ends: ((failure: Error) => void)[] = []
    for (let n = 0; n < 18; n++) background.run(`c${n}`, 'it fails', () => new Promise((_, fail) => ends.push(fail)))
    let resumed = 0
    for (let n = 0; n < 3; n++) void background.waitForCapacity().then(() => resumed++)
    const afterAnEnd = async (): Promise<number> => {
      ends.shift()?.(new Error('the disk refuses'))
      await nextTurn()
      return resumed
    }
    assert.deepEqual([await afterAnEnd(), await afterAnEnd()], [0, 3])
  })
})

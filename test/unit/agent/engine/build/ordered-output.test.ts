import type { BuildMessage } from '#model/engine-api/build.js'
import { strict as assert } from 'node:assert'
import { OrderedOutput } from '#engine/build/output/ordered-output.js'

describe('the output of stages', () => {
  it('is printed one stage after another, even if their steps run in another order', async () => {
    const printed: string[] = []
    const output = new OrderedOutput((message: BuildMessage) => {
      printed.push(message.stream ?? '')
      return Promise.resolve()
    }, 3)
    const [first, second, third] = [0, 1, 2].map((n) => output.channel(n))
    await third?.({ stream: '3a' })
    await second?.({ stream: '2a' })
    await first?.({ stream: '1a' })
    output.finish(2)
    await second?.({ stream: '2b' })
    await first?.({ stream: '1b' })
    output.finish(0)
    output.finish(1)
    await output.waitUntilFlushed()
    assert.deepEqual(printed, ['1a', '1b', '2a', '2b', '3a'])
  })

  it('delays a stage with too much output before its turn, and fails if the client disconnects', async () => {
    const output = new OrderedOutput(
      ({ stream }) => (stream === 'gone' ? Promise.reject(new Error('gone')) : Promise.resolve()),
      2,
    )
    const [first, second] = [output.channel(0), output.channel(1)]
    let waited = true
    const large = second({ stream: 'x'.repeat(2 * 1024 * 1024) }).then(() => (waited = false))
    await first({ stream: 'a' })
    assert.ok(waited)
    output.finish(0)
    await large
    await assert.rejects(second({ stream: 'gone' }), /gone/)
    await assert.rejects(second({ stream: 'b' }), /gone/)
  })
})

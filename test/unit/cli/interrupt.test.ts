import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import type { Context } from '#cli/context.js'
import { followChanges } from '#cli/progress/converge.js'
import { systemClock } from '#sys/system-clock.js'
import { bufferedText } from '../../support/buffered-text.js'

describe('Ctrl-C while a service converges', () => {
  let stdout: PassThrough
  let handler: ((signal: NodeJS.Signals) => void) | undefined
  let context: Context

  beforeEach(() => {
    stdout = new PassThrough()
    const silent = (): Promise<never> => new Promise(() => undefined)
    context = {
      stdout,
      clock: systemClock,
      api: { services: { inspect: silent, list: silent } },
      takeSignals: (given: (signal: NodeJS.Signals) => void) => {
        handler = given
        return { [Symbol.dispose]: () => (handler = undefined) }
      },
    } as unknown as Context
  })

  it('ends the command but not the operation, even if the daemon does not answer', async () => {
    const followed = followChanges(context, [{ ref: 'web' }], {})
    handler?.('SIGWINCH')
    handler?.('SIGINT')
    await assert.rejects(followed, { code: 130 })
    assert.equal(handler, undefined, 'the signal handler is removed')
    assert.match(
      bufferedText(stdout),
      /Operation continuing in background\.\nUse `skep service ps web` to check progress\./,
    )
  })

  it('ends the wait for all services of a stack', async () => {
    const followed = followChanges(context, [{ ref: 'web' }, { ref: 'db' }], {})
    handler?.('SIGTERM')
    await assert.rejects(followed, { code: 143 })
    assert.deepEqual(bufferedText(stdout).match(/service ps \w+/g), ['service ps web'])
  })
})

import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import type { Context } from '#cli/context.js'
import { followConvergence } from '#cli/progress/converge.js'
import { systemClock } from '#sys/system-clock.js'
import { bufferedText } from '../../support/buffered-text.js'

describe('Ctrl-C while a service converges', () => {
  it('ends the command but not the operation, even if the daemon does not answer', async () => {
    const stdout = new PassThrough()
    const silent = (): Promise<never> => new Promise(() => undefined)
    let handler: ((signal: NodeJS.Signals) => void) | undefined
    const context = {
      stdout,
      clock: systemClock,
      api: { services: { inspect: silent } },
      takeSignals: (given: (signal: NodeJS.Signals) => void) => {
        handler = given
        return { [Symbol.dispose]: () => (handler = undefined) }
      },
    } as unknown as Context
    const followed = followConvergence(context, 'web', false)
    handler?.('SIGWINCH')
    handler?.('SIGINT')
    await followed
    assert.equal(handler, undefined, 'the signal handler is removed')
    assert.match(
      bufferedText(stdout),
      /Operation continuing in background\.\nUse `skep service ps web` to check progress\./,
    )
  })
})

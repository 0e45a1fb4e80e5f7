import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'

const turnsAtOnce = 4
const turnMs = 10_000

/**
 * One push can concern all stacks, so they take turns. A turn ends after `turnMs` while its work goes on, so that a long
 * build or a server that hangs holds up no other stack.
 */
export class Turns {
  private readonly turns = new Semaphore(turnsAtOnce)

  constructor(private readonly clock: Clock) {}

  async run(begin: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const started = await this.turns.run(async () => {
      const work = begin()
      await withTimeout(this.clock, turnMs, work, () => unavailable('the turn is over')).catch(() => undefined)
      return { work }
    }, signal)
    await started.work
  }
}

import { strict as assert } from 'node:assert'
import { TurnBudget } from '#base/turn-budget.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

/** Runs jobs of these durations, two steps each. Returns the jobs that ran in each turn of the event loop. */
async function turnsOf(durationsMs: Record<string, number>): Promise<string[]> {
  const clock = new ManualClock()
  const budget = new TurnBudget(clock, 24)
  const turns: string[] = []
  let isDone = false
  const count = (): void => {
    turns.push('')
    if (!isDone) setImmediate(count)
  }
  setImmediate(count)
  await Promise.all(
    Object.entries(durationsMs).map(async ([name, ms]) => {
      for (let step = 0; step < 2; step++) {
        await budget.nextTurn()
        turns[turns.length - 1] += name
        clock.jump(ms)
      }
    }),
  )
  isDone = true
  return [...turns]
}

describe('the time of a turn of the event loop', () => {
  it('is enough for many short jobs', async () => {
    assert.deepEqual(await turnsOf({ a: 1, b: 1, c: 1 }), ['abc', 'abc'])
  })

  it('is shared by long jobs in their order', async () => {
    assert.deepEqual(await turnsOf({ a: 30, b: 15, c: 15 }), ['a', 'bc', 'a', 'bc'])
  })
})

import { strict as assert } from 'node:assert'
import { Leader } from '#manager/leadership/leader.js'

function recorder() {
  const events: string[] = []
  let term = 0
  const make = () => {
    term++
    return ['a', 'b'].map((name) => ({
      id: `${name}${term}`,
      start: () => void events.push(`start ${name}${term}`),
      [Symbol.asyncDispose]: async function (this: { id: string }) {
        await new Promise((resolve) => setImmediate(resolve))
        events.push(`stop ${this.id}`)
      },
    }))
  }
  return { events, make }
}

describe('the leader', () => {
  it('starts its loops in order and stops them in reverse, once per term', async () => {
    const { events, make } = recorder()
    const leader = new Leader(make)
    await leader.lead()
    await leader.lead()
    await leader.resign()
    await leader.resign()
    assert.deepEqual(events, ['start a1', 'start b1', 'stop b1', 'stop a1'])
  })

  it('gives others a turn between the starts of its loops', async () => {
    let turn = 0
    let isOver = false
    const count = (): void => {
      turn++
      if (!isOver) setImmediate(count)
    }
    const startedIn: number[] = []
    const loop = { start: () => void startedIn.push(turn), [Symbol.asyncDispose]: () => Promise.resolve() }
    const leader = new Leader(() => [loop, loop, loop])
    count()
    await leader.lead()
    isOver = true
    assert.equal(new Set(startedIn).size, 3)
  })

  it('stops all loops even if one of them fails to stop', async () => {
    const stopped: string[] = []
    const leader = new Leader(() =>
      ['a', 'b', 'c'].map((name) => ({
        start: () => undefined,
        [Symbol.asyncDispose]: async () => {
          stopped.push(name)
          if (name === 'b') throw new Error('no end')
        },
      })),
    )
    await leader.lead()
    await assert.rejects(leader.resign(), /no end/)
    assert.deepEqual(stopped, ['c', 'b', 'a'])
  })

  it('starts the loops of a new term only after those of the old one have stopped', async () => {
    const { events, make } = recorder()
    const leader = new Leader(make)
    await leader.lead()
    void leader.resign()
    await new Promise((resolve) => setImmediate(resolve))
    await leader.lead()
    assert.deepEqual(events, ['start a1', 'start b1', 'stop b1', 'stop a1', 'start a2', 'start b2'])
    await leader[Symbol.asyncDispose]()
    await leader.lead()
    assert.equal(events.length, 8)
  })
})

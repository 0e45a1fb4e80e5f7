import { strict as assert } from 'node:assert'
import { StoreLoop } from '#manager/store/store-loop.js'
import type { Timer } from '#base/clock.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { ManualClock, settle } from '#test/support/manual-clock.js'
import { eventually } from '#test/support/eventually.js'
import { createTestStore } from '#test/support/memory-cluster.js'
import { node, task } from '#test/support/objects.js'

describe('a loop over the store', () => {
  it('reads a large store with pauses, then observes what changed meanwhile, and only then runs', async () => {
    const { store, ids } = createTestStore()
    const seen: string[] = []
    // Each step takes three milliseconds.
    const clock = Object.assign(new ManualClock(), { monotonicMs: () => seen.length * 3 })
    await using loop = new StoreLoop(
      { store, clock, rng: seededRng(1), ids, log: nullLogger },
      {
        name: 'test',
        reset: () => undefined,
        *read() {
          for (let step = 0; step < 40; step++) yield void seen.push('read')
        },
        observe: ({ object }) => void seen.push(object.id),
        run: async () => void seen.push('run'),
      },
    )
    loop.start()
    await store.update((tx) => tx.create('node', node('n1')))
    assert(seen.length < 40, 'others have their turn')
    await eventually('it runs', () => seen.includes('run'))
    assert.deepEqual(seen, [...Array<string>(40).fill('read'), 'n1', 'run'])
  })

  it('neither observes tasks nor runs for them if it ignores tasks', async () => {
    const { store, clock, ids } = createTestStore()
    const seen: string[] = []
    await using loop = new StoreLoop(
      { store, clock, rng: seededRng(1), ids, log: nullLogger },
      {
        name: 'test',
        ignoresTasks: true,
        reset: () => undefined,
        observe: ({ object }) => void seen.push(object.id),
        run: async () => void seen.push('run'),
      },
    )
    loop.start()
    await settle()
    await store.update((tx) => tx.create('task', task('t1')))
    await settle()
    await store.update((tx) => tx.create('node', node('n1')))
    await settle()
    assert.deepEqual(seen, ['run', 'n1', 'run'])
  })

  it('cancels a timer that its last run set after it was stopped', async () => {
    const clock = new ManualClock()
    const { store, ids } = createTestStore()
    let timer: Timer | undefined
    let resume: () => void = () => undefined
    const loop = new StoreLoop(
      { store, clock, rng: seededRng(1), ids, log: nullLogger },
      {
        name: 'test',
        reset: () => undefined,
        observe: () => undefined,
        run: async () => {
          await new Promise<void>((resolve) => (resume = resolve))
          timer = clock.setTimer(60_000, () => undefined)
        },
        stop: () => timer?.cancel(),
      },
    )
    loop.start()
    await settle()
    const stopped = loop[Symbol.asyncDispose]()
    resume()
    await stopped
    assert.ok(timer)
    assert.equal(clock.pendingTimers, 0)
  })
})

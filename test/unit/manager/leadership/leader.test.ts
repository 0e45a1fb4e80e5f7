import { strict as assert } from 'node:assert'
import { messageOf } from '#base/errors.js'
import { nullLogger, type Logger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { loopMetrics } from '#daemon/metrics/loop-metrics.js'
import { Leader, type LeaderLoop } from '#manager/leadership/leader.js'
import { StoreLoop, type LoopDeps } from '#manager/store/store-loop.js'
import { eventually } from '#test/support/eventually.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { node } from '#test/support/cluster/objects.js'

const never = new Promise<void>(() => undefined)

function leaderOf(makeLoops: () => LeaderLoop[]) {
  const clock = new ManualClock()
  const errors: string[] = []
  const log: Logger = { ...nullLogger, error: (text, fields) => errors.push(`${text}: ${messageOf(fields?.err)}`) }
  return { leader: new Leader({ clock, log }, makeLoops), clock, errors }
}

/** The loops `a` and `b` of each term. `faults` are what they do besides, by event. */
function recorder(faults: Record<string, () => Promise<void>> = {}) {
  const events: string[] = []
  let term = 0
  const make = () => {
    term++
    return ['a', 'b'].map((name) => {
      const id = `${name}${term}`
      return {
        name,
        start: () => {
          events.push(`start ${id}`)
          return faults[`start ${id}`]?.()
        },
        [Symbol.asyncDispose]: async () => {
          await new Promise((resolve) => setImmediate(resolve))
          await faults[`stop ${id}`]?.()
          events.push(`stop ${id}`)
        },
      }
    })
  }
  return { events, make }
}

describe('the leader', () => {
  it('tells the loops of its term that the clock was set', async () => {
    let calls = 0
    const loop = {
      name: 'a',
      start: () => undefined,
      clockWasSet: () => {
        calls++
      },
      [Symbol.asyncDispose]: settle,
    }
    const { leader, clock } = leaderOf(() => [loop])
    await leader.lead()
    await clock.advance(60_000)
    assert.equal(calls, 0)
    clock.setWall(-3_600_000)
    await clock.advance(10_000)
    assert.equal(calls, 1)
    await leader.resign()
    assert.equal(clock.pendingTimers, 0)
  })

  it('starts its loops in order and stops them in reverse, once per term', async () => {
    const { events, make } = recorder()
    const { leader } = leaderOf(make)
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
    const loop = { name: 'a', start: () => void startedIn.push(turn), [Symbol.asyncDispose]: () => Promise.resolve() }
    const { leader } = leaderOf(() => [loop, loop, loop])
    count()
    await leader.lead()
    isOver = true
    assert.equal(new Set(startedIn).size, 3)
  })

  it('stops all loops even if one of them fails to stop', async () => {
    const { events, make } = recorder({ 'stop b1': () => Promise.reject(new Error('no end')) })
    const { leader, errors } = leaderOf(make)
    await leader.lead()
    await leader.resign()
    assert.deepEqual([events.slice(2), errors], [['stop a1'], ['b: has not stopped properly: no end']])
  })

  it('starts the loops of a new term only after those of the old one have stopped', async () => {
    const { events, make } = recorder()
    const { leader } = leaderOf(make)
    await leader.lead()
    void leader.resign()
    await leader.lead()
    assert.deepEqual(events, ['start a1', 'start b1', 'stop b1', 'stop a1', 'start a2', 'start b2'])
    await leader[Symbol.asyncDispose]()
    await leader.lead()
    assert.equal(events.length, 8)
  })

  it('abandons a loop that hangs in its stop, also when it stops for good', async () => {
    const { events, make } = recorder({ 'stop b1': () => never, 'stop b2': () => never })
    const { leader, clock, errors } = leaderOf(make)
    await leader.lead()
    void leader.resign()
    const leading = leader.lead()
    await clock.advance(4_999)
    assert.deepEqual(events.slice(2), ['stop a1'])
    await clock.advance(1)
    await leading
    assert.deepEqual(events.slice(3), ['start a2', 'start b2'])
    assert.deepEqual(errors, ['b: has not stopped properly: it hangs, and is abandoned after 5s'])
    await Promise.all([leader[Symbol.asyncDispose](), clock.advance(5_000)])
    assert.deepEqual([leader.reports(), clock.pendingTimers], [[{ name: 'b', abandoned: 2, figures: undefined }], 0])
  })

  it('does not wait for a start that hangs once its term has ended', async () => {
    const { events, make } = recorder({ 'start a1': () => never })
    const { leader, clock, errors } = leaderOf(make)
    const first = leader.lead()
    await settle()
    void leader.resign()
    await first
    await Promise.all([leader.lead(), clock.advance(5_000)])
    assert.deepEqual(events, ['start a1', 'stop b1', 'stop a1', 'start a2', 'start b2'])
    await leader.resign()
    assert.deepEqual(
      [errors, clock.pendingTimers],
      [['a: has not stopped properly: it hangs, and is abandoned after 5s'], 0],
    )
  })

  for (const [fault, start, error] of [
    ['hangs', () => never, /b: has not started within 60s/],
    ['fails', () => Promise.reject(new Error('no luck')), /no luck/],
  ] as const)
    it(`begins again with new loops after a start that ${fault}`, async () => {
      const { events, make } = recorder({ 'start b1': start })
      const { leader, clock } = leaderOf(make)
      const refused = assert.rejects(leader.lead(), error)
      await eventually('it starts', () => events.includes('start b1'))
      await Promise.all([refused, clock.advance(65_000)])
      await leader.lead()
      assert.deepEqual(events.slice(2), ['stop b1', 'stop a1', 'start a2', 'start b2'])
    })

  it('shows a run that hangs in its metrics, and refuses its write when it goes on in the next term', async () => {
    const { store, ids } = createTestStore()
    const resumes: (() => void)[] = []
    class Writer {
      readonly name = 'writer'
      private isDone = false
      constructor(private readonly deps: LoopDeps & { nodeId: string }) {}
      reset(): void {}
      observe(): void {}
      async run(): Promise<void> {
        if (this.isDone) return
        this.isDone = true
        await new Promise<void>((resolve) => resumes.push(resolve))
        await this.deps.store.update((tx) => tx.create('node', node(this.deps.nodeId)))
      }
    }
    const { leader, clock } = leaderOf((): LeaderLoop[] => [
      new StoreLoop(
        { store, clock, ids, rng: seededRng(1), log: nullLogger, nodeId: `n${resumes.length + 1}` },
        Writer,
      ),
    ])
    const metrics = (): string => loopMetrics(leader.reports())
    await leader.lead()
    await clock.advance(30_000)
    assert.match(metrics(), /^skep_manager_loop_current_run_seconds\{loop="writer"\} 30$/m)
    await Promise.all([leader.resign(), leader.lead(), clock.advance(5_000)])
    await eventually('the next term runs', () => resumes.length === 2)
    for (const resume of resumes) resume()
    await eventually('it has run again', () => metrics().includes('skep_manager_loop_runs_total{loop="writer"} 2'))
    assert.deepEqual(
      store
        .view()
        .list('node')
        .map(({ id }) => id),
      ['n2'],
    )
    assert.match(metrics(), /^skep_manager_loop_abandoned_total\{loop="writer"\} 1$/m)
    await leader[Symbol.asyncDispose]()
  })
})

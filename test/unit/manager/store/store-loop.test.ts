import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync } from 'node:fs'
import { delay } from '#base/clock.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import type { JobKind } from '#manager/store/loop-jobs.js'
import type { Loop } from '#manager/store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler } from '#manager/store/store-loop.js'
import { eventually } from '#test/support/eventually.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { node, task } from '#test/support/cluster/objects.js'

/** Work that ends when the test says so. */
function hold() {
  let ends!: { resolve: () => void; reject: (reason: Error) => void }
  const promise = new Promise<void>((resolve, reject) => (ends = { resolve, reject }))
  return { promise, ...ends }
}

/** A running loop. By default its handler notes each change and run in `seen`. `given` is what the handler got. */
function startLoop(over: Partial<LoopHandler> = {}, seen: string[] = [], clock = new ManualClock()) {
  const { store, ids } = createTestStore()
  let given!: { deps: LoopDeps; loop: Loop }
  class Handler implements LoopHandler {
    readonly name = 'test'
    constructor(deps: LoopDeps, loop: Loop) {
      given = { deps, loop }
      Object.assign(this, over)
    }
    reset = (): void => undefined
    observe: LoopHandler['observe'] = ({ object }) => void seen.push(object.id)
    run = async (): Promise<void> => void seen.push('run')
  }
  const frame = new StoreLoop({ store, clock, rng: seededRng(1), ids, log: nullLogger }, Handler)
  frame.start()
  return { ...given, frame, store, clock, seen, [Symbol.asyncDispose]: () => frame[Symbol.asyncDispose]() }
}

describe('a loop over the store', () => {
  it('reads a large store with pauses, then observes what changed meanwhile, and only then runs', async () => {
    const seen: string[] = []
    // Each step takes three milliseconds.
    const clock = Object.assign(new ManualClock(), { monotonicMs: () => seen.length * 3 })
    function* read() {
      for (let step = 0; step < 40; step++) yield void seen.push('read')
    }
    await using test = startLoop({ read }, seen, clock)
    await test.store.update((tx) => tx.create('node', node('n1')))
    assert(seen.length < 40, 'others have their turn')
    await eventually('it runs', () => seen.includes('run'))
    assert.deepEqual(seen, [...Array<string>(40).fill('read'), 'n1', 'run'])
  })

  it('neither observes tasks nor runs for them if it ignores tasks', async () => {
    await using test = startLoop({ ignoresTasks: true })
    await settle()
    await test.store.update((tx) => tx.create('task', task('t1')))
    await settle()
    await test.store.update((tx) => tx.create('node', node('n1')))
    await settle()
    assert.deepEqual(test.seen, ['run', 'n1', 'run'])
  })

  it('refuses the timers, jobs and writes of a run that goes on after the stop', async () => {
    const held = hold()
    const { frame, loop, deps, store, clock, seen } = startLoop({ run: () => held.promise })
    const jobs = loop.jobs<string>({ run: async (job) => void seen.push(job), onFailure: () => undefined })
    await settle()
    loop.wakeAfter('before', 1_000)
    const stopped = frame[Symbol.asyncDispose]()
    assert(loop.signal.aborted)
    loop.wakeAfter('after', 1_000)
    jobs.start('key', 'job')
    await assert.rejects(
      deps.store.update((tx) => tx.create('node', node('n1'))),
      { kind: 'unavailable' },
    )
    held.resolve()
    await stopped
    assert.deepEqual([clock.pendingTimers, store.view().count('node'), seen], [0, 0, []])
  })

  it('counts its runs, their failures and their time, and tells how long the current one has lasted', async () => {
    const clock = new ManualClock()
    let runs = 0
    const run = async (): Promise<void> => {
      if (++runs === 1) throw new Error('no luck')
      await delay(clock, 3_000)
    }
    await using test = startLoop({ run }, [], clock)
    await clock.advance(1_000)
    const { currentRunMs, ...ended } = test.frame.figures()
    assert.deepEqual(ended, { runs: 1, failures: 1, runMs: 0 })
    assert(currentRunMs > 900 && currentRunMs < 1_000, `${currentRunMs}`)
    await clock.advance(3_000)
    assert.deepEqual(test.frame.figures(), { runs: 2, failures: 1, runMs: 3_000, currentRunMs: 0 })
  })
})

describe('the timers of a loop', () => {
  it('are the only ones in handlers, which have no cancellation or backoff of their own either', () => {
    const root = new URL('../../../../manager/', import.meta.url)
    const sources = readdirSync(root, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.ts') && !path.startsWith('store/'))
      .map((path) => ({ path, text: readFileSync(new URL(path, root), 'utf8') }))
      .filter(({ text }) => /\bLoopHandler\b|\/loop-scope\.js'/.test(text))
    assert(sources.length > 25)
    const own = /\bset(Timer|Timeout|Interval)\(|new (AbortController|Backoff)\b/
    assert.deepEqual(
      sources.filter(({ text }) => own.test(text)).map(({ path }) => path),
      [],
    )
  })

  it('keeps one for each key: the last by wakeAfter, the earliest by wakeWithin', async () => {
    await using test = startLoop()
    const { loop, clock, seen } = test
    const note = (name: string) => () => seen.push(name)
    loop.wakeAfter('a', 1_000, note('replaced'))
    loop.wakeAfter('a', 4_000, note('last'))
    loop.wakeWithin('b', 3_000, note('replaced'))
    loop.wakeWithin('b', 2_000, note('earliest'))
    loop.wakeWithin('b', 2_500, note('later'))
    loop.wakeAfter('c', 1_000, note('cancelled'))
    loop.wakeAfter('c', Infinity)
    await clock.advance(3_000)
    assert.deepEqual([loop.hasTimer('a'), loop.hasTimer('b'), clock.pendingTimers], [true, false, 1])
    await clock.advance(1_000)
    assert.deepEqual(seen, ['run', 'earliest', 'run', 'last', 'run'])
  })

  it('cancels them when the handler is reset after a failure', async () => {
    let runs = 0
    await using test = startLoop({ run: () => (++runs === 1 ? Promise.reject(new Error('no')) : Promise.resolve()) })
    test.loop.wakeAfter('a', 60_000)
    await test.clock.advance(1_000)
    assert.deepEqual([runs, test.clock.pendingTimers], [2, 0])
  })
})

describe('the jobs of a loop', () => {
  function heldJobs(loop: Loop, over: Partial<JobKind<string>> = {}) {
    const begun = new Map<string, ReturnType<typeof hold> & { signal: AbortSignal }>()
    const events: string[] = []
    const jobs = loop.jobs<string>({
      run: (job, signal) => {
        const held = { ...hold(), signal }
        begun.set(job, held)
        return held.promise
      },
      onFailure: (job) => void events.push(`${job} failed`),
      onEnd: (job) => events.push(`${job} ended`),
      ...over,
    })
    return { jobs, begun, events }
  }

  it('runs one for each key and only so many at once, and runs the handler after each', async () => {
    await using test = startLoop()
    const { jobs, begun, events } = heldJobs(test.loop, { atOnce: 2 })
    for (const job of ['a1', 'a2', 'b1', 'c1']) jobs.start(job.charAt(0), job)
    await settle()
    assert.deepEqual([[...begun.keys()], jobs.isFull], [['a1', 'b1'], true])
    begun.get('a1')?.resolve()
    await settle()
    assert.deepEqual([[...begun.keys()], jobs.running(), events], [['a1', 'b1', 'c1'], ['b1', 'c1'], ['a1 ended']])
    assert.deepEqual(test.seen, ['run', 'run'])
  })

  it('keeps the key of a failed job for a pause that grows until a success', async () => {
    await using test = startLoop()
    const { jobs, begun, events } = heldJobs(test.loop, { pauseMs: (failures) => failures * 1_000 })
    for (const failures of [1, 2]) {
      jobs.start('key', 'job')
      await settle()
      begun.get('job')?.reject(new Error('no luck'))
      await test.clock.advance(failures * 1_000 - 1)
      assert.deepEqual([jobs.has('key'), jobs.running(), events.splice(0)], [true, [], ['job failed', 'job ended']])
      await test.clock.advance(1)
      assert.deepEqual([jobs.has('key'), jobs.failuresOf('key'), events.splice(0)], [false, failures, ['job ended']])
    }
    jobs.start('key', 'job')
    await settle()
    begun.get('job')?.resolve()
    await settle()
    assert.deepEqual([jobs.failuresOf('key'), test.frame.figures().failures], [0, 2])
  })

  it('frees the key of a cancelled job only once that has ended, and sees no failure in it', async () => {
    await using test = startLoop()
    const { jobs, begun, events } = heldJobs(test.loop, { pauseMs: () => 1_000 })
    jobs.start('key', 'job')
    await settle()
    jobs.cancel('key')
    assert.deepEqual([begun.get('job')?.signal.aborted, jobs.has('key')], [true, true])
    begun.get('job')?.reject(new Error('aborted'))
    await settle()
    assert.deepEqual([jobs.has('key'), events], [false, ['job ended']])
  })

  it('ends running, waiting and pausing jobs with the loop', async () => {
    const test = startLoop()
    const { jobs, begun } = heldJobs(test.loop, { atOnce: 1, pauseMs: () => 1_000 })
    for (const job of ['pausing', 'running', 'waiting']) jobs.start(job, job)
    await settle()
    begun.get('pausing')?.reject(new Error('no luck'))
    await settle()
    await test[Symbol.asyncDispose]()
    assert(begun.get('running')?.signal.aborted)
    begun.get('running')?.resolve()
    await settle()
    assert.deepEqual([begun.has('waiting'), test.clock.pendingTimers], [false, 0])
  })
})

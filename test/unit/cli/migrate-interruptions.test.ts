import { strict as assert } from 'node:assert'
import { messageOf } from '#base/errors.js'
import { FakeSwarms, type CommandOptions, type Mishap, type Verb } from '#test/support/migration/fake-swarms.js'

const goals = { stack: 'skep', back: 'docker' } as const
const isJournalWrite = (change: string): boolean => change.includes('/configs/')
/** The fake nodes keep no record of the phases, so a kill after one is like a kill before it. */
const hasEffect = (change: string): boolean => !change.startsWith('record')

/** Returns the command's output. */
async function run(swarms: FakeSwarms, verb: Verb, wantedCode: number, options?: CommandOptions): Promise<string> {
  const { code, output } = await swarms.migrate(verb, options)
  assert.equal(code, wantedCode, output)
  return output
}

async function finish(swarms: FakeSwarms, verb: Verb): Promise<void> {
  if (verb === 'stack' && swarms.phase === 'leaving-skep') {
    assert.match(await run(swarms, 'stack', 1), /return of shop to Docker was interrupted/)
    return finish(swarms, 'back')
  }
  await run(swarms, verb, 0)
  swarms.assertServedBy(goals[verb])
}

/** Runs the command once for each of its changes that `select` accepts, with the mishap there, and then calls `goOn`. */
async function interruptEach(
  start: FakeSwarms,
  verb: Verb,
  kind: Mishap,
  select: (change: string) => boolean,
  goOn: (swarms: FakeSwarms) => Promise<void>,
): Promise<void> {
  const { changes } = await start.clone().migrate(verb)
  assert.ok(changes.filter(select).length >= 3, changes.join('\n'))
  for (const [at, change] of changes.entries()) {
    if (!select(change)) continue
    const swarms = start.clone()
    try {
      const { code, output } = await swarms.migrate(verb, { mishap: { kind, at } })
      if (kind === 'kill') assert.equal(code, undefined, output)
      else if (code === 0) swarms.assertServedBy(goals[verb])
      await goOn(swarms)
    } catch (thrown) {
      throw new Error(`after a ${kind} at change ${at}, ${change}: ${messageOf(thrown)}`, { cause: thrown })
    }
  }
}

async function moveToSkep(): Promise<FakeSwarms> {
  const swarms = new FakeSwarms()
  await run(swarms, 'stack', 0)
  return swarms
}

for (const [verb, opposite] of [
  ['stack', 'back'],
  ['back', 'stack'],
] as const)
  describe(`"migrate ${verb}" loses no row and never has two writers`, () => {
    let start: FakeSwarms
    before(async () => (start = verb === 'stack' ? new FakeSwarms() : await moveToSkep()))

    it('if it is killed after any change, and run again', () =>
      interruptEach(start, verb, 'kill', hasEffect, (swarms) => finish(swarms, verb)))

    it(`if it is killed after any change, and "migrate ${opposite}" follows`, () =>
      interruptEach(start, verb, 'kill', hasEffect, (swarms) => finish(swarms, opposite)))

    it('if all hosts reboot after any write of the journal', () =>
      interruptEach(start, verb, 'kill', isJournalWrite, async (swarms) => {
        swarms.reboot()
        await finish(swarms.clone(), opposite)
        await finish(swarms, verb)
      }))

    it('if the answer to any change is lost', () =>
      interruptEach(start, verb, 'lost answer', hasEffect, (swarms) => finish(swarms, verb)))

    it('if a write of the journal is refused', () =>
      interruptEach(start, verb, 'refusal', isJournalWrite, (swarms) => finish(swarms, verb)))

    it('if one run after the other is killed, each a little later', async () => {
      const swarms = start.clone()
      let at = 2
      while ((await swarms.migrate(verb, { mishap: { kind: 'kill', at } })).code === undefined) at += 2
      assert.ok(at > 10)
      swarms.assertServedBy(goals[verb])
    })
  })

describe('a stack that fails in skep', () => {
  it('returns with the rows that skep has taken, also if the command is killed at a write of the journal', async () => {
    const start = new FakeSwarms()
    start.skep.failing.add('shop_agent')
    await interruptEach(start, 'stack', 'kill', isJournalWrite, (swarms) => finish(swarms, 'back'))
    assert.match(await run(start, 'stack', 1), /shop_agent has 0 of 2 healthy tasks.*Returned shop to Docker/s)
    start.assertServedBy('docker')
  })

  it('returns if its tasks run, but its site does not answer', async () => {
    const swarms = new FakeSwarms()
    swarms.silentSide = 'skep'
    assert.match(await run(swarms, 'stack', 1), /port 80 of h2 no longer answers.*Returned shop to Docker/s)
    swarms.assertServedBy('docker')
  })
})

describe('a service that is broken in Docker', () => {
  it('keeps its stack from moving', async () => {
    const swarms = new FakeSwarms()
    swarms.docker.failing.add('shop_db')
    swarms.reboot()
    const { code, output, changes } = await swarms.migrate('stack')
    assert.match(output, /^in Docker, shop_db has 0 of 1 healthy.*Nothing was changed/s)
    assert.deepEqual([code, changes], [1, []])
  })

  it('ends a return, which is not called a success', async () => {
    const swarms = new FakeSwarms()
    const { Spec } = swarms.docker.findService('shop_schema')
    swarms.docker.apply({ Services: [{ ...Spec, Name: 'shop_idle', Mode: { Replicated: { Replicas: 0 } } }] })
    await run(swarms, 'stack', 0)
    swarms.docker.findService('shop_idle').Spec.Mode = { Replicated: { Replicas: 1 } }
    swarms.docker.failing.add('shop_idle')
    const output = await run(swarms, 'back', 1)
    assert.match(output, /Docker has shop again, but not all services are healthy there: shop_idle has 0 of 1/)
    assert.doesNotMatch(output, /Returned|unfinished/)
    assert.equal(swarms.phase, 'in-docker')
  })
})

describe("a return with Docker's data", () => {
  /** Asserts that the first slot goes on with what Docker had, and that skep keeps its own rows on the host. */
  async function assertKeepsBoth(swarms: FakeSwarms, host: string): Promise<void> {
    const inDocker = swarms.docker.nodeOn('h2').volumes.get('queue-1')
    const inSkep = swarms.skep.nodeOn(host).volumes.get('queue-1')
    const output = await run(swarms, 'back', 0, { data: 'docker' })
    assert.doesNotMatch(output, /Copying/)
    const [, kept = ''] =
      new RegExp(`skep keeps the old copy (queue-1\\S+) on ${host}`).exec(output) ?? assert.fail(output)
    assert.equal(swarms.skep.nodeOn(host).volumes.get(kept), inSkep)
    assert.equal(swarms.docker.nodeOn('h2').volumes.get('queue-1'), inDocker)
    assert.ok(swarms.docker.listRunning('h2').some(({ volumes }) => volumes.includes('queue-1')))
    assert.deepEqual(swarms.skep.listRunning(), [])
  }

  it('has to be chosen if somebody has started a service there after an interruption', async () => {
    const swarms = new FakeSwarms()
    const { changes } = await swarms.clone().migrate('stack')
    await swarms.migrate('stack', { mishap: { kind: 'kill', at: changes.findLastIndex(isJournalWrite) - 1 } })
    delete swarms.docker.findService('shop_agent').Spec.TaskTemplate?.Placement
    swarms.pass(5)
    for (const verb of ['stack', 'back'] as const)
      assert.match(
        await run(swarms, verb, 1),
        /shop_agent was started in Docker .* either swarm may have the current data/,
      )
    await assertKeepsBoth(swarms, 'h2')
  })

  it('starts on the host that has them, although the volume has moved in skep', async () => {
    const swarms = await moveToSkep()
    swarms.skep.moveVolume('queue-1', 'h1')
    await assertKeepsBoth(swarms, 'h1')
  })
})

describe('a return of a volume that has moved in skep', () => {
  it('sets the outdated one aside in Docker, also if the command is killed after any copy', async () => {
    const start = await moveToSkep()
    start.skep.moveVolume('data', 'h1')
    await interruptEach(
      start,
      'back',
      'kill',
      (change) => change.includes(' of data '),
      async (swarms) => {
        await finish(swarms, 'back')
        assert.equal(swarms.docker.nodeOn('h2').volumes.get('data')?.rows, 0)
      },
    )
  })
})

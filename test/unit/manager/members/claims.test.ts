import { strict as assert } from 'node:assert'
import { runAskedCheck } from '#agent/executor/asked-check.js'
import { noSessionError } from '#manager/dispatcher/node-questions.js'
import { confirmPrimary } from '#manager/dispatcher/primary-question.js'
import type { AskNode } from '#model/questions/question.js'
import { ofEarlierBoot } from '#model/task.js'
import { Database } from './fixture.js'

describe('a task that claims to be the primary beside another', () => {
  let db: Database
  let first: string

  beforeEach(async () => {
    db = await Database.start({ check: 'http=80/primary,primary' })
    first = db.task(1).nodeId
  })
  afterEach(() => db[Symbol.asyncDispose]())

  /** Only the claimant reports. */
  const claim = async (slot: number): Promise<void> => {
    db.primaries.add(slot)
    await db.check(db.task(slot))
    await db.manager.quiet()
  }

  it('gets no client while that one passes, also under a new leader, and is a problem if it lasts', async () => {
    await claim(2)
    assert.deepEqual([db.served, db.problems], [1, []])
    await db.changeLeader()
    await claim(3)
    await db.pass(50, 10)
    assert.equal(db.served, 1)
    assert.match(db.problems.join(), /^Several tasks of db pass .*: db.1, db.2, db.3. Only db.1 gets traffic.$/)
  })

  it('takes over before that one has reported its failure', async () => {
    db.primaries.clear()
    await claim(2)
    assert.deepEqual([db.served, db.task(1).status.traffic?.passes], [2, true])
    await claim(3)
    db.primaries.delete(2)
    await db.manager.pass(300)
    assert.equal(db.served, 3)
  })

  it('takes over in the same write from a primary that says at once that it has stepped down', async () => {
    db.manager.leaveOut('primaries')
    db.primaries.clear()
    await claim(2)
    assert.equal(db.served, 2)
    await claim(3)
    assert.equal(db.served, 2)
  })

  it('takes over within a second from a host that is dead, but not yet down, and keeps the role', async () => {
    db.silent.add(first)
    await claim(2)
    await db.manager.pass(1_000)
    assert.equal(db.served, 2)
    db.silent.clear()
    await db.changeLeader()
    await db.pass(20)
    assert.equal(db.served, 2)
  })

  it('takes over in the same write from a host that is known to be unreachable', async () => {
    await db.setStatus(first, { state: 'unknown', cause: 'unreachable' })
    db.manager.leaveOut('primaries')
    await claim(2)
    assert.equal(db.served, 2)
  })

  it('takes over in the same write from a task of an earlier boot, and is not displaced by the next one back', async () => {
    const task = db.task(1)
    await db.manager.store.update((tx) =>
      tx.update('task', { ...task, status: { ...task.status, appliedBy: ofEarlierBoot } }),
    )
    await claim(2)
    assert.equal(db.served, 2)
    await claim(3)
    await db.manager.pass(15_000, 1_000)
    assert.equal(db.served, 2)
  })

  it('waits for the answer of a host that is only slow', async () => {
    db.answerMs = 5_000
    await claim(2)
    await db.manager.pass(12_000, 200)
    assert.equal(db.served, 1)
  })

  it('waits up to 30 seconds for a node without a session, while its host answers', async () => {
    const { clock, store } = db.manager
    for (const [awayMs, hostUpMs, isConfirmed] of [
      [28_000, Infinity, true],
      [8_000, 0, false],
      [12_000, 2_000, false],
      [31_000, Infinity, false],
    ] as const) {
      const [backAtMs, diesAtMs] = [clock.monotonicMs() + awayMs, clock.monotonicMs() + hostUpMs]
      const askNode: AskNode = (...question) =>
        clock.monotonicMs() < backAtMs ? Promise.reject(noSessionError('no session')) : db.manager.askNode(...question)
      const deps = { clock, askNode, probeHost: () => Promise.resolve(clock.monotonicMs() < diesAtMs) }
      const answer = confirmPrimary(deps, store.view().get('node', first)!, db.task(1).id, new AbortController().signal)
      await db.manager.pass(awayMs + 1_000, 200)
      assert.equal(await answer, isConfirmed)
    }
  })

  it('is told at once that the process of that one is gone, but not for an error of its host', async () => {
    const askWith = (code: string) =>
      runAskedCheck(() => Promise.reject(Object.assign(new Error(code), { code })), db.task(1), undefined)
    assert.equal((await askWith('ENOENT'))?.passes, false)
    await assert.rejects(askWith('EMFILE'))
  })

  it('gains nothing from a short silence of a primary that has answered, but does when its node is down', async () => {
    await claim(2)
    db.silent.add(first)
    await db.manager.pass(4_000, 200)
    assert.equal(db.served, 1)
    await db.setStatus(first, { state: 'down' })
    assert.deepEqual([db.served, db.task(2).status.primaryClaim], [2, 2])
  })
})

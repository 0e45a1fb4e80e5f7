import { strict as assert } from 'node:assert'
import { Reporter } from '#agent/reporter.js'
import type { TaskId } from '#model/ids.js'
import { TaskState } from '#model/task-state.js'
import type { TaskStatus } from '#model/task.js'
import type { TaskStatusUpdate } from '#wire/services/dispatcher-service.js'
import { ManualClock, settle } from '../../support/clocks/manual-clock.js'

const status = (state: number): TaskStatus => ({
  state: state as TaskStatus['state'],
  timestampMs: 0,
  message: '',
  err: '',
  ports: [],
  appliedBy: 'n',
})
const brief = (updates: TaskStatusUpdate[]) => updates.map(({ taskId, status: { state } }) => `${taskId}=${state}`)

describe('the reporter', () => {
  it('sends a status that changed while the previous one was being sent', async () => {
    const reporter = new Reporter()
    const ended = new AbortController()
    const sent: string[][] = []
    const arrive: (() => void)[] = []
    const running = reporter.run((updates) => {
      sent.push(brief(updates))
      return new Promise((resolve) => arrive.push(resolve))
    }, ended.signal)
    reporter.report('t1', status(320))
    await settle()
    reporter.report('t1', status(384))
    reporter.report('t1', status(512))
    arrive[0]?.()
    await settle()
    assert.deepEqual(sent, [['t1=320'], ['t1=512']])
    arrive[1]?.()
    await settle()
    assert.equal(reporter.pending, 0)
    ended.abort()
    await running
  })

  it('holds back the steps before running if asked to, and sends only the last of each task', async () => {
    const [reporter, clock, ended] = [new Reporter(), new ManualClock(), new AbortController()]
    const sent: string[][] = []
    const running = reporter.run(async (updates) => void sent.push(brief(updates)), ended.signal)
    reporter.holdBack(1_000, clock)
    for (const id of ['fast', 'slow', 'gone']) reporter.report(id, status(320))
    await clock.advance(899)
    reporter.report('fast', status(512))
    reporter.report('slow', status(448))
    reporter.forget('gone')
    await clock.advance(100)
    assert.deepEqual([sent, reporter.pending], [[['fast=512']], 1])
    await clock.advance(1)
    assert.deepEqual(sent, [['fast=512'], ['slow=448']])
    ended.abort()
    await running
  })

  it('sends the results of several tasks together after a moment, unless a further step has followed', async () => {
    const [reporter, clock, ended] = [new Reporter(), new ManualClock(), new AbortController()]
    const sent: string[][] = []
    const running = reporter.run(async (updates) => void sent.push(brief(updates)), ended.signal)
    reporter.holdBack(1_000, clock)
    reporter.report('old', status(TaskState.shutdown))
    await clock.advance(99)
    for (const id of ['prepared', 'starting']) reporter.report(id, status(TaskState.ready))
    reporter.report('starting', status(TaskState.starting))
    await settle()
    assert.deepEqual(sent, [])
    await clock.advance(1)
    assert.deepEqual(sent, [[`old=${TaskState.shutdown}`, `prepared=${TaskState.ready}`]])
    ended.abort()
    await running
  })

  it('sends many statuses in batches, and loses none in a failure', async () => {
    const reporter = new Reporter()
    for (let i = 0; i < 450; i++) reporter.report(`t${i}`, status(512))
    const sizes: number[] = []
    const failing = reporter.run((updates) => {
      sizes.push(updates.length)
      return sizes.length < 3 ? Promise.resolve() : Promise.reject(new Error('no leader'))
    }, new AbortController().signal)
    await assert.rejects(failing, /no leader/)
    assert.deepEqual(sizes, [200, 200, 50])
    assert.equal(reporter.pending, 50)
  })

  it('sends those statuses again that the managers turn out to lack, except forgotten ones', async () => {
    const reporter = new Reporter()
    const session = async () => {
      const ended = new AbortController()
      const sent: string[] = []
      const running = reporter.run(async (updates) => void sent.push(...brief(updates)), ended.signal)
      await settle()
      ended.abort()
      await running
      return sent
    }
    reporter.report('t1', status(512))
    reporter.report('t2', status(576))
    assert.deepEqual(await session(), ['t1=512', 't2=576'])
    assert.deepEqual(await session(), [])
    const stored = (id: string, over: TaskStatus) => ({
      id: id as TaskId,
      status: { ...over, appliedBy: 'm', appliedAtMs: 7 },
    })
    reporter.compareWith([stored('t1', status(512)), stored('t2', status(512)), stored('t3', status(192))])
    assert.deepEqual(await session(), ['t2=576'])
    reporter.forget('t2')
    reporter.compareWith([stored('t1', { ...status(512), err: 'old' }), stored('t2', status(512))])
    assert.deepEqual(await session(), ['t1=512'])
  })
})

import { strict as assert } from 'node:assert'
import { LogPublisher } from '#agent/logs/log-publisher.js'
import { containerName, TaskLabel } from '#agent/executor/container-spec.js'
import { conflict, notFound } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { Queue } from '#base/queue.js'
import type { LogMessage } from '#model/control.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { messageBytesMax } from '#wire/encoding/codec.js'
import type { LogBrokerMethods, PublishLogsMessage, SubscriptionMessage } from '#wire/services/logbroker-service.js'
import type { Client } from '#wire/service-table.js'
import { systemClock } from '#sys/system-clock.js'
import { taskOf } from '#test/support/cluster/agent-task.js'
import { eventually } from '#test/support/eventually.js'
import { FakeEngine } from '#test/support/cluster/fake-engine.js'

describe('logs of tasks', () => {
  let engine: FakeEngine
  let tasks: Task[]
  let subscriptions: Queue<SubscriptionMessage>
  let published: PublishLogsMessage[]
  let ended: string[]
  let abort: AbortController
  let run: Promise<void>

  beforeEach(() => {
    engine = new FakeEngine()
    tasks = []
    subscriptions = new Queue(100)
    published = []
    ended = []
    abort = new AbortController()
    const broker: Client<LogBrokerMethods> = {
      listenSubscriptions: () => subscriptions,
      publishLogs: async (messages) => {
        let id = ''
        for await (const message of messages) {
          id = message.subscriptionId
          published.push(message)
        }
        ended.push(id)
        return {}
      },
    }
    const publisher = new LogPublisher({
      engine,
      events: engine.events,
      tasks: { tasks: () => tasks, task: (id) => tasks.find((one) => one.id === id) },
      clock: systemClock,
      log: nullLogger,
    })
    run = publisher.run(broker, abort.signal)
  })
  afterEach(async () => {
    abort.abort(new Error('the test ends'))
    subscriptions.close()
    await run
    assert.equal(engine.events.subscriberCount, 0)
  })

  const created = async (id: string, ...lines: string[]): Promise<Task> => {
    const task = taskOf(id, { slot: Number(/\d+/.exec(id)?.[0] ?? 1) })
    await engine.create(containerName(task), { Image: 'app:1', Labels: { [TaskLabel.taskId]: id } })
    engine.find(containerName(task)).log = lines.map((line, i) => ({
      stream: 'stdout',
      data: Buffer.from(`2024-05-06T07:08:09.12345678${i % 10}Z ${line}\n`),
    }))
    return task
  }
  const withLog = async (id: string, ...lines: string[]): Promise<Task> => {
    const task = await created(id, ...lines)
    await engine.start(containerName(task))
    return task
  }
  const subscribe = (given: Partial<SubscriptionMessage>, follow = false): void =>
    void subscriptions.push({
      id: 'sub',
      close: false,
      selector: { serviceIds: ['web-id'], taskIds: [], nodeIds: [] },
      options: { stdout: true, stderr: true, follow, tail: -1 },
      ...given,
    })
  const lines = (): LogMessage[] => published.flatMap((message) => message.messages)
  const texts = (): string[] =>
    lines()
      .map((line) => `${line.taskId} ${Buffer.from(line.data).toString().trimEnd()}`)
      .sort()

  it('are sent in messages that the leader accepts, also if a line is very long', async () => {
    tasks = [await withLog('t1', 'x'.repeat(2 * messageBytesMax))]
    subscribe({})
    await eventually('the end', () => ended.length === 1)
    const sizes = published.map(({ messages }) => messages.reduce((sum, { data }) => sum + data.length, 0))
    assert.ok(Math.max(...sizes) < messageBytesMax / 4)
    assert.equal(
      sizes.reduce((sum, size) => sum + size),
      2 * messageBytesMax + 1,
    )
  })

  it('are sent completely, with their times and a message at the end', async () => {
    tasks = [
      await withLog('t1', 'one', 'two'),
      await withLog('t2', 'three'),
      taskOf('other', { serviceId: 'db' as Task['serviceId'] }),
      taskOf('none'),
    ]
    subscribe({})
    await eventually('the end', () => ended.length === 1)
    assert.deepEqual(texts(), ['t1 one', 't1 two', 't2 three'])
    const { data: _data, ...first } = lines()[0] as LogMessage
    assert.deepEqual(first, {
      serviceId: 'web-id',
      taskId: 't1',
      nodeId: 'node-id',
      timestampMs: Date.parse('2024-05-06T07:08:09.123Z') + 0.45678,
      timestamp: '2024-05-06T07:08:09.123456780Z',
      stream: 'stdout',
    })
    assert.deepEqual(
      published.map((message) => message.close),
      [...published.slice(1).map(() => false), true],
    )
  })

  it('logs of later tasks are followed from their first line until the subscription closes', async () => {
    const early = await created('t8', 'one', 'two')
    tasks = [early]
    subscribe({ options: { stdout: true, stderr: true, follow: true, tail: 1 } })
    await eventually('the first message', () => published.length === 1)
    const late = await created('t9', 'three', 'four')
    tasks = [early, late]
    await engine.start(containerName(early))
    await engine.start(containerName(late))
    await eventually('the lines', () => lines().length === 4)
    assert.deepEqual(texts(), ['t8 one', 't8 two', 't9 four', 't9 three'])
    assert.equal(ended.length, 0)
    subscribe({ close: true })
    await eventually('the end', () => ended.length === 1)
    assert(!published.some((message) => message.close))
  })

  it('logs of selected tasks are followed until these have ended', async () => {
    tasks = [
      await withLog('t1', 'one'),
      taskOf('t2', { status: { ...taskOf('t2').status, state: TaskState.rejected } }),
    ]
    subscribe({ selector: { serviceIds: [], taskIds: ['t1', 't2'], nodeIds: [] } }, true)
    await eventually('the end', () => ended.length === 1)
    assert.deepEqual([texts(), published.at(-1)?.close], [['t1 one'], true])
  })

  it('continue after an interruption with the line after the last one', async () => {
    tasks = [await withLog('t1', 'a', 'b', 'c', 'd'), await withLog('t2', 'e')]
    for (const chunk of engine.find('web.1.t1').log.slice(1, 3))
      chunk.data = Buffer.from(String(Buffer.from(chunk.data)).replace(/^\S+/, '2024-05-06T07:08:09.123456781Z'))
    const positions = [{ taskId: 't1', timestamp: '2024-05-06T07:08:09.123456781Z', lines: 1 }]
    subscribe({ options: { stdout: true, stderr: true, follow: false, tail: 1, positions } })
    await eventually('the end', () => ended.length === 1)
    assert.deepEqual(texts(), ['t1 c', 't1 d', 't2 e'])
  })

  it('come with the attributes that the log options select, on request', async () => {
    tasks = [await withLog('t1', 'one')]
    engine.find('web.1.t1').details = 'MODE=prod'
    subscribe({ options: { stdout: true, stderr: true, follow: false, tail: -1, details: true } })
    await eventually('the end', () => ended.length === 1)
    assert.deepEqual(
      lines().map(({ details }) => details),
      ['MODE=prod'],
    )
  })

  it('say why a log cannot be read, unless its task was just removed', async () => {
    tasks = [await withLog('t1', 'one'), await withLog('t2', 'two'), await withLog('t3', 'three')]
    const failures = new Map([
      ['web.2.t2', conflict('configured logging driver does not support reading')],
      ['web.3.t3', notFound('no such container')],
    ])
    const read = engine.logs.bind(engine)
    engine.logs = (ref, ...rest) => {
      const failure = failures.get(ref)
      return failure ? Promise.reject(failure) : read(ref, ...rest)
    }
    subscribe({})
    await eventually('the end', () => ended.length === 1)
    assert.deepEqual(texts(), [
      't1 one',
      't2 skep: cannot read the log of this task: configured logging driver does not support reading',
    ])
    assert.equal(lines().find(({ taskId }) => taskId === 't2')?.stream, 'stderr')
    assert.deepEqual(
      lines().flatMap(({ isUnreadable, taskId }) => (isUnreadable ? taskId : [])),
      ['t2'],
    )
  })

  it('come in batches', async () => {
    tasks = [await withLog('t1', ...Array.from({ length: 1000 }, (_, i) => `line ${i}`))]
    subscribe({ selector: { serviceIds: [], taskIds: ['t1'], nodeIds: [] } })
    await eventually('the end', () => ended.length === 1)
    assert.deepEqual(
      lines().map((line) => Buffer.from(line.data).toString()),
      Array.from({ length: 1000 }, (_, i) => `line ${i}\n`),
    )
    assert(published.length < 100, `${published.length} messages`)
  })
})

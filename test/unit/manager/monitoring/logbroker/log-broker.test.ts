import { strict as assert } from 'node:assert'
import { kindOf } from '#base/errors.js'
import { LogBroker } from '#manager/monitoring/logbroker/log-broker.js'
import type { LogMessage, LogOptions, LogSelector } from '#model/control.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import type { NodeDescription } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import { settle } from '#test/support/clocks/manual-clock.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { node, task } from '#test/support/cluster/objects.js'
import type { CallContext } from '#wire/service-table.js'
import type { PublishLogsMessage, SubscriptionMessage } from '#wire/services/logbroker-service.js'
import { Reader } from '../../dispatcher/fixture.js'

const web: LogSelector = { serviceIds: ['web'], taskIds: [], nodeIds: [] }
const once: LogOptions = { stdout: true, stderr: true, follow: false, tail: -1 }
const follow: LogOptions = { ...once, follow: true }

const line = (taskId: string, text: string): LogMessage => ({
  serviceId: 'web',
  taskId,
  nodeId: '',
  timestampMs: 0,
  timestamp: '',
  stream: 'stdout',
  data: Buffer.from(text),
})

function fixture() {
  const test = createTestStore()
  const broker = new LogBroker(test)
  broker.start()
  const call = (nodeId: string, signal = new AbortController().signal): CallContext => ({
    caller: { nodeId, role: 'worker', clusterId: 'c' },
    remoteAddress: '',
    signal,
    forwardedBy: undefined,
  })
  return {
    ...test,
    broker,
    addTask: (id: string, nodeId: string) =>
      test.store.update((tx) => {
        if (nodeId !== '' && !tx.get('node', nodeId)) tx.create('node', node(nodeId))
        tx.create('task', task(id, { serviceId: 'web' as ServiceId, nodeId: nodeId as NodeId }))
      }),
    listen: (nodeId: string, signal?: AbortSignal) =>
      new Reader<SubscriptionMessage>(broker.agentHandlers.listenSubscriptions({}, call(nodeId, signal))),
    publish: (nodeId: string, subscriptionId: string, lines: LogMessage[], close = true) =>
      broker.agentHandlers.publishLogs(
        (async function* (): AsyncGenerator<PublishLogsMessage> {
          for (const one of lines) yield { subscriptionId, messages: [one], close: false }
          if (close) yield { subscriptionId, messages: [], close: true }
        })(),
        call(nodeId),
      ),
    /** A stream that breaks when the signal is aborted. */
    publishUntil: (nodeId: string, subscriptionId: string, signal: AbortSignal) =>
      broker.agentHandlers
        .publishLogs(
          (async function* (): AsyncGenerator<PublishLogsMessage> {
            yield { subscriptionId, messages: [], close: false }
            await new Promise((resolve) => signal.addEventListener('abort', resolve))
            throw new Error('the connection broke')
          })(),
          call(nodeId),
        )
        .catch(() => undefined),
    logs: (selector: LogSelector, options: LogOptions, signal = new AbortController().signal) =>
      new Reader<LogMessage>(flattened(broker.serviceLogs(selector, options, signal))),
  }
}

async function* flattened(batches: AsyncIterable<LogMessage[]>): AsyncGenerator<LogMessage> {
  for await (const batch of batches) yield* batch
}

const texts = (messages: LogMessage[]) =>
  messages.map(({ nodeId, data }) => `${nodeId}: ${Buffer.from(data).toString()}`)

describe('the log broker', () => {
  let broker: ReturnType<typeof fixture>
  beforeEach(() => (broker = fixture()))
  afterEach(() => broker.broker.stop())

  it('merges the logs of all nodes that run the tasks, and ends when all are done', async () => {
    await broker.addTask('t1', 'n1')
    await broker.addTask('t2', 'n2')
    const [n1, n2, n3] = ['n1', 'n2', 'n3'].map((id) => broker.listen(id))
    const logs = broker.logs(web, once)
    const [subscription] = (await n1?.takeAll()) ?? []
    assert.deepEqual([subscription?.selector, subscription?.options, subscription?.close], [web, once, false])
    assert.equal((await n2?.takeAll())?.length, 1)
    await broker.publish('n1', subscription?.id ?? '', [line('t1', 'a'), line('t1', 'b')])
    assert.deepEqual(texts(await logs.takeAll()), ['n1: a', 'n1: b'])
    assert.equal(logs.done, false)
    await broker.publish('n2', subscription?.id ?? '', [line('t2', 'c')])
    assert.deepEqual(texts(await logs.takeAll()), ['n2: c'])
    assert.deepEqual([logs.done, logs.failure], [true, undefined])
    assert.deepEqual(
      (await n3?.takeAll())?.filter(({ close }) => !close),
      [],
    )
    assert.deepEqual(
      (await n1?.takeAll())?.map(({ id, close }) => [id, close]),
      [[subscription?.id, true]],
    )
  })

  it('ends with an error that lists the missing logs', async () => {
    await broker.addTask('t1', 'n1')
    await broker.addTask('t2', '')
    await broker.addTask('t3', 'n3')
    await broker.store.update((tx) => {
      const n3 = tx.get('node', 'n3')
      const description = { hostname: 'host3' } as NodeDescription
      if (n3) tx.update('node', { ...n3, description, status: { ...n3.status, state: 'down' } })
    })
    const n1 = broker.listen('n1')
    const logs = broker.logs(web, once)
    const [subscription] = await n1.takeAll()
    await broker.publish('n1', subscription?.id ?? '', [line('t1', 'a')], false)
    assert.deepEqual(texts(await logs.takeAll()), ['n1: a'])
    assert.equal(logs.done, false, 'the node may connect again')
    await broker.clock.advance(2_000)
    assert.equal(kindOf(logs.failure), 'notFound')
    assert.equal(
      (logs.failure as Error).message,
      'warning: incomplete log stream. some logs could not be retrieved for the following reasons: ' +
        'node n1 disconnected unexpectedly, node n3 (host3) is not available, task t2 has not been scheduled',
    )
  })

  it('misses no log of a task that was given up before it had a node', async () => {
    await broker.addTask('t1', '')
    await broker.store.update((tx) => tx.update('task', { ...tx.get('task', 't1')!, desiredState: TaskState.shutdown }))
    const logs = broker.logs(web, once)
    await broker.clock.advance(2_000)
    assert.deepEqual([logs.done, logs.failure], [true, undefined])
  })

  it('waits for a ready node that has not connected yet', async () => {
    await broker.addTask('t1', 'n1')
    const logs = broker.logs(web, once)
    await broker.clock.advance(4_000)
    const n1 = broker.listen('n1')
    const [subscription] = await n1.takeAll()
    await broker.clock.advance(4_000)
    assert.equal(logs.done, false)
    await broker.publish('n1', subscription?.id ?? '', [])
    await settle()
    assert.deepEqual([logs.done, logs.failure], [true, undefined])

    await broker.addTask('t9', 'n9')
    const never = broker.logs({ ...web, serviceIds: [], taskIds: ['t9'] }, once)
    await broker.clock.advance(6_000)
    assert.match(String(never.failure), /node n9 is not available/)
  })

  it('does not wait for a node that lost its connection earlier', async () => {
    await broker.addTask('t1', 'n1')
    const away = new AbortController()
    const n1 = broker.listen('n1', away.signal)
    await n1.takeAll()
    away.abort()
    await broker.clock.advance(1_500)
    const logs = broker.logs(web, once)
    await broker.clock.advance(400)
    assert.equal(logs.done, false)
    await broker.clock.advance(200)
    assert.match(String(logs.failure), /node n1 is not available/)
  })

  it('does not wait for a node that is down, though its stream is still open', async () => {
    await broker.addTask('t1', 'n1')
    await broker.listen('n1').takeAll()
    await broker.store.update((tx) => {
      const n1 = tx.get('node', 'n1')!
      tx.update('node', { ...n1, status: { ...n1.status, state: 'down' } })
    })
    await settle()
    const logs = broker.logs(web, once)
    await settle()
    assert.match(String(logs.failure), /node n1 is not available/)
  })

  it('names a node that does not begin to answer in 2 s, and waits for one that has begun', async () => {
    await broker.addTask('t1', 'n1')
    await broker.addTask('t2', 'n2')
    const [n1] = [broker.listen('n1'), broker.listen('n2')]
    const logs = broker.logs(web, once)
    const id = (await n1.takeAll())[0]?.id ?? ''
    await broker.clock.advance(1_500)
    const ended = new AbortController()
    const publishing = broker.publishUntil('n1', id, ended.signal)
    await settle()
    await broker.clock.advance(1_000)
    assert.equal(logs.done, false)
    await broker.publish('n1', id, [])
    await settle()
    assert.match(String(logs.failure), /reasons: node n2 is not available$/)
    ended.abort()
    await publishing
  })

  it('follows tasks that start later, until the caller stops', async () => {
    await broker.addTask('t1', 'n1')
    const [n1, n2] = [broker.listen('n1'), broker.listen('n2')]
    const stop = new AbortController()
    const logs = broker.logs(web, { ...follow, tail: 1 }, stop.signal)
    const [subscription] = await n1.takeAll()
    await broker.addTask('t2', 'n2')
    assert.deepEqual(
      (await n2.takeAll()).map(({ id, options }) => [id, options.tail]),
      [[subscription?.id, -1]],
      'the log of a new task is read from its start',
    )
    void broker.publish('n2', subscription?.id ?? '', [line('t2', 'late')])
    assert.deepEqual(texts(await logs.takeAll()), ['n2: late'])
    assert.equal(logs.done, false)
    stop.abort()
    await settle()
    assert.deepEqual([logs.done, logs.failure], [true, undefined])
    assert.deepEqual(
      (await n1.takeAll()).map(({ close }) => close),
      [true],
    )
    await assert.rejects(
      broker.publish('n1', subscription?.id ?? '', [line('t1', 'x')]),
      (thrown) => kindOf(thrown) === 'notFound',
    )
  })

  it('stops following a task when it has ended and its node has sent everything', async () => {
    await broker.addTask('t1', 'n1')
    const n1 = broker.listen('n1')
    const logs = broker.logs({ serviceIds: [], taskIds: ['t1'], nodeIds: [] }, follow)
    const [subscription] = await n1.takeAll()
    await broker.publish('n1', subscription?.id ?? '', [line('t1', 'a')])
    await settle()
    assert.equal(logs.done, false)
    await broker.store.update((tx) => {
      const t1 = tx.get('task', 't1')
      if (t1) tx.update('task', { ...t1, status: { ...t1.status, state: TaskState.complete } })
    })
    await settle()
    assert.equal(logs.done, true)
  })

  for (const options of [once, follow])
    it(`continues${options.follow ? ' to follow' : ''} after the last line when an agent reconnects`, async () => {
      await broker.addTask('t1', 'n1')
      const away = new AbortController()
      const n1 = broker.listen('n1', away.signal)
      const logs = broker.logs(web, options)
      const [subscription] = await n1.takeAll()
      const at = (timestamp: string, text: string): LogMessage => ({ ...line('t1', text), timestamp })
      // The old stream may break before the new connection or after it.
      await broker.publish('n1', subscription?.id ?? '', [at('1', 'a'), at('2', 'b'), at('2', 'c')], false)
      const end = new AbortController()
      const late = broker.publishUntil('n1', subscription?.id ?? '', end.signal)
      away.abort()
      await broker.clock.advance(1_000)
      const [again] = await broker.listen('n1').takeAll()
      assert.deepEqual(
        [again?.id, again?.options],
        [subscription?.id, { ...options, positions: [{ taskId: 't1', timestamp: '2', lines: 2 }] }],
      )
      end.abort()
      await late
      await broker.clock.advance(10_000)
      assert.equal(logs.done, false)
      await broker.publish('n1', subscription?.id ?? '', [at('3', 'd')])
      assert.deepEqual(texts(await logs.takeAll()), ['n1: a', 'n1: b', 'n1: c', 'n1: d'])
      assert.deepEqual([logs.done, logs.failure], [!options.follow, undefined])
    })

  it('passes lines on in batches of limited size', async () => {
    await broker.addTask('t1', 'n1')
    const n1 = broker.listen('n1')
    const stream = broker.broker.serviceLogs(web, once, new AbortController().signal)
    const first = stream.next()
    const [subscription] = await n1.takeAll()
    await broker.publish(
      'n1',
      subscription?.id ?? '',
      Array.from({ length: 250 }, () => line('t1', 'x')),
    )
    const sizes = [(await first).value?.length ?? 0]
    for await (const messages of stream) sizes.push(messages.length)
    assert.equal(
      sizes.reduce((sum, size) => sum + size),
      250,
    )
    assert.equal(sizes.length <= 4 && Math.max(...sizes) <= 100, true, sizes.join(' '))
  })

  it('refuses lines that are too long', async () => {
    await broker.addTask('t1', 'n1')
    const n1 = broker.listen('n1')
    const logs = broker.logs(web, once)
    const [subscription] = await n1.takeAll()
    const long = 'x'.repeat(1024 * 1024)
    const published = broker.publish('n1', subscription?.id ?? '', [line('t1', long), line('t1', `${long}x`)])
    await assert.rejects(published, { kind: 'invalid', message: /more than 1048576 bytes/ })
    assert.deepEqual(
      (await logs.takeAll()).map(({ data }) => data.length),
      [long.length],
    )
  })

  it('slows the agent down for a slow reader', async () => {
    await broker.addTask('t1', 'n1')
    const n1 = broker.listen('n1')
    const stream = broker.broker.serviceLogs(web, once, new AbortController().signal)
    const first = stream.next()
    const [subscription] = await n1.takeAll()
    let sent = false
    const published = broker
      .publish(
        'n1',
        subscription?.id ?? '',
        Array.from({ length: 5_000 }, () => line('t1', 'x')),
      )
      .then(() => (sent = true))
    await first
    for (let i = 0; i < 10; i++) await settle()
    assert.equal(sent, false)
    const { value: batch } = await first
    let count = batch?.length ?? 0
    for await (const messages of stream) count += messages.length
    await published
    assert.equal(count, 5_000)
  })

  it('ends all streams when this manager stops leading', async () => {
    await broker.addTask('t1', 'n1')
    const n1 = broker.listen('n1')
    const logs = broker.logs(web, follow)
    await n1.takeAll()
    await broker.broker.stop()
    await settle()
    assert.deepEqual([kindOf(logs.failure), kindOf(n1.failure)], ['unavailable', 'unavailable'])
    const refused = broker.logs(web, once)
    await settle()
    assert.equal(kindOf(refused.failure), 'unavailable')
  })
})

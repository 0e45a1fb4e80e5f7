import { strict as assert } from 'node:assert'
import { containerName, TaskLabel } from '#agent/executor/container-spec.js'
import type { KeptLogs } from '#agent/logs/kept-logs.js'
import { LogPublisher } from '#agent/logs/log-publisher.js'
import { messageOf } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { LogBroker } from '#manager/monitoring/logbroker/log-broker.js'
import type { LogOptions, MergedLogBatch } from '#model/control.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import type { NodeDescription } from '#model/node.js'
import { currentRelease } from '#model/release.js'
import type { Task } from '#model/task.js'
import { taskOf } from '#test/support/cluster/agent-task.js'
import { eventually } from '#test/support/eventually.js'
import { FakeEngine } from '#test/support/cluster/fake-engine.js'
import { KeptLogsFixture } from '#test/support/cluster/kept-logs.js'
import { settle } from '#test/support/clocks/manual-clock.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { node, task } from '#test/support/cluster/objects.js'
import type { CallContext } from '#wire/service-table.js'
import { Reader } from '../../dispatcher/fixture.js'

const selector = { serviceIds: ['web-id'], taskIds: [], nodeIds: [] }
const description = { engineVersion: currentRelease, hostname: '' } as NodeDescription
const timeOf = (number: number): string => `2024-05-06T07:08:09.${String(number).padStart(9, '0')}Z`

describe('merged logs, from the agents to the reader', () => {
  let test: ReturnType<typeof createTestStore>
  let broker: LogBroker
  let abort: AbortController
  let runs: Promise<void>[]

  beforeEach(() => {
    test = createTestStore()
    broker = new LogBroker(test)
    broker.start()
    abort = new AbortController()
    runs = []
  })
  afterEach(async () => {
    abort.abort(new Error('the test ends'))
    await Promise.allSettled(runs)
    await broker.stop()
  })

  /**
   * Starts a node with a task for each log. A line is `NUMBER[ TEXT]`, and the number is its time. The node reads its
   * logs after `disk`, and answers after `network`.
   */
  const addNode = async (
    nodeId: string,
    logs: string[][],
    { disk, network, kept }: { kept?: KeptLogs; disk?: Promise<void>; network?: Promise<void> } = {},
  ): Promise<void> => {
    const engine = new FakeEngine()
    const tasks: Task[] = logs.map((_, at) => taskOf(`${nodeId}t${at}`))
    await test.store.update((tx) => {
      tx.create('node', node(nodeId, kept && { description }))
      for (const { id } of tasks)
        tx.create('task', task(id, { serviceId: 'web-id' as ServiceId, nodeId: nodeId as NodeId }))
    })
    for (const [at, one] of tasks.entries()) {
      await engine.create(containerName(one), { Image: 'app:1', Labels: { [TaskLabel.taskId]: one.id } })
      await engine.start(containerName(one))
      engine.find(containerName(one)).log = (logs[at] ?? []).map((text) => ({
        stream: 'stdout',
        data: Buffer.from(`${timeOf(parseInt(text))} ${text}\n`),
      }))
    }
    const publisher = new LogPublisher({
      engine: {
        inspect: (ref) => engine.inspect(ref),
        logs: async (...args) => {
          await disk
          return engine.logs(...args)
        },
      },
      events: engine.events,
      tasks: { tasks: () => tasks, task: () => undefined },
      ...(kept && { kept }),
      clock: test.clock,
      log: nullLogger,
    })
    const { signal } = abort
    const caller = { nodeId, role: 'worker', clusterId: 'c' } as const
    const call: CallContext = { caller, remoteAddress: '', signal, forwardedBy: undefined }
    const announced = broker.agentHandlers.listenSubscriptions({}, call)
    const run = publisher.run(
      {
        listenSubscriptions: () => announced,
        publishLogs: async (messages) => {
          await network
          return broker.agentHandlers.publishLogs(messages, call)
        },
      },
      signal,
    )
    runs.push(run)
    await settle()
  }
  const request = (options: Partial<LogOptions>): AsyncIterable<MergedLogBatch> =>
    broker.mergedLogs(selector, { stdout: true, stderr: true, follow: false, tail: -1, ...options }, abort.signal)
  const read = (options: Partial<LogOptions> = {}) => {
    const reader = new Reader(request(options))
    const lines = (): string[] =>
      reader.messages.flatMap(({ messages }) => messages.map(({ data }) => Buffer.from(data).toString().trimEnd()))
    return {
      reader,
      lines,
      warnings: (): string[] => reader.messages.flatMap(({ warnings }) => warnings),
      waitForEnd: () => eventually('the end', () => reader.done),
      waitForLines: (count: number) => eventually('the lines', () => lines().length === count),
    }
  }
  /** A promise that resolves on request, or when the test ends. */
  const gate = (): { opened: Promise<void>; open: () => void } => {
    let open = (): void => undefined
    const opened = new Promise<void>((resolve) => (open = resolve))
    abort.signal.addEventListener('abort', open)
    return { opened, open }
  }
  const numbers = (count: number, first: number, step: number): string[] =>
    Array.from({ length: count }, (_, at) => String(first + at * step))

  it('are sorted by time over tasks and nodes', async () => {
    await addNode('n1', [numbers(2000, 0, 3), numbers(2000, 1, 3), []])
    await addNode('n2', [numbers(2000, 2, 3)])
    await test.store.update((tx) => tx.create('task', task('pending', { serviceId: 'web-id' as ServiceId })))
    const logs = read()
    await logs.waitForEnd()
    assert.deepEqual([logs.lines(), logs.warnings(), logs.reader.failure], [numbers(6000, 0, 1), [], undefined])
  })

  it('have only matching lines, and continue after the last of them', async () => {
    await addNode('n1', [['1 a', '1 hit', '1 b', '1 hit again', '4 hit']])
    await addNode('n2', [['2 c', '3 hit']])
    const logs = read({ grep: 'h.t', positions: [{ taskId: 'n1t0', timestamp: timeOf(1), lines: 1 }] })
    await logs.waitForEnd()
    assert.deepEqual(logs.lines(), ['1 hit again', '3 hit', '4 hit'])
  })

  for (const follow of [false, true])
    it(`have removed tasks on request, also of a node without tasks${follow ? ', for a follower' : ''}`, async () => {
      using disk = new KeptLogsFixture()
      await disk.remove(taskOf('a'), { '': [1, 3, 6] })
      await disk.remove(taskOf('b'), { '': [2, 5] })
      await disk.remove(taskOf('c', { serviceId: 'db-id' as ServiceId }), { '': [2] })
      await addNode('n1', [['4']])
      await addNode('n2', [], { kept: disk.kept })
      await test.store.update((tx) =>
        tx.create('node', node('n3', { description, status: { state: 'down', message: '', address: '' } })),
      )
      const logs = read({ follow, removed: true, positions: [{ taskId: 'a', timestamp: timeOf(1), lines: 1 }] })
      await (follow ? logs.waitForLines(5) : logs.waitForEnd())
      assert.deepEqual(
        [logs.lines(), logs.warnings(), logs.reader.failure],
        [numbers(5, 2, 1), ['node n3 is not available: lines of removed tasks may be missing'], undefined],
      )
      const present = read()
      await present.waitForEnd()
      assert.deepEqual([present.lines(), present.warnings()], [['4'], []])
    })

  it('name a node that is away after 2 s, and show the others', async () => {
    await addNode('n1', [['1', '3']])
    await addNode('n2', [['2']], { network: gate().opened })
    const logs = read()
    await test.clock.advance(2_000)
    await logs.waitForEnd()
    assert.deepEqual([logs.lines(), logs.warnings()], [['1', '3'], ['lines are missing: node n2 is not available']])
    assert.match(messageOf(logs.reader.failure), /incomplete log stream.*node n2 is not available/)
  })

  it('are followed without a node that is away, and with it when it is back', async () => {
    const network = gate()
    await addNode('n1', [['1', '3']])
    await addNode('n2', [['2']], { network: network.opened })
    const logs = read({ follow: true })
    await test.clock.advance(2_000)
    await logs.waitForLines(2)
    network.open()
    await test.clock.advance(10_000)
    await logs.waitForLines(3)
    assert.deepEqual(
      [logs.lines(), logs.warnings(), logs.reader.done],
      [['1', '3', '2'], ['lines are missing: node n2 is not available'], false],
    )
  })

  for (const follow of [false, true])
    it(`wait for a node that searches for long${follow ? ', also for a follower' : ''}`, async () => {
      const disk = gate()
      await addNode('n1', [['1', '3']])
      await addNode('n2', [['2']], { disk: disk.opened })
      const logs = read({ follow })
      await test.clock.advance(10_000)
      disk.open()
      await test.clock.advance(1_000)
      await logs.waitForLines(3)
      assert.deepEqual([logs.lines(), logs.warnings()], [['1', '2', '3'], []])
    })

  it('do not blame the nodes for a slow reader', async () => {
    await addNode('n1', [numbers(3000, 0, 2)])
    await addNode('n2', [numbers(3000, 1, 2)])
    let count = 0
    for await (const { messages, warnings } of request({})) {
      assert.deepEqual(warnings, [])
      count += messages.length
      await test.clock.advance(3_000)
    }
    assert.equal(count, 6000)
  })

  it('are refused for a bad pattern before the first batch', async () => {
    await assert.rejects(request({ grep: 'a(' })[Symbol.asyncIterator]().next(), /invalid pattern: .*missing closing/)
  })

  it('name a node on which the pattern is too slow', async () => {
    const digits = Array.from({ length: 60_000 }, (_, number) => number.toString(2)).join('')
    await addNode('n1', [[`1 ${digits}`]])
    const logs = read({ grep: '1[01]{900}[^01]' })
    await logs.waitForEnd()
    assert.match(messageOf(logs.reader.failure), /node n1 stopped: the pattern is too slow/)
  })
})

import { Dispatcher } from '#manager/dispatcher/dispatcher.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import type { NodeId, TaskId } from '#model/ids.js'
import type { NodeDescription } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import type { AssignmentsMessage, HeartbeatResponse, SessionMessage } from '#wire/services/dispatcher-service.js'
import type { CallContext } from '#wire/service-table.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { settle } from '#test/support/clocks/manual-clock.js'
import { cluster, node, task } from '#test/support/cluster/objects.js'

export const description: NodeDescription = {
  hostname: 'host1',
  platform: { architecture: 'x86_64', os: 'linux' },
  resources: { nanoCpus: 1e9, memoryBytes: 1e9, generic: [] },
  engineVersion: '1',
  engineLabels: {},
  plugins: [],
}

/** Collects the messages of a stream, and how it ended. */
export class Reader<T> {
  readonly messages: T[] = []
  failure: unknown
  done = false
  constructor(stream: AsyncIterable<T>) {
    void (async () => {
      try {
        for await (const message of stream) this.messages.push(message)
      } catch (thrown) {
        this.failure = thrown
      }
      this.done = true
    })()
  }
  /** Returns the messages since the last call. */
  async takeAll(): Promise<T[]> {
    for (let i = 0; i < 5; i++) await settle()
    return this.messages.splice(0)
  }
}

/** Calls the dispatcher as the agent of a node does. */
export class FakeAgent {
  readonly controller = new AbortController()
  sessionId = ''
  session: Reader<SessionMessage> | undefined
  assigned: Reader<AssignmentsMessage> | undefined
  constructor(
    private readonly dispatcher: Dispatcher,
    readonly nodeId: string,
  ) {}

  call(): CallContext {
    return {
      caller: { nodeId: this.nodeId, role: 'worker', clusterId: 'c' },
      remoteAddress: '10.0.0.9',
      signal: this.controller.signal,
      forwardedBy: undefined,
    }
  }
  /** Opens a session, and returns its first message. */
  async register(sessionId = ''): Promise<SessionMessage | undefined> {
    this.session = new Reader(
      this.dispatcher.handlers.session({ description, sessionId, advertiseAddress: '' }, this.call()),
    )
    const [first] = await this.session.takeAll()
    this.sessionId = first?.sessionId ?? ''
    return first
  }
  async assignments(): Promise<AssignmentsMessage[]> {
    this.assigned = new Reader(this.dispatcher.handlers.assignments({ sessionId: this.sessionId }, this.call()))
    return this.assigned.takeAll()
  }
  heartbeat(): Promise<HeartbeatResponse> {
    return this.dispatcher.handlers.heartbeat({ sessionId: this.sessionId }, this.call())
  }
  announceShutdown(): Promise<HeartbeatResponse> {
    return this.dispatcher.handlers.heartbeat({ sessionId: this.sessionId, goodbye: true }, this.call())
  }
  report(taskId: string, status: Partial<Task['status']>): Promise<unknown> {
    const update = { taskId, status: { ...task('x').status, ...status } }
    return this.dispatcher.handlers.updateTaskStatus({ sessionId: this.sessionId, updates: [update] }, this.call())
  }
}

export async function dispatcherFixture(nodes: string[] = ['n1', 'n2']) {
  const test = createTestStore()
  await test.store.update((tx) => {
    tx.create('cluster', cluster())
    for (const id of nodes) tx.create('node', node(id, { status: { state: 'unknown', message: '', address: '' } }))
  })
  const dispatcher = new Dispatcher({ ...test, rng: seededRng(1), log: nullLogger, nodeId: 'm1' })
  await dispatcher.start()
  const assign = (id: string, nodeId: string, over: Partial<Task> = {}) =>
    test.store.update((tx) =>
      tx.create(
        'task',
        task(id, { nodeId: nodeId as NodeId, status: { ...task('x').status, state: TaskState.assigned }, ...over }),
      ),
    )
  const change = (id: string, over: Partial<Task>) =>
    test.store.update((tx) => {
      const current = tx.get('task', id as TaskId)
      if (current) tx.update('task', { ...current, ...over })
    })
  return { ...test, dispatcher, agent: (id: string) => new FakeAgent(dispatcher, id), assign, change }
}

/** The changes of each message in order, such as `incremental +t1 -s1`. */
export function summaries(messages: AssignmentsMessage[]): string[] {
  return messages.map(({ type, changes }) =>
    [
      type,
      ...changes.map(
        ({ action, assignment: { task, secret, config } }) =>
          `${action === 'update' ? '+' : '-'}${(task ?? secret ?? config)?.id}`,
      ),
    ].join(' '),
  )
}

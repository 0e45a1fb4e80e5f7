import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import type { ServiceId } from '#model/ids.js'
import type { Network } from '#model/network.js'
import { TaskState } from '#model/task-state.js'
import type { NetworkChange, NetworksMessage } from '#wire/services/dispatcher-service.js'
import { settle } from '#test/support/clocks/manual-clock.js'
import { clusterNetwork } from '#test/support/networks/network-rows.js'
import { service, task } from '#test/support/cluster/objects.js'
import { dispatcherFixture, Reader, type FakeAgent } from './fixture.js'

const ids = Array.from({ length: 125 }, (_, at) => `n${at}`)
/** The time that changes are gathered for so many nodes. */
const roundMs = 250
const ingress = clusterNetwork('mesh', { ingress: true })
const back = clusterNetwork('back')

describe('the network tables of a large swarm', () => {
  let fixture: Awaited<ReturnType<typeof dispatcherFixture>>
  let nodes: { agent: FakeAgent; reader: Reader<NetworksMessage>; sequence: string }[]

  beforeEach(async () => {
    fixture = await dispatcherFixture(ids)
    for (const network of [ingress, back]) await fixture.store.update((tx) => tx.create('network', network))
    const agents = ids.map((id) => fixture.agent(id))
    for (const agent of agents) await agent.register()
    nodes = agents.map((agent) => {
      const request = { sessionId: agent.sessionId, neededPeersOnly: true }
      return { agent, reader: new Reader(fixture.dispatcher.handlers.networks(request, agent.call())), sequence: '' }
    })
    await receive()
  })
  afterEach(() => fixture.dispatcher.stop())

  /** The endpoints in each node's updates since the last call, such as `t1 serving, t2 gone`. Quiet nodes are left out. */
  async function receive(): Promise<Record<string, string[]>> {
    for (let turn = 0; turn < 10; turn++) await settle()
    const received: Record<string, string[]> = {}
    for (const one of nodes) {
      const messages = one.reader.messages.splice(0)
      for (const sequence of new Set(messages.map(({ resultsIn }) => resultsIn))) {
        const changes = messages.filter(({ resultsIn }) => resultsIn === sequence).flatMap((part) => part.changes)
        ;(received[one.agent.nodeId] ??= []).push(changes.flatMap(describeEndpoint).join(', '))
        one.sequence = sequence
      }
    }
    return received
  }
  const onEveryNode = (update: string): Record<string, string[]> => Object.fromEntries(ids.map((id) => [id, [update]]))
  const place = (id: string, nodeId: string, network: Network, serviceId = ''): Promise<void> =>
    fixture.assign(id, nodeId, {
      serviceId: serviceId as ServiceId,
      networks: [{ network, addresses: [`10.0.1.${id.slice(1)}/24`], aliases: [], driverOptions: {} }],
    })
  const report = (id: string, state: TaskState): Promise<void> =>
    fixture.change(id, { status: { ...task(id).status, state } })
  const acknowledge = ({ agent, sequence }: (typeof nodes)[number]): Promise<unknown> =>
    fixture.dispatcher.handlers.acknowledgeNetworks({ sessionId: agent.sessionId, sequence }, agent.call())

  /** Starts the tasks t1 to t4 behind a published port, one by one, which takes over 500 messages. */
  async function becomeBusy(): Promise<void> {
    for (const id of ['t1', 't2', 't3', 't4']) await place(id, 'n0', ingress)
    for (const id of ['t1', 't2', 't3', 't4']) {
      await report(id, TaskState.running)
      await receive()
    }
    await fixture.clock.advance(roundMs)
    await receive()
  }

  it('name a task behind a published port to other nodes only once it serves, and then at once', async () => {
    await place('t1', 'n7', ingress)
    assert.deepEqual(await receive(), { n7: ['t1 idle'] })
    await report('t1', TaskState.running)
    assert.deepEqual(await receive(), onEveryNode('t1 serving'))
  })

  it("take three messages and one acknowledgement from each node for a task's whole life", async () => {
    const [{ agent }, { reader }] = [must(nodes[1], 'n1 is there'), must(nodes[2], 'n2 is there')]
    await place('t1', 'n1', back)
    for (const [at, id] of ids.slice(2, 20).entries()) await place(`t${at + 10}`, id, back)
    await receive()
    await fixture.clock.advance(5_000)
    await receive()
    await Promise.all(nodes.map(acknowledge))
    const told: string[] = []
    const listen = async (): Promise<void> => {
      for (let turn = 0; turn < 10; turn++) await settle()
      for (const { changes, isUnawaited } of reader.messages)
        told.push(`${changes.flatMap(describeEndpoint).join(', ')}${isUnawaited ? '' : ' (acknowledge)'}`)
      await receive()
    }
    await place('t2', 'n1', back)
    await listen()
    await report('t2', TaskState.running)
    await listen()
    await fixture.change('t2', { desiredState: TaskState.shutdown })
    await listen()
    await Promise.all(nodes.map(acknowledge))
    // Its successor does not delay its end.
    await place('t3', 'n1', back)
    await listen()
    await fixture.dispatcher.handlers.awaitDrain({ sessionId: agent.sessionId, taskId: 't2' }, agent.call())
    await report('t2', TaskState.shutdown)
    await listen()
    await report('t3', TaskState.running)
    await listen()
    assert.deepEqual(told, ['t2 idle', 't2 serving', 't2 idle (acknowledge)', 't3 idle', 't2 gone, t3 serving'])
  })

  it('lose the row of an ended task within a second, and all nodes confirm that when somebody waits', async () => {
    await place('t1', 'n0', ingress)
    await report('t1', TaskState.running)
    await fixture.change('t1', { desiredState: TaskState.shutdown })
    await receive()
    await Promise.all(nodes.map(acknowledge))
    await report('t1', TaskState.shutdown)
    assert.deepEqual(Object.keys(await receive()), ['n0'])
    await fixture.clock.advance(1_000)
    assert.deepEqual((await receive())['n1'], ['t1 gone'])
    let isDone = false
    const waiting = fixture.dispatcher.waitForTables(new AbortController().signal).then(() => (isDone = true))
    await receive()
    await fixture.clock.advance(200)
    assert.deepEqual([await receive(), isDone], [onEveryNode(''), false])
    await Promise.all(nodes.map(acknowledge))
    await waiting
  })

  it('reach each node in one update while many tasks start', async () => {
    await becomeBusy()
    for (const id of ['t5', 't6', 't7']) {
      await place(id, 'n0', ingress)
      await report(id, TaskState.running)
      assert.deepEqual(await receive(), {})
    }
    await fixture.clock.advance(roundMs)
    assert.deepEqual(await receive(), onEveryNode('t5 serving, t6 serving, t7 serving'))
  })

  it('take a failed task away at once, with the backends that were held back', async () => {
    await becomeBusy()
    await place('t5', 'n0', ingress)
    await report('t5', TaskState.running)
    await report('t1', TaskState.failed)
    assert.deepEqual(await receive(), onEveryNode('t5 serving, t1 gone'))
  })

  it('name a new backend at once if its service has lost all others', async () => {
    await becomeBusy()
    await fixture.store.update((tx) => tx.create('service', service('web')))
    for (const id of ['t5', 't6', 't7']) await place(id, 'n0', ingress, 'web')
    await report('t5', TaskState.running)
    assert.deepEqual(await receive(), {})
    await report('t5', TaskState.failed)
    await receive()
    await report('t6', TaskState.running)
    assert.deepEqual(await receive(), onEveryNode('t6 serving'))
    await report('t7', TaskState.running)
    assert.deepEqual(await receive(), {})
  })

  it("go with a node's assignments, and give the address of a new task at once to nodes that run its neighbours", async () => {
    await becomeBusy()
    await place('t5', 'n1', back)
    await place('t6', 'n2', back)
    assert.deepEqual(await receive(), {})
    await must(nodes[1], 'n1 is there').agent.assignments()
    assert.deepEqual(await receive(), { n1: ['t5 idle, t6 idle'] })
    await place('t7', 'n3', back)
    assert.deepEqual(await receive(), { n1: ['t7 idle'] })
  })

  it('need no acknowledgement while many tasks start, until somebody waits for one', async () => {
    await becomeBusy()
    await place('t5', 'n0', ingress)
    await report('t5', TaskState.running)
    await fixture.clock.advance(roundMs - 1)
    await report('t1', TaskState.failed)
    const areUnawaited = async (): Promise<unknown[]> => {
      for (let turn = 0; turn < 10; turn++) await settle()
      return [...new Set(nodes.map(({ reader }) => reader.messages.at(-1)?.isUnawaited === true))]
    }
    assert.deepEqual(await areUnawaited(), [true])
    await receive()
    let isDone = false
    const waiting = fixture.dispatcher.waitForTables(new AbortController().signal).then(() => (isDone = true))
    await receive()
    await fixture.clock.advance(200)
    assert.deepEqual(await areUnawaited(), [false])
    assert.deepEqual([await receive(), isDone], [onEveryNode(''), false])
    // A node may acknowledge a later update in its place.
    await report('t2', TaskState.failed)
    assert.deepEqual(await areUnawaited(), [true])
    await receive()
    await Promise.all(nodes.map(acknowledge))
    await waiting
  })

  it('keep only the newest change of a row for a node that has to wait', async () => {
    await becomeBusy()
    for (let round = 0; round < 600; round++) {
      await place('t5', 'n1', ingress)
      await fixture.store.update((tx) => tx.remove('task', 't5'))
    }
    await place('t5', 'n1', ingress)
    await fixture.clock.advance(roundMs)
    assert.deepEqual((await receive())['n1'], ['t5 idle'])
  })

  it('let tasks behind a published port end after one shared wait for every node', async () => {
    await becomeBusy()
    const [first, ...others] = nodes as [(typeof nodes)[number], ...typeof nodes]
    const timersBefore = fixture.clock.pendingTimers
    let drained = 0
    const drains = ['t1', 't2', 't3'].map(async (taskId) => {
      await fixture.dispatcher.handlers.awaitDrain({ sessionId: first.agent.sessionId, taskId }, first.agent.call())
      drained++
    })
    await receive()
    await place('t5', 'n0', ingress)
    await report('t5', TaskState.running)
    await fixture.clock.advance(200)
    assert.deepEqual(await receive(), onEveryNode('t5 serving'))
    assert(fixture.clock.pendingTimers - timersBefore < 2 * ids.length, 'there is one timer for each node')
    await Promise.all(others.map(acknowledge))
    await receive()
    assert.equal(drained, 0)
    await acknowledge(first)
    await Promise.all(drains)
  })
})

function describeEndpoint({ action, endpoint }: NetworkChange): string[] {
  if (!endpoint) return []
  return [`${endpoint.taskId} ${action === 'remove' ? 'gone' : endpoint.serving ? 'serving' : 'idle'}`]
}

import { strict as assert } from 'node:assert'
import { defaultUpdateConfig } from '#model/defaults.js'
import type { NodeState } from '#model/node.js'
import type { ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { addressOf, startMemberSwarm } from '#test/support/networks/member-swarm.js'

type Swarm = Awaited<ReturnType<typeof startMemberSwarm>>

const labels = { 'skep.cluster': 'true' }
const endpoint = { mode: 'dnsrr' as const, ports: [] }
const forced = (spec: ServiceSpec): ServiceSpec => ({
  ...spec,
  task: { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 },
})
const scaled =
  (replicas: number) =>
  (spec: ServiceSpec): ServiceSpec => ({ ...spec, mode: { kind: 'replicated', replicas } })
const addresses = ({ manager }: Swarm, name = 'db'): string[] =>
  manager
    .running(name)
    .map((task) => `${task.slot} ${addressOf(task)}`)
    .sort()
const setState = ({ manager }: Swarm, nodeId: string, state: NodeState): Promise<void> =>
  manager.setNode(nodeId, (node) => ({ ...node, status: { ...node.status, state } }))
const stored = ({ manager }: Swarm, { id }: Task): Task | undefined => manager.store.view().get('task', id)
const rowsOf = ({ names }: Swarm): string[] => [...(names.tables.networks.get('back')?.endpoints.keys() ?? [])]

async function changeLeader({ manager }: Swarm): Promise<void> {
  await manager.stop()
  manager.start()
  await manager.quiet()
}

describe('the addresses of a cluster’s slots', () => {
  it('are those of its running tasks, and stay through an update, scaling to 0 and a new leader', async () => {
    await using swarm = await startMemberSwarm()
    const { manager } = swarm
    await swarm.create('db', { replicas: 3 })
    const [first, old] = [addresses(swarm), swarm.taskOf('db')]
    await manager.updateSpec('db', (spec) => forced({ ...spec, labels }))
    await manager.pass(30_000, 2_000)
    assert.notEqual(swarm.taskOf('db').id, old.id)
    assert.deepEqual(addresses(swarm), first)
    await manager.updateSpec('db', scaled(0))
    assert.deepEqual(swarm.names.ask('db.1'), [])
    await changeLeader(swarm)
    await manager.pass(20_000, 10_000)
    await swarm.create('web', { replicas: 3 })
    await manager.updateSpec('db', scaled(3))
    assert.deepEqual(addresses(swarm), first)
  })

  it('answer to the slot’s names while it has no task', async () => {
    await using swarm = await startMemberSwarm()
    await swarm.create('db', { labels, container: { hostname: 'db-{{.Task.Slot}}' } })
    const old = swarm.taskOf('db')
    await swarm.manager.stop()
    await swarm.manager.agent.end(old.id, TaskState.failed)
    for (const name of ['db.1', 'db-1']) assert.deepEqual(swarm.names.ask(name), [addressOf(old)])
  })

  it('go to a prepared task only when the old one has stopped, even if the service then asks for start-first', async () => {
    await using swarm = await startMemberSwarm()
    const { manager } = swarm
    await swarm.create('db', { labels })
    const old = swarm.taskOf('db')
    manager.agent.behave = ({ id }) => (id === old.id ? 'stubborn' : 'hang')
    await manager.updateSpec('db', forced)
    const next = swarm.taskOf('db')
    assert.deepEqual([addressOf(next), rowsOf(swarm)], [addressOf(old), [old.id]])
    const update = { ...defaultUpdateConfig, order: 'start-first' as const }
    await manager.updateSpec('db', (spec) => ({ ...spec, labels: {}, update }))
    await changeLeader(swarm)
    manager.agent.behave = ({ id }) => (id === old.id ? 'stubborn' : 'run')
    await manager.agent.poke()
    await manager.pass(120_000, 20_000)
    assert.deepEqual([stored(swarm, next)?.desiredState, rowsOf(swarm)], [TaskState.ready, [old.id]])
    await manager.agent.end(old.id, TaskState.shutdown)
    await manager.quiet()
    assert.deepEqual([addresses(swarm), rowsOf(swarm)], [[`1 ${addressOf(old)}`], [next.id]])
  })

  it('are not given to a task that would start beside the old one', async () => {
    await using swarm = await startMemberSwarm()
    const { manager } = swarm
    await swarm.create('db', { labels })
    const old = swarm.taskOf('db')
    const status = { ...old.status, state: TaskState.new }
    const twin = { ...old, id: 'twin' as Task['id'], nodeId: '' as const, networks: [], status }
    await manager.store.update((tx) => tx.create('task', twin))
    await manager.quiet()
    assert.match(stored(swarm, twin)?.status.err ?? '', /to stop, which still has the address of its slot/)
  })

  it('stay with a task that may still run, and return to the slot when that one has ended', async () => {
    await using swarm = await startMemberSwarm()
    const { manager } = swarm
    await swarm.create('db', { labels })
    const old = swarm.taskOf('db')
    const spare = old.nodeId === 'n1' ? 'n2' : 'n1'
    manager.agent.silent.add(old.nodeId)
    for (const id of ['n1', 'n2', 'n3'].filter((one) => one !== old.nodeId)) await setState(swarm, id, 'down')
    await setState(swarm, old.nodeId, 'down')
    assert.deepEqual([addressOf(swarm.taskOf('db')), rowsOf(swarm)], [addressOf(old), [old.id]])
    await setState(swarm, spare, 'ready')
    await manager.pass(2_000, 1_000)
    const next = swarm.taskOf('db')
    assert.deepEqual([next.status.state, addressOf(stored(swarm, old))], [TaskState.running, addressOf(old)])
    assert.notEqual(addressOf(next), addressOf(old))
    assert.deepEqual(swarm.names.ask('db.1'), [addressOf(next)])
    await changeLeader(swarm)
    await manager.agent.end(old.id, TaskState.shutdown)
    await manager.updateSpec('db', forced)
    await manager.pass(10_000, 2_000)
    assert.deepEqual(addresses(swarm), [`1 ${addressOf(old)}`])
  })

  it('do not start on another node if the old task’s node is lost during an update', async () => {
    await using swarm = await startMemberSwarm()
    const { manager } = swarm
    await swarm.create('db', { labels })
    const old = swarm.taskOf('db')
    manager.agent.silent.add(old.nodeId)
    await manager.setNode(old.nodeId, (node) => ({ ...node, spec: { ...node.spec, availability: 'pause' } }))
    await manager.updateSpec('db', forced)
    assert.deepEqual(
      [swarm.taskOf('db').status.state, addressOf(swarm.taskOf('db'))],
      [TaskState.ready, addressOf(old)],
    )
    await setState(swarm, old.nodeId, 'down')
    await manager.pass(20_000, 2_000)
    const next = swarm.taskOf('db')
    assert.deepEqual(
      [next.status.state, next.spec.forceUpdate, manager.service('db').updateStatus?.state],
      [TaskState.running, 1, 'completed'],
    )
    assert.notEqual(addressOf(next), addressOf(old))
  })

  it('need no spare address for an update, and are given up in a full subnet only without a task', async () => {
    await using swarm = await startMemberSwarm('10.1.0.0/29')
    const { manager } = swarm
    await swarm.create('db', { labels, endpoint, replicas: 5 })
    const first = addresses(swarm)
    await swarm.create('web', { endpoint, replicas: 3 })
    await manager.updateSpec('db', forced)
    await manager.pass(40_000, 2_000)
    assert.deepEqual([addresses(swarm), addresses(swarm, 'web')], [first, []])
    await manager.updateSpec('db', scaled(3))
    await manager.pass(30_000, 2_000)
    assert.deepEqual([addresses(swarm), addresses(swarm, 'web').length], [first.slice(0, 3), 2])
    await manager.store.update((tx) => tx.remove('service', 'db'))
    await manager.pass(20_000, 2_000)
    assert.equal(addresses(swarm, 'web').length, 3)
  })
})

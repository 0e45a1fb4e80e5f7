import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { messageOf } from '#base/errors.js'
import { listProtection } from '#manager/volume-copies/inventory/list-protection.js'
import { restoreEmpty } from '#manager/volume-copies/restore/restore-empty.js'
import { stopMembers } from '#manager/data/rules/member-restores.js'
import { describeLoss } from '#model/data/protection.js'
import type { EmptyRestoreOrder } from '#model/data/volume-copy.js'
import { describeRemedy } from '#model/monitoring/failure-text.js'
import { questions } from '#model/questions/questions.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { followAdvice } from '#test/support/advice.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { terminalOf } from '#test/support/data/manager-terminal.js'
import type { Control } from '#model/control.js'
import { failureOfTask } from '#model/monitoring/failure-of.js'
import { controlFixture } from '../control/fixture.js'

const mountsOf = (...sources: string[]) =>
  sources.map((source, at) => ({ type: 'volume' as const, source, target: `/${at}`, readOnly: false, consistency: '' }))

describe('one member with volumes of its own', () => {
  let manager: TestManager
  let control: Control
  let orders: (EmptyRestoreOrder & { nodeId: string })[]
  beforeEach(async () => {
    manager = await TestManager.lead(3)
    control = controlFixture(Object.assign({}, manager, { cluster: manager.raft })).control
    orders = []
    await deploy('db', 3, ['data-{{.Task.Slot}}', 'log-{{.Task.Slot}}'])
  })
  afterEach(() => manager[Symbol.asyncDispose]())

  const settle = (): Promise<void> => manager.pass(3_000, 1_000)
  const idOf = (name: string): string => must(manager.store.view().byName('service', name), `${name} exists`).id
  const running = (name = 'db'): Task[] => manager.running(idOf(name)).sort((a, b) => a.slot - b.slot)
  const member = (slot: number): Task =>
    must(
      running().find((task) => task.slot === slot),
      `db.${slot} runs`,
    )

  async function deploy(name: string, replicas: number, sources: string[], labels = {}): Promise<void> {
    const restart = { condition: 'on-failure', delayNs: 600e9, maxAttempts: 0, windowNs: 0 } as const
    const task = taskSpec({ container: containerSpec({ mounts: mountsOf(...sources) }), restart })
    const spec = serviceSpec(name, { mode: { kind: 'replicated', replicas }, task, labels })
    const old = manager.store.view().byName('service', name)
    await (old ? control.updateService(old.id, old.meta.version, spec, false) : control.createService(spec))
    await settle()
  }
  async function lose(nodeId: string): Promise<void> {
    manager.agent.silent.add(nodeId)
    await manager.setNode(nodeId, (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    await settle()
  }
  async function stop({ nodeId }: Task, volume: string, isDryRun = false): Promise<string[]> {
    const { taskIds } = await manager.store.update((tx) => stopMembers(tx, nodeId, { volumes: [volume], isDryRun }))
    await settle()
    return taskIds
  }
  async function giveUp(volume: string, node?: string): Promise<void> {
    const askNode = nodesAnswering(questions.emptyRestore, (nodeId, order) => {
      orders.push({ ...order, nodeId })
      return order.volumes.map(({ name }) => ({ Name: name }))
    })
    const request = { id: 'r', volume, node, isAlone: false }
    await restoreEmpty({ ...manager.deps, askNode }, request, (restored) => control.recordRestoredVolumes(restored))
    await settle()
  }
  async function listLosses(): Promise<string[]> {
    const askNode = nodesAnswering(questions.repositoryPlace, () => 'disk' as const)
    return (await listProtection({ ...manager.deps, askNode })).map((row) => `${row.Data}: ${describeLoss(row)}`)
  }

  it('is replaced alone and at once for a restore, whatever its restart policy says', async () => {
    const [first, second, third] = [member(1), member(2), member(3)]
    assert.deepEqual(await stop(second, 'data-2', true), [second.id])
    assert.deepEqual(running(), [first, second, third])
    assert.deepEqual(await stop(second, 'data-2'), [second.id])
    assert.deepEqual([member(1), member(3)], [first, third])
    assert.notEqual(member(2).id, second.id)
    assert.equal(member(2).nodeId, second.nodeId)
  })

  it('is not stopped while another one is away, unless it is away itself', async () => {
    const [second, third] = [member(2), member(3)]
    await manager.agent.end(third.id, TaskState.failed)
    await settle()
    const refusal = /the restore of data-2(, log-2)? waits for db\.3, because only 1 replica of db may be away/
    await assert.rejects(stop(second, 'data-2'), refusal)
    await assert.rejects(giveUp('data-2', third.nodeId), refusal)
    assert.deepEqual([member(2), orders], [second, []])
    await stop(third, 'data-3')
    assert.equal(running().length, 3)
  })

  it('is restored beyond the budget after the steps that the refusal names', async () => {
    await lose(member(3).nodeId)
    const second = member(2)
    const refusal = await stop(second, 'data-2').then(String, messageOf)
    await followAdvice(terminalOf(manager, control), refusal, 'member-restores.ts: service scale', { add: ['-d'] })
    await settle()
    assert.deepEqual(await stop(second, 'data-2'), [])
    await giveUp('data-2')
  })

  it('of a global service is restored beyond the budget after a drain and an override', async () => {
    const task = taskSpec({ container: containerSpec({ mounts: mountsOf('kv') }) })
    await manager.create('kv', { mode: { kind: 'global' }, task, labels: { 'skep.cluster': 'true' } })
    await settle()
    await lose('n3')
    const second = must(
      running('kv').find(({ nodeId }) => nodeId === 'n2'),
      'it runs on n2',
    )
    const refusal = await stop(second, 'kv').then(String, messageOf)
    const terminal = terminalOf(manager, control)
    await followAdvice(terminal, refusal, 'member-restores.ts: node update --availability', { add: ['--detach'] })
    await followAdvice(terminal, refusal, 'member-restores.ts: service proceed')
    await settle()
    assert.deepEqual(await stop(second, 'kv'), [])
    assert.equal(running('kv').length, 1)
  })

  it('is a single replica only if that belongs to a cluster', async () => {
    await deploy('etcd1', 1, ['etcd1'])
    const task = must(running('etcd1')[0], 'it runs')
    assert.deepEqual(await stop(task, 'etcd1'), [])
    await deploy('etcd1', 1, ['etcd1'], { 'skep.cluster': 'etcd' })
    assert.deepEqual(await stop(task, 'etcd1'), [task.id])
  })

  it('starts empty on another node when its own is dead, and the others stay tied to their data', async () => {
    const [first, second, third] = [member(1), member(2), member(3)]
    await lose(second.nodeId)
    const findWaiting = () => manager.tasks(idOf('db')).find(({ status }) => status.state === TaskState.pending)
    const waitOf = (): string => findWaiting()?.status.err ?? ''
    assert.match(waitOf(), /"skep volume restore data-2 --empty --node NODE" lets the task start on another node/)
    assert.doesNotMatch(waitOf(), /fresh/)
    assert.equal(describeRemedy(failureOfTask(findWaiting()!)), `Bring ${second.nodeId} back.`)
    await assert.rejects(giveUp('data-2'), /is down: choose another node for the empty volume with --node/)
    await assert.rejects(giveUp('data-9'), /no service with data in a volume named data-9/)

    await giveUp('data-2', first.nodeId)
    assert.deepEqual(
      orders.map(({ nodeId, volumes }) => `${nodeId} ${volumes.map(({ name }) => name).join()}`),
      [`${first.nodeId} data-2,log-2`],
    )
    assert.deepEqual([member(1), member(2).nodeId, member(3)], [first, first.nodeId, third])
    assert.equal((await listLosses()).length, 6)
    await lose(third.nodeId)
    assert.match(waitOf(), /holds its volume data-3, but is down/)
  })

  it('is stopped by a restore on another node, and follows it', async () => {
    const [first, second] = [member(1), member(2)]
    await giveUp('data-2', first.nodeId)
    assert.equal(manager.store.view().get('task', second.id)?.status.state, TaskState.shutdown)
    assert.deepEqual([member(1), member(2).nodeId], [first, first.nodeId])
  })

  it('is not said to lose everything, and what its service has given up is not at risk', async () => {
    await deploy('db', 2, ['data-{{.Task.Slot}}'])
    assert.deepEqual(await listLosses(), ['data-1: this member', 'data-2: this member'])
    await lose(member(2).nodeId)
    assert.deepEqual(await listLosses(), ['data-1: everything', 'data-2: this member'])
    await deploy('db', 0, ['data-{{.Task.Slot}}'])
    assert.deepEqual(await listLosses(), ['data-1: this member', 'data-2: this member', 'data-3: this member'])
  })
})

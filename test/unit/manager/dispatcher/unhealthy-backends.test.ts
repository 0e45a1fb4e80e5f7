import { strict as assert } from 'node:assert'
import { statusToRecord } from '#manager/dispatcher/status-batcher.js'
import { errorFields } from '#model/monitoring/failure-message.js'
import { TaskState } from '#model/task-state.js'
import type { TaskStatus } from '#model/task.js'
import { addressOf, startMemberSwarm } from '#test/support/networks/member-swarm.js'

const container = { containerId: 'c', pid: 1, exitCode: 0 }
const closed = { state: TaskState.starting, ...errorFields({ kind: 'unhealthy' }), container }
const listening = { ...closed, container: { ...container, listensUnhealthy: true } }
const ready = { state: TaskState.running, err: '', container }

async function start() {
  const swarm = await startMemberSwarm()
  const { manager } = swarm
  manager.agent.behave = () => 'hang'
  await swarm.create('web', { replicas: 2 })
  const report = async (slot: number, status: Partial<TaskStatus>): Promise<void> => {
    const task = { ...swarm.taskOf('web', slot), hasDefaults: true }
    await manager.store.update((tx) => {
      const recorded = statusToRecord(tx, task, { ...task.status, ...status }, 'm1', manager.clock.nowMs())
      tx.update('task', { ...task, status: recorded })
    })
    await manager.quiet()
  }
  const served = (): number[] =>
    [1, 2].filter((slot) => swarm.names.ask('tasks.web').includes(addressOf(swarm.taskOf('web', slot))))
  return Object.assign(swarm, { report, served })
}

describe('a task with the defaults that has never been healthy', () => {
  it('gets traffic once it listens, and only while no other task is ready', async () => {
    await using swarm = await start()
    await swarm.report(1, closed)
    assert.deepEqual(swarm.served(), [])
    await swarm.report(1, listening)
    assert.deepEqual(swarm.served(), [1])
    await swarm.report(2, ready)
    assert.deepEqual(swarm.served(), [2])
    await swarm.report(2, { state: TaskState.failed })
    assert.deepEqual(swarm.names.ask('tasks.web'), [addressOf(swarm.taskOf('web', 1))])
  })

  it('gets none during an update', async () => {
    await using swarm = await start()
    await swarm.report(1, listening)
    await swarm.manager.store.update((tx) => {
      const service = tx.byName('service', 'web') ?? assert.fail('no service')
      tx.update('service', { ...service, updateStatus: { state: 'updating', message: '' } })
    })
    await swarm.manager.quiet()
    assert.deepEqual(swarm.served(), [])
  })

  it('keeps the time at which it began to start, until it is ready', async () => {
    await using swarm = await start()
    const beganMs = Math.floor(swarm.manager.clock.nowMs())
    await swarm.report(1, closed)
    await swarm.manager.pass(5_000)
    await swarm.report(1, { ...listening, startingSinceMs: 1 })
    assert.equal(swarm.taskOf('web', 1).status.startingSinceMs, beganMs)
    await swarm.report(1, ready)
    assert.equal(swarm.taskOf('web', 1).status.startingSinceMs, undefined)
  })
})

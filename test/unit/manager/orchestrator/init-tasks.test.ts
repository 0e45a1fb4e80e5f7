import { strict as assert } from 'node:assert'
import { inFlight } from '#manager/orchestrator/init-tasks.js'
import type { Service } from '#model/service.js'
import { TaskState, type TaskStateName } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { service, task, taskSpec } from '#test/support/cluster/objects.js'

const restart = { condition: 'any', delayNs: 5e9, maxAttempts: 3, windowNs: 0 } as const
function made(id: string, createdAtMs: number, states: `${TaskStateName}>${TaskStateName}`, specVersion = 1): Task {
  const [state, desired] = states.split('>') as [TaskStateName, TaskStateName]
  const one = task(id, {
    slot: 1,
    serviceId: 'web' as Task['serviceId'],
    nodeId: 'n1' as Task['nodeId'],
    specVersion,
    spec: taskSpec({ restart }),
    desiredState: TaskState[desired],
  })
  return {
    ...one,
    meta: { version: 1, createdAtMs, updatedAtMs: createdAtMs },
    status: { ...one.status, state: TaskState[state] },
  } as Task
}
const findInFlight = (specVersion: number, ...tasks: Task[]) => {
  const owner = { ...service('web', { specVersion }), meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 } } as Service
  const { delayed, restarts } = inFlight(owner, tasks, 10_000)
  return {
    delayed: delayed.map(
      ({ task: one, remainingMs, old }) => `${one.id} in ${remainingMs} ms${old ? ` after ${old.id}` : ''}`,
    ),
    restarts: restarts.map(({ replacement }) => replacement.id),
  }
}

describe('a new leader', () => {
  it('counts the restarts of the version that runs, whatever updates came before', () => {
    const replaced = made('a', 0, 'shutdown>shutdown')
    assert.deepEqual(findInFlight(2, replaced, made('b', 1000, 'running>running', 2)).restarts, [])
    const failed = made('b', 1000, 'failed>shutdown', 2)
    assert.deepEqual(findInFlight(2, replaced, failed, made('c', 2000, 'running>running', 2)).restarts, ['c'])
    assert.deepEqual(findInFlight(3, replaced, failed, made('c', 2000, 'running>running', 2)).restarts, ['c'])
  })

  it('delays a restart for the rest of its delay', () => {
    assert.deepEqual(findInFlight(1, made('a', 0, 'failed>shutdown'), made('b', 8000, 'ready>ready')), {
      delayed: ['b in 3000 ms'],
      restarts: ['b'],
    })
    assert.deepEqual(findInFlight(1, made('a', 0, 'failed>shutdown'), made('b', 1000, 'ready>ready')).delayed, [
      'b in 0 ms',
    ])
  })

  it('delays a restart no longer than its policy says, even if the last leader’s clock was ahead', () => {
    const tasks = [made('a', 3_600_000, 'failed>shutdown'), made('b', 3_601_000, 'ready>ready')]
    assert.deepEqual(findInFlight(1, ...tasks).delayed, ['b in 5000 ms'])
  })

  it('finds the predecessor of a task even if the clock was set back between them', () => {
    const tasks = [made('b', 1000, 'ready>ready'), made('a', 3_600_000, 'running>shutdown')]
    assert.deepEqual(findInFlight(1, ...tasks).delayed, ['b in 0 ms after a'])
  })

  it('starts the new task of an update as soon as the old one has stopped', () => {
    assert.deepEqual(findInFlight(2, made('a', 0, 'running>shutdown'), made('b', 9000, 'ready>ready', 2)), {
      delayed: ['b in 0 ms after a'],
      restarts: [],
    })
  })

  it('counts the restarts of the current version, also after a rollback', () => {
    const tasks = [
      made('a', 0, 'shutdown>shutdown', 1),
      made('b', 1, 'failed>shutdown', 2),
      made('c', 2, 'failed>shutdown', 1),
      made('d', 3, 'running>running', 1),
    ]
    assert.deepEqual(findInFlight(1, ...tasks).restarts, ['c', 'd'])
  })

  it('has nothing to continue for a running task', () => {
    assert.deepEqual(findInFlight(1, made('a', 0, 'running>running')), { delayed: [], restarts: [] })
  })
})

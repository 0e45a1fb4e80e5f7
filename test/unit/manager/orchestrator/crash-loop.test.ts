import { strict as assert } from 'node:assert'
import { errorFields } from '#model/monitoring/failure-message.js'
import { TaskState } from '#model/task-state.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { taskSpec } from '#test/support/cluster/objects.js'

async function changeLeader(manager: TestManager): Promise<void> {
  await manager.stop()
  manager.start()
  await manager.quiet()
}

describe('restart attempts', () => {
  for (const windowNs of [0, 60e9])
    it(`outnumber the task history and are counted across leaders, ${windowNs ? 'with' : 'without'} a window`, async () => {
      await using manager = await TestManager.lead(1)
      const seen = new Set<string>()
      manager.agent.behave = ({ id }) => {
        seen.add(id)
        return 'fail'
      }
      const restart = { condition: 'any', delayNs: 1e9, maxAttempts: 20, windowNs } as const
      await manager.create('web', { task: taskSpec({ restart }) })
      for (let round = 0; round < 6; round++) {
        await manager.pass(7_500, 500)
        assert.ok(manager.tasks('web').length <= 6, `${manager.tasks('web').length} tasks are kept`)
        await changeLeader(manager)
      }
      assert.equal(seen.size, 21)
    })

  it('are not used up by reboots of the only manager', async () => {
    await using manager = await TestManager.lead(1)
    const restart = { condition: 'on-failure', delayNs: 0, maxAttempts: 1, windowNs: 0 } as const
    await manager.create('web', { task: taskSpec({ restart }) })
    const running: number[] = []
    const [shutDown, crash] = [errorFields({ kind: 'host-shut-down' }), errorFields({ kind: 'exited', exitCode: 1 })]
    for (const error of [shutDown, shutDown, crash, shutDown, crash]) {
      await changeLeader(manager)
      await manager.store.update((tx) => {
        for (const task of manager.running('web'))
          tx.update('task', { ...task, status: { ...task.status, state: TaskState.failed, ...error } })
      })
      await manager.pass(1_000, 500)
      running.push(manager.running('web').length)
    }
    assert.deepEqual(running, [1, 1, 1, 1, 0])
  })
})

describe('a task that has lost the namespace that it joined', () => {
  it('is replaced whatever its restart policy says, and has not crashed', async () => {
    await using manager = await TestManager.lead(1)
    const restart = { condition: 'none', delayNs: 0, maxAttempts: 0, windowNs: 0 } as const
    await manager.create('web', { task: taskSpec({ restart }) })
    await manager.pass(1_000, 500)
    await manager.store.update((tx) => {
      const lost = { state: TaskState.failed, ...errorFields({ kind: 'namespace-ended' }) }
      for (const task of manager.running('web')) tx.update('task', { ...task, status: { ...task.status, ...lost } })
    })
    await manager.pass(1_000, 500)
    assert.deepEqual([manager.tasks('web').length, manager.running('web').length], [2, 1])
    assert.deepEqual(manager.store.view().list('serviceRestarts'), [])
  })
})

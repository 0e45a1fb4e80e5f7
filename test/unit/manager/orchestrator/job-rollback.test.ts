import { strict as assert } from 'node:assert'
import { unknownActor } from '#model/access/actor.js'
import { rollBackService } from '#manager/specs/services.js'
import type { ServiceSpec, StartCondition } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { Behaviour } from '#test/support/cluster/fake-agent.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { containerSpec, taskSpec } from '#test/support/cluster/objects.js'

const replicated = { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 2 } as const
const global = { kind: 'globalJob' } as const
const restart = { condition: 'on-failure', delayNs: 5e9, maxAttempts: 0, windowNs: 0 } as const
const withImage = (image: string) => ({ task: taskSpec({ container: containerSpec({ image }), restart }) })
const after = (service: string, condition: StartCondition, follows = false) => ({
  before: { dependsOn: [{ service, condition, restart: follows, optional: false }], preStart: [] },
})

/** Runs `v1` of a job, and updates it to `v2`, whose tasks behave as given. */
async function updateJob(manager: TestManager, mode: ServiceSpec['mode'], v2: Behaviour, over = {}): Promise<void> {
  manager.agent.behave = ({ jobIteration, spec }) => {
    if (jobIteration === undefined) return 'run'
    return spec.container?.image === 'v2' ? v2 : 'complete'
  }
  await manager.create('job', { mode, ...withImage('v1') })
  await manager.updateSpec('job', (spec) => ({ ...spec, ...withImage('v2'), ...over }))
  await manager.pass(1_000, 500)
}

/** Returns the images of the job's tasks that nodes are told to run from now on. */
async function rollBack(manager: TestManager): Promise<() => string[]> {
  const started = new Map<string, string>()
  const running = new Set(manager.running('job').map(({ id }) => id))
  const { behave } = manager.agent
  manager.agent.behave = (task) => {
    const isToRun = task.desiredState === TaskState.complete && task.status.state < TaskState.complete
    if (isToRun && !running.has(task.id)) started.set(task.id, task.spec.container?.image ?? '')
    return behave(task)
  }
  const origin = { actor: unknownActor, nowMs: manager.clock.nowMs() }
  await manager.store.update((tx) => rollBackService(tx, tx.get('service', 'job')!, origin))
  await manager.pass(12_000, 2_000)
  return () => [...started.values()]
}

describe('the rollback of a job', () => {
  for (const mode of [replicated, global])
    for (const [what, behaviour, over] of [
      ['waits for another service', 'run', after('db', 'service_healthy')],
      ['waits to be restarted', 'fail', {}],
      ['runs', 'run', {}],
    ] as const)
      it(`stops a task that ${what}, and leaves the rest to the earlier version (${mode.kind})`, async () => {
        await using manager = await TestManager.lead(1)
        await updateJob(manager, mode, behaviour, over)
        await manager.create('web', after('job', 'service_completed_successfully'))
        const started = await rollBack(manager)
        await manager.create('db')
        await manager.stop()
        manager.start()
        await manager.pass(12_000, 2_000)
        assert.deepEqual(started(), mode === replicated ? ['v1', 'v1'] : ['v1'])
        const wanted = manager.tasks('job').filter(({ desiredState }) => desiredState <= TaskState.complete)
        assert.deepEqual(
          wanted.map(({ status }) => status.state),
          started().map(() => TaskState.complete),
        )
        assert.equal(manager.service('job').updateStatus?.state, 'rollback_completed')
        assert.deepEqual(manager.running('web'), [])
        assert.match(manager.service('web').startOrder?.waitsFor ?? '', /its update was rolled back/)

        await manager.updateSpec('job', (spec) => spec)
        await manager.pass(2_000, 500)
        assert.deepEqual([[...new Set(started())], manager.running('web').length], [['v1'], 1])
      })

  it('leaves the earlier version to nodes that join later', async () => {
    await using manager = await TestManager.lead(1)
    await updateJob(manager, global, 'complete')
    const started = await rollBack(manager)
    await manager.store.update((tx) => tx.create('node', testNode('n2')))
    await manager.pass(2_000, 500)
    assert.deepEqual(started(), ['v1'])
  })

  it('restarts no service that follows the job, and is not undone by a service that the job follows', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('db')
    await updateJob(manager, replicated, 'complete', after('db', 'service_started', true))
    await manager.updateSpec('job', (spec) => ({ ...spec, labels: { a: 'b' } }))
    await manager.create('web', after('job', 'service_completed_successfully', true))
    await manager.pass(2_000, 500)
    const [before] = manager.running('web')
    assert.ok(before)
    await rollBack(manager)
    await manager.updateSpec('db', (spec) => ({ ...spec, ...withImage('db:2') }))
    await manager.pass(40_000, 2_000)
    assert.equal(manager.service('db').updateStatus?.state, 'completed')
    assert.equal(manager.service('job').updateStatus?.state, 'rollback_completed')
    assert.equal(manager.running('web')[0]?.id, before.id)
  })
})

import { strict as assert } from 'node:assert'
import { conflict } from '#base/errors.js'
import { momentOfSnapshot } from '#manager/stack-copies/moments/describe.js'
import { listExpendable } from '#manager/stack-copies/rules/snapshot-retention.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { TaskState } from '#model/task-state.js'
import { member, request } from '../../stacks/fixture.js'
import { startWorld, withData } from './world.js'

const update = { ...defaultUpdateConfig, failureAction: 'rollback', monitorNs: 600e9 } as const
const rollback = { ...defaultUpdateConfig }
const db = (image: string) => withData('db', image, { update, rollback })
const noRoom = () => Promise.reject(conflict('the disk is full'))

/** `db:2` runs on trial, and has written to the data. */
async function startTrial() {
  const world = await startWorld([db('db:1'), member('web', 'web:1')])
  await world.deploy({ services: [db('db:2')] })
  assert.deepEqual([world.states(), world.running('db')], [['2 kept'], ['db:2']])
  world.started.clear()
  world.disk.content = 'of db:2'
  return {
    ...world,
    async crash() {
      for (const { id } of world.manager.running(world.service('db').id))
        await world.manager.agent.end(id, TaskState.failed)
      await world.settle()
    },
    stateOfUpdate: () => world.service('db').updateStatus?.state,
  }
}

describe("the snapshot before a service's own failure action", () => {
  it('is complete before the earlier version starts, and has the failed one', async () => {
    await using world = await startTrial()
    const resume = world.stall('finishKeep')
    await world.crash()
    assert.deepEqual([world.states(), world.started.has('db:1')], [['2 kept', '0 taking'], false])
    await resume()
    assert.deepEqual([world.states(), world.running('db')], [['2 kept', '0 kept'], ['db:1']])
    assert.deepEqual(
      [world.stateOfUpdate(), world.outcomes()?.slice(1)],
      ['rollback_completed', ['2 deploy rolled_back']],
    )
    const { reason, description } = momentOfSnapshot(world.snapshots()[1] ?? assert.fail())
    assert.equal(reason, 'before the rollback of revision 2')
    assert.equal(description.objects.services.find(({ name }) => name === 'shop_db')?.task.container?.image, 'db:2')
    assert.equal((await world.control.getStack('shop')).revisions[1]?.snapshot?.state, 'kept')
  })

  it('does not keep the service down if it fails', async () => {
    await using world = await startTrial()
    world.hooks.finishKeep = noRoom
    await world.crash()
    assert.deepEqual(
      [world.states(), world.running('db'), world.stateOfUpdate()],
      [['2 kept', '0 gone'], ['db:1'], 'rollback_completed'],
    )
  })

  it('does not take the room of the snapshot before the failed version, even if that has got its verdict', async () => {
    await using world = await startTrial()
    world.stall('prepareKeep')
    await world.crash()
    // A service that sleeps has its trial only after the verdict.
    const expendable = await world.store.update((tx) => {
      const stack = tx.get('stack', 'shop') ?? assert.fail()
      const revisions = stack.revisions.map((one) => ({ ...one, outcome: 'completed' as const }))
      tx.update('stack', { ...stack, revisions })
      return [...world.nodes.keys()].flatMap((id) => listExpendable(tx, id, { stack: 'shop', cause: 'deployment' }))
    })
    assert.deepEqual(
      expendable.map(({ beforeRevision }) => beforeRevision),
      [],
    )
  })

  it('is taken by the next leader', async () => {
    await using world = await startTrial()
    world.stall('finishKeep')
    await world.crash()
    delete world.hooks.finishKeep
    await world.manager.stop()
    world.manager.start()
    await world.settle()
    assert.deepEqual([world.states(), world.running('db')], [['2 kept', '0 kept'], ['db:1']])
  })

  it('becomes that of a deployment that comes meanwhile', async () => {
    await using world = await startTrial()
    const resume = world.stall('finishKeep')
    await world.crash()
    await world.deploy({ services: [member('web', 'web:2')] })
    assert.deepEqual([world.started.has('db:1'), world.started.has('web:2')], [false, false])
    await resume()
    assert.deepEqual(
      [world.states(), world.running('db'), world.running('web')],
      [['2 kept', '3 kept'], ['db:1'], ['web:2']],
    )
  })

  it('lets the rollback go on if it fails a deployment that shares it', async () => {
    await using world = await startTrial()
    const failure = Promise.withResolvers<undefined>()
    world.hooks.finishKeep = () => failure.promise
    await world.crash()
    await world.deploy({ services: [member('web', 'web:2')] })
    failure.reject(conflict('the disk is full'))
    await world.settle()
    assert.deepEqual(
      [world.running('db'), world.running('web'), world.started.has('web:2')],
      [['db:1'], ['web:1'], false],
    )
  })

  it('is taken again after a failed version that still ran has stopped', async () => {
    await using world = await startWorld([db('db:1')])
    world.manager.agent.behave = ({ spec }) => (spec.container?.image === 'db:2' ? 'late' : 'run')
    await world.deploy({ services: [db('db:2')] })
    const copies: boolean[] = []
    world.hooks.finishKeep = async () => {
      const tasks = world.store.view().list('task')
      copies.push(tasks.some(({ status }) => status.state === TaskState.starting))
      return undefined
    }
    await world.manager.pass(1_800_000, 10_000)
    assert.deepEqual([copies.slice(0, 2), world.running('db')], [[true, false], ['db:1']])
  })

  it('is not taken if the failed version has never started', async () => {
    await using world = await startWorld([db('db:1')])
    world.manager.agent.behave = ({ spec }) => (spec.container?.image === 'db:2' ? 'reject' : 'run')
    await world.control.apply(request({ services: [db('db:2')] }), undefined)
    await world.settle()
    assert.deepEqual([world.states(), world.running('db')], [['2 kept'], ['db:1']])
    assert.equal(world.service('db').updateStatus?.state, 'rollback_completed')
  })
})

import { strict as assert } from 'node:assert'
import { restoreEvents } from '#manager/history/restore-events.js'
import { listStackOperations } from '#manager/operations/list.js'
import { finishSteps } from '#manager/store/steps.js'
import type { Actor } from '#model/access/actor.js'
import type { StackOperationsJson } from '#model/stacks/stack-operations.js'
import { controlFixture } from '../control/fixture.js'
import { deployTwice, rollBackUpTo } from '../stack-copies/restore/rollback-steps.js'
import { admin, type World } from '../stack-copies/restore/world.js'

const list = (world: World, actor = admin): StackOperationsJson[] =>
  finishSteps(listStackOperations(world.view, actor, world.manager.clock.nowMs()))
const readShop = (world: World, actor = admin): StackOperationsJson => list(world, actor)[0] ?? assert.fail()

describe('the operations of the stacks', () => {
  it('follow a stack from its deployment through a restore to its removal, for those who may see it', async () => {
    await using world = await deployTwice()
    const { store, raft: cluster, clock, ids } = world.manager
    const { Last: deployed, MomentsVersion: version } = readShop(world)
    assert.deepEqual([deployed?.Kind, deployed?.State, deployed?.Undo], ['deployment', 'done', { Revision: 1 }])

    const release = await rollBackUpTo(world, 'stageKept', 'n2')
    const staging = world.record()
    const { Running: running, MomentsVersion: meanwhile } = readShop(world)
    assert.deepEqual(
      running.map(({ Kind, IsCancellable }) => [Kind, IsCancellable]),
      [['restore', true]],
    )
    assert.equal(meanwhile, version)
    release()
    await world.finish()
    const restored = readShop(world)
    assert.deepEqual(
      [restored.Running, restored.Last?.ID, restored.Last?.Undo, restored.UndoMoment],
      [[], running[0]?.ID, { Moment: 'before-3' }, 'before-3'],
    )
    assert.notEqual(restored.MomentsVersion, version)
    const steps = [restoreEvents(undefined, staging), restoreEvents(staging, { ...staging, phase: 'swapping' })]
    assert.deepEqual(
      [...steps, restoreEvents(staging, world.record())].flat().map(({ attributes }) => attributes['outcome']),
      ['running', 'done'],
    )

    const { control } = controlFixture({ store, cluster, clock, ids })
    for (const name of ['shop_db', 'shop_files']) await control.removeService(name, admin)
    const removed = readShop(world)
    assert.deepEqual([removed.Last, removed.UndoMoment, removed.Removed !== undefined], [undefined, undefined, true])

    const follower = (stack: string): Actor => ({ kind: 'follower', name: 'git', stack })
    assert.equal(readShop(world, follower('shop')).Removed, undefined)
    assert.deepEqual(list(world, follower('blog')), [])
  })

  it('offer no undo of a first deployment that was only scaled since', async () => {
    await using world = await deployTwice()
    await world.manager.store.update((tx) => {
      const stack = tx.get('stack', 'shop') ?? assert.fail()
      const revisions = stack.revisions.map((one) => (one.number === 2 ? { ...one, isScaling: true } : one))
      tx.update('stack', { ...stack, revisions })
    })
    const { Last: last } = readShop(world)
    assert.deepEqual([last?.Message, last?.Undo], ['The deployment of shop (revision 1) is complete.', undefined])
  })
})

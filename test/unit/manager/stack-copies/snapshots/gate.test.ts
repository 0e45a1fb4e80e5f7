import { strict as assert } from 'node:assert'
import { conflict, unavailable } from '#base/errors.js'
import { listExpendable } from '#manager/stack-copies/rules/snapshot-retention.js'
import { dropSnapshot } from '#manager/stack-copies/rules/snapshots.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { encodeChangePlan } from '#model/stacks/change-plan.js'
import { deferForApproval } from '#model/stacks/checkout.js'
import { TaskState } from '#model/task-state.js'
import { member, request } from '../../stacks/fixture.js'
import { digest, startFollowing } from '../../stacks/following-fixture.js'
import { risks, startWorld, withData } from './world.js'

const noRoom = () => Promise.reject(conflict('the disk is full'))

for (const [risk, version] of Object.entries(risks))
  describe(`a revision with ${risk}`, () => {
    async function startCopy() {
      const world = await startWorld(version('app:1'))
      const resume = world.stall('finishKeep')
      const plan = await world.deployPlan({ services: version('app:2') })
      return { ...world, resume, plan }
    }

    it('starts nothing during a long copy, while the earlier version restarts', async () => {
      await using world = await startCopy()
      assert.equal(world.plan.snapshot?.extent, 'whole')
      for (const { id } of world.manager.running(world.service('web').id))
        await world.manager.agent.end(id, TaskState.failed)
      await world.manager.pass(1_800_000, 30_000)
      assert.deepEqual([world.started.has('app:2'), world.running('web')], [false, ['app:1']])
      assert.equal(world.outcomes()?.at(-1), '2 deploy running')
      await world.resume()
      assert.deepEqual([world.outcomes()?.at(-1), world.running('web')], ['2 deploy completed', ['app:2']])
      assert.deepEqual(world.states(), ['2 kept'])
      assert.doesNotMatch(JSON.stringify(world.snapshots()), /app:2/)
    })

    it('shares its snapshot with a deployment that comes during the copy', async () => {
      await using world = await startCopy()
      await world.deploy({ services: version('app:3') })
      assert.equal(world.started.has('app:3'), false)
      await world.resume()
      assert.deepEqual(
        [world.states(), world.running('web'), world.started.has('app:2')],
        [['2 kept'], ['app:3'], false],
      )
      assert.equal(world.outcomes()?.at(-1), '3 deploy completed')
    })

    it('never starts if it is rolled back during the copy', async () => {
      await using world = await startCopy()
      await world.rollBack()
      assert.deepEqual([world.outcomes()?.at(-1), world.started.has('app:2')], ['3 rollback completed', false])
      assert.deepEqual([world.store.view().count('stackSnapshot'), world.countOnNodes()], [0, 0])
    })

    it('fails and goes back if its snapshot fails, and can be deployed again', async () => {
      await using world = await startWorld(version('app:1'))
      const before = world.manager.running(world.service('web').id).map(({ id }) => id)
      world.hooks.finishKeep = noRoom
      const runs = world.migrations.size
      await world.deploy({ services: version('app:2') })
      assert.deepEqual(world.outcomes()?.slice(1), ['2 deploy failed', '3 rollback completed'])
      assert.deepEqual(
        world.manager.running(world.service('web').id).map(({ id }) => id),
        before,
      )
      const { revisions, failedDeployment } = await world.control.getStack('shop')
      assert.match(revisions[1]?.message ?? '', /the disk is full. The data is untouched/)
      assert.deepEqual(
        [world.started.has('app:2'), world.countOnNodes(), failedDeployment?.dataTarget],
        [false, 0, undefined],
      )
      assert.equal(world.migrations.size, runs)
      delete world.hooks.finishKeep
      await world.deploy({ services: version('app:2') })
      assert.deepEqual([world.states(), world.running('web')], [['2 failed', '4 kept'], ['app:2']])
    })

    it('needs a snapshot again if nothing has rolled it back after the first has failed', async () => {
      await using world = await startCopy()
      world.manager.leaveOut('stack rollbacks')
      await world.store.update((tx) => dropSnapshot(tx, world.snapshots()[0]?.id ?? ''))
      await world.settle()
      await world.deploy({ services: version('app:2') })
      assert.equal(world.started.has('app:2'), false)
      await world.resume()
      assert.deepEqual([world.states(), world.running('web')], [['3 kept'], ['app:2']])
      assert.doesNotMatch(JSON.stringify(world.snapshots()), /app:2/)
    })

    it('names the snapshot from when the stack last worked after many failures, and keeps the first', async () => {
      await using world = await startWorld(version('app:1'))
      for (let round = 0; round < 8; round++) await world.deploy({ services: version(`bad:${round}`) })
      const { revisions, failedDeployment } = await world.control.getStack('shop')
      assert.equal(world.outcomes()?.includes('15 rollback completed'), true)
      assert.equal(failedDeployment?.dataTarget, 15)
      assert.equal(revisions.find(({ number }) => number === 2)?.snapshot?.state, 'kept')
    })

    it('asks no node when it is deployed again unchanged', async () => {
      await using world = await startWorld(version('app:1'))
      const plan = await world.deployPlan({ services: version('app:1') })
      assert.deepEqual([plan.snapshot, world.asked, world.states()], [undefined, [], []])
    })

    if (risk !== 'a new image')
      it('lets an earlier migration end before its snapshot', async () => {
        await using world = await startWorld(version('app:1'))
        for (const image of ['slow', 'app:3']) await world.deploy({ services: version(image) })
        assert.deepEqual(world.states(), ['2 kept', '3 taking'])
        const migrating = world.store
          .view()
          .list('task')
          .filter(({ spec, status }) => spec.container?.image === 'slow' && status.state === TaskState.running)
        assert.equal(migrating.length, 1)
        for (const { id } of migrating) await world.manager.agent.end(id, TaskState.complete)
        await world.settle()
        assert.deepEqual([world.states(), world.running('web')], [['2 kept', '3 kept'], ['app:3']])
      })
  })

describe('the snapshot before a revision', () => {
  const first = [withData('db', 'db:1'), member('web', 'web:1')]
  const upgrade = { services: [withData('db', 'db:2')] }

  describe('of a service without data, which may migrate in its start', () => {
    const next = { services: [member('web', 'web:2')] }

    it('is taken too', async () => {
      await using world = await startWorld(first)
      const resume = world.stall('finishKeep')
      const { snapshot } = await world.deployPlan(next)
      assert.deepEqual(snapshot, { extent: 'whole', text: 'a snapshot of shop_db is taken first' })
      assert.deepEqual(world.started.has('web:2'), false)
      await resume()
      assert.deepEqual([world.states(), world.running('web')], [['2 kept'], ['web:2']])
    })

    it('keeps the new version from starting if it fails', async () => {
      await using world = await startWorld(first)
      world.hooks.prepareKeep = () => Promise.reject(conflict('the disk is too full for a snapshot'))
      await world.deployPlan(next)
      assert.deepEqual(
        [world.states(), world.running('web'), world.started.has('web:2')],
        [['2 failed'], ['web:1'], false],
      )
    })

    it('keeps it from starting if only the node knows that a volume is on a network share', async () => {
      await using world = await startWorld([...first, withData('media', 'web:1')])
      const skipped = [{ name: 'shop_media', reason: 'remote' }]
      const sources = [{ name: 'shop_db', series: '', bytes: 1 }]
      world.hooks.finishKeep = async () => ({ result: { timeMs: 0, sources, skipped, pauseMs: 0, copiedBytes: 0 } })
      await world.deploy(next)
      assert.deepEqual([world.states(), world.started.has('web:2')], [['2 failed'], false])
      assert.match(world.snapshots()[0]?.error ?? '', /cannot have shop_media, because it is on a network share/)
    })
  })

  describe('of a rollback', () => {
    const version = risks['an awaited service']
    async function startSecond(services = version) {
      const world = await startWorld(services('app:1'))
      await world.deploy({ services: services('app:2') })
      return world
    }

    for (const [how, changes] of Object.entries({
      'the stack': { rollbackTo: 1 },
      'one service': { services: [member('web', 'app:1')], rolledBackServices: ['shop_web'] },
    }))
      it(`of ${how} is complete before the earlier version starts, which then waits for nothing else`, async () => {
        await using world = await startSecond()
        const [resume, runs] = [world.stall('finishKeep'), world.migrations.size]
        assert.equal((await world.deployPlan(changes)).snapshot?.extent, 'whole')
        assert.deepEqual([world.states(), world.running('web')], [['2 kept', '3 taking'], ['app:2']])
        await resume()
        assert.deepEqual([world.states(), world.running('web')], [['2 kept', '3 kept'], ['app:1']])
        assert.deepEqual([world.migrations.size, world.outcomes()?.at(-1)?.endsWith('completed')], [runs, true])
      })

    it('is taken if one replica has written its data in the other version, and the rest has not', async () => {
      const replicas = (image: string) => [
        withData('web', image, { mode: { kind: 'replicated', replicas: 2 }, update }),
      ]
      const update = { ...defaultUpdateConfig, failureAction: 'pause' } as const
      await using world = await startWorld(replicas('app:1'))
      await world.deploy({ services: replicas('bad:2') })
      assert.deepEqual([world.states(), world.running('web')], [['2 kept'], ['app:1']])
      await world.deployPlan({ services: replicas('app:1'), rolledBackServices: ['shop_web'] })
      assert.deepEqual(
        [world.states(), world.running('web')],
        [
          ['2 kept', '3 kept'],
          ['app:1', 'app:1'],
        ],
      )
    })

    it('runs no pre_start afterwards', async () => {
      await using world = await startSecond(risks['a pre_start'])
      const runs = world.migrations.size
      await world.rollBack(1)
      assert.deepEqual(
        [world.states(), world.running('web'), world.migrations.size],
        [['2 kept', '3 kept'], ['app:1'], runs],
      )
    })

    it('does not take the room of the snapshot that has the data of the earlier version', async () => {
      await using world = await startSecond()
      world.stall('prepareKeep')
      await world.rollBack(1)
      for (const nodeId of world.nodes.keys())
        assert.deepEqual(listExpendable(world.store.view(), nodeId, { stack: 'shop', cause: 'deployment' }), [])
    })
  })

  it('is not taken for data that opts out in the same deployment', async () => {
    await using world = await startWorld(first)
    await world.deployPlan({ services: [withData('db', 'db:2', { labels: { 'skep.snapshot': 'off' } })] })
    assert.deepEqual([world.asked, world.states(), world.running('db')], [[], [], ['db:2']])
  })

  it('has data whose backups are off', async () => {
    const labels = { 'skep.backup': 'off' }
    await using world = await startWorld([withData('db', 'db:1', { labels })])
    await world.deploy({ services: [withData('db', 'db:2', { labels })] })
    assert.deepEqual(world.states(), ['2 kept'])
  })

  it('has all services of the earlier revision if they are updated one by one', async () => {
    await using world = await startWorld(first)
    await world.update(member('web', 'web:2'))
    await world.update(withData('db', 'db:2'))
    await world.settle()
    const images = world.snapshots()[0]?.description.objects.services.map(({ task }) => task.container?.image)
    assert.deepEqual([world.states(), images, world.running('db')], [['2 kept'], ['db:1', 'web:1'], ['db:2']])
  })

  for (const [how, changes] of Object.entries({
    'its service is rolled back': { ...upgrade, rolledBackServices: ['shop_db'] },
    'the stack is removed': { removedServices: ['shop_db', 'shop_web'] },
  }))
    it(`is given up when ${how}`, async () => {
      await using world = await startWorld(first)
      world.stall('finishKeep')
      await world.deploy(upgrade)
      await world.deploy(changes)
      assert.deepEqual(
        [world.states().includes('2 taking'), world.countOnNodes(), world.started.has('db:2')],
        [false, 0, false],
      )
    })

  it('is left out for want of room only with consent, which a commit waits for', async () => {
    await using world = await startWorld(first)
    const outdated = await world.control.plan(request(upgrade))
    let freeBytes = 1000
    world.hooks.checkKeep = () => Promise.reject(conflict(`only ${freeBytes--} bytes are free`))
    await assert.rejects(world.control.apply(request(upgrade), outdated.id), /no longer plan/)
    const plan = encodeChangePlan(await world.deployPlan(upgrade))
    const waiting = deferForApproval(plan, 'shop', { approved: [], buildsAll: false, isFirst: false })
    assert.match(waiting?.message ?? '', /No snapshot of the data can be taken first: .* bytes are free/)
    assert.deepEqual([world.states(), world.running('db')], [[], ['db:2']])
  })

  it('is taken although a node was out of reach during the plan', async () => {
    await using world = await startWorld(first)
    world.hooks.checkKeep = () => Promise.reject(unavailable('cut off'))
    await world.deployPlan(upgrade)
    assert.deepEqual(world.states(), ['2 kept'])
  })

  it('holds up a followed image until it fits', async () => {
    await using shop = await startFollowing()
    const labels = { 'skep.follow': 'deploy @every 1m' }
    await shop.deploy({ services: [withData('web', `web:latest@${digest('1')}`, { labels })], defaults: true })
    const { askNode } = shop.manager
    shop.manager.askNode = noRoom
    await shop.push('2', 20)
    assert.deepEqual(shop.outcomes(), ['1 deploy completed'])
    assert.match(shop.faults(), /No snapshot of the data can be taken first: on n., the disk is full/)
    shop.manager.askNode = askNode
    await shop.pass(60)
    const { revision } = await shop.control.getRevision('shop', 2)
    assert.deepEqual([shop.versions(), revision.snapshot?.state], ['2', 'kept'])
  })

  it('refuses a change without a plan if a node with the data is down', async () => {
    await using world = await startWorld(first)
    for (const id of world.nodes.keys())
      await world.manager.setNode(id, (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    await assert.rejects(
      world.update(withData('db', 'db:2')),
      /No snapshot of the data can be taken first: node \S+ is down/,
    )
    assert.deepEqual(world.outcomes(), ['1 deploy completed'])
    assert.equal((await world.deployPlan(upgrade)).snapshot?.extent, 'none')
    assert.equal(world.asked.length, 0)
  })

  it('is partial if a node finds a network share', async () => {
    await using world = await startWorld([...first, withData('media', 'web:1')])
    const skipped = [{ name: 'shop_media', reason: 'remote' }]
    world.hooks.checkKeep = async () => ({ result: { bytes: 0, copiedBytes: 0, skipped } })
    const { snapshot } = await world.control.plan(request(upgrade))
    assert.equal(snapshot?.extent, 'partial')
    assert.match(snapshot.text, /cannot have shop_media, because it is on a network share/)
  })
})

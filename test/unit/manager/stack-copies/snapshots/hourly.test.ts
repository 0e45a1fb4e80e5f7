import { strict as assert } from 'node:assert'
import { conflict } from '#base/errors.js'
import { hourMs } from '#manager/stack-copies/rules/snapshot-schedule.js'
import { summarizeUndo } from '#manager/stack-copies/rules/undo-summary.js'
import { describeUndo } from '#model/backups/undo-summary.js'
import { NodeState } from '#model/node.js'
import { member } from '../../stacks/fixture.js'
import { startWorld, withData } from './world.js'

type World = Awaited<ReturnType<typeof startWorld>>

const stepMs = 5 * 60_000
const start = (labels = {}): Promise<World> => startWorld([withData('db', 'db:1', { labels }), member('web', 'web:1')])
const causes = (world: World): string[] => world.snapshots().map(({ cause, state }) => `${cause} ${state}`)

/** An hour, and the time in which the leader notices that. */
async function passHours(world: World, hours: number, { writes = true } = {}): Promise<void> {
  for (let hour = 0; hour < hours; hour++) {
    if (writes) world.disk.content += '.'
    await world.manager.pass(hourMs + 2 * stepMs, stepMs)
  }
}

function showUndo({ store, manager: { clock } }: World): string {
  const summary = summarizeUndo(store.view(), 'shop')
  return summary
    ? describeUndo(summary, clock.nowMs())
        .map(({ text }) => text)
        .join('\n')
    : ''
}

describe('the hourly snapshots of a stack', () => {
  it('come for each hour with a write, and cost neither a pause nor a write to the store otherwise', async () => {
    await using world = await start()
    assert.equal(showUndo(world), 'no snapshot yet')
    await passHours(world, 2)
    assert.deepEqual(causes(world), ['hourly kept', 'hourly kept'])
    const before = world.store.view().list('stackSnapshot')
    world.asked.length = 0
    await passHours(world, 3, { writes: false })
    assert.deepEqual(world.store.view().list('stackSnapshot'), before)
    assert.deepEqual([...new Set(world.asked)].sort(), ['compareKept', 'listKept'])
    await passHours(world, 1)
    assert.match(showUndo(world), /^back to \w+ at \d\d:\d\d, by 3 snapshots$/)
  })

  it('are not called off for a stack whose only data is the files of its replicas', async () => {
    await using world = await startWorld([withData('web', 'web:1')])
    await passHours(world, 1)
    await world.store.update((tx) => {
      for (const node of tx.list('node'))
        if (node.description) tx.update('node', { ...node, description: { ...node.description, copiesLayers: true } })
    })
    world.manager.agent.container.containerId = 'container'
    await world.deployPlan({ services: [member('web', 'web:2')], defaults: true })
    assert.match(showUndo(world), /^back to \w+ at \d\d:\d\d, by \d snapshots?$/)
  })

  it('end while a node with data is down, which the status says', async () => {
    await using world = await start()
    await passHours(world, 1)
    const nodeId = world.snapshots()[0]?.description.data[0]?.nodeId ?? assert.fail()
    await world.manager.setNode(nodeId, (node) => ({ ...node, status: { ...node.status, state: NodeState.down } }))
    assert.match(showUndo(world), /\nno new snapshot can be taken, because node \S+ is down$/)
    assert.match(showUndo(world), /^no snapshot at present\n1 snapshot cannot be restored without \S+\n/)
    await world.manager.setNode(nodeId, (node) => ({ ...node, status: { ...node.status, state: NodeState.ready } }))
    assert.match(showUndo(world), /^back to .*, by 1 snapshot$/)
  })

  it('are shown as off once all data has opted out', async () => {
    await using world = await start()
    await passHours(world, 1)
    await world.deploy({ services: [withData('db', 'db:1', { labels: { 'skep.snapshot': 'off' } })] })
    assert.match(showUndo(world), /by 1 snapshot; hourly ones are off$/)
  })

  it('thin out to one a day, and leave that of a deployment alone', async () => {
    await using world = await start()
    await world.deploy({ services: [member('web', 'web:2')] })
    await passHours(world, 50)
    const [first, ...hourly] = world.snapshots()
    assert.equal(first?.beforeRevision, 2)
    const days = hourly.slice(0, -24).map(({ description }) => Math.floor(description.timeMs / (24 * hourMs)))
    assert.ok(days.length > 0 && new Set(days).size === days.length, String(days))
    assert.equal(world.countOnNodes(), world.snapshots().length)
  })

  it('come each hour, also if they pause the stack for long', async () => {
    await using world = await start()
    world.hooks.finishKeep = async (nodeId) => {
      const [keptId = ''] = world.nodes.get(nodeId)?.attempts.keys() ?? []
      return { result: { ...world.nodes.get(nodeId)?.answer('finishKeep', { keptId }), pauseMs: 3_400 } }
    }
    await passHours(world, 3)
    assert.deepEqual(causes(world), ['hourly kept', 'hourly kept', 'hourly kept'])
  })

  it('are tried again an hour after a failure, which the status names', async () => {
    await using world = await start()
    world.hooks.prepareKeep = () => Promise.reject(conflict('the disk is too full for a snapshot'))
    await passHours(world, 1)
    assert.deepEqual(causes(world), ['hourly failed'])
    assert.match(showUndo(world), /^no snapshot yet\nthe last snapshot is missing: on n\d, the disk is too full/)
    delete world.hooks.prepareKeep
    await passHours(world, 1)
    assert.equal(causes(world).at(-1), 'hourly kept')
  })

  it('give way to a deployment', async () => {
    await using world = await start()
    const resume = world.stall('prepareKeep')
    await world.manager.pass(hourMs - stepMs, stepMs)
    while (causes(world).length === 0) await world.manager.pass(10_000, 10_000)
    assert.deepEqual(causes(world), ['hourly taking'])
    await world.deploy({ services: [member('web', 'web:2')] })
    await resume()
    assert.deepEqual([causes(world), world.running('web'), world.countOnNodes()], [['deployment kept'], ['web:2'], 1])
  })

  it('are no longer promised once their node has deleted them', async () => {
    await using world = await start()
    await passHours(world, 1)
    for (const { sets } of world.nodes.values()) sets.clear()
    world.stall('prepareKeep')
    await world.manager.pass(stepMs, stepMs)
    assert.match(showUndo(world), /^no snapshot yet\n.* has deleted it/)
  })

  for (const label of ['skep.snapshot.hourly', 'skep.snapshot'])
    it(`are turned off by ${label}`, async () => {
      await using world = await start({ [label]: 'off' })
      await passHours(world, 2)
      assert.deepEqual(world.asked, [])
    })
})

import { strict as assert } from 'node:assert'
import { StatusError } from '#base/errors.js'
import { questions } from '#model/questions/questions.js'
import type { TaskSpec } from '#model/service.js'
import { noSessionError } from '#manager/dispatcher/node-questions.js'
import { imageCopiesLoop } from '#manager/orchestrator/image-copies.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture } from '../control/fixture.js'
import { member, request } from '../stacks/fixture.js'

describe('the copies of an image that no registry has', () => {
  let manager: TestManager
  let loop: StoreLoop
  /** `n1 a`: the node has the image, or has promised to keep it. */
  let held: Set<string>
  let kept: string[]
  let failures: Map<string, StatusError[]>
  let reports: { isComplete: boolean }

  beforeEach(async () => {
    manager = await TestManager.lead(4)
    manager.leaveOut('image copies')
    ;[held, kept, failures] = [new Set(), [], new Map()]
    const allowed = new Set<string>()
    const images = {
      isComplete: true,
      holdersOf: (id: string) => [...held].flatMap((one) => (one.endsWith(` ${id}`) ? one.slice(0, 2) : [])),
      allow(nodeId: string, id: string) {
        allowed.add(`${nodeId} ${id}`)
        return { [Symbol.dispose]: () => void allowed.delete(`${nodeId} ${id}`) }
      },
    }
    reports = images
    loop = imageCopiesLoop({
      ...manager.deps,
      images,
      askNode: nodesAnswering(questions.keepImage, (nodeId, { id }) => {
        const failure = failures.get(nodeId)?.shift()
        if (failure) throw failure
        assert.ok(allowed.has(`${nodeId} ${id}`))
        held.add(`${nodeId} ${id}`)
        kept.push(`${nodeId} ${id}`)
      }),
    })
    loop.start()
  })
  afterEach(async () => {
    await loop[Symbol.asyncDispose]()
    await manager[Symbol.asyncDispose]()
  })

  const taskOf = (id: string): TaskSpec =>
    taskSpec({ container: containerSpec({ fixedImage: { builds: [{ platform: 'linux/amd64', id }], taggedAtMs: 1 } }) })
  const create = (id: string): Promise<void> =>
    manager.create('web', { task: taskOf(id), mode: { kind: 'replicated', replicas: 0 } })
  const keptAfterAWhile = async (): Promise<string[]> => {
    await manager.pass(10_000, 1_000)
    return kept.splice(0).sort()
  }

  it('are two, also of the image for a rollback, and two again after a node is lost or removed', async () => {
    held.add('n1 a').add('n1 b')
    await create('a')
    assert.deepEqual(kept, ['n1 a'])
    await manager.updateSpec('web', (spec) => ({ ...spec, task: taskOf('b') }))
    assert.deepEqual(await keptAfterAWhile(), ['n1 a', 'n1 b', 'n2 a', 'n2 b'])
    await manager.setNode('n1', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    assert.deepEqual(await keptAfterAWhile(), ['n3 a', 'n3 b'])
    await manager.updateSpec('web', (spec) => spec)
    await manager.store.update((tx) => tx.remove('node', 'n2'))
    assert.deepEqual(await keptAfterAWhile(), ['n4 b'])
  })

  it('are a fault if no second node has taken one for ten minutes', async () => {
    for (const id of ['n2', 'n3', 'n4'])
      failures.set(
        id,
        Array.from({ length: 100 }, () => new StatusError('exhausted', 'no room')),
      )
    held.add('n1 a')
    await create('a')
    await manager.pass(540_000, 30_000)
    assert.deepEqual(loop.listFaults(), [])
    await manager.pass(120_000, 30_000)
    assert.match(loop.listFaults()[0]?.message ?? '', /of web would be lost with n1/)
    failures.clear()
    await manager.pass(30_000, 2_000)
    assert.deepEqual(loop.listFaults(), [])
  })

  it('are also made of the image that only a revision of a stack has', async () => {
    const { control } = controlFixture({
      store: manager.store,
      cluster: manager.raft,
      clock: manager.clock,
      ids: manager.ids,
    })
    for (const id of ['a', 'b', 'c']) {
      const spec = member('web', '', { task: taskOf(id), mode: { kind: 'replicated', replicas: 0 } })
      await control.apply(request({ services: [spec] }))
    }
    held.add('n1 a')
    assert.deepEqual(await keptAfterAWhile(), ['n1 a', 'n2 a'])
  })

  it('are taken from the nodes that have the image anyway', async () => {
    held.add('n2 a').add('n3 a').add('n4 a')
    await create('a')
    assert.deepEqual(await keptAfterAWhile(), ['n2 a', 'n3 a'])
  })

  it('go to no drained node, to another node after a failure, and stay with one that is slow', async () => {
    await manager.setNode('n2', (node) => ({
      ...node,
      spec: { ...node.spec, availability: 'drain' },
    }))
    failures.set('n3', [new StatusError('exhausted', 'no space')]).set('n4', [new StatusError('deadline', 'no answer')])
    held.add('n1 a')
    await create('a')
    assert.deepEqual(await keptAfterAWhile(), ['n1 a', 'n4 a'])
  })

  it('go to the chosen node, and to no other, if that begins a new session just then', async () => {
    failures.set('n2', [noSessionError('its session has ended'), noSessionError('it has no session')])
    held.add('n1 a')
    await create('a')
    assert.deepEqual(await keptAfterAWhile(), ['n1 a', 'n2 a'])
  })

  it('are not made before all nodes have reported to a new leader', async () => {
    reports.isComplete = false
    held.add('n1 a')
    await create('a')
    assert.deepEqual(await keptAfterAWhile(), ['n1 a'])
  })
})

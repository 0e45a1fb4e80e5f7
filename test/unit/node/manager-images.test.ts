import { strict as assert } from 'node:assert'
import { unavailable } from '#base/errors.js'
import type { NamedImage } from '#model/images/pinned-image.js'
import { questions } from '#model/questions/questions.js'
import { ManagerImages } from '#node/manager-images.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'

describe('the manager that a push is sent to', () => {
  let manager: TestManager
  let held: Map<string, NamedImage>
  let failuresLeft: number

  beforeEach(async () => {
    manager = await TestManager.lead(2)
    await manager.setNode('n2', (node) => ({ ...node, spec: { ...node.spec, role: 'manager' } }))
    ;[held, failuresLeft] = [new Map(), 0]
    for (const nodeId of ['n1', 'n2']) await build(nodeId)
  })
  afterEach(() => manager[Symbol.asyncDispose]())

  async function build(nodeId: string): Promise<void> {
    await manager.pass(1_000, 1_000)
    const builds = [{ platform: 'linux/amd64', id: `sha256:${nodeId.slice(1).repeat(64)}` }]
    held.set(nodeId, { builds, taggedAtMs: manager.clock.nowMs(), isInRegistry: false })
    await manager.pass(1_000, 1_000)
  }
  async function findHolder(): Promise<string | undefined> {
    const askNode = nodesAnswering(questions.namedImage, (nodeId) => {
      if (failuresLeft-- > 0) throw unavailable('it has no session')
      return held.get(nodeId)
    })
    const images = new ManagerImages({
      clock: manager.clock,
      manager: () => ({ nodeId: 'n1', view: manager.store.view(), askNode }),
      findHere: () => held.get('n1'),
      isManager: () => true,
      store: { setName: () => assert.fail('nothing is tagged') },
      fetch: () => assert.fail('nothing is fetched'),
    })
    const finding = images.findHolders('web:1', { withRegistryImages: true, mustBeSure: true })
    const [found] = await Promise.all([finding, manager.pass(25_000, 500)])
    return found[0]?.nodeId
  }

  it('is the one with the newest build, also if it answers only later', async () => {
    failuresLeft = 3
    assert.equal(await findHolder(), 'n2')
  })

  it('is none while a manager is silent', async () => {
    failuresLeft = Infinity
    await assert.rejects(findHolder(), /n2 does not answer, and may have the newest build of web:1/)
  })

  it('is none while a manager is down, until the image is built again', async () => {
    await manager.setNode('n2', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    await assert.rejects(findHolder(), /n2 does not answer/)
    await build('n1')
    assert.equal(await findHolder(), 'n1')
  })
})

import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { MoveFixture } from './fixture.js'

describe('volumes that were restored on another node', () => {
  let swarm: MoveFixture
  beforeEach(async () => (swarm = await MoveFixture.start()))
  afterEach(() => swarm[Symbol.asyncDispose]())

  async function restoreOn(nodeId: string, volumes = ['data']): Promise<void> {
    for (const name of volumes)
      swarm.node(nodeId).volumes.set(name, [...must(swarm.node('n1').volumes.get(name), 'n1 has it')])
    await swarm.control.recordRestoredVolumes({ volumes, nodeId, backupNodeId: 'n1', momentMs: 0 })
    await swarm.settle()
  }
  async function loseFirstNode(): Promise<void> {
    await swarm.setState('n1', 'down')
    await swarm.settle()
  }

  it('lead a stopped service there', async () => {
    await swarm.deploy('db')
    await assert.rejects(restoreOn('n2'), /in use by task db\.1\..*"skep service scale db=0"/)
    await swarm.deploy('db', { mode: { kind: 'replicated', replicas: 0 } })
    await restoreOn('n2')
    await swarm.deploy('db')
    await swarm.settle()
    assert.deepEqual(swarm.nodesOf('db'), ['n2'])
  })

  it('lead a service there whose node was removed', async () => {
    await swarm.deploy('db')
    await loseFirstNode()
    await swarm.control.removeNode('n1', true)
    await swarm.settle()
    assert.deepEqual(swarm.nodesOf('db'), [])
    await restoreOn('n3')
    assert.deepEqual(swarm.nodesOf('db'), ['n3'])
  })

  it('are set aside on the first node when it returns', async () => {
    await swarm.deploy('db')
    await loseFirstNode()
    await restoreOn('n3')
    await swarm.setState('n1', 'ready')
    await swarm.settle()
    assert.deepEqual([swarm.node('n1').volumes.size, swarm.node('n1').keptAside.length], [0, 1])
    assert.deepEqual(swarm.nodesOf('db'), ['n3'])
  })

  it('are refused if the service cannot follow, or would leave a volume behind', async () => {
    await swarm.deploy('db', { volumes: ['data', 'logs'], constraints: ['node.id!=n3'] })
    await loseFirstNode()
    await assert.rejects(restoreOn('n3', ['data', 'logs']), /the constraints of service db exclude/)
    await assert.rejects(restoreOn('n2'), /service db also needs logs/)
  })

  it('are refused during a move', async () => {
    await swarm.deploy('db')
    await swarm.move('copy first')
    await assert.rejects(restoreOn('n3'), /data is being moved from n1/)
  })
})

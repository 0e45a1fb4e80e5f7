import { strict as assert } from 'node:assert'
import { StatusError } from '#base/errors.js'
import { LoginUses, privateImagesLoop } from '#manager/orchestrator/private-images.js'
import { withCheckedImage } from '#manager/scheduler/checked-image.js'
import { firstRollout } from '#manager/specs/rollouts.js'
import { stackOutcomeLoop } from '#manager/stacks/outcome-loop.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import { questions } from '#model/questions/questions.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, task, taskSpec } from '#test/support/cluster/objects.js'

const image = `reg.test/app:1@sha256:${'a'.repeat(64)}`
const confinedTo = (stack: string) => ({ stack, exemptVolumes: [], exemptImages: [] })

describe('the private image of a service without tasks', () => {
  let manager: TestManager
  let loops: StoreLoop[]
  let pulled: Promise<void>
  let holders: string[]
  let checks: number
  let isLoginValid: boolean

  beforeEach(async () => {
    manager = await TestManager.lead(4)
    manager.leaveOut('private images')
    manager.leaveOut('stack outcomes')
    pulled = Promise.resolve()
    ;[holders, checks, isLoginValid] = [[], 0, true]
    const allowed = new Set<string>()
    const allow = (nodeId: string, name: string): Disposable => {
      allowed.add(`${nodeId} ${name}`)
      return { [Symbol.dispose]: () => void allowed.delete(`${nodeId} ${name}`) }
    }
    const pull = nodesAnswering(questions.moveImage, async (nodeId) => {
      assert.ok(allowed.has(`${nodeId} ${image}`))
      await pulled
      holders.push(nodeId)
    })
    const check = (): void => {
      checks++
      if (!isLoginValid) throw new StatusError('unauthorized', 'authentication required')
    }
    const loginUses = new LoginUses()
    const loop = privateImagesLoop({
      ...manager.deps,
      loginUses,
      images: { isComplete: true, holdersOf: () => holders, allow },
      askNode: nodesAnswering(questions.checkLogin, check, pull),
    })
    loops = [loop, stackOutcomeLoop({ ...manager.deps, needsLogin: (service) => loginUses.isPending(service) })]
    for (const one of loops) one.start()
  })
  afterEach(async () => {
    for (const loop of loops) await loop[Symbol.asyncDispose]()
    await manager[Symbol.asyncDispose]()
  })

  async function deploy(): Promise<void> {
    const placement = { constraints: ['node.id!=n1'], preferences: [], maxReplicas: 0, platforms: [] }
    await manager.create('report', { mode: { kind: 'replicated', replicas: 0 } })
    await manager.store.update((tx) => {
      const service = manager.service('report')
      const wanted = taskSpec({ placement, container: containerSpec({ image, registryAuth: 'e30=' }) })
      const spec = { ...service.spec, task: wanted }
      tx.update('service', { ...service, spec, confinement: confinedTo('shop'), ...firstRollout({ spec }) })
    })
    await manager.pass(30_000, 1_000)
  }
  const isExemptFor = (stack: string, name = image): boolean | undefined => {
    const spec = taskSpec({ container: containerSpec({ image: name }) })
    const other = { ...task('t', { spec, confinement: confinedTo(stack) }), meta: manager.service('report').meta }
    return withCheckedImage(manager.store.view(), other).confinement?.exemptImages.includes(name)
  }

  it('is pulled by two nodes that may run it, and by another when one is lost', async () => {
    await deploy()
    assert.deepEqual(holders, ['n2', 'n3'])
    holders.shift()
    await manager.setNode('n2', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    await manager.pass(10_000, 1_000)
    assert.deepEqual(holders, ['n3', 'n4'])
  })

  const verdict = (): string | undefined => manager.service('report').rollouts?.recent.at(-1)?.outcome

  it('is on a node before the change completes, and a job that waits for that can end', async () => {
    let finish = (): void => undefined
    pulled = new Promise((resolve) => (finish = resolve))
    await deploy()
    assert.equal(verdict(), 'running')
    finish()
    await manager.pass(5_000, 500)
    assert.equal(verdict(), 'completed')
  })

  it('needs no further login in its stack, and stays closed to others', async () => {
    await deploy()
    assert.equal(checks, 1)
    assert.deepEqual(
      [isExemptFor('shop'), isExemptFor('blog'), isExemptFor('shop', image.replace('app', 'other'))],
      [true, false, false],
    )
  })

  it('is neither allowed nor pulled for a wrong login, which is tried only a few times', async () => {
    isLoginValid = false
    await deploy()
    assert.deepEqual([holders, checks, isExemptFor('shop')], [[], 5, false])
    assert.equal(verdict(), 'completed')
  })
})

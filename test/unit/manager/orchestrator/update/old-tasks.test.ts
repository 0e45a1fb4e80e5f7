import { strict as assert } from 'node:assert'
import { endpointsOf } from '#manager/dispatcher/network-rows.js'
import { newestContainerField } from '#model/containers/container-spec.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import type { ServiceSpec, UpdateConfig } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { Behaviour } from '#test/support/cluster/fake-agent.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, network, networkSpec, taskSpec } from '#test/support/cluster/objects.js'

const update = (over: Partial<UpdateConfig> = {}): UpdateConfig => ({ ...defaultUpdateConfig, monitorNs: 1e9, ...over })
const task = taskSpec({
  container: containerSpec({ image: 'a' }),
  restart: { condition: 'any', delayNs: 1e9, maxAttempts: 0, windowNs: 0 },
})
const toImage =
  (image: string) =>
  (spec: ServiceSpec): ServiceSpec => ({ ...spec, task: { ...spec.task, container: containerSpec({ image }) } })
const placement = { constraints: [], preferences: [], maxReplicas: 0, platforms: [] }
const ids = (manager: TestManager): string[] => manager.running('web').map(({ id }) => id)
const images = (manager: TestManager): string =>
  manager
    .running('web')
    .map(({ spec }) => spec.container?.image)
    .join(' ')
const state = (manager: TestManager) => manager.service('web').updateStatus?.state

async function behave(manager: TestManager, ofImage: Record<string, Behaviour>): Promise<void> {
  manager.agent.behave = ({ spec }) => ofImage[spec.container?.image ?? ''] ?? 'run'
  await manager.agent.poke()
  await manager.quiet()
}

/** Fails if a task of a slot ran before the one before it had ended. */
function assertNoOverlap(manager: TestManager): void {
  const running = new Map<string, string>()
  for (const [id = '', reached] of manager.agent.history.map((line) => line.split(' '))) {
    const { slot = 0, nodeId = id } = manager.store.view().get('task', id) ?? {}
    const key = slot > 0 ? String(slot) : nodeId
    if (Number(reached) === TaskState.running) {
      assert.equal(running.get(key), undefined, `two tasks ran in slot ${key}`)
      running.set(key, id)
    } else if (Number(reached) > TaskState.running && running.get(key) === id) running.delete(key)
  }
}

describe('the old tasks of an update', () => {
  const hostPort = { name: '', protocol: 'tcp', targetPort: 80, publishedPort: 80, publishMode: 'host' } as const
  const reservations = { nanoCpus: 0, memoryBytes: 5 * 1024 ** 3, generic: [] }
  const needs: [string, Partial<ServiceSpec>][] = [
    ['nothing of theirs', {}],
    ['their host port', { endpoint: { mode: 'vip', ports: [hostPort] } }],
    ['their place under the limit of replicas', { task: { ...task, placement: { ...placement, maxReplicas: 1 } } }],
    ['their memory', { task: { ...task, resources: { reservations } } }],
  ]
  for (const [what, over] of needs)
    for (const mode of [{ kind: 'replicated', replicas: 2 }, { kind: 'global' }] as const)
      for (const order of ['stop-first', 'start-first'] as const)
        it(`run until the new ones have their image, which need ${what} (${mode.kind}, ${order})`, async () => {
          await using manager = await TestManager.lead(2)
          await manager.create('web', { mode, task, update: update({ order }), ...over })
          const before = ids(manager)
          await behave(manager, { missing: 'reject', slow: 'hang' })
          await manager.updateSpec('web', toImage('missing'))
          await manager.pass(3_000, 1_000)
          assert.deepEqual([state(manager), ids(manager)], ['paused', before])

          await manager.updateSpec('web', toImage('slow'))
          await manager.stop()
          manager.start()
          await manager.pass(200_000, 50_000)
          assert.deepEqual([state(manager), ids(manager)], ['updating', before])
          await behave(manager, {})
          await manager.pass(1_100, 1_100)
          assert.deepEqual([state(manager), images(manager)], ['completed', 'slow slow'])
          if (order === 'stop-first' || Object.keys(over).length > 0) assertNoOverlap(manager)
        })

  it('run on when an update that cannot start is tried again, and are replaced once it can', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 3 }, task, update: update() })
    await behave(manager, { b: 'fail' })
    // With data, the slot that fails keeps the new version.
    const mounts = [{ type: 'bind', source: '/data', target: '/data', readOnly: false, consistency: '' } as const]
    const container = containerSpec({ image: 'b', mounts })
    const attempt = () => manager.updateSpec('web', (spec) => ({ ...spec, task: { ...task, container } }))
    for (let count = 1; count <= 3; count++) {
      await attempt()
      await manager.pass(3_000, 500)
      assert.deepEqual([state(manager), images(manager)], ['paused', 'a a'])
    }
    await behave(manager, {})
    await attempt()
    await manager.pass(3_000, 500)
    assert.deepEqual([state(manager), images(manager)], ['completed', 'b b b'])
  })

  it('run on until the new version has started in a slot that was down', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 2 }, task, update: update() })
    await behave(manager, { b: 'fail' })
    await manager.agent.end(manager.running('web').find(({ slot }) => slot === 2)!.id, TaskState.failed)
    await manager.quiet()
    const before = ids(manager)
    await manager.updateSpec('web', toImage('b'))
    await manager.pass(3_000, 500)
    assert.deepEqual([state(manager), images(manager)], ['paused', 'a a'])
    assert(before.every((id) => ids(manager).includes(id)))
  })

  it('run on if there is no node for the new ones, and a rollback leaves them alone', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('web', { task, update: update({ failureAction: 'rollback' }) })
    const before = ids(manager)
    const nowhere = { ...placement, constraints: ['node.labels.zone==moon'] }
    await manager.updateSpec('web', (spec) => ({ ...spec, task: { ...task, placement: nowhere } }))
    await manager.pass(150_000, 10_000)
    assert.deepEqual([state(manager), ids(manager)], ['rollback_completed', before])
  })

  it('do not keep the update from ending if their node goes down and there is no other', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web', { task, update: update() })
    const nowhere = { ...placement, constraints: ['node.labels.zone==moon'] }
    await manager.updateSpec('web', (spec) => ({ ...spec, task: { ...task, placement: nowhere } }))
    manager.agent.silent.add('n1')
    await manager.setNode('n1', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    await manager.pass(150_000, 10_000)
    assert.equal(state(manager), 'paused')
  })

  it('run on after failures that the update tolerates, and stop once a later attempt has the image', async () => {
    await using manager = await TestManager.lead(2)
    const mode = { kind: 'replicated', replicas: 2 } as const
    await manager.create('web', { mode, task, update: update({ failureAction: 'continue' }) })
    await behave(manager, { b: 'reject' })
    await manager.updateSpec('web', toImage('b'))
    await manager.pass(10_000, 500)
    assert.deepEqual([state(manager), images(manager)], ['completed', 'a a'])
    await behave(manager, {})
    await manager.pass(3_000, 500)
    assert.equal(images(manager), 'b b')
    assertNoOverlap(manager)
  })

  it('start again in their own version if they crash while the new image is pulled', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web', { task, update: update() })
    await behave(manager, { b: 'hang' })
    await manager.updateSpec('web', toImage('b'))
    await manager.agent.end(ids(manager)[0]!, TaskState.failed)
    await manager.pass(3_000, 500)
    assert.equal(images(manager), 'a')
    await behave(manager, { b: 'reject' })
    await manager.pass(3_000, 500)
    assert.deepEqual([state(manager), images(manager)], ['paused', 'a'])
  })

  it('do not count when the new ones are spread', async () => {
    await using manager = await TestManager.lead(4)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 4 }, task, update: update() })
    for (const image of ['b', 'c', 'd']) {
      await manager.updateSpec('web', toImage(image))
      assert.equal(new Set(manager.running('web').map(({ nodeId }) => nodeId)).size, 4)
    }
  })

  it('share their reservation with the new ones, also when their node changes', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web', { task: { ...task, resources: { reservations } }, update: update() })
    await behave(manager, { b: 'hang' })
    await manager.updateSpec('web', toImage('b'))
    await manager.setNode('n1', (node) => ({ ...node, spec: { ...node.spec, labels: { rack: '7' } } }))
    await behave(manager, {})
    assert.deepEqual([state(manager), images(manager)], ['updating', 'b'])
  })

  describe('on a network', () => {
    async function web(attachment: { addresses: string[]; macAddress?: string }, replicas = 1): Promise<TestManager> {
      const manager = await TestManager.lead(1)
      await manager.setNode('n1', (node) => ({
        ...node,
        description: { ...node.description!, containerFieldMax: newestContainerField },
      }))
      const configs = [{ subnet: '10.9.0.0/29', range: '', gateway: '', auxAddresses: {} }]
      const spec = networkSpec('small', { ipam: { driver: { name: 'default', options: {} }, configs } })
      await manager.store.update((tx) => tx.create('network', network('small', { spec })))
      const networks = [{ target: 'small', aliases: [], driverOptions: {}, ...attachment }]
      await manager.create('web', {
        mode: { kind: 'replicated', replicas },
        task: { ...task, networks },
        update: update(),
      })
      assert.equal(ids(manager).length, replicas)
      return manager
    }

    it('stop first if the new one needs their fixed address', async () => {
      await using manager = await web({ addresses: ['10.9.0.5'] })
      await manager.updateSpec('web', toImage('b'))
      await manager.pass(20_000, 2_000)
      assert.deepEqual([state(manager), images(manager)], ['completed', 'b'])
    })

    it('stop first if the subnet is full', async () => {
      await using manager = await web({ addresses: [] }, 4)
      await manager.updateSpec('web', toImage('b'))
      await manager.pass(80_000, 2_000)
      assert.deepEqual([state(manager), images(manager)], ['completed', 'b b b b'])
    })

    it('keep the packets for their fixed MAC address while the new one waits', async () => {
      await using manager = await web({ addresses: [], macAddress: '02:00:00:00:00:07' })
      await behave(manager, { b: 'hang' })
      await manager.updateSpec('web', toImage('b'))
      const rows = manager.tasks('web').flatMap((one) => endpointsOf(one, '192.0.2.1'))
      assert.deepEqual(
        rows.map(({ taskId }) => taskId),
        ids(manager),
      )
    })
  })
})

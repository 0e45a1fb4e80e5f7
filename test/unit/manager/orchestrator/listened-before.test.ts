import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { servicesOf } from '#manager/dispatcher/network-tables.js'
import type { ServiceSpec } from '#model/service.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { network, networkSpec, taskSpec } from '#test/support/cluster/objects.js'

async function startDatabase(labels: Record<string, string>): Promise<TestManager> {
  const manager = await TestManager.lead(1)
  await manager.store.update((tx) => tx.create('network', network('back', { spec: networkSpec('back') })))
  await manager.create('db', {
    labels,
    mode: { kind: 'replicated', replicas: 1 },
    task: taskSpec({ networks: [{ target: 'back', aliases: [], addresses: [], driverOptions: {} }] }),
  })
  return manager
}

describe('a service that is ready by its port', () => {
  it('tells a new task the ports of its predecessor, or after a rollback those of its own version', async () => {
    await using manager = await startDatabase({ 'skep.ready': 'port' })
    const current = () => must(manager.running('db')[0], 'a task runs')
    const report = (ports: number[]) =>
      manager.store.update((tx) => {
        const container = { containerId: 'c', pid: 1, exitCode: 0, listening: { ports, ipv4Only: [] } }
        tx.update('task', { ...current(), status: { ...current().status, container } })
      })
    const deploy = async (forceUpdate: number): Promise<number[] | undefined> => {
      await manager.updateSpec('db', (spec) => ({ ...spec, task: { ...spec.task, forceUpdate } }))
      await manager.pass(6_000, 1_000)
      assert.equal(current().spec.forceUpdate, forceUpdate)
      return current().listenedBefore?.ports
    }
    assert.equal(current().listenedBefore, undefined)
    await report([80])
    assert.deepEqual(await deploy(1), [80])
    // This version reports nothing, as on an older node.
    assert.deepEqual(await deploy(2), [80])
    await report([80, 443])
    assert.deepEqual(await deploy(0), [80])
  })

  it('holds its clients, unless it has no replicas, or they have to try another member', async () => {
    await using manager = await startDatabase({ 'skep.ready': 'port' })
    const service = manager.service('db')
    const holds = (over: Partial<ServiceSpec>) =>
      servicesOf({ ...service, spec: { ...service.spec, ...over } }).map((row) => row.holdsClients === true)
    assert.deepEqual(holds({}), [true])
    assert.deepEqual(holds({ labels: {} }), [false])
    assert.deepEqual(holds({ mode: { kind: 'replicated', replicas: 0 } }), [false])
    assert.deepEqual(holds({ labels: { 'skep.ready': 'port', 'skep.cluster': 'true' } }), [false])
  })
})

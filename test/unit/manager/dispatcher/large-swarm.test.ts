import { strict as assert } from 'node:assert'
import { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { must } from '#base/assert.js'
import type { NodeId } from '#model/ids.js'
import type { Network } from '#model/network.js'
import { currentRelease } from '#model/release.js'
import { TaskState } from '#model/task-state.js'
import type { NetworksMessage } from '#wire/services/dispatcher-service.js'
import { settle } from '#test/support/clocks/manual-clock.js'
import { clusterNetwork, httpNetworkRow } from '#test/support/networks/network-rows.js'
import { node, service, serviceSpec, task } from '#test/support/cluster/objects.js'
import { dispatcherFixture, Reader } from './fixture.js'

const ids = Array.from({ length: 300 }, (_, at) => `n${String(at).padStart(3, '0')}`)

describe('the dispatcher of a large swarm', () => {
  let fixture: Awaited<ReturnType<typeof dispatcherFixture>>
  beforeEach(async () => (fixture = await dispatcherFixture(ids)))
  afterEach(() => fixture.dispatcher.stop())

  /** Returns a function with the ids of the nodes that this one has heard of since its last call. */
  async function follow(id: string, neededPeersOnly = true): Promise<() => Promise<string[]>> {
    const agent = fixture.agent(id)
    await agent.register()
    const request = { sessionId: agent.sessionId, neededPeersOnly }
    const reader = new Reader<NetworksMessage>(fixture.dispatcher.handlers.networks(request, agent.call()))
    return async () => {
      const messages = await reader.takeAll()
      assert(messages.every(({ nodeCount }) => nodeCount >= ids.length))
      return messages.flatMap(({ changes }) => changes.flatMap(({ peer }) => peer?.nodeId ?? []))
    }
  }
  const create = (network: Network): Promise<void> => fixture.store.update((tx) => tx.create('network', network))
  const run = (taskId: string, nodeId: string, network: Network): Promise<void> =>
    fixture.assign(taskId, nodeId, {
      networks: [{ network, addresses: [`10.0.1.${taskId.slice(1)}/24`], aliases: [], driverOptions: {} }],
    })
  const move = (id: string): Promise<void> =>
    fixture.store.update((tx) => {
      const moved = tx.get('node', id)
      if (moved) tx.update('node', { ...moved, status: { ...moved.status, address: '10.9.0.1' } })
    })

  it('tells a node of itself, of a few others, and of those with endpoints on its networks', async () => {
    const back = clusterNetwork('back')
    await create(back)
    await run('t3', 'n200', back)
    const [first, second] = [await follow('n100'), await follow('n101')]
    assert.deepEqual(await first(), ['n100', ...ids.slice(0, 10)])
    assert.deepEqual(await second(), ['n101', ...ids.slice(10, 20)])
    await run('t4', 'n100', back)
    assert.deepEqual(await first(), ['n200'])
    await run('t5', 'n201', back)
    assert.deepEqual(await first(), ['n201'])
    for (const id of ['n200', 'n250', 'n015']) await move(id)
    await fixture.store.update((tx) => tx.create('node', node('new')))
    assert.deepEqual([await first(), await second()], [['n200'], ['n015']])
  })

  it('tells of all nodes those that answer published ports, but not those on encrypted networks', async () => {
    const ingress = clusterNetwork('mesh', { ingress: true })
    const secret = clusterNetwork('secret', { driver: { name: 'overlay', options: { encrypted: '' } } })
    for (const network of [ingress, secret]) await create(network)
    const nodes = [await follow('n100'), await follow('n102', false)]
    const onSecret = await follow('n101')
    await run('t3', 'n100', ingress)
    await run('t4', 'n101', secret)
    for (const heard of nodes) assert.deepEqual([...new Set(await heard())].sort(), ids)
    await fixture.store.update((tx) => tx.create('node', node('new')))
    for (const heard of nodes) assert.deepEqual(await heard(), ['new'])
    assert.ok(!(await onSecret()).includes('new'))
  })

  it("tells only the nodes with a routed task of all other nodes' proxies", async () => {
    const network = httpNetworkRow()
    const followProxies = async (id: string): Promise<() => Promise<{ endpoints: string[]; peers: string[] }>> => {
      const agent = fixture.agent(id)
      await agent.register()
      const request = { sessionId: agent.sessionId, neededPeersOnly: true }
      const reader = new Reader<NetworksMessage>(fixture.dispatcher.handlers.networks(request, agent.call()))
      const tables = new ClusterTables()
      return async () => {
        for (const { type, changes } of await reader.takeAll()) tables.apply(type, changes)
        return { endpoints: [...(tables.http?.endpoints.keys() ?? [])].sort(), peers: [...tables.peers.keys()].sort() }
      }
    }
    const [idle, busy] = [await followProxies('n100'), await followProxies('n101')]
    const description = { ...must(fixture.store.view().get('node', 'n100')?.description, 'it has registered') }
    description.engineVersion = currentRelease
    const spec = serviceSpec('web', { labels: { 'skep.http': 'app.test=80' } })
    await fixture.store.update((tx) => tx.create('service', { ...service('web'), spec }))
    await create({ ...network, spec: { ...network.spec, driver: { name: 'overlay', options: { encrypted: 'true' } } } })
    for (const [at, id] of ids.entries()) {
      const httpAddress = `10.254.${1 + (at >> 8)}.${at & 255}`
      await fixture.store.update((tx) =>
        tx.update('node', { ...must(tx.get('node', id), 'the node is there'), description, httpAddress }),
      )
    }
    assert.deepEqual((await busy()).endpoints, ['n101'])
    await run('t3', 'n101', network)
    await fixture.change('t3', { status: { ...task('t3').status, state: TaskState.running } })
    assert.deepEqual(await idle(), { endpoints: ['n100', 't3'], peers: [...ids.slice(0, 10), 'n100', 'n101'] })
    assert.deepEqual(await busy(), { endpoints: [...ids, 't3'], peers: ids })
    await fixture.store.update((tx) => tx.remove('node', 'n299'))
    assert.deepEqual((await busy()).endpoints, [...ids.slice(0, -1), 't3'])
  })

  it('lets nodes spread their new sessions, and waits for them that much longer', async () => {
    const agent = fixture.agent('n000')
    await agent.register()
    const { periodMs, reconnectSpreadMs } = await agent.heartbeat()
    assert.equal(reconnectSpreadMs, 2_000)
    const state = (): unknown => fixture.store.view().get('node', 'n000')?.status.state
    await fixture.clock.advance(3 * periodMs + 2_400)
    assert.equal(state(), 'ready')
    await fixture.clock.advance(700)
    await settle()
    assert.equal(state(), 'down')
  })

  it('spaces the heartbeats of thousands of nodes, lets them come in rounds, and waits for them', async () => {
    const agent = fixture.agent('n000')
    await agent.register()
    const few = await agent.heartbeat()
    assert.deepEqual([few.waitMs, few.reportDelayMs], [0, 1_000])
    await fixture.store.update((tx) => {
      for (let at = ids.length; at < 3_000; at++) tx.create('node', node(`more${at}`))
    })
    await fixture.clock.advance(17)
    const { periodMs, waitMs, reconnectSpreadMs } = await agent.heartbeat()
    assert(waitMs >= 18_000 && waitMs <= 22_250, String(waitMs))
    assert.equal((fixture.clock.monotonicMs() + waitMs) % 250, 0)
    const state = (): unknown => fixture.store.view().get('node', 'n000')?.status.state
    await fixture.clock.advance(waitMs + 2 * periodMs + 1.25 * reconnectSpreadMs - 100)
    assert.equal(state(), 'ready')
    await fixture.clock.advance(700)
    await settle()
    assert.equal(state(), 'down')
  })

  it('takes no node for down while many others are still coming back', async () => {
    const late = (): unknown => fixture.store.view().get('node', 'n299')?.status.state
    for (let from = 0; from < 280; from += 40) {
      await Promise.all(ids.slice(from, from + 40).map((id) => fixture.agent(id).register()))
      await fixture.clock.advance(from === 0 ? 15_000 : 2_000)
    }
    await fixture.clock.advance(7_000)
    assert.equal(late(), 'unknown')
    await fixture.clock.advance(2_000)
    await settle()
    assert.equal(late(), 'down')
  })

  it('tells fewer nodes at a time while tasks are placed or stopped by the thousand, and all of them afterwards', async () => {
    const agents = ids.map((id) => fixture.agent(id))
    for (const agent of agents) await agent.register()
    await Promise.all(agents.map((agent) => agent.assignments()))
    const placeOnEach = async (count: number): Promise<void> => {
      const before = fixture.store.view().count('task')
      const added = ids
        .flatMap((nodeId) => Array<string>(count).fill(nodeId))
        .map((nodeId, at) => ({ nodeId, id: `t${before + at}` }))
      await fixture.store.update((tx) => added.forEach(({ id }) => tx.create('task', task(id))))
      const status = { ...task('x').status, state: TaskState.assigned }
      await fixture.store.update((tx) => {
        for (const { id, nodeId } of added)
          tx.update('task', { ...must(tx.get('task', id), id), nodeId: nodeId as NodeId, status })
      })
    }
    const told = async (): Promise<number> =>
      (await Promise.all(agents.map(async ({ assigned }) => assigned?.takeAll()))).filter((some) => some?.length).length
    await placeOnEach(1)
    assert.equal(await told(), 300)
    await placeOnEach(2)
    assert.equal(await told(), 50)
    await fixture.clock.advance(500)
    assert.equal(await told(), 50)
    await fixture.clock.advance(500)
    assert.equal(await told(), 200)

    await fixture.store.update((tx) => {
      for (const one of tx.list('task')) tx.update('task', { ...one, desiredState: TaskState.shutdown })
    })
    assert.equal(await told(), 50)
    await fixture.clock.advance(125)
    assert.equal(await told(), 50)
  })

  it('sends news for all nodes over several turns of the event loop', async () => {
    const agents = ids.map((id) => fixture.agent(id))
    for (const agent of agents) await agent.register()
    for (let turn = 0; turn < 10; turn++) await Promise.all(agents.map(async ({ session }) => session?.takeAll()))
    await fixture.store.update((tx) => tx.list('cluster').forEach((cluster) => tx.update('cluster', cluster)))
    const counts = [0]
    while (counts.at(-1) !== ids.length && counts.length < 100) {
      await new Promise((resolve) => setImmediate(resolve))
      counts.push(agents.filter(({ session }) => session?.messages.length === 1).length)
    }
    assert.equal(counts.at(-1), ids.length)
    assert(
      counts.every((count, at) => count - (counts[at - 1] ?? 0) <= 100),
      counts.join(),
    )
  })
})

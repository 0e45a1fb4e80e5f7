import { strict as assert } from 'node:assert'
import { ProxyStateReader } from '#agent/http/state-reader.js'
import { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { must } from '#base/assert.js'
import { httpConfig } from '#model/http/http-settings.js'
import type { ServiceId } from '#model/ids.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import { settle } from '#test/support/clocks/manual-clock.js'
import { httpNetworkRow } from '#test/support/networks/network-rows.js'
import { containerSpec, service, serviceSpec, task, taskSpec } from '#test/support/cluster/objects.js'
import { dispatcherFixture, Reader } from './fixture.js'

describe("the table of the HTTP proxies' network", () => {
  let fixture: Awaited<ReturnType<typeof dispatcherFixture>>
  const network = httpNetworkRow()

  beforeEach(async () => {
    fixture = await dispatcherFixture(['n1', 'n2'])
    await fixture.store.update((tx) => tx.create('service', service('web')))
  })
  afterEach(() => fixture.dispatcher.stop())

  const setRoutes = (label?: string) =>
    fixture.store.update((tx) => {
      const spec = serviceSpec('web', {
        labels: label === undefined ? {} : { 'skep.http': label, [stackLabel]: 'shop' },
      })
      tx.update('service', { ...must(tx.get('service', 'web'), 'the service is there'), spec })
    })
  /** The allocator's steps after the first route. */
  const createNetwork = async (): Promise<void> => {
    await fixture.store.update((tx) => tx.create('network', network))
    await fixture.store.update((tx) =>
      tx.list('node').forEach((node, n) => tx.update('node', { ...node, httpAddress: `10.254.0.${n + 2}` })),
    )
  }
  const assignTask = (nodeId: string) =>
    fixture.assign('t1', nodeId, {
      serviceId: 'web' as ServiceId,
      networks: [{ network, addresses: ['10.254.1.1/16'], aliases: [], driverOptions: {} }],
      status: { ...task('x').status, state: TaskState.running },
    })
  /** A node's own tables. `read` applies the messages that have arrived, and returns their number. */
  const follow = async (id: string) => {
    const agent = fixture.agent(id)
    await agent.register()
    const { sessionId } = agent
    const { handlers } = fixture.dispatcher
    const reader = new Reader(handlers.networks({ sessionId, neededPeersOnly: true }, agent.call()))
    const tables = new ClusterTables()
    const read = async (): Promise<number> => {
      const messages = await reader.takeAll()
      for (const { type, changes, resultsIn } of messages) {
        tables.apply(type, changes)
        await handlers.acknowledgeNetworks({ sessionId, sequence: resultsIn }, agent.call())
      }
      return messages.length
    }
    await read()
    return { agent, tables, read }
  }

  it('reaches each node with routes, tasks, nodes and settings', async () => {
    const one = await follow('n1')
    await setRoutes('app.test=80')
    await createNetwork()
    const late = await follow('n2')
    await assignTask('n2')
    for (const { tables, read } of [one, late]) {
      await read()
      const table = must(tables.http, 'the swarm has a route')
      assert.equal(table.services.get('web')?.http?.label, 'app.test=80')
      assert.deepEqual(
        [...table.endpoints.values()].map(({ taskId, addresses }) => `${taskId} ${addresses.join()}`).sort(),
        ['n1 10.254.0.2', 'n2 10.254.0.3', 't1 10.254.1.1'],
      )
      assert.deepEqual(JSON.parse(table.httpRows.get('settings') ?? ''), {
        httpPort: 80,
        httpsPort: 443,
        trustedProxies: [],
        proxyProtocolSources: [],
        headerBytesMax: 32_768,
      })
    }
  })

  it('tells the proxy of a node that it is drained, until it is active again', async () => {
    const { tables, read } = await follow('n1')
    await setRoutes('app.test=80')
    await createNetwork()
    const isDrained = (id: string) =>
      new ProxyStateReader(id, () => []).read(must(tables.http, 'it has routes')).isDrained
    for (const availability of ['drain', 'active', 'pause'] as const) {
      await fixture.store.update((tx) => {
        const node = must(tx.get('node', 'n1'), 'the node is there')
        tx.update('node', { ...node, spec: { ...node.spec, availability } })
      })
      await read()
      assert.deepEqual([isDrained('n1'), isDrained('n2')], [availability === 'drain' || undefined, undefined])
    }
  })

  it('names the own port of a task while its service has a newer container with another port', async () => {
    const { tables, read } = await follow('n1')
    await setRoutes('app.test=80')
    await createNetwork()
    await assignTask('n2')
    const first = must(fixture.store.view().get('service', 'web'), 'the service is there').spec
    const ownPortsAfter = async (spec: typeof first) => {
      await fixture.store.update((tx) => {
        const old = must(tx.get('service', 'web'), 'the service is there')
        tx.update('service', { ...old, spec, previousSpec: old.spec, specVersion: old.specVersion + 1 })
      })
      await read()
      return tables.http?.endpoints.get('t1')?.ownPorts
    }
    const labels = { 'skep.http': 'app.test=8080' }
    const newer = taskSpec({ container: containerSpec({ image: 'newer' }) })
    assert.deepEqual(await ownPortsAfter({ ...first, labels, task: newer }), {
      byRoutePort: { 8080: 80 },
      tlsByRoutePort: {},
    })
    assert.equal(await ownPortsAfter(first), undefined)
    const withTls = { ...first, labels: { 'skep.http': 'app.test=80 task-https' }, task: newer }
    assert.deepEqual(await ownPortsAfter(withTls), { byRoutePort: {}, tlsByRoutePort: { 80: false } })
  })

  it("follows changes of routes and of the proxies' settings, but sends nothing for other settings", async () => {
    const { tables, read } = await follow('n1')
    await setRoutes('app.test=80')
    await createNetwork()
    const setSettings = (http: object) =>
      fixture.store.update((tx) => {
        for (const cluster of tx.list('cluster'))
          tx.update('cluster', { ...cluster, spec: { ...cluster.spec, http: { ...httpConfig.zero(), ...http } } })
      })
    await setRoutes('other.test=81')
    await setSettings({ httpPort: 8080 })
    await read()
    assert.equal(tables.http?.services.get('web')?.http?.label, 'other.test=81')
    assert.match(tables.http.httpRows.get('settings') ?? '', /"httpPort":8080/)
    await setSettings({ httpPort: 8080, acmeEmail: 'me@example.test' })
    assert.equal(await read(), 0)
  })

  it('leaves after the last route, except for the tasks on a node that has one, and comes back whole', async () => {
    const [idle, busy] = [await follow('n1'), await follow('n2')]
    await setRoutes('app.test=80')
    await createNetwork()
    await assignTask('n2')
    for (const node of [idle, busy]) await node.read()
    await setRoutes()
    for (const node of [idle, busy]) await node.read()
    assert.equal(idle.tables.networks.size, 0)
    assert.equal(busy.tables.http, undefined)
    const rest = must(busy.tables.networks.get(network.id), 'its task is on the network')
    assert.deepEqual([...rest.endpoints.keys(), ...rest.httpRows.keys()], ['t1'])
    await setRoutes('app.test=80')
    for (const { tables, read } of [idle, busy]) {
      await read()
      assert.deepEqual([...(tables.http?.endpoints.keys() ?? [])].sort(), ['n1', 'n2', 't1'])
      assert.ok(tables.http?.httpRows.has('settings'))
    }
  })

  it('makes a stopping task wait for a node that has only a proxy', async () => {
    const [idle, busy] = [await follow('n1'), await follow('n2')]
    await setRoutes('app.test=80')
    await createNetwork()
    await assignTask('n2')
    for (const node of [idle, busy]) await node.read()
    let isDrained = false
    const request = { sessionId: busy.agent.sessionId, taskId: 't1' }
    const drained = Promise.resolve(fixture.dispatcher.handlers.awaitDrain(request, busy.agent.call())).then(
      () => (isDrained = true),
    )
    await busy.read()
    await settle()
    assert.equal(isDrained, false)
    await idle.read()
    await drained
  })
})

import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { serversOf } from '#agent/http/proxy-backends.js'
import type { ProxyState } from '#agent/http/proxy-state.js'
import { ProxyStateReader } from '#agent/http/state-reader.js'
import { ClusterTables, type TableRow } from '#agent/network/tables/cluster-tables.js'
import { httpNetworkName, internalLabel } from '#model/http/http-network.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import { httpSettingsKey } from '#model/networks/network-table.js'
import { clusterNetwork, endpointRow, serviceRow } from '../../../support/networks/network-rows.js'

const network = clusterNetwork('net', { name: httpNetworkName, labels: { [internalLabel]: 'true' } })
const settings = { httpPort: 80, httpsPort: 443, trustedProxies: [] }

const service = (name: string, label: string, createdAtMs = 0, preferLocal = false): TableRow => ({
  action: 'update',
  service: serviceRow('net', name, '', { http: { label, createdAtMs }, preferLocal }),
})
const task = (id: string, serviceId: string, nodeId: string, serving = true): TableRow => ({
  action: 'update',
  endpoint: endpointRow('net', id, '10.0.1.5', {
    serviceId: serviceId as ServiceId,
    nodeId: nodeId as NodeId,
    serving,
  }),
})

describe("the proxy's state from the network tables", () => {
  let tables: ClusterTables
  let reader: ProxyStateReader

  beforeEach(() => {
    tables = new ClusterTables()
    reader = new ProxyStateReader('n1', () => [])
    tables.apply('complete', [
      { action: 'update', network },
      { action: 'update', http: { networkId: network.id, key: httpSettingsKey, value: JSON.stringify(settings) } },
    ])
  })

  const read = (...rows: TableRow[]): ProxyState => {
    tables.apply('incremental', rows)
    return reader.read(must(tables.http, 'there are routes'))
  }
  const serving = ({ tasks }: ProxyState): string[] =>
    (tasks.get('web') ?? []).filter(({ isServing }) => isServing).map(({ id }) => id)

  it('lists the routes of older services first, and follows their labels', () => {
    const names = ({ routes }: ProxyState): string[] => routes.map(({ route }) => route.name)
    assert.deepEqual(names(read(service('new', 'a.test=80', 2), service('old', 'b.test=80', 1))), ['b.test', 'a.test'])
    assert.deepEqual(names(read(service('new', 'c.test=80', 2))), ['b.test', 'c.test'])
    assert.deepEqual(names(read({ ...service('old', ''), action: 'remove' })), ['c.test'])
  })

  it('keeps the objects that a change of one task does not concern', () => {
    const before = read(service('web', 'a.test=80'), service('api', 'b.test=80'), task('a', 'api', 'n1'))
    assert.equal(read(), before)
    const after = read(task('w', 'web', 'n1'))
    assert.equal(after.routes, before.routes)
    assert.equal(after.tasks.get('api'), before.tasks.get('api'))
    assert.deepEqual(serving(after), ['w'])
  })

  it('sends the requests of a route to the own port of a task that has one', () => {
    const old = endpointRow('net', 'old', '10.0.1.6', {
      serviceId: 'web' as ServiceId,
      ownPorts: { byRoutePort: { 8080: 80 }, tlsByRoutePort: {} },
    })
    const { tasks } = read(service('web', 'a.test=8080'), task('new', 'web', 'n1'), { action: 'update', endpoint: old })
    const targetsOf = (port: number) =>
      [
        ...serversOf(
          { slot: 0, serviceId: 'web', port, protocol: 'h1', compresses: false },
          tasks.get('web') ?? [],
        ).values(),
      ].map(({ target }) => target.split(' ')[0])
    assert.deepEqual(targetsOf(8080), ['10.0.1.5:8080', '10.0.1.6:80'])
    assert.deepEqual(targetsOf(9000), ['10.0.1.5:9000', '10.0.1.6:9000'])
  })

  it('avoids tasks on lost nodes while others serve', () => {
    read(service('web', 'a.test=80'), task('two', 'web', 'n2'), task('three', 'web', 'n3'))
    tables.setLostNodes(new Set(['n2']))
    assert.deepEqual(serving(read()), ['three'])
    assert.deepEqual(serving(read(task('three', 'web', 'n3', false))), ['two'])
  })

  it("prefers the node's own tasks if the service asks for it", () => {
    const rows = [service('web', 'a.test=80', 0, true), task('own', 'web', 'n1'), task('other', 'web', 'n2')]
    assert.deepEqual(serving(read(...rows)), ['own'])
    assert.deepEqual(serving(read(task('own', 'web', 'n1', false))), ['other'])
  })
})

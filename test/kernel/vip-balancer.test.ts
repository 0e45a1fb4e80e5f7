import { strict as assert } from 'node:assert'
import { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { VipBalancer } from '#agent/network/vip/vip-balancer.js'
import { nullLogger } from '#base/log.js'
import type { Endpoint } from '#engine/network/endpoint.js'
import { NetworkHost } from '../support/networks/network-host.js'
import { clusterNetwork, endpointRow, serviceRow } from '../support/networks/network-rows.js'

describe('the virtual IPs of several containers', () => {
  it('are not updated in a container that ends while another one gets its turn', async () => {
    using host = new NetworkHost()
    const errors: string[] = []
    const tables = new ClusterTables()
    tables.apply('complete', [
      { action: 'update', network: clusterNetwork('net') },
      { action: 'update', service: serviceRow('net', 'web', '10.0.1.2') },
    ])
    using balancer = new VipBalancer(tables, () => 'n1', { ...nullLogger, error: (text) => void errors.push(text) })
    for (const [id, path] of Object.entries({ stays: host.host, ends: host.client })) {
      balancer.changed(id, path, [{ networkId: 'net' } as Endpoint])
      await balancer.ready(id)
    }
    tables.apply('incremental', [{ action: 'update', endpoint: endpointRow('net', 't1', '10.0.1.3') }])
    const updated = balancer.update(new Map([['net', new Set(['web'])]]))
    balancer.removed('ends')
    await updated
    assert.deepEqual(errors, [])
  })
})

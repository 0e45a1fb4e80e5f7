import { strict as assert } from 'node:assert'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { NodeProxy } from '#agent/http/node-proxy.js'
import { sendCommands } from '#agent/http/runtime-api.js'
import { ClusterTables, type TableRow } from '#agent/network/tables/cluster-tables.js'
import { nullLogger } from '#base/log.js'
import { inNetns } from '#engine/kernel/netns.js'
import { PortSocket } from '#engine/kernel/socket.js'
import { httpNetworkName, internalLabel } from '#model/http/http-network.js'
import { httpSettingsKey } from '#model/networks/network-table.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { eventually } from '../support/eventually.js'
import { askProxy, proxyPids } from '../support/http/http-lab.js'
import { clusterNetwork, serviceRow } from '../support/networks/network-rows.js'

const network = clusterNetwork('net', { name: httpNetworkName, labels: { [internalLabel]: 'true' } })

const rows = (name: string, httpPort = 80): TableRow[] => {
  const value = JSON.stringify({ httpPort, httpsPort: 443, trustedProxies: [] })
  const http = { label: `${name}=80 https=off`, createdAtMs: 0 }
  return [
    { action: 'update', network },
    { action: 'update', http: { networkId: network.id, key: httpSettingsKey, value } },
    { action: 'update', service: serviceRow('net', 'web', '', { http }) },
  ]
}

describe("a node's HTTP proxy", function () {
  this.timeout(60_000)
  let lab: Lab
  let host: LabHost
  let tables: ClusterTables
  let proxy: NodeProxy

  const apply = (complete: TableRow[]): Promise<void> => {
    tables.apply('complete', complete)
    return proxy.update()
  }
  /** A route without tasks answers 503, and an unknown name 404. */
  const hasRoute = async (url: string): Promise<boolean> => (await askProxy(lab, host, url)).status === 503
  const waitForRepair = (): Promise<unknown> =>
    eventually('the route answers', () => hasRoute('http://a.test/'), { timeoutMs: 30_000, everyMs: 500 })

  beforeEach(async () => {
    lab = await Lab.create({ hosts: 1 })
    host = lab.host(1)
    mkdirSync(host.execRoot, { mode: 0o711 })
    tables = new ClusterTables()
    proxy = new NodeProxy({
      directory: join(host.execRoot, 'http'),
      tables,
      environment: { PATH: host.folder },
      onProcess: () => Promise.resolve(),
      onHost: (act) => inNetns(host.netns, act),
      expose: () => undefined,
      wake: () => Promise.resolve(),
      onProblem: () => undefined,
      clock: systemClock,
      rng: systemRng,
      log: nullLogger,
    })
    proxy.begin('n1')
  })
  afterEach(async () => {
    await proxy.clear()
    await lab.close()
  })

  it('starts by itself once a usable HAProxy is installed', async () => {
    const old = join(host.folder, 'haproxy')
    writeFileSync(old, '#!/bin/sh\necho HA-Proxy version 2.2.9\n', { mode: 0o755 })
    await apply(rows('a.test'))
    assert.match(proxy.problem ?? '', /version 2\.2: install HAProxy/)
    rmSync(old)
    await eventually('the problem is gone', () => proxy.problem === undefined)
    assert.ok(await hasRoute('http://a.test/'))
  })

  it('follows the routes on its old port while the new one is taken, and then moves', async () => {
    await apply(rows('a.test'))
    using taken = inNetns(host.netns, () => PortSocket.hold('tcp', '0.0.0.0', 8080))
    await apply(rows('b.test', 8080))
    assert.match(proxy.problem ?? '', /port 8080 is in use/)
    assert.ok(await hasRoute('http://b.test/'))
    taken.close()
    await eventually('the problem is gone', () => proxy.problem === undefined, { timeoutMs: 30_000 })
    assert.ok(await hasRoute('http://b.test:8080/'))
  })

  it('goes on with the same processes after a signal has stopped them', async () => {
    await apply(rows('a.test'))
    const pids = proxyPids(host)
    for (const pid of pids) process.kill(pid, 'SIGSTOP')
    await waitForRepair()
    assert.deepEqual(proxyPids(host), pids)
  })

  it('listens again after its ports were closed', async () => {
    await apply(rows('a.test'))
    await sendCommands(join(host.execRoot, 'http/run/admin.sock'), [{ line: 'disable frontend http' }])
    await waitForRepair()
  })

  it('is replaced when its sockets are gone', async () => {
    await apply(rows('a.test'))
    await sendCommands(join(host.execRoot, 'http/run/admin.sock'), [{ line: 'clear map routes.map' }])
    for (const name of ['admin', 'master']) rmSync(join(host.execRoot, `http/run/${name}.sock`))
    await waitForRepair()
  })

  it('reports a failure of its network for as long as that lasts', async () => {
    await apply(rows('a.test'))
    tables.troubles = () => [{ key: 'proxy', networkId: network.id, text: 'no WireGuard' }]
    await eventually('the problem is there', () => proxy.problem === 'no WireGuard')
    tables.troubles = () => []
    await eventually('the problem is gone', () => proxy.problem === undefined)
  })

  it('serves a route that comes while it stops for want of routes', async () => {
    await apply(rows('a.test'))
    const [first] = proxyPids(host)
    await apply([])
    await apply(rows('b.test'))
    assert.ok(await hasRoute('http://b.test/'))
    assert.notEqual(proxyPids(host)[0], first)
  })
})

import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { initSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { askProxy, createRoutedService, waitForRoute } from '../../support/http/http-lab.js'

describe('the main path of HTTPS routes', function () {
  this.bail(true)
  this.timeout(180_000)
  let lab: Lab
  let manager: LabHost

  before(async () => {
    lab = await startLab(1)
    manager = lab.host(1)
    await initSwarm(manager)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it("serves a service under its domain name, with a certificate of the swarm's CA", async () => {
    await createRoutedService(manager, 'web', 'shop.internal=80', 'web:1')
    const caFile = join(lab.folder, 'root.crt')
    writeFileSync(caFile, await eventually('the swarm has a CA for routes', () => manager.skep('http', 'ca')))
    assert.match((await waitForRoute(lab, manager, 'https://shop.internal/', { caFile })).body, /^version 1 /)
  })

  it('redirects plain HTTP to HTTPS, and serves no other name', async () => {
    const { status, headers } = await askProxy(lab, manager, 'http://shop.internal/cart')
    assert.deepEqual([status, headers['location']], [308, 'https://shop.internal/cart'])
    assert.equal((await askProxy(lab, manager, 'http://other.internal/')).status, 404)
  })

  it('shows requests in the access log', async () => {
    await eventually('the log has the request', async () =>
      (await manager.skep('http', 'logs', 'web')).includes(`${lab.outside.ipv4} GET shop.internal/ 200`),
    )
  })
})

import { strict as assert } from 'node:assert'
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { VolumeMoveJson } from '#model/data/volume-move-json.js'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import { allWell, powerCut, printDuration } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import { hostnames, printLogs, running } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { shopImages, skipWithoutApplicationImages } from '../../support/images/application-images.js'
import { Office } from './life/office.js'
import { Outsider } from './life/outsider.js'
import { RoamingCustomer } from './life/roaming-customer.js'
import { checkRoutes } from './life/route-judge.js'
import { Servers } from './life/servers.js'
import { Shop } from './life/shop.js'

/** After the deployment, the test only switches hosts off and on, and reads. */
describe('the life of a Django shop with x-failover, whose three hosts fail in turn', function () {
  this.timeout(900_000)
  // Each step builds on those before it.
  this.bail(true)
  let servers: Servers
  let shop: Shop
  let office: Office
  let outsider: Outsider
  let customer: RoamingCustomer | undefined
  const spared = new Set<LabHost>()

  before(async function () {
    skipWithoutApplicationImages(this)
    servers = await Servers.create('ordinary', { hosts: 3 })
    shop = new Shop(servers, 'shop')
    office = new Office(servers, true)
    outsider = new Outsider(servers, office, () => [shop.access])
    await servers.start(shopImages)
  })
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return
    await printLogs(servers.lab, 40)
    for (const host of servers.hosts) console.log((await host.trySkep('stack', 'ps', '--no-trunc', 'shop')).stdout)
    console.log(servers.laptop.transcript.join('\n'))
  })
  after(async () => {
    await customer?.stop()
    await servers?.close()
  })

  async function findHost(service: string, asked = servers.first): Promise<LabHost> {
    const name = (await hostnames(asked)).get((await running(asked, `shop_${service}`))[0]?.NodeID ?? '')
    return must(
      servers.hosts.find((host) => host.name === name),
      `${service} runs`,
    )
  }

  /** Waits until all volumes have one copy with all that is acknowledged now. Returns this time. */
  async function waitForCopy(): Promise<number> {
    const sinceMs = Date.now()
    const areCopied = async (): Promise<true> => {
      const statuses = await servers.first.getJson<VolumeStatusJson[]>('/skep/v1/volume-statuses')
      const copies = shop.volumes.map((key) => statuses.find(({ Name }) => Name === `shop_${key}`)?.Standby)
      const moments = new Set(copies.map((copy) => copy?.State === 'ok' && `${copy.LastNode} ${copy.LastTime}`))
      assert.ok(moments.size === 1 && Date.parse(copies[0]?.LastTime ?? '') > sinceMs, JSON.stringify(statuses))
      assert.equal(copies[0]?.State, 'ok')
      assert.equal(statuses.find(({ Name }) => Name === 'office_data')?.Standby?.State, 'ok')
      return true
    }
    await eventually('all volumes are copied as of one moment', areCopied, { timeoutMs: 180_000, everyMs: 1_000 })
    return sinceMs
  }

  it('begins on one host, and says the price and what is missing', async () => {
    shop.writeFiles(shop.serving)
    appendFileSync(join(shop.directory, 'compose.yml'), 'x-failover: true\n')
    // The office has been open once, and no failover may bring that back.
    const deployOffice = office.deploy({ isOpen: true }).then(() => office.deploy())
    const [{ code, stdout, stderr }] = await Promise.all([shop.deploy(), deployOffice])
    assert.equal(code, 0, stdout + stderr)
    assert.match(stdout, /standby copy of shop_pgdata, shop_queue(,| and) shop_uploads/)
    assert.match(stdout, /loses the writes since the last copy/)
    assert.match(stdout, /stops without a quorum/)
    assert.match(stdout, /needs three managers, and the swarm has 1/)
    await servers.trustRoot()
    await outsider.check()
  })

  it('gets its copies from two more managers, and restarts nothing', async () => {
    const listTasks = async (): Promise<string[]> =>
      (await Promise.all(['db', 'redis', 'web'].map((key) => running(servers.first, `shop_${key}`)))).flatMap((some) =>
        some.map(({ ID }) => ID),
      )
    const before = await listTasks()
    for (const n of [2, 3]) await servers.addManager(servers.lab.host(n))
    for (const host of servers.hosts) spared.add(host)
    customer = new RoamingCustomer(servers, shop)
    await customer.waitForOrder()
    await waitForCopy()
    assert.deepEqual(await listTasks(), before)
    await outsider.check()
  })

  for (const turn of ['first', 'second', 'third'])
    it(`takes orders again after the power cut of a ${turn} host, with an upload for each row`, async () => {
      const writer = must(customer, 'the customer orders')
      const home = await findHost('db')
      const victim = spared.has(home) ? home : must([...spared][0], 'a host is left')
      const witness = must(
        servers.hosts.find((host) => host !== victim),
        'there are three',
      )
      spared.delete(victim)
      const listMoves = (): Promise<VolumeMoveJson[]> => witness.getJson('/skep/v1/volume-moves')
      const earlier = (await listMoves()).map(({ ID }) => ID)
      const copiedMs = await waitForCopy()

      const sinceMs = performance.now()
      await powerCut(servers.lab, victim)
      const cutMs = Date.now()
      await writer.waitForOrder()
      printDuration(`${victim.name}, ${victim === home ? 'with' : 'without'} the data: the next order`, sinceMs)
      await writer.checkOrders(victim === home ? { fromMs: copiedMs, untilMs: cutMs } : undefined)
      const moves = (await eventually('the managers answer', listMoves)).filter(({ ID }) => !earlier.includes(ID))
      assert.deepEqual(
        moves.map(({ Volumes }) => Volumes).filter((volumes) => !volumes.includes('office_data')),
        victim === home ? [shop.volumes.map((key) => `shop_${key}`)] : [],
      )
      await writer.waitForConfirmation()
      await checkRoutes(
        servers,
        outsider.access.routes,
        servers.hosts.filter((host) => host !== victim),
      )

      await servers.boot(victim)
      await allWell(witness, 120_000)
      await writer.waitForOrder()
      await writer.checkOrders()
      await outsider.check()
    })
})

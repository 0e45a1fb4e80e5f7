import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { VolumeMoveJson } from '#model/data/volume-move-json.js'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, hostnames } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { listFindings, waitForProblem, waitUntilResolved } from '../../support/data/data-problems.js'
import { eventually } from '../../support/eventually.js'
import { RentedServers, skipWithoutRentedServers } from '../../support/hosts/rented-servers.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { postgresImage } from '../../support/images/postgres-image.js'

const patiently = { timeoutMs: 100_000, everyMs: 500 }
const volumes = ['shop_rows', 'shop_uploads']

/**
 * A database and its uploads fail over one by one between two rented servers. Their standby copies are so rare that
 * they never have the latest row. Each test goes on where the one before has ended.
 */
describe('the last writes of a host', function () {
  this.timeout(400_000)
  this.bail(true)
  let rented: RentedServers
  let lab: Lab
  let manager: LabHost
  let home: LabHost
  let snapshotId = ''
  const otherHost = (host: LabHost): LabHost => lab.host(5 - host.n)

  const nameOf = ({ n }: LabHost): string => rented.server(n).name

  const query = (sql: string, stack = 'shop'): Promise<string> =>
    manager.skep('service', 'exec', `${stack}_db`, 'psql', '-h', '127.0.0.1', '-Atc', sql)
  const listOrders = (stack?: string): Promise<string> =>
    query("select string_agg(item, ' ' order by item) from orders", stack)
  const listUploads = (stack = 'shop'): Promise<string> =>
    manager.skep('service', 'exec', `${stack}_web`, 'ls', '/uploads')

  async function waitUntilRunsOn(host: LabHost): Promise<void> {
    const name = nameOf(host)
    const names = await hostnames(manager)
    for (const service of ['shop_db', 'shop_web'])
      await eventually(
        `${service} runs on ${name}`,
        async () => names.get((await converged(manager, service, 1, patiently.timeoutMs))[0]?.NodeID ?? '') === name,
        patiently,
      )
  }

  async function waitForCopies(): Promise<void> {
    const areCopied = async (): Promise<boolean> => {
      const statuses = await manager.getJson<VolumeStatusJson[]>('/skep/v1/volume-statuses')
      return statuses.filter(({ Standby }) => Standby?.LastNode === nameOf(otherHost(home))).length === volumes.length
    }
    await eventually('both volumes have a standby copy', areCopied, patiently)
  }

  async function listOldCopies(host: LabHost, label: string): Promise<string[]> {
    return (await host.docker('volume', 'ls', '-q', '--filter', `label=${label}`)).split('\n').filter(Boolean)
  }

  /** The stack has gone on elsewhere with the order, and the returned host's old copies expire without a warning. */
  async function assertHandedOver(orders: string): Promise<void> {
    const former = home
    home = otherHost(former)
    await waitUntilRunsOn(home)
    assert.equal(await listOrders(), orders)
    const moves = await manager.getJson<VolumeMoveJson[]>('/skep/v1/volume-moves')
    assert.deepEqual(new Set(moves.map(({ Takeover }) => Takeover?.LostSeconds)), new Set([0]))
    assert.deepEqual(await listFindings(manager, 'shop', 'volume-move'), [])
    await rented.boot(former.n)
    await eventually(
      'the old copies expire',
      async () => (await listOldCopies(former, 'skep.kept-until')).length === 2,
      patiently,
    )
    assert.deepEqual(await listFindings(manager, 'shop', 'volume-kept-aside'), [])
    await waitForCopies()
  }

  before(async function () {
    this.timeout(1_200_000)
    skipWithoutRentedServers(this)
    lab = await Lab.create({ hosts: 3 })
    rented = await RentedServers.create(lab)
    await rented.rentAll()
    await rented.onLaptop(`skep swarm init --dispatcher-heartbeat 3s ssh://root@host1
      skep node add --role manager ssh://root@host2 ssh://root@host3`)
    manager = lab.host(1)
    home = lab.host(2)
    const archive = join(lab.folder, 'postgres.tar')
    writeFileSync(archive, await busyboxArchive([postgresImage('postgres')]))
    await Promise.all(lab.hosts.map((host) => host.docker('load', '-q', '-i', archive)))
    const labels = { 'skep.copies': '2', 'skep.promote': 'auto', 'skep.copy-every': '1h' }
    const common = {
      image: 'postgres',
      deploy: { placement: { constraints: ['node.hostname!=host1'] }, restart_policy: { delay: '200ms' } },
    }
    const idle = { entrypoint: ['sleep', '1d'], stop_signal: 'SIGKILL', healthcheck: { disable: true }, user: 'root' }
    const services = {
      db: { ...common, stop_signal: 'SIGINT', volumes: ['rows:/data'] },
      web: { ...common, ...idle, volumes: ['uploads:/uploads'] },
    }
    mkdirSync(join(lab.folder, 'shop'))
    const file = join(lab.folder, 'shop/compose.yml')
    writeFileSync(file, JSON.stringify({ services, volumes: { rows: { labels }, uploads: { labels } } }))
    await manager.docker('node', 'update', '--availability', 'pause', 'host3')
    await manager.skep('stack', 'deploy', '-y', '--detach=false', '--resolve-image', 'never', '-c', file, 'shop')
    await waitUntilRunsOn(home)
    await query('create table orders (item text)')
    await manager.skep('service', 'exec', 'shop_web', 'touch', '/uploads/photo')
    await manager.docker('node', 'update', '--availability', 'active', 'host3')
    await waitForCopies()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await rented.printLogs()
  })
  after(async () => {
    await using _lab = lab
    await rented?.[Symbol.asyncDispose]()
  })

  it('are handed over when it is shut down', async () => {
    await query("insert into orders values ('apples')")
    await rented.powerOff(home.n)
    await assertHandedOver('apples')
  })

  it('are handed over when it is shut down after its daemon was stopped', async () => {
    await query("insert into orders values ('bread')")
    await rented.ssh(home.n, 'systemctl stop skepd')
    await rented.powerOff(home.n)
    await assertHandedOver('apples bread')
  })

  it('are one warning after a power cut, whose command opens them beside production', async () => {
    snapshotId = must(/\b[0-9a-f]{12}\b/.exec(await manager.skep('stack', 'snapshot', 'shop'))?.[0], 'it has an id')
    await query("insert into orders values ('honey')")
    await rented.server(home.n).cutPower()
    await waitUntilRunsOn(otherHost(home))
    assert.equal(await listOrders(), 'apples bread')
    await waitForProblem(manager, 'shop', 'volume-move', /shop_\w+, shop_\w+ .* has lost up to/)
    assert.equal((await listFindings(manager, 'shop', 'volume-move')).length, 1)

    await rented.boot(home.n)
    const warning = await waitForProblem(manager, 'shop', 'volume-kept-aside', /shop_rows.old-\w+, shop_uploads.old-/)
    await waitUntilResolved(manager, 'shop', 'volume-move')
    assert.equal((await listFindings(manager, 'shop', 'volume-kept-aside')).length, 1)
    assert.match((await manager.trySkep('status', 'shop')).stdout, /WARNING +host2: A failover of shop has dropped/)
    assert.equal((await manager.skep('restore', 'shop')).match(/with the writes that a failover dropped/g)?.length, 1)
    await followAdvice(manager, warning, 'move-findings.ts: restore --at --as', { add: ['--yes'] })
    assert.equal(await listOrders('shop-dropped'), 'apples bread honey')
    assert.equal(await listUploads('shop-dropped'), 'photo')
    assert.equal(await listOrders(), 'apples bread')

    await followAdvice(manager, warning, 'move-findings.ts: volume rm')
    await waitUntilResolved(manager, 'shop', 'volume-kept-aside')
  })

  it('do not keep the stack from going back to a snapshot from before the failover', async () => {
    await query('delete from orders')
    await manager.skep('restore', 'shop', '--at', snapshotId, '--yes')
    await waitUntilRunsOn(home)
    assert.equal(await listOrders(), 'apples bread')
  })
})

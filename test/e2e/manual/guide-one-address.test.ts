import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { healthPath } from '#model/http/http-route.js'
import type { LabHost } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { joinSwarm, printLogs, running, spread } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { askProxy } from '../../support/http/http-lab.js'
import { startWithPublicImages } from '../../support/images/public-images.js'
import { readBlocks } from '../../support/manual/console-page.js'
import { PageLab } from '../../support/manual/page-lab.js'
import { withPrograms } from '../../support/skip.js'

const guide = 'docs/guides/one-address.md'
const floatingAddress = '10.77.0.100'
const slowly = { timeoutMs: 60_000, everyMs: 500 }

withPrograms(describe, 'keepalived')('the guide to one address, on two nodes with keepalived', function () {
  this.timeout(900_000)
  const text = readFileSync(join(repositoryRoot, guide), 'utf8')
  const stops = new Map<LabHost, () => Promise<unknown>>()
  let pages: PageLab
  let manager: LabHost
  let worker: LabHost

  function startKeepalived(host: LabHost): void {
    const { text: settings } = must(
      readBlocks(text).find(({ title }) => title === 'keepalived.conf'),
      'the guide has the file',
    )
    const inFolder = (name: string): string => join(host.folder, `keepalived.${name}`)
    writeFileSync(inFolder('conf'), settings, { mode: 0o644 })
    const files = ['-f', inFolder('conf'), '-p', inFolder('pid'), '-r', inFolder('vrrp.pid')]
    const child = host.spawn('/usr/sbin/keepalived', ['--dont-fork', '--vrrp', '--no-syslog', ...files], {
      stdio: 'ignore',
    })
    const ended = once(child, 'exit')
    stops.set(host, () => {
      child.kill('SIGTERM')
      return ended
    })
  }

  async function expectOwner(owner: LabHost): Promise<void> {
    const holds = async (host: LabHost): Promise<boolean> =>
      (await host.runOk('ip', ['-4', 'address', 'show', 'eth0'])).includes(`${floatingAddress}/`)
    const other = owner === manager ? worker : manager
    await eventually(
      `only ${owner.name} holds the address`,
      async () => (await holds(owner)) && !(await holds(other)),
      slowly,
    )
    const curl = ['-fs', '-m', '3', '-H', 'Host: shop.internal', `http://${floatingAddress}`]
    await eventually('a visitor gets the site', () => pages.lab.outside.runOk('curl', curl), slowly)
  }

  const healthOf = async (host: LabHost): Promise<string> =>
    (await askProxy(pages.lab, host, `http://any${healthPath}`)).body.trim()
  const expectHealth = (host: LabHost, wanted: string): Promise<unknown> =>
    eventually(`${host.name} says ${wanted}`, async () => (await healthOf(host)) === wanted, slowly)

  async function giveAddressToWorker(): Promise<void> {
    await expectHealth(worker, 'ok')
    await stops.get(manager)?.()
    await expectOwner(worker)
    startKeepalived(manager)
  }

  before(async () => {
    pages = await PageLab.create({ hosts: 2 })
    manager = pages.lab.host(1)
    worker = pages.lab.host(2)
    await startWithPublicImages(pages.lab, text)
    await manager.skep('swarm', 'init')
    await joinSwarm(worker, manager)
    for (const host of [manager, worker]) startKeepalived(host)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(pages.lab, 10)
  })
  after(async () => {
    for (const stop of stops.values()) await stop()
    await pages?.lab.close()
  })

  it(`prints what ${guide} shows`, () => pages.follow(guide))

  it('moves the address away from a node that is drained', async () => {
    await giveAddressToWorker()
    await manager.skep('node', 'update', '--availability', 'drain', 'host2')
    await expectOwner(manager)
    await eventually('the task runs on the manager', async () => {
      return (await spread(manager, await running(manager, 'shop_web')))['host1'] === 1
    })
    await manager.skep('node', 'update', '--availability', 'active', 'host2')
  })

  it('moves the address away from a node that is cut off, even while its skepd is stopped', async () => {
    await giveAddressToWorker()
    await worker.stop()
    assert.equal(await healthOf(worker), 'ok')
    // As when a VPN fails: VRRP and the visitors still arrive.
    const rule = `ip saddr ${manager.ipv4} meta l4proto { tcp, udp } drop`
    await worker.runOk('nft', [`table ip cut { chain in { type filter hook prerouting priority -400; ${rule}; }; }`])
    await expectOwner(manager)
    assert.deepEqual([await healthOf(manager), await healthOf(worker)], ['ok', 'cut off'])
    await worker.runOk('nft', ['delete table ip cut'])
    await expectHealth(worker, 'ok')
  })

  it('passes the health path on both nodes without any manager or daemon', async () => {
    await manager.stop()
    assert.deepEqual([await healthOf(manager), await healthOf(worker)], ['ok', 'ok'])
  })
})

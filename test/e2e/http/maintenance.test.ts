import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { healthPath } from '#model/http/http-route.js'
import { allWell, powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { nodes, printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { askProxy, waitForRoute } from '../../support/http/http-lab.js'

describe('the maintenance page on two managers', function () {
  this.timeout(600_000)
  const url = 'http://shop.internal'
  const page = '<h1>Zurück um 9 – 100% "sicher" ${HOME} %[src]</h1>\r\n'
  let lab: Lab
  let leader: LabHost
  let follower: LabHost

  function write(name: string, content: string): string {
    writeFileSync(join(lab.folder, name), content)
    return join(lab.folder, name)
  }
  function deploy(...names: string[]): Promise<string> {
    const web = { image: 'web:1', 'x-http': names.map((name) => `${name}=80 https=off`), stop_grace_period: '1s' }
    const file = write('compose.yml', JSON.stringify({ services: { web } }))
    return leader.skep('stack', 'deploy', '--resolve-image', 'never', '-c', file, 'shop')
  }
  const statuses = (address = url): Promise<number[]> =>
    Promise.all(lab.hosts.map(async (host) => (await askProxy(lab, host, address)).status))
  const expectPage = (host: LabHost, address = url): Promise<unknown> =>
    eventually(
      `${host.name} shows the page`,
      async () => {
        const { status, body } = await askProxy(lab, host, address)
        assert.ok(status !== 200, 'no visitor passes')
        return status === 503 && body.trim() === page.trim()
      },
      { timeoutMs: 90_000, everyMs: 300 },
    )

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 2, heartbeat: '5s' })
    leader = lab.host(1)
    follower = lab.host(2)
    await deploy('shop.internal')
    for (const host of lab.hosts) await waitForRoute(lab, host, url)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 20)
  })
  after(() => lab?.close())

  it('refuses bad input, and changes nothing', async () => {
    for (const [args, error] of [
      [['on', 'shpo'], /stack shpo not found/],
      [['shop', 'on'], /"shop" is neither on nor off/],
      [['on', 'shop', '--allow', '10.0.0.0/33'], /is not an IP address/],
      [['off', 'shop', '--allow', '10.0.0.1'], /only for "skep stack maintenance on STACK"/],
      [['on', 'shop', '--page', '/dev/zero'], /at most 32768 bytes/],
      [['on', 'shop', '--page', join(lab.folder, 'none.html')], /cannot read the page .*no such file/],
      [['on', 'shop', '--page', write('empty.html', '')], /is empty/],
    ] as const) {
      const { code, stderr } = await follower.trySkep('stack', 'maintenance', ...args)
      assert.equal(code, 1)
      assert.match(stderr, error)
    }
    assert.deepEqual(await statuses(), [200, 200])
  })

  it('is served by all nodes when the command returns, and is shown as no problem', async () => {
    await follower.skep('stack', 'maintenance', 'on', 'shop', '--allow', lab.outside.ipv4)
    assert.deepEqual(await statuses(), [200, 200])
    await follower.skep('stack', 'maintenance', 'on', 'shop', '--page', write('page.html', page), '--retry-after', '1h')
    for (const host of lab.hosts) {
      const { status, headers, body } = await askProxy(lab, host, url)
      assert.deepEqual([status, headers['retry-after'], body.trim()], [503, '3600', page.trim()])
    }
    assert.deepEqual(await statuses(url + healthPath), [200, 200])
    assert.match(await leader.skep('http', 'ls'), /1\/1 \(maintenance\)/)
    assert.match(
      (await leader.trySkep('doctor')).stdout,
      /ok +maintenance +stack shop shows its maintenance page to all visitors /,
    )
    assert.match(
      await leader.skep('events', '--since', '1h', '--until', '0s', '--filter', 'event=maintenance'),
      /maintenance shop .*state=on/,
    )
    assert.match((await leader.trySkep('network', 'trace', url)).stdout, /ok +maintenance .*ok +answer +.*503/s)
    assert.match(await follower.skep('audit'), /stack maintenance on +shop/)
  })

  it('covers a new route, and outlasts a power cut of the leader', async () => {
    await deploy('shop.internal', 'new.internal')
    await expectPage(follower, 'http://new.internal')
    await powerCut(lab, leader)
    await expectPage(follower)
    await leader.startDaemon()
    await expectPage(leader)
    // Right after the election, the nodes still have the states from before the power cut.
    await allWell(follower, 90_000)
  })

  it('ends, and then answers only while no task is ready', async () => {
    await leader.skep('stack', 'maintenance', 'off', 'shop')
    for (const host of lab.hosts) await waitForRoute(lab, host, url)
    await leader.skep('service', 'scale', 'shop_web=0')
    for (const host of lab.hosts) await expectPage(host)
    assert.deepEqual(await statuses(url + healthPath), [200, 200])
  })

  it('names a node that is down', async () => {
    await leader.skep('node', 'demote', follower.name)
    await eventually('it is a worker', async () => (await nodes(leader)).some(({ manager }) => manager === ''))
    await follower.kill9()
    await eventually('it is down', async () => (await nodes(leader)).some(({ status }) => status === 'Down'), {
      timeoutMs: 90_000,
    })
    const { code, stderr } = await leader.trySkep('stack', 'maintenance', 'on', 'shop', '--page', '')
    assert.equal(code, 0)
    assert.match(stderr, /^WARNING: the change is not in effect on h2\. A node that is down/)
    assert.match((await askProxy(lab, leader, url)).body, /Down for maintenance/)
  })
})

import { strict as assert } from 'node:assert'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { initSwarm, joinSwarm, nodes, printLogs, startLab } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { createRoutedService, readSerial, waitForRoute } from '../../support/http/http-lab.js'
import { NameServer } from '../../support/networks/name-server.js'
import { isCurrentPebble, Pebble } from '../../support/http/pebble.js'
import { skipWithout } from '../../support/skip.js'
import { Unbound } from '../../support/networks/unbound.js'

const slowly = { timeoutMs: 120_000, everyMs: 500 }
const record = '_acme-challenge.shop.test. NS skep-ns.shop.test.'
const nameServer = '127.0.0.1:53'

describe('a wildcard from pebble, which resolves with unbound', function () {
  this.timeout(300_000)
  /** The daemons' resolver. They ask the zone's real server for the delegation. */
  const names = new NameServer((name) => (name === 'ns.test' ? [lab.outside] : delegated).map(({ ipv4 }) => ipv4))
  let delegated: LabHost[] = []
  let lab: Lab
  let h1: LabHost
  let root: Unbound
  let resolver: Unbound
  let pebble: Pebble

  const waitForHttps = (name: string, caFile: string, hosts = lab.hosts): Promise<unknown> =>
    Promise.all(hosts.map((host) => waitForRoute(lab, host, `https://${name}/`, { caFile })))
  const isListening = async (host: LabHost): Promise<boolean> =>
    (await host.runOk('ss', ['-Hlntu', 'src', `${host.ipv4}:53`])).trim() !== ''

  before(async function () {
    if (!existsSync('/usr/sbin/unbound')) skipWithout(this, 'unbound', 'run scripts/setup.sh --long')
    lab = await startLab(3)
    h1 = lab.host(1)
    names.records = [{ type: 'NS', name: 'test', data: 'ns.test' }]
    await names.serveDaemons(lab.hosts)
    root = await Unbound.serveRoot(lab.outside, lab.folder, [])
    resolver = await Unbound.resolve(lab.outside, lab.folder)
    pebble = await Pebble.start({ host: lab.outside, nameServer })
    await initSwarm(h1, ...pebble.swarmFlags)
    for (const host of lab.hosts.slice(1)) await joinSwarm(host, h1, 'manager')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(async () => {
    for (const part of [pebble, resolver, root]) await part?.[Symbol.asyncDispose]()
    names[Symbol.dispose]()
    await lab?.close()
  })

  it("serves the swarm's certificate, opens no port and prints the record until it is delegated", async () => {
    await createRoutedService(h1, 'web', '*.shop.test=80', 'web:1')
    const caFile = join(lab.folder, 'swarm-root.pem')
    writeFileSync(caFile, await h1.skep('http', 'ca'))
    await waitForHttps('a.shop.test', caFile)
    for (const command of [['http', 'ls'], ['doctor']]) {
      const { stdout } = await h1.trySkep(...command)
      assert.ok(stdout.includes(record), stdout)
    }
    for (const host of lab.hosts) assert.equal(await isListening(host), false)
    assert.equal(pebble.orderCount, 0)
  })

  it('finishes the order of a leader that is killed when the challenge starts', async () => {
    const leaderName = await eventually(
      'a leader',
      async () => (await nodes(h1)).find(({ manager }) => manager === 'Leader')?.hostname,
    )
    const leader = lab.hosts.find(({ name }) => name === leaderName) ?? assert.fail('no leader')
    // pebble gives a lookup 2 s, in which unbound may not get past a dead server.
    delegated = lab.hosts.filter((host) => host !== leader)
    pebble.onLog = () => {
      if (pebble.log.includes('POST /chalZ/')) leader.daemon?.signal('SIGKILL')
    }
    await root[Symbol.asyncDispose]()
    root = await Unbound.serveRoot(lab.outside, lab.folder, [
      record,
      ...delegated.map(({ ipv4 }) => `*.shop.test. A ${ipv4}`),
      '_acme-challenge.blog.test. CNAME _acme-challenge.shop.test.',
    ])
    await eventually('the leader is killed', () => !leader.running, slowly)
    pebble.onLog = undefined
    const caFile = await pebble.saveIssuingRoot()
    await waitForHttps('a.shop.test', caFile, delegated)
    await leader.restart()
    await waitForHttps('b.shop.test', caFile)
    assert.equal(pebble.orderCount, 1)
    assert.equal(await isListening(leader), false)
  })

  it('follows a CNAME record to the delegation of another domain', async () => {
    await h1.skep('service', 'update', '-d', '--http-add', '*.blog.test=80', 'web')
    await waitForHttps('a.blog.test', await pebble.saveIssuingRoot())
    await h1.skep('service', 'update', '-d', '--http-rm', '*.blog.test', 'web')
  })

  it('renews it with a new challenge', async function () {
    if (!isCurrentPebble) skipWithout(this, 'a current pebble', 'install Go and run scripts/setup.sh --long')
    await pebble[Symbol.asyncDispose]()
    pebble = await Pebble.start({ host: lab.outside, nameServer, lifetimeSeconds: 30 })
    const caFile = await pebble.saveIssuingRoot()
    await h1.skep('swarm', 'update', ...pebble.swarmFlags)
    await waitForHttps('a.shop.test', caFile, [h1])
    const first = await readSerial(lab, h1, 'a.shop.test')
    await eventually(
      'h1 serves a renewed certificate',
      async () => (await readSerial(lab, h1, 'a.shop.test')) !== first,
      slowly,
    )
    await waitForHttps('a.shop.test', caFile)
    assert.match(pebble.log, /is a replacement of/)
  })

  it('closes port 53 with the last wildcard', async () => {
    for (const host of delegated) assert.ok(await isListening(host))
    await h1.skep('service', 'update', '-d', '--http', 'app.internal=80', 'web')
    for (const host of delegated) await eventually('the port is closed', async () => !(await isListening(host)), slowly)
  })
})

import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { must } from '#base/assert.js'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { askProxy, createRoutedService, proxyPids, waitForRoute } from '../../support/http/http-lab.js'
import { NameServer } from '../../support/networks/name-server.js'
import { Pebble } from '../../support/http/pebble.js'
import { decisionsOf, sendRequest, waitUntilAsleep } from '../../support/http/sleep-lab.js'
import { converged, joinSwarm, printLogs, startLab } from '../../lab/swarm.js'

const url = 'http://web.internal/'

describe('HTTP routes on three hosts', function () {
  this.timeout(120_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost
  let latecomer: LabHost

  const hasNoProxy = (host: LabHost): boolean =>
    proxyPids(host).length === 0 && !existsSync(join(host.execRoot, 'http'))

  before(async () => {
    lab = await startLab(3)
    ;[manager, worker, latecomer] = [lab.host(1), lab.host(2), lab.host(3)]
    await manager.skep('swarm', 'init')
    await joinSwarm(worker, manager)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('starts the proxies with the first route, and every node reaches every task', async () => {
    assert.ok(lab.hosts.every(hasNoProxy))
    await createRoutedService(manager, 'web', 'web.internal=80 https=optional', '--replicas', '2', 'web:1')
    assert.equal(new Set((await converged(manager, 'web', 2)).map(({ NodeID }) => NodeID)).size, 2)
    for (const host of [manager, worker]) {
      const answers = new Set<string>()
      await eventually(
        'both tasks answer',
        async () => answers.add((await waitForRoute(lab, host, url)).body).size === 2,
      )
    }
    assert.equal((await askProxy(lab, worker, 'http://other.internal/')).status, 404)
  })

  it('serves on a node that joins later, once a container has given up its port', async () => {
    await latecomer.skep('run', '-d', '--name', 'squatter', '-p', '80:80', 'web:2')
    await joinSwarm(latecomer, manager)
    await eventually('the doctor names the port', async () =>
      /h3.*Port 80 is in use/.test((await manager.trySkep('doctor')).stdout),
    )
    await latecomer.skep('rm', '-f', 'squatter')
    assert.match((await waitForRoute(lab, latecomer, url)).body, /^version 1 /)
  })

  it('merges the access logs of all nodes, and adds up their requests', async () => {
    const readStats = async (): Promise<string> => manager.skep('service', 'stats', '--no-stream', 'web')
    for (const host of [worker, latecomer, manager, worker]) await askProxy(lab, host, `${url}marked`)
    await eventually('the log has the requests in their order', async () => {
      const nodes = await manager.skep('http', 'logs', '--tail', '4', '--format', '{{.Node}}{{.Path}}', 'web')
      return nodes.split('\n').join() === 'h2/marked,h3/marked,h1/marked,h2/marked'
    })
    assert.match(await manager.skep('http', 'logs', 'other.internal'), / h2 \S+ GET other\.internal\/ 404 /)
    await eventually('the figures have requests', async () => {
      await askProxy(lab, latecomer, url)
      return /REQ\/S +ERR\/S +LATENCY +OPEN\n.* \d+ms +\d+$/.test(await readStats())
    })
  })

  it('serves while skepd is away, and the next skepd cuts no connection', async () => {
    const before = proxyPids(worker)
    const fd = inNetns(lab.outside.netns, () => openSocket({ protocol: 'tcp', family: 4 }))
    const connection = new Socket({ fd }).connect(80, worker.ipv4)
    await once(connection, 'connect')
    connection.write('GET / HTTP/1.1\r\nHost: web.internal\r\n\r\n')
    await once(connection, 'readable')
    await worker.kill9()
    assert.equal((await askProxy(lab, worker, url)).status, 200)
    await worker.restart()
    await manager.skep(
      'service',
      'update',
      '-d',
      '--label-add',
      'skep.http=web.internal=80 https=optional, new.internal=80 https=optional',
      'web',
    )
    await waitForRoute(lab, worker, 'http://new.internal/')
    connection.write('GET / HTTP/1.1\r\nHost: new.internal\r\nConnection: close\r\n\r\n')
    assert.equal((await text(connection)).match(/HTTP\/1\.1 200 /g)?.length, 2)
    assert.equal(proxyPids(worker)[0], before[0])
  })

  it('orders a certificate whose challenge a worker answers, and every node serves it', async () => {
    using names = new NameServer((name) => (name === 'app.test' ? [worker.ipv4] : []))
    await names.serveDaemons([manager])
    await using pebble = await Pebble.start({ host: lab.outside, nameServer: await names.serveHost(lab.outside) })
    await manager.skep('swarm', 'update', ...pebble.swarmFlags)
    await manager.skep('service', 'update', '-d', '--http-add', 'app.test=80', 'web')
    const caFile = await pebble.saveIssuingRoot()
    for (const host of lab.hosts) await waitForRoute(lab, host, 'https://app.test/', { caFile })
    assert.equal(pebble.orderCount, 1)
  })

  it('puts an idle service to sleep, and answers 100 requests at once with one new task', async () => {
    const flags = ['--label', 'skep.autoscale=min=0,idle=1s', '--replicas', '1', '--publish', '8080:80']
    await createRoutedService(manager, 'nap', 'nap.internal=80 https=off', ...flags, 'web:2')
    await waitUntilAsleep(manager, 'nap')
    const answers = await Promise.all(
      Array.from({ length: 100 }, (_, n) => sendRequest(lab, lab.host(1 + (n % 3)), n % 4 ? 80 : 8080, 'nap.internal')),
    )
    // Each task has a host name of its own.
    const bodies = new Set(answers.map((answer) => /^HTTP\/1\.. 200 .*\r\n\r\n(.*)$/s.exec(answer)?.[1] ?? answer))
    assert.equal(bodies.size, 1, [...bodies].join())
    assert.match([...bodies].join(), /^version 2 on /)
    assert.deepEqual((await decisionsOf(manager, 'nap')).slice(0, 2), ['sleep', 'wake'])
    await manager.skep('service', 'rm', 'nap')
  })

  it('starts a killed proxy again, also while no manager answers', async () => {
    const master = must(proxyPids(worker)[0], 'the proxy runs')
    manager.freeze()
    await worker.restart()
    process.kill(master, 'SIGKILL')
    await eventually('another proxy runs', () => ![master, undefined].includes(proxyPids(worker)[0]))
    await waitForRoute(lab, worker, url)
    manager.thaw()
    const [first, child] = proxyPids(manager)
    process.kill(must(child, 'the proxy has a worker'), 'SIGKILL')
    await eventually('another proxy runs', () => ![first, undefined].includes(proxyPids(manager)[0]))
    await waitForRoute(lab, manager, url)
  })

  it('redirects from port 80 to a changed HTTPS port, except behind a balancer', async () => {
    const waitForRedirect = (location: string, ...curlArgs: string[]): Promise<unknown> =>
      eventually(`the redirect leads to ${location}`, async () => {
        const { headers } = await askProxy(lab, manager, 'http://tls.internal/', { curlArgs })
        return headers['location'] === location
      })
    await manager.skep('service', 'update', '-d', '--http-add', 'tls.internal=80', 'web')
    await manager.skep('swarm', 'update', '--https-port', '8443')
    await waitForRedirect('https://tls.internal:8443/')
    await manager.skep('swarm', 'update', '--http-trusted-proxy', lab.outside.ipv4)
    await waitForRedirect('https://tls.internal/')
    await manager.skep('swarm', 'update', '--http-trusted-proxy', '', '--http-proxy-protocol-from', lab.outside.ipv4)
    await waitForRedirect('https://tls.internal/', '--haproxy-protocol')
  })

  it('ends the proxy of a node that leaves, and all others with the last route', async () => {
    await latecomer.skep('swarm', 'leave')
    assert.ok(hasNoProxy(latecomer))
    await manager.skep('service', 'rm', 'web')
    await eventually('no proxy is left', () => lab.hosts.every(hasNoProxy), { timeoutMs: 45_000 })
  })
})

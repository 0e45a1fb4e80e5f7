import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { inNetns } from '#engine/kernel/netns.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { converged, printLogs, startLab } from '../../lab/swarm.js'
import { ReceiverServers, type AlertReceivers } from '../../support/alerts/alert-receivers.js'
import { eventually } from '../../support/eventually.js'
import { NameServer } from '../../support/networks/name-server.js'

describe('the main path of monitoring', function () {
  this.timeout(180_000)
  this.bail(true)
  let lab: Lab
  let manager: LabHost
  let receivers: ReceiverServers
  let mail: AlertReceivers['mail']

  before(async () => {
    lab = await startLab(1, ['--alert-delay=1s'])
    manager = lab.host(1)
    await manager.skep('swarm', 'init')
    receivers = new ReceiverServers(lab.outside)
    mail = await receivers.startMail()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    await receivers?.[Symbol.asyncDispose]()
    await lab?.close()
  })

  /** Other alerts may come from the machine, such as one for a full disk. */
  const waitForMail = (pattern: RegExp): Promise<boolean> =>
    eventually(`a mail matches ${pattern}`, async () => (await mail.messages()).some((text) => pattern.test(text)), {
      timeoutMs: 60_000,
      everyMs: 250,
    })

  it('delivers a test alert to a new channel', async () => {
    await manager.skep('alert', 'add', 'ops', mail.url)
    assert.equal(await manager.skep('alert', 'test'), 'ops: delivered')
    await waitForMail(/test/)
    assert.equal(mail.mails()[0]?.greeting, 'example.test')
  })

  it('reaches a distant server that also has an IPv6 address, from skepd and from the client library', async () => {
    using names = new NameServer((name) => (name === 'far.test' ? [lab.outside.ipv4, '2001:db8::1'] : []))
    await names.serveDaemons([manager])
    await manager.runOk('ip', ['-6', 'route', 'add', 'unreachable', '2001:db8::/32'])
    const server = createServer((_request, response) => response.end('{"Version":"far"}'))
    receivers.defer(() => server.close())
    await once(
      inNetns(lab.outside.netns, () => server.listen(8080)),
      'listening',
    )
    // The first packet of each connection is lost, so connecting takes a second.
    const rule = 'tcp dport 8080 tcp flags syn numgen inc mod 2 == 0 drop'
    await lab.outside.runOk('nft', [`table ip far { chain input { type filter hook input priority 0; ${rule}; }; }`])
    const script = `const { connect } = await import(process.argv[1])
      console.log((await connect({ host: 'tcp://far.test:8080' }).version()).Version)`
    const library = join(programsFolder, 'client.mjs')
    assert.equal(await manager.runOk(process.execPath, ['--input-type=module', '-e', script, library]), 'far')
    await manager.skep('alert', 'add', 'far', 'http://far.test:8080')
    assert.equal(await manager.skep('alert', 'test', 'far'), 'far: delivered')
    await manager.skep('alert', 'rm', 'far')
  })

  it('alerts of a failed service, which doctor reports and whose logs say why', async () => {
    const create = ['service', 'create', '-d', '--no-resolve-image', '--name', 'shop']
    await manager.skep(...create, '--restart-condition', 'none', 'web:broken')
    await waitForMail(/^PROBLEM \[service-down\] service shop/m)
    const { code, stdout } = await manager.trySkep('doctor')
    assert.match(stdout, /PROBLEM .*\bshop\b/)
    assert.equal(code, 1)
    assert.match((await manager.trySkep('service', 'logs', 'shop')).stderr, /cannot start/)
  })

  it('lists a stack by its problems, and reads the logs of the service that a rollback has removed', async () => {
    const file = join(lab.folder, 'blog.json')
    const deploy = (more: object, ...flags: string[]): Promise<string> => {
      writeFileSync(file, JSON.stringify({ services: { web: { image: 'web:1' }, ...more } }))
      return manager.skep('stack', 'deploy', ...flags, '--resolve-image', 'never', '-c', file, 'blog')
    }
    const waitForStatus = (status: string): Promise<boolean> =>
      eventually(
        `the stack is "${status}"`,
        async () => (await manager.skep('stack', 'ls', '--format', '{{.Status}}')) === status,
        { timeoutMs: 60_000, everyMs: 500 },
      )
    await deploy({}, '--detach=false')
    await deploy({ worker: { image: 'web:broken', deploy: { restart_policy: { condition: 'none' } } } }, '--detach')
    await waitForStatus('1 of 2 with problems')
    await manager.skep('stack', 'rollback', '--to', '1', 'blog')
    await eventually(
      'the worker is gone',
      async () => (await manager.skep('ps', '-aq', '-f', 'name=blog_worker')) === '',
    )
    for (const command of [
      'service logs blog_worker',
      'service logs -f --since 1h blog_worker',
      'stack logs --since 1h blog',
    ]) {
      const { code, stderr } = await manager.trySkep(...command.split(' '))
      assert.match(stderr, /^blog_worker\.1\.\w+@h1 +\| cannot start$/m, command)
      assert.equal(code, 0)
    }
    await manager.skep('stack', 'rm', 'blog')
  })

  it('resolves the alert once the service is repaired, and shows that in the metrics', async () => {
    await manager.skep('service', 'update', '-d', '--no-resolve-image', '--image', 'web:1', 'shop')
    await converged(manager, 'shop', 1)
    await waitForMail(/^RESOLVED \[service-down\] service shop/m)
    assert.doesNotMatch((await manager.trySkep('doctor')).stdout, /PROBLEM .*\bshop\b/)
    await eventually('the metrics have the replica', async () =>
      /^swarm_service_healthy_replicas\{.*service_name="shop"\} 1$/m.test((await manager.api('GET', '/metrics')).body),
    )
  })
})

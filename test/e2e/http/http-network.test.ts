import { strict as assert } from 'node:assert'
import { join } from 'node:path'
import type { ServiceTrace } from '#model/networks/service-trace.js'
import { converged, initSwarm, joinSwarm, printLogs, startLab } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { askProxy, createRoutedService, waitForRoute } from '../../support/http/http-lab.js'
import { PacketCapture } from '../../support/networks/packet-capture.js'
import { skipBecause } from '../../support/skip.js'

const routeOf = (name: string): string => `${name}.internal=80 https=optional`

describe('the network between the HTTP proxies and tasks', function () {
  this.timeout(180_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost
  let latecomer: LabHost

  const onWorker = ['--constraint', 'node.hostname==h2', '--stop-grace-period', '1s']
  const containerOf = async (service: string): Promise<string> =>
    (await converged(manager, service, 1))[0]?.Status.ContainerStatus?.ContainerID ?? ''
  const runIn = async (service: string, script: string): Promise<string> =>
    worker.skep('exec', await containerOf(service), 'sh', '-c', script)
  const addressOf = async (service: string): Promise<string> =>
    worker.skep(
      'inspect',
      '-f',
      '{{(index .NetworkSettings.Networks "skep-http").IPAddress}}',
      await containerOf(service),
    )
  const doctorSays = (pattern: RegExp): Promise<unknown> =>
    eventually(
      `the doctor says ${pattern.source}`,
      async () => assert.match((await manager.trySkep('doctor')).stdout, pattern) ?? true,
      { timeoutMs: 60_000 },
    )

  before(async () => {
    lab = await startLab(3)
    ;[manager, worker, latecomer] = [lab.host(1), lab.host(2), lab.host(3)]
    await initSwarm(manager)
    await joinSwarm(worker, manager)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('leaves the default route, the name server and the host name of a task as they were', async () => {
    await manager.skep('network', 'create', '-d', 'overlay', '--internal', 'closed')
    const kinds = { plain: [], closed: ['--network', 'closed'], published: ['-p', '8080:80'] }
    const facts = 'ip route | grep default; grep nameserver /etc/resolv.conf; grep -c $(hostname) /etc/hosts'
    for (const [name, flags] of Object.entries(kinds)) {
      await manager.skep(
        'service',
        'create',
        '-d',
        '--no-resolve-image',
        '--name',
        name,
        ...onWorker,
        ...flags,
        'web:1',
      )
      const before = await runIn(name, facts)
      await manager.skep('service', 'update', '-d', '--label-add', `skep.http=${routeOf(name)}`, name)
      await waitForRoute(lab, manager, `http://${name}.internal/`)
      assert.equal(await runIn(name, facts), before)
    }
    assert.doesNotMatch(
      await runIn('closed', 'nslookup closed; nslookup plain; nslookup tasks.plain; true'),
      /10\.254\./,
    )
    const trace = JSON.parse((await manager.api('GET', '/skep/v1/trace?service=published')).body) as ServiceTrace
    assert.deepEqual([trace.Networks, trace.Ports.length], [[], 1])
  })

  it('lets neither another task nor root of a host reach a task', async () => {
    const url = `http://${await addressOf('closed')}/`
    assert.match(url, /^http:\/\/10\.254\./)
    assert.equal(await runIn('plain', `timeout 1 wget -qO- ${url} 2>/dev/null || echo silent`), 'silent')
    await assert.rejects(worker.runOk('curl', ['--silent', '--max-time', '1', url]))
  })

  it('encrypts requests between hosts', async () => {
    using wire = new PacketCapture(join(lab.folder, 'underlay'))
    assert.match((await waitForRoute(lab, manager, 'https://plain.internal/')).body, /^version 1 on/)
    assert.equal(wire.holds('version 1 on'), false)
    await doctorSays(/requests travel to tasks on other hosts encrypted/)
  })

  it('is not for users to create, join or remove', async () => {
    const refusals: [LabHost, string[], RegExp][] = [
      [manager, ['network', 'create', '-d', 'overlay', 'skep-http'], /predefined|already exists/],
      [latecomer, ['network', 'create', 'skep-http'], /predefined/],
      [manager, ['network', 'rm', 'skep-http'], /pre-defined network/],
      [worker, ['network', 'rm', 'skep-http'], /pre-defined network|not a swarm manager/],
      [
        manager,
        ['service', 'create', '-d', '--no-resolve-image', '--network', 'skep-http', 'web:1'],
        /cannot be explicitly attached/,
      ],
      [worker, ['run', '--rm', '--network', 'skep-http', '--ip', '10.254.9.9', 'busybox', 'true'], /attachable/],
    ]
    for (const [host, args, text] of refusals) assert.match((await host.trySkep(...args)).stderr, text)
    assert.doesNotMatch(await manager.skep('network', 'prune', '-f'), /skep-http/)
  })

  it('names a node whose firewall drops the tunnel', async () => {
    const rules =
      'add table inet strict; add chain inet strict in { type filter hook input priority 0; }; add rule inet strict in udp dport 51820 drop'
    await latecomer.runOk('nft', [rules])
    await joinSwarm(latecomer, manager)
    await doctorSays(/no WireGuard handshake with h3/)
    await latecomer.runOk('nft', ['delete table inet strict'])
    await waitForRoute(lab, latecomer, 'http://plain.internal/')
    await latecomer.skep('swarm', 'leave')
    assert.doesNotMatch(await latecomer.runOk('sh', ['-c', 'ip link; ip rule; nft list tables']), /-http|uidrange/)
  })

  it('stays encrypted when a node joins that cannot encrypt, and is plain only if ingress opts out', async function () {
    // With WireGuard in the kernel, every host can encrypt.
    if (
      await latecomer.runOk('ip', ['link', 'add', 'probe', 'type', 'wireguard']).then(
        () => true,
        () => false,
      )
    ) {
      await latecomer.runOk('ip', ['link', 'delete', 'probe'])
      skipBecause(this, 'this kernel has WireGuard, so no host can lack it')
    }
    await latecomer.stop()
    await latecomer.startDaemon(['--wireguard-path', '/nowhere'])
    await joinSwarm(latecomer, manager)
    await doctorSays(/skep-http is encrypted, which this node cannot do/)
    await eventually(
      'its proxy gives up',
      async () =>
        (await askProxy(lab, latecomer, 'http://plain.internal/', { curlArgs: ['--max-time', '30'] })).status === 503,
      { timeoutMs: 60_000 },
    )

    await manager.skep('service', 'rm', 'plain', 'closed', 'published')
    for (const host of lab.hosts)
      await eventually(
        `${host.name} has forgotten the network`,
        async () => !(await host.skep('network', 'ls')).includes('skep-http'),
        { timeoutMs: 60_000 },
      )
    await eventually('ingress is gone', () =>
      manager
        .run('sh', ['-c', `echo y | docker -H unix://${manager.socketPath} network rm ingress`])
        .then(({ code }) => code === 0),
    )
    await manager.skep('network', 'create', '-d', 'overlay', '--ingress', '--opt', 'encrypted=false', 'ingress')
    await createRoutedService(manager, 'plain', routeOf('plain'), ...onWorker, 'web:1')
    using wire = new PacketCapture(join(lab.folder, 'underlay'))
    await waitForRoute(lab, latecomer, 'https://plain.internal/')
    assert.equal(wire.holds('version 1 on'), true)
    await doctorSays(/requests travel to tasks on other hosts unencrypted/)
  })
})

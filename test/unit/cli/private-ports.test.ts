import { strict as assert } from 'node:assert'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import {
  formatPrivatePorts,
  parsePrivatePorts,
  pendingPortsLabel,
  privatePortsLabel,
} from '#model/networks/private-port-label.js'
import { deploymentAnswers, FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

const stored = {
  ID: 'id',
  Version: { Index: 1 },
  Spec: {
    Name: 'db',
    Labels: { [privatePortsLabel]: '10.1.1.1:5432:5432, 127.0.0.1:5432:5432' },
    TaskTemplate: { ContainerSpec: { Image: 'x:1' } },
    EndpointSpec: { Ports: [80, 5432, 5432].map((port) => ({ PublishedPort: port, TargetPort: port })) },
  },
  Endpoint: {
    Ports: [
      { PublishedPort: 80, TargetPort: 80 },
      { PublishedPort: 81, TargetPort: 81, Skep: { Allow: ['10.0.0.0/8'] } },
      ...[5432, 5433].map((port) => ({ PublishedPort: port, TargetPort: port, Skep: { Address: '::1' } })),
    ],
  },
}

/** What a command sends: the numbers of the spec's ports, and the label of the private ones. */
async function send(line: string, { stdin = '', leader = '0.5.0' } = {}) {
  await using daemon = await FakeDaemon.start({
    ...deploymentAnswers,
    'GET /version': { Version: '0.5.0', Platform: { Name: 'skep' } },
    'GET /nodes': [{ ManagerStatus: { Leader: true }, Description: { Engine: { EngineVersion: leader } } }],
    'GET /services': line.startsWith('stack') ? [] : [stored],
    'GET /services/db': stored,
    'GET /tasks': [],
    'POST /services/create': { ID: 's' },
    'POST /services/id/update': {},
  })
  const result = await runLine(line, { host: daemon.host, stdin })
  const spec = (daemon.changes?.Services?.[0] ??
    daemon.calls.find(({ path }) => /\/services\/.*(create|update)/.test(path))?.body) as ServiceSpec | undefined
  const open = spec?.EndpointSpec?.Ports?.map(({ PublishedPort }) => PublishedPort) ?? []
  assert.equal(spec?.Labels?.[privatePortsLabel], undefined)
  return { ...result, labels: Object.keys(spec?.Labels ?? {}), sent: spec && [open, spec.Labels?.[pendingPortsLabel]] }
}

const create = (flags: string) => send(`service create -d --no-resolve-image --name db ${flags} x:1`)
const deploy = (ports: string, leader?: string) =>
  send('stack deploy --resolve-image never -c - st', {
    stdin: `services: {a: {image: "x:1", ports: [${ports}]}}`,
    ...(leader !== undefined && { leader }),
  })

describe('private ports on the command line', () => {
  it('are sent only in a label, so that an older daemon opens none', async () => {
    const created = await create(
      '-p 80:80 -p 127.0.0.1:8000-8002:80-82/udp -p [0::1]::53 -p published=9,target=9,mode=host,host-ip=10.1.1.1,allow=10.9.9.9/8,allow=10.2.0.0/16',
    )
    const label = '10.1.1.1:9:9 mode=host allow=10.0.0.0/8, 127.0.0.1:8000-8002:80-82/udp, [::1]:0:53'
    assert.deepEqual([created.stderr, created.sent], ['', [[80], label]])
    const deployed = await deploy(
      '"9000:90", "0.0.0.0:81:81", {name: "a b,c", target: 5, published: 5, allow: [100.64.0.0/10, "FD00::1"]}',
    )
    const ofFile = '0.0.0.0:81:81, 5:5 name=a%20b%2Cc allow=100.64.0.0/10 allow=fd00::1/128'
    assert.deepEqual([deployed.stderr, deployed.sent], ['', [[81, 9000], ofFile]])
    for (const text of [label, ofFile]) assert.equal(formatPrivatePorts(parsePrivatePorts(text, '').toReversed()), text)
    assert.deepEqual((await create(`-p 80:80 --label ${privatePortsLabel}=127.0.0.1:80:80`)).sent, [
      [],
      '127.0.0.1:80:80',
    ])
  })

  it('get a warning where the leader would store them in silence', async () => {
    const { code, stderr } = await deploy('"127.0.0.1:5432:5432"', '0.4.0')
    assert.equal(code, 0)
    assert.match(stderr, /^WARNING: The private port 127.0.0.1:5432:5432 of st_a is closed. .* skep 0.5.0\n$/)
  })

  it('stay open under an older leader if they admit everybody in an IP family', async () => {
    const { stderr, sent } = await deploy('"0.0.0.0:80:80", "[::]:80:80", "[::]:81:81", "127.0.0.1:81:81"', '0.4.0')
    assert.deepEqual(sent?.[0], [80])
    assert.match(stderr, /port 127.0.0.1:81:81, \[::\]:81:81 of st_a is closed/)
    assert.match(stderr, /Port 0.0.0.0:80:80, \[::\]:80:80 of st_a is open over IPv4 and IPv6/)
  })

  it('keep the PROXY protocol from an older leader, which would refuse it', async () => {
    for (const { labels } of [
      await deploy('{target: 80, published: 90, host_ip: 127.0.0.1, proxy_protocol: v2}'),
      await create('-p target=80,published=90,host-ip=127.0.0.1,proxy-protocol=v2'),
      await send('service update -d --publish-add target=80,published=90,host-ip=127.0.0.1,proxy-protocol=v2 db'),
    ])
      assert.deepEqual(
        labels.filter((label) => label.includes('proxy')),
        ['io.skep.pending-proxy-protocol.90'],
      )
  })

  it('get a warning if they only look private', async () => {
    assert.match((await deploy('":5432:5432"')).stderr, /^WARNING: services.a.ports: an address is empty/)
    assert.match((await deploy('{target: 80, x-allow: [10.0.0.0/8]}')).stderr, /x-allow has no effect/)
    assert.equal((await deploy('"::1:5432:5432"')).stderr, '')
  })

  it('are refused with a misspelt subnet or key, or a list that admits nobody', async () => {
    const results = [
      [await create('-p target=80,allow=10.0.0/8'), /"10.0.0\/8" is not an IP address or a subnet/],
      [await create('-p target=80,allow='), /"" is not an IP address/],
      [await create('-p target=80,allow=10.0.0.0/8,10.1.0.0/16'), /write allow= before each subnet/],
      [await create('-p target=80,alow=10.0.0.0/8'), /invalid field key alow/],
      [await create('-p target=80,host-ip=localhost'), /invalid IP address: localhost/],
      [await create('-p target=80,host-ip=::1,allow=10.0.0.0/8'), /no client of 10.0.0.0\/8 can reach ::1/],
      [await deploy('{target: 80, allow: [10.0.0.0/33]}'), /standard input:1.*allow.*"10.0.0.0\/33" is not/],
      [await create('-p target=80,host-ip=127.0.0.1,allow=10.0.0.0/8'), /can reach 127.0.0.1: leave out the address/],
      [await create('-p 81:80,allow=10.0.0.0/8'), /write published=PORT,target=PORT/],
      [await deploy('{target: 80, allow: []}'), /name a subnet/],
      [await deploy('{target: 80, allow: }'), /name a subnet/],
      [await deploy('{target: 80, alow: [10.0.0.0/8]}'), /did you mean allow/],
    ] as const
    for (const [{ code, stderr, sent }, reason] of results) {
      assert.match(stderr, reason)
      assert.deepEqual([code === 0, sent], [false, undefined])
    }
  })

  it('outlast changes of other ports, and open only when they are removed', async () => {
    const both = '10.1.1.1:5432:5432, 127.0.0.1:5432:5432'
    for (const [flags, sent] of [
      ['--publish-add 81:81', [[80, 81], both]],
      ['--publish-rm 80', [[], both]],
      ['--publish-add 127.0.0.1:80:80', [[], '10.1.1.1:5432:5432, 127.0.0.1:80:80, 127.0.0.1:5432:5432']],
      ['--publish-rm 10.1.1.1:5432:5432', [[80], '127.0.0.1:5432:5432']],
      ['--publish-add 5432:5432', [[80, 5432], both]],
      ['--publish-rm 5432 --publish-add 5432:5432', [[80, 5432], '']],
    ] as const)
      assert.deepEqual((await send(`service update -d ${flags} db`)).sent, sent, flags)
  })

  it('are shown with their addresses and subnets', async () => {
    const { stdout } = await send('service ls --format {{.Ports}}')
    assert.equal(stdout, '*:80->80/tcp, *:81->81/tcp allow=10.0.0.0/8, [::1]:5432-5433->5432-5433/tcp\n')
    assert.match((await send('service inspect --pretty db')).stdout, /Allow = 10.0.0.0\/8\n[^]*Address = ::1\n/)
  })
})

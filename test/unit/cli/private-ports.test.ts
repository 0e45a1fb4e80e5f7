import { strict as assert } from 'node:assert'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { formatPrivatePorts, parsePrivatePorts, privatePortsLabel } from '#model/networks/private-port-label.js'
import { currentRelease } from '#model/release.js'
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
async function send(line: string, { stdin = '', Name = 'skep' } = {}) {
  await using daemon = await FakeDaemon.start({
    ...deploymentAnswers,
    'GET /version': { Version: currentRelease, Platform: { Name } },
    'GET /services': line.startsWith('stack') ? [] : [stored],
    'GET /services/db': stored,
    'GET /tasks': [],
    'POST /services/create': { ID: 's' },
    'POST /services/id/update': {},
  })
  const result = await runLine(line, { host: daemon.host, stdin })
  const spec = (daemon.changes?.Services?.[0] ??
    daemon.calls.find(({ path }) => /\/services\/.*(create|update)/.test(path))?.body) as ServiceSpec | undefined
  const open = spec?.EndpointSpec?.Ports?.map(({ PublishedPort = 0 }) => PublishedPort) ?? []
  return { ...result, sent: spec && [open, spec.Labels?.[privatePortsLabel]] }
}

const create = (flags: string) => send(`service create -d --no-resolve-image --name db ${flags} x:1`)
const deploy = (ports: string) =>
  send('stack deploy --resolve-image never -c - st', { stdin: `services: {a: {image: "x:1", ports: [${ports}]}}` })

describe('private ports on the command line', () => {
  it('are sent with their addresses and subnets in a label', async () => {
    const created = await create(
      '-p 80:80 -p 127.0.0.1:8000-8002:80-82/udp -p [0::1]::53 -p published=9,target=9,mode=host,host-ip=10.1.1.1,allow=10.9.9.9/8,allow=10.2.0.0/16',
    )
    const label = '10.1.1.1:9:9 mode=host allow=10.0.0.0/8, 127.0.0.1:8000-8002:80-82/udp, [::1]:0:53'
    assert.deepEqual([created.stderr, created.sent], ['', [[80, 8000, 8001, 8002, 0, 9], label]])
    const deployed = await deploy(
      '"9000:90", "0.0.0.0:81:81", {name: "a b,c", target: 5, published: 5, allow: [100.64.0.0/10, "FD00::1"]}',
    )
    const ofFile = '0.0.0.0:81:81, 5:5 name=a%20b%2Cc allow=100.64.0.0/10 allow=fd00::1/128'
    assert.deepEqual([deployed.stderr, deployed.sent], ['', [[5, 81, 9000], ofFile]])
    for (const text of [label, ofFile]) assert.equal(formatPrivatePorts(parsePrivatePorts(text, '').toReversed()), text)
    assert.deepEqual((await create(`-p 80:80 --label ${privatePortsLabel}=127.0.0.1:80:80`)).sent, [
      [80],
      '127.0.0.1:80:80',
    ])
  })

  it("are not sent to Docker's daemon, unless they admit everybody in an IP family", async () => {
    const toDocker = (line: string) => send(`service ${line}`, { Name: 'Docker Engine' })
    for (const line of [
      'create -d --no-resolve-image -p 127.0.0.1:81:81 x:1',
      'update -d --publish-add 127.0.0.1:81:81 db',
    ]) {
      const { stderr, sent } = await toDocker(line)
      assert.match(stderr, /Docker would open the private port .*127.0.0.1:81:81.* to everybody/)
      assert.equal(sent, undefined)
    }
    assert.deepEqual((await toDocker('create -d --no-resolve-image -p 0.0.0.0:80:80 x:1')).sent?.[0], [80])
  })

  it('are named if they only look private', async () => {
    assert.match((await deploy('":5432:5432"')).stderr, /^WARNING: services.a.ports: an address is empty/)
    assert.match((await deploy('{target: 80, x-allow: [10.0.0.0/8]}')).stderr, /x-allow has no effect/)
    assert.equal((await deploy('"::1:5432:5432"')).stderr, '')
  })

  it('are refused with a misspelt subnet or key, or a list that admits nobody', async () => {
    const results = [
      [await create('-p target=80,allow=10.0.0/8'), /"10.0.0\/8" is not an IP address or a subnet/],
      [await send('service update -d --publish-add 5432:5432 db'), /5432\/tcp is also published to everybody/],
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
      [await deploy('{target: 80, alow: [10.0.0.0/8]}'), /Did you mean allow/],
    ] as const
    for (const [{ code, stderr, sent }, reason] of results) {
      assert.match(stderr, reason)
      assert.deepEqual([code === 0, sent], [false, undefined])
    }
  })

  it('outlast changes of other ports, and open only when they are removed', async () => {
    const both = '10.1.1.1:5432:5432, 127.0.0.1:5432:5432'
    for (const [flags, sent] of [
      ['--publish-add 81:81', [[80, 81, 5432, 5432], both]],
      ['--publish-rm 80', [[5432, 5432], both]],
      ['--publish-add 127.0.0.1:80:80', [[5432, 5432, 80], '10.1.1.1:5432:5432, 127.0.0.1:80:80, 127.0.0.1:5432:5432']],
      ['--publish-rm 10.1.1.1:5432:5432', [[80, 5432], '127.0.0.1:5432:5432']],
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

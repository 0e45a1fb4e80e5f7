import { strict as assert } from 'node:assert'
import { request } from 'node:http'
import { encodeInspect as encodeContainer } from '#api/containers/encode.js'
import { encodeEvent } from '#api/events/handlers.js'
import { eventFormat } from '#api/events/format.js'
import { encodeInspect as encodeImage } from '#api/images/encode.js'
import { statusText, subnetStatuses } from '#api/networks/status.js'
import { splitVersion, writtenFor } from '#api/versions.js'
import { FakeDaemon } from '../../support/api/fake-backends.js'

describe('an API version', () => {
  it('loses removed fields only for clients that name it themselves', () => {
    assert.equal(writtenFor('1.55', true, 'Docker-Client/29.2.0 (linux)'), '1.55')
    assert.equal(writtenFor('1.44', false), '1.44')
    for (const [named, agent] of [
      [false, 'curl/8.0'],
      [true, 'docker-sdk-python/7.1.0'],
      [true, 'docker-compose/1.29.2 Linux/6.1'],
      [true, 'skep'],
    ] as const)
      assert.equal(writtenFor('1.55', named, agent), '1.51', agent)
  })

  it('before the configured minimum is refused', () => {
    assert.equal(splitVersion('/v1.44/info', '1.44').path, '/info')
    assert.throws(() => splitVersion('/v1.43/info', '1.44'), /version 1.43 is too old. Minimum .* is 1.44, please/)
    assert.equal(splitVersion('/v1.24/info').version, '1.24')
  })

  it('version 1.52 has no fields of a container that its networks have too', () => {
    const container = {
      Id: 'c',
      Config: { MacAddress: '02:42:ac:11:00:42', Cmd: ['sh'], OnBuild: [] },
      HostConfig: { KernelMemoryTCP: 5 },
      NetworkSettings: {
        Bridge: '',
        SandboxKey: '/run/netns/c',
        Ports: {},
        IPAddress: '172.17.0.2',
        Networks: { bridge: { IPAddress: '172.17.0.2' } },
      },
    }
    const old = encodeContainer(container, '1.51')
    assert.equal(old.NetworkSettings?.IPAddress, '172.17.0.2')
    assert.deepEqual([old.Config?.MacAddress, old.Config?.OnBuild], ['02:42:ac:11:00:42', []])
    const current = encodeContainer(container, '1.52')
    assert.deepEqual(current.NetworkSettings, {
      SandboxKey: '/run/netns/c',
      Ports: {},
      Networks: { bridge: { IPAddress: '172.17.0.2' } },
    })
    assert.deepEqual([current.Config?.Cmd, current.Config?.Hostname], [['sh'], ''])
    for (const [key, part] of [
      ['MacAddress', current.Config],
      ['OnBuild', current.Config],
      ['KernelMemoryTCP', current.HostConfig],
    ] as const)
      assert.equal(key in (part ?? {}), false, key)
    assert.deepEqual(encodeContainer(container, '1.55', '1.51').NetworkSettings, container.NetworkSettings)
  })

  it('version 1.52 leaves out what an image does not have', () => {
    const image = { Id: 'i', Parent: '', Author: 'me', Config: { Env: [], Cmd: ['sh'], User: '', OnBuild: null } }
    assert.deepEqual(encodeImage(image, '1.52'), { Id: 'i', Author: 'me', Config: { Cmd: ['sh'] } })
    assert.equal(encodeImage(image, '1.51')['Parent'], '')
  })

  it('version 1.52 writes events as JSON lines without the old fields, or in the format that the client names', () => {
    const event = { Type: 'container' as const, Action: 'start', Actor: { ID: 'c', Attributes: { image: 'app' } } }
    assert.deepEqual(encodeEvent(event, '1.51'), { status: 'start', id: 'c', from: 'app', ...event })
    assert.deepEqual(encodeEvent(event, '1.52'), event)
    const typeOf = (accept: string | undefined, version: '1.51' | '1.52' = '1.52') =>
      eventFormat(accept, version).mediaType
    assert.equal(typeOf(undefined), 'application/jsonl')
    assert.equal(typeOf('*/*, application/*', '1.51'), 'application/json')
    assert.equal(typeOf('application/x-ndjson;q=0.2, application/json-seq; q=0.9', '1.51'), 'application/json-seq')
    assert.equal(typeOf('application/x-ndjson;q=0'), 'application/jsonl')
    assert.equal(eventFormat('application/json-seq', '1.52').encode({ a: 1 }), '\u001e{"a":1}\n')
    assert.equal(eventFormat('application/x-ndjson', '1.52').encode({ a: 1 }), '{"a":1}\n')
  })

  it('version 1.52 counts the addresses of each subnet, up to the largest number of 64 bits', () => {
    const ipam = {
      Config: [
        {
          Subnet: '192.168.0.0/24',
          IPRange: '192.168.0.64/31',
          Gateway: '192.168.0.1',
          AuxiliaryAddresses: { a: '192.168.0.65', b: '192.168.0.128' },
        },
        { Subnet: '2001:db8:abcd::/64', IPRange: '2001:db8:abcd::/120', Gateway: '2001:db8:abcd::1' },
        { Subnet: '2001:db8:ffff::/56' },
      ],
    }
    const of = (...addresses: string[]) =>
      Object.values(subnetStatuses(ipam, addresses)).map(({ IPsInUse, DynamicIPsAvailable }) => [
        IPsInUse,
        DynamicIPsAvailable,
      ])
    const all = 2n ** 64n - 1n
    assert.deepEqual(of(), [
      [5n, 1n],
      [2n, 254n],
      [1n, all],
    ])
    assert.deepEqual(of('192.168.0.64/24', '192.168.0.129/24', '2001:db8:abcd::2/64', ''), [
      [7n, 0n],
      [3n, 253n],
      [1n, all],
    ])
    assert.equal(
      statusText({ '2001:db8::/56': { IPsInUse: 1n, DynamicIPsAvailable: all } }),
      '{"IPAM":{"Subnets":{"2001:db8::/56":{"IPsInUse":1,"DynamicIPsAvailable":18446744073709551615}}}}',
    )
  })
})

describe('the API of 2026', () => {
  let daemon: FakeDaemon
  beforeEach(async () => {
    daemon = await FakeDaemon.start()
  })
  afterEach(async () => {
    await daemon[Symbol.asyncDispose]()
  })

  const call = async (path: string, body?: object): Promise<Record<string, unknown>> =>
    JSON.parse(await text(path, body)) as Record<string, unknown>
  const text = (path: string, body?: object): Promise<string> =>
    new Promise((resolve, reject) => {
      const method = body ? 'POST' : 'GET'
      const headers = { 'Content-Type': 'application/json' }
      request({ socketPath: daemon.socketPath, method, path, headers, agent: false }, (answer) => {
        let received = ''
        answer.setEncoding('utf8').on('data', (chunk: string) => (received += chunk))
        answer.on('end', () => resolve(received))
      })
        .on('error', reject)
        .end(body && JSON.stringify(body))
    })

  it('sums up disk usage by type, and lists objects on request', async () => {
    daemon.deps.images.add('app:v1')
    await daemon.deps.volumes.create({ Name: 'data' })
    await call('/containers/create', { Image: 'app:v1' })
    const old = await call('/v1.51/system/df')
    assert.deepEqual(Object.keys(old), ['LayersSize', 'Images', 'Containers', 'Volumes', 'BuildCache'])
    const volumes = { ActiveCount: 0, TotalCount: 1, Reclaimable: 10, TotalSize: 10 }
    const current = await call('/v1.55/system/df?type=volume')
    assert.deepEqual(current['VolumeUsage'], volumes)
    // Programs that use the newest version without knowing it read the lists.
    assert.deepEqual(Object.keys(current), ['VolumeUsage', 'Volumes'])
    const verbose = await call('/v1.55/system/df?verbose=1')
    assert.deepEqual(Object.keys(verbose), ['ImageUsage', 'ContainerUsage', 'VolumeUsage', 'BuildCacheUsage'])
    const { Items: items, ...sums } = verbose['VolumeUsage'] as { Items: { Name: string }[] }
    assert.deepEqual([sums, items.map(({ Name }) => Name)], [volumes, ['data']])
    assert.deepEqual(verbose['BuildCacheUsage'], {
      ActiveCount: 0,
      TotalCount: 1,
      Reclaimable: 7,
      TotalSize: 7,
      Items: await daemon.deps.build.listCache(),
    })
  })

  it('shows the state of a network', async () => {
    const config = [{ Subnet: '10.1.0.0/24', Gateway: '10.1.0.1' }]
    const { Id: id = '' } = daemon.deps.networks.add('front', {
      IPAM: { Config: config },
      Containers: { c: { IPv4Address: '10.1.0.2/24', IPv6Address: '' } },
    })
    const status = { IPAM: { Subnets: { '10.1.0.0/24': { IPsInUse: 4, DynamicIPsAvailable: 252 } } } }
    assert.deepEqual((await call(`/v1.52/networks/${id}`))['Status'], status)
    assert.equal('Status' in (await call(`/v1.51/networks/${id}`)), false)
  })

  it('refuses a MAC address for all networks, and warns about ports without a binding', async () => {
    const mac = { Image: 'busybox', MacAddress: '02:42:ac:11:00:42' }
    assert.match(String((await call('/v1.52/containers/create', mac))['message']), /no longer supported/)
    assert.ok((await call('/v1.51/containers/create', mac))['Id'])
    const ports = { Image: 'busybox', HostConfig: { PortBindings: { '80/tcp': [], '81/tcp': [{ HostPort: '1' }] } } }
    const warning = 'Following container port(s) have an empty list of port-bindings: 80/tcp.'
    const { Warnings: warnings } = await call('/v1.52/containers/create', ports)
    assert.deepEqual(
      (warnings as string[]).map((text) => text.slice(0, warning.length)),
      [warning],
    )
    assert.deepEqual((await call('/v1.51/containers/create', ports))['Warnings'], [])
  })

  it('lists the attestations of an image, with their unchanged text on request', async () => {
    daemon.deps.images.add('team/app:v1')
    const path = '/v1.55/images/team/app:v1/attestations'
    const spdx = encodeURIComponent('https://spdx.dev/Document')
    const entry = await text(`${path}?type=${spdx}&statement=1`)
    assert.match(
      entry,
      /^\[\{"Descriptor":\{.*\},"PredicateType":"https:\/\/spdx.dev\/Document","Statement":\{"n": 1.0\}\}\]\n$/,
    )
    assert.equal((JSON.parse(await text(path)) as unknown[]).length, 2)
    assert.match(await text(`${path}?platform=linux/amd64&platform=linux/arm64`), /only one platform value/)
  })

  it('tells where an image came from', async () => {
    daemon.deps.images.add('app:v1')
    assert.equal('Identity' in (await call('/v1.53/images/app:v1/json')), false)
    const image = daemon.deps.images.images.get('app:v1')
    if (image) image.RepoDigests = ['app@sha256:1', 'registry:5000/team/app@sha256:1']
    assert.deepEqual((await call('/v1.53/images/app:v1/json'))['Identity'], {
      Pull: [{ Repository: 'docker.io/library/app' }, { Repository: 'registry:5000/team/app' }],
    })
    assert.equal('Identity' in (await call('/v1.52/images/app:v1/json')), false)
    assert.match(String((await call('/v1.54/images/json?identity=1'))['message']), /identity requires manifests=1/)
  })
})

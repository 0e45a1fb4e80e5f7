import { strict as assert } from 'node:assert'
import { serviceHash } from '#cli/compose/config-hash.js'
import { containerRequest } from '#cli/compose/container-request.js'
import { inOrder, reverseDependencies } from '#cli/compose/order.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import { ProjectFolder } from '../compose/support.js'

describe('the container of a Compose service', () => {
  let folder: ProjectFolder
  beforeEach(() => {
    folder = new ProjectFolder()
  })
  afterEach(() => folder.remove())

  async function requestOf(service: string, rest = ''): Promise<CreateRequest> {
    folder.write({ 'compose.yml': `services:\n  web: {image: x, ${service}}\n  db: {image: y}\n${rest}` })
    const project = await folder.load()
    return containerRequest({
      project,
      name: 'web',
      service: project.services['web'] ?? {},
      number: 2,
      labels: {},
      inherited: [],
      containerOf: (name) => `id-of-${name}`,
    })
  }

  it('joins its networks by priority, under its own name and that of the service', async () => {
    const { HostConfig: host, NetworkingConfig: networks } = await requestOf(
      'networks: {a: {}, b: {priority: 2, ipv4_address: 10.0.0.9, aliases: [w], interface_name: eth7}}',
      'networks: {a: , b: {name: back}}',
    )
    assert.equal(host?.NetworkMode, 'back')
    assert.deepEqual(networks?.EndpointsConfig, {
      back: {
        Aliases: ['shop-web-2', 'web', 'w'],
        IPAMConfig: { IPv4Address: '10.0.0.9' },
        DriverOpts: { 'com.docker.network.endpoint.ifname': 'eth7' },
      },
      shop_a: { Aliases: ['shop-web-2', 'web'] },
    })
  })

  it('shares namespaces and volumes with the containers of other services', async () => {
    const { HostConfig: host } = await requestOf(
      'network_mode: "service:db", pid: "service:db", volumes_from: ["db:ro", "container:c"]',
    )
    assert.deepEqual(
      [host?.NetworkMode, host?.PidMode, host?.VolumesFrom],
      ['container:id-of-db', 'container:id-of-db', ['id-of-db:ro', 'c']],
    )
  })

  it('knows others by the names of links, also on the default bridge', async () => {
    const linked = 'links: ["db:data", db], external_links: ["old:o"]'
    const links = ['shop-db-1:data', 'shop-db-1:db', 'old:o']
    const { NetworkingConfig: networks } = await requestOf(linked)
    assert.deepEqual(networks?.EndpointsConfig?.['shop_default']?.Links, links)
    assert.deepEqual((await requestOf(`${linked}, network_mode: bridge`)).HostConfig?.Links, links)
  })

  it('has the limits, devices and restart policy of either form', async () => {
    const { HostConfig: host } = await requestOf(
      'cpus: 0.5, mem_limit: 64m, restart: "on-failure:3", gpus: all, devices: ["/dev/fuse", "vendor.com/class=one"], ulimits: {nproc: 5}',
    )
    assert.deepEqual(
      [host?.NanoCpus, host?.Memory, host?.RestartPolicy, host?.Ulimits],
      [5e8, 2 ** 26, { Name: 'on-failure', MaximumRetryCount: 3 }, [{ Name: 'nproc', Soft: 5, Hard: 5 }]],
    )
    assert.deepEqual(host?.DeviceRequests, [
      { Driver: 'cdi', DeviceIDs: ['vendor.com/class=one'] },
      { Capabilities: [['gpu']], Count: -1 },
    ])
    const deployed = await requestOf(
      'deploy: {resources: {limits: {cpus: 0.25, memory: 32m, pids: 9}}, restart_policy: {condition: any}}',
    )
    const { NanoCpus, Memory, PidsLimit, RestartPolicy } = deployed.HostConfig ?? {}
    assert.deepEqual([NanoCpus, Memory, PidsLimit, RestartPolicy], [25e7, 2 ** 25, 9, { Name: 'always' }])
  })

  it('mounts volumes, directories, and the files of secrets and configs', async () => {
    const { HostConfig: host } = await requestOf(
      'volumes: ["data:/data:ro", "./src:/src"], secrets: [s], configs: [{source: c, target: /etc/c}]',
      'volumes: {data: }\nsecrets: {s: {file: s.txt}}\nconfigs: {c: {file: c.txt}}',
    )
    assert.deepEqual(
      host?.Mounts?.map(({ Type, Source, Target, ReadOnly }) => [Type, Source, Target, ReadOnly]),
      [
        ['volume', 'shop_data', '/data', true],
        ['bind', `${folder.path}/src`, '/src', undefined],
        ['bind', `${folder.path}/s.txt`, '/run/secrets/s', true],
        ['bind', `${folder.path}/c.txt`, '/etc/c', true],
      ],
    )
    await assert.rejects(requestOf('secrets: [s]', 'secrets: {s: {external: true}}'), /unsupported external secret s/)
  })
})

describe('the hash of a Compose service', () => {
  it('does not depend on the order of keys in the file', () => {
    const hashes = [
      { soft: 1, hard: 2 },
      { hard: 2, soft: 1 },
    ].map((nofile) => serviceHash({ ulimits: { nofile } }))
    assert.equal(hashes[0], hashes[1])
  })
})

describe('services in the order of their dependencies', () => {
  const dependencies = new Map([
    ['web', ['api', 'cache']],
    ['api', ['db']],
    ['db', []],
    ['cache', []],
  ])
  const visited = async (order: ReadonlyMap<string, readonly string[]>, failing = ''): Promise<string[]> => {
    const seen: string[] = []
    await inOrder(order, async (name) => {
      await Promise.resolve()
      if (name === failing) throw new Error(`${name} fails`)
      seen.push(name)
    }).catch((thrown: unknown) => seen.push(String(thrown)))
    return seen
  }

  it('come after what they need, and go before it', async () => {
    assert.deepEqual(await visited(dependencies), ['db', 'cache', 'api', 'web'])
    assert.deepEqual(await visited(reverseDependencies(dependencies)), ['web', 'api', 'cache', 'db'])
  })

  it('are left out if what they need has failed', async () => {
    assert.deepEqual(await visited(dependencies, 'db'), ['cache', 'Error: db fails'])
  })
})

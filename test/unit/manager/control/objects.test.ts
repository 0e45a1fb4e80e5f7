import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import type { ClusterEvent } from '#model/control.js'
import type { ServiceId } from '#model/ids.js'
import type { NodeState } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import {
  cluster,
  containerSpec,
  network,
  networkSpec,
  node,
  serviceSpec,
  task,
  taskSpec,
} from '#test/support/cluster/objects.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { controlFixture, refused } from './fixture.js'

const noRotation = { workerToken: false, managerToken: false, managerUnlockKey: false }

describe('the control API for networks', () => {
  const ipam = (subnet: string, over = {}) => ({
    driver: { name: '', options: {} },
    configs: [{ subnet, range: '', gateway: '', auxAddresses: {}, ...over }],
  })

  it('creates and removes networks with unique names and subnets', async () => {
    const { control } = controlFixture()
    await control.createNetwork(networkSpec('back', { ipam: ipam('10.1.0.0/24') }))
    await refused('conflict', 'network with name back already exists', control.createNetwork(networkSpec('back')))
    await refused(
      'forbidden',
      'Pool overlaps with other one on this address space',
      control.createNetwork(networkSpec('b2', { ipam: ipam('10.1.0.128/25') })),
    )
    await control.removeNetwork('back')
    assert.deepEqual(await control.listNetworks(), [])
  })

  it('refuses invalid and used VNIs, and subnets that contain the address of a node', async () => {
    const { control, store } = controlFixture()
    await store.update((tx) =>
      tx.create(
        'node',
        node('n1', {
          spec: { name: 'host1', labels: {}, role: 'worker', availability: 'active' },
          status: { state: 'ready', message: '', address: '192.0.2.7' },
        }),
      ),
    )
    const vni = (value: string) => ({
      driver: { name: 'overlay', options: { 'com.docker.network.driver.overlay.vxlanid_list': value } },
    })
    await control.createNetwork(networkSpec('one', vni('5000')))
    await refused(
      'conflict',
      'VXLAN network identifier 5000 is in use by network one',
      control.createNetwork(networkSpec('two', vni('5000'))),
    )
    for (const bad of ['0', '-1', 'x', '16777216', ''])
      await refused(
        'invalid',
        `invalid VXLAN network identifier "${bad}"`,
        control.createNetwork(networkSpec('two', vni(bad))),
      )
    await refused(
      'forbidden',
      '192.0.2.0/24 has the address 192.0.2.7 of node host1',
      control.createNetwork(networkSpec('two', { ipam: ipam('192.0.2.0/24') })),
    )
    await control.createNetwork(networkSpec('two', { ...vni('5001'), ipam: ipam('192.0.2.128/25') }))
  })

  it('refuses subnets that the host of a node is on, unless the node is down', async () => {
    const { control, store } = controlFixture()
    const on = (id: string, state: NodeState, ...subnets: string[]) => {
      const { description, ...rest } = testNode(id, { status: { state, message: '', address: '192.0.2.1' } })
      return { ...rest, ...(description && { description: { ...description, hostNetworks: { subnets } } }) }
    }
    await store.update((tx) => {
      tx.create('node', on('h1', 'ready', '10.20.0.0/16', 'fd00:9::/64'))
      tx.create('node', on('h2', 'down', '10.30.0.0/16'))
    })
    await refused(
      'forbidden',
      '10.20.7.0/24 overlaps with 10.20.0.0/16, which the host of node h1 is on; choose another subnet',
      control.createNetwork(networkSpec('one', { ipam: ipam('10.20.7.0/24') })),
    )
    await refused(
      'forbidden',
      'fd00:9::/48 overlaps with fd00:9::/64, which the host of node h1 is on',
      control.createNetwork(networkSpec('one', { ipam: ipam('fd00:9::/48') })),
    )
    await control.createNetwork(networkSpec('one', { ipam: ipam('10.30.0.0/24') }))
    await control.createNetwork(networkSpec('two', { ipam: ipam('10.21.0.0/24') }))
  })

  it('refuses invalid settings and reserved names', async () => {
    const { control, store } = controlFixture()
    const create = (over: Parameters<typeof networkSpec>[1], name = 'net') =>
      control.createNetwork(networkSpec(name, over))
    await refused('forbidden', 'operation is not permitted on predefined host network', create({}, 'host'))
    await refused('invalid', 'ipam configuration: invalid subnet 10.1.0.0', create({ ipam: ipam('10.1.0.0') }))
    await refused(
      'invalid',
      'ipam configuration: subnet 10.1.0.0/24 does not contain gateway 10.2.0.1',
      create({ ipam: ipam('10.1.0.0/24', { gateway: '10.2.0.1' }) }),
    )
    await refused(
      'invalid',
      'ipam configuration: subnet 10.1.0.0/24 does not contain range 10.1.0.0/16',
      create({ ipam: ipam('10.1.0.0/24', { range: '10.1.0.0/16' }) }),
    )
    await refused('invalid', 'ingress network cannot be attachable', create({ ingress: true, attachable: true }))
    const mtu = (value: string) => ({
      driver: { name: 'overlay', options: { 'com.docker.network.driver.mtu': value } },
    })
    for (const bad of ['abc', '67', '99999', '-1', '1500.5'])
      await refused('invalid', `invalid com.docker.network.driver.mtu: "${bad}"`, create(mtu(bad)))
    await refused('invalid', 'IPv6 needs at least 1280', create({ ...mtu('1279'), ipv6Enabled: true }))
    await create(mtu('1000'), 'narrow')
    await refused(
      'invalid',
      'network driver "weave" is not supported',
      create({ driver: { name: 'weave', options: {} } }),
    )
    const plugins = [{ type: 'Network', name: 'weave:latest' }]
    await store.update((tx) => {
      const { description } = testNode('n7')
      tx.create('node', testNode('n7', description ? { description: { ...description, plugins } } : {}))
    })
    await create({ driver: { name: 'weave', options: {} } }, 'lanes')
    const withIpam = () => create({ ipam: { driver: { name: 'infoblox', options: {} }, configs: [] } }, 'leased')
    const managerWith = (...names: string[]) =>
      store.update((tx) => {
        const node = must(tx.get('node', 'n7'), 'it was created')
        const managerStatus = {
          raftId: 7,
          address: '192.0.2.7:2377',
          leader: false,
          reachability: 'reachable',
        } as const
        const drivers = names.map((name) => ({ type: 'ipamdriver', name }))
        const description = { ...must(node.description, 'it has one'), plugins: drivers }
        tx.update('node', { ...node, managerStatus, description })
      })
    await managerWith('default')
    await refused('invalid', 'error during lookup of plugin infoblox: no manager has an IPAM driver', withIpam())
    await managerWith('default', 'infoblox:latest')
    await withIpam()
    // With `configFrom`, each node has its own network, so the driver must be one that does not connect nodes.
    await refused('invalid', 'network driver "overlay" is not supported', create({ configFrom: 'settings' }))
    await create({ configFrom: 'settings', driver: { name: 'macvlan', options: {} } }, 'lan')
  })

  it('refuses to remove a network that services or running tasks use', async () => {
    const { control, store } = controlFixture()
    const net = await control.createNetwork(networkSpec('back'))
    const networks = [{ target: 'back', aliases: [], addresses: [], driverOptions: {} }]
    await control.createService(serviceSpec('web', { task: taskSpec({ networks }) }))
    await refused('invalid', 'network back is in use by service web', control.removeNetwork('back'))
    await control.removeService('web')
    const attachment = { network: net, addresses: [], aliases: [], driverOptions: {} }
    await store.update((tx) =>
      tx.create('task', task('t1', { networks: [attachment], serviceAnnotations: { name: 'web', labels: {} } })),
    )
    await refused('invalid', 'network back is in use by task web.1.t1', control.removeNetwork('back'))
    await store.update((tx) => tx.remove('task', 't1'))
    await control.removeNetwork('back')
  })

  it('hides a removed network at once, even if its last task has not ended', async () => {
    const { control, store } = controlFixture()
    const net = await control.createNetwork(networkSpec('back'))
    const attachment = { network: net, addresses: [], aliases: [], driverOptions: {} }
    await store.update((tx) =>
      tx.create('task', { ...task('t1', { networks: [attachment] }), desiredState: TaskState.remove }),
    )
    await control.removeNetwork('back')
    assert.equal(store.view().get('network', net.id)?.pendingDelete, true)
    assert.deepEqual(await control.listNetworks(), [])
    await refused('notFound', 'network back not found: it is being removed', control.removeNetwork(net.id))
    const again = await control.createNetwork(networkSpec('back'))
    assert.deepEqual(
      (await control.listNetworks()).map(({ id }) => id),
      [again.id],
    )
  })

  it('accepts the subnet and VNI of a network that is being removed', async () => {
    const { control, store } = controlFixture()
    const fixed = {
      driver: { name: 'overlay', options: { 'com.docker.network.driver.overlay.vxlanid_list': '5000' } },
      ipam: {
        driver: { name: 'default', options: {} },
        configs: [{ subnet: '10.7.0.0/24', range: '', gateway: '', auxAddresses: {} }],
      },
    }
    const net = await control.createNetwork(networkSpec('back', fixed))
    await refused(
      'forbidden',
      '10.7.0.0/24 is in use by network back',
      control.createNetwork(networkSpec('other', fixed)),
    )
    const attachment = { network: net, addresses: [], aliases: [], driverOptions: {} }
    await store.update((tx) =>
      tx.create('task', { ...task('t1', { networks: [attachment] }), desiredState: TaskState.remove }),
    )
    await control.removeNetwork('back')
    const again = await control.createNetwork(networkSpec('back', fixed))
    assert.notEqual(again.id, net.id)
    await refused(
      'forbidden',
      '10.7.0.0/24 is in use by network back',
      control.createNetwork(networkSpec('third', fixed)),
    )
  })
})

describe('the control API for secrets and configs', () => {
  it('refuses a template that could not be executed', async () => {
    const { control } = controlFixture()
    const create = (text: string, driver = 'golang') =>
      control.createConfig({
        name: 'conf',
        labels: {},
        data: Buffer.from(text),
        templating: { name: driver, options: {} },
      })
    await refused('invalid', 'config conf: template parsing error: function "file" not defined', create('{{file "x"}}'))
    await refused('invalid', 'there is no field .Service.Nme', create('{{if env "A"}}{{.Service.Nme}}{{end}}'))
    await refused('invalid', 'template driver "jinja" is not supported', create('{{ x }}', 'jinja'))
    await create('{{range $k, $v := .Service.Labels}}{{$k}}={{$v}}{{end}}{{secret "key"}}')
  })

  const data = new Uint8Array([1])

  it('never returns the data of a secret, and updates only its labels', async () => {
    const { control, store } = controlFixture()
    const secret = await control.createSecret({ name: 'key', labels: {}, data })
    for (const given of [secret, await control.getSecret('key'), ...(await control.listSecrets())])
      assert.equal(given.spec.data.length, 0)
    assert.deepEqual(store.view().get('secret', secret.id)?.spec.data, data)
    const updated = await control.updateSecret('key', secret.meta.version, { ...secret.spec, labels: { a: 'b' } })
    assert.deepEqual([updated.spec.labels, updated.spec.data.length], [{ a: 'b' }, 0])
    assert.deepEqual(store.view().get('secret', secret.id)?.spec.data, data)
    await refused(
      'invalid',
      'only updates to Labels are allowed',
      control.updateSecret('key', updated.meta.version, { ...secret.spec, data: new Uint8Array([2]) }),
    )
    await refused(
      'invalid',
      'only updates to Labels are allowed',
      control.updateSecret('key', updated.meta.version, { ...secret.spec, name: 'k2' }),
    )
    await refused('conflict', 'secret key already exists', control.createSecret({ name: 'key', labels: {}, data }))
  })

  it('limits names and sizes', async () => {
    const { control } = controlFixture()
    await refused(
      'invalid',
      'secret data must be larger than 0 and less than 512000 bytes',
      control.createSecret({ name: 'a', labels: {}, data: new Uint8Array(512_001) }),
    )
    await refused(
      'invalid',
      'config data must be larger than 0',
      control.createConfig({ name: 'a', labels: {}, data: new Uint8Array(0) }),
    )
    await refused(
      'invalid',
      'invalid name, only 64 [a-zA-Z0-9-_.] characters allowed',
      control.createConfig({ name: '-a', labels: {}, data }),
    )
    await control.createConfig({ name: 'big', labels: {}, data: new Uint8Array(1000 * 1024) })
  })

  it('refuses to remove a config that services use', async () => {
    const { control } = controlFixture()
    const { id } = await control.createConfig({ name: 'conf', labels: {}, data })
    const container = containerSpec({
      configs: [{ id, name: 'conf', file: { name: 'c', uid: '0', gid: '0', mode: 0o444 } }],
    })
    for (const name of ['a', 'b']) await control.createService(serviceSpec(name, { task: taskSpec({ container }) }))
    await refused(
      'invalid',
      /config 'conf' is in use by the following services: (a, b|b, a)$/,
      control.removeConfig('conf'),
    )
  })
})

describe('the control API for the cluster', () => {
  it('rotates join tokens, and creates an unlock key for autolock', async () => {
    const { control, store } = controlFixture()
    await refused('unavailable', 'the swarm is not set up yet', control.getCluster())
    await store.update((tx) => tx.create('cluster', cluster()))
    const first = await control.getCluster()
    const second = await control.updateCluster(first.meta.version, first.spec, { ...noRotation, workerToken: true })
    assert.notEqual(second.rootCa.joinTokens.worker, first.rootCa.joinTokens.worker)
    assert.equal(second.rootCa.joinTokens.manager, first.rootCa.joinTokens.manager)
    const locked = await control.updateCluster(
      second.meta.version,
      { ...first.spec, encryption: { autoLockManagers: true } },
      noRotation,
    )
    assert.equal(locked.unlockKeys.length, 1)
    const same = await control.updateCluster(locked.meta.version, locked.spec, noRotation)
    assert.deepEqual(same.unlockKeys, locked.unlockKeys)
    const rotated = await control.updateCluster(same.meta.version, locked.spec, {
      ...noRotation,
      managerUnlockKey: true,
    })
    assert.notDeepEqual(rotated.unlockKeys, locked.unlockKeys)
    assert.deepEqual((await control.updateCluster(rotated.meta.version, first.spec, noRotation)).unlockKeys, [])
    await refused('outOfSequence', 'update out of sequence', control.updateCluster(1, first.spec, noRotation))
  })

  it('refuses invalid settings', async () => {
    const { control, store } = controlFixture()
    await store.update((tx) => tx.create('cluster', cluster()))
    const { spec, meta } = await control.getCluster()
    const update = (over: object) => control.updateCluster(meta.version, { ...spec, ...over }, noRotation)
    await refused(
      'invalid',
      'minimum certificate expiry time is: 1h0m0s',
      update({ ca: { ...spec.ca, nodeCertExpiryNs: 1e9 } }),
    )
    await refused(
      'invalid',
      'heartbeat time period cannot be a negative duration',
      update({ dispatcher: { heartbeatPeriodNs: -1 } }),
    )
    await refused('invalid', 'modification of cluster name is not allowed', update({ name: 'mine' }))
  })
})

describe('the event stream of the control API', () => {
  it('describes changes as Docker does', async () => {
    const { control, store } = controlFixture()
    const stop = new AbortController()
    const stream = control.watch(stop.signal)
    const web = await control.createService(serviceSpec('web'))
    const next = serviceSpec('web', { mode: { kind: 'replicated', replicas: 3 } })
    await control.updateService(web.id, web.meta.version, next, false)
    await store.update((tx) => tx.create('node', node('n1', { description: { hostname: 'host1' } as never })))
    await store.update((tx) => {
      const n1 = tx.get('node', 'n1')
      if (n1) tx.update('node', { ...n1, status: { ...n1.status, state: 'down' } })
    })
    await store.update((tx) => tx.create('task', task('t1', { serviceId: 's' as ServiceId })))
    await store.update((tx) => tx.create('network', network('back')))
    // An address from an IPAM plugin is no event.
    const leases = { pools: [], addresses: ['10.1.0.2'] }
    await store.update((tx) => tx.list('network').forEach((back) => tx.update('network', { ...back, leases })))
    await control.removeService('web')
    stop.abort()
    const seen: ClusterEvent[] = []
    for await (const event of stream) seen.push(event)
    assert.deepEqual(
      seen.map(({ table, action, attributes }) => [`${table} ${action}`, attributes]),
      [
        ['service create', { name: 'web' }],
        ['service update', { name: 'web', 'replicas.old': '1', 'replicas.new': '3' }],
        ['node create', { name: 'host1' }],
        ['node update', { name: 'host1', 'state.old': 'ready', 'state.new': 'down' }],
        ['network create', { name: 'back' }],
        ['service remove', { name: 'web' }],
      ],
    )
  })
})

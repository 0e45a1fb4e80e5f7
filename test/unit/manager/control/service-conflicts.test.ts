import { strict as assert } from 'node:assert'
import type { ServiceSpec } from '#model/service.js'
import { ensurePredefinedNetworks } from '#manager/allocator/initial-networks.js'
import { network, networkSpec, secret, serviceSpec, taskSpec, containerSpec } from '#test/support/cluster/objects.js'
import { controlFixture, refused } from './fixture.js'
import { attach, port, update, withPorts } from './service-specs.js'

describe('a service beside the rest of the swarm', () => {
  it('accepts a fixed address for a single task only, and from the network’s subnet', async () => {
    const { control, store } = controlFixture()
    const configs = [{ subnet: '10.5.0.0/24', range: '', gateway: '', auxAddresses: {} }]
    const ipam = { driver: { name: 'default', options: {} }, configs }
    await store.update((tx) => tx.create('network', network('net', { spec: networkSpec('net', { ipam }) })))
    const create = (address: string, over: Partial<ServiceSpec> = {}) =>
      control.createService(
        serviceSpec('web', { task: taskSpec({ networks: [{ ...attach('net'), addresses: [address] }] }), ...over }),
      )
    const why = 'address 10.5.0.9 on network net is for a single task, '
    const three = { kind: 'replicated', replicas: 3 } as const
    await refused('invalid', `${why}and web has 3: use one replica`, create('10.5.0.9', { mode: three }))
    await refused('invalid', `${why}and a global service`, create('10.5.0.9', { mode: { kind: 'global' } }))
    const startFirst = { update: { ...update, order: 'start-first' } as const }
    await refused('invalid', `${why}so an update cannot start the new one first`, create('10.5.0.9', startFirst))
    await refused('invalid', 'is not in the subnets of network net (10.5.0.0/24)', create('10.6.0.9'))
    assert.deepEqual((await create('10.5.0.9')).spec.task.networks[0]?.addresses, ['10.5.0.9'])
  })

  it('refuses services that would wait for each other', async () => {
    const { control } = controlFixture()
    const after = (...names: string[]): Partial<ServiceSpec> => ({
      before: {
        dependsOn: names.map((service) => ({ service, condition: 'service_started', restart: false, optional: false })),
        preStart: [],
      },
    })
    const a = await control.createService(serviceSpec('a', after('c', 'b')))
    await control.createService(serviceSpec('b', after('c')))
    await refused(
      'invalid',
      'dependency cycle detected: c -> a -> c',
      control.createService(serviceSpec('c', after('a'))),
    )
    const own = control.updateService('a', a.meta.version, serviceSpec('a', after('a')), false)
    await refused('invalid', 'dependency cycle detected: a -> a', own)
  })

  it('stores the ids of networks, also of those given outside the task spec', async () => {
    const { control, store } = controlFixture()
    await store.update((tx) => {
      tx.create('network', network('n1', { spec: networkSpec('back') }))
      tx.create('network', network('n2', { spec: networkSpec('ingress', { ingress: true }) }))
    })
    const web = await control.createService(serviceSpec('web', { networks: [attach('back')] }))
    assert.deepEqual([web.spec.task.networks.map(({ target }) => target), web.spec.networks], [['n1'], []])
    const on = (...targets: string[]) =>
      control.createService(serviceSpec('x', { task: taskSpec({ networks: targets.map(attach) }) }))
    await refused('notFound', 'network gone not found', on('gone'))
    await refused('invalid', 'service cannot be explicitly attached to the ingress network "ingress"', on('ingress'))
    await refused('forbidden', 'network bridge cannot be used with services', on('bridge'))
    await refused('invalid', 'network back is given twice', on('back', 'n1'))
  })

  it('accepts the predefined networks, but host only on its own', async () => {
    const { control, store, ids } = controlFixture()
    await store.update((tx) => {
      tx.create('network', network('n1', { spec: networkSpec('back') }))
      ensurePredefinedNetworks(tx, ids)
    })
    const on = (name: string, targets: string[], over: Partial<ServiceSpec> = {}) =>
      control.createService(serviceSpec(name, { task: taskSpec({ networks: targets.map(attach) }), ...over }))
    for (const name of ['host', 'bridge', 'none']) {
      const { spec } = await on(`on-${name}`, [name])
      assert.equal(store.view().get('network', spec.task.networks[0]?.target ?? '')?.spec.name, name)
      await refused('forbidden', `${name} is a pre-defined network and cannot be removed`, control.removeNetwork(name))
    }
    await on('both', ['bridge', 'back'])
    await refused('invalid', 'a service on network host can be on no other network', on('x', ['host', 'back']))
    await refused(
      'invalid',
      'cannot be published with mode ingress',
      on('x', ['host'], { endpoint: { mode: 'vip', ports: [port(80)] } }),
    )
    await on('seen', ['host'], { endpoint: { mode: 'vip', ports: [port(9090, { publishMode: 'host' })] } })
    const named = { ...attach('host'), aliases: ['web'] }
    await refused(
      'invalid',
      'network-scoped aliases are only supported',
      control.createService(serviceSpec('x', { task: taskSpec({ networks: [named] }) })),
    )
  })

  it('refuses ports that other services publish', async () => {
    const { control, store } = controlFixture()
    await store.update((tx) => tx.create('network', network('n', { spec: networkSpec('ingress', { ingress: true }) })))
    const web = await control.createService(withPorts('web', port(80)))
    await control.createService(withPorts('metrics', port(9100, { publishMode: 'host' })))
    await refused(
      'invalid',
      `port '80' is already in use by service 'web' (${web.id}) as an ingress port`,
      control.createService(withPorts('x', port(80))),
    )
    await refused(
      'invalid',
      'as an ingress port',
      control.createService(withPorts('x', port(80, { publishMode: 'host' }))),
    )
    await refused('invalid', 'as a host-published port', control.createService(withPorts('x', port(9100))))
    await control.createService(
      withPorts('fine', port(80, { protocol: 'udp' }), port(9100, { publishMode: 'host' }), port(0), port(0)),
    )
    await control.updateService('web', web.meta.version, web.spec, false)
  })

  it('refuses ports in the routing mesh without an ingress network', async () => {
    const { control, store } = controlFixture()
    const missing = 'service needs ingress network, but no ingress network is present'
    await refused('invalid', missing, control.createService(withPorts('web', port(80))))
    const web = await control.createService(withPorts('web', port(80, { publishMode: 'host' })))
    await refused('invalid', missing, control.updateService('web', web.meta.version, withPorts('web', port(80)), false))
    await store.update((tx) => tx.create('network', network('n', { spec: networkSpec('ingress', { ingress: true }) })))
    const meshed = await control.updateService('web', web.meta.version, withPorts('web', port(80)), false)
    const back = await control.updateService('web', meshed.meta.version, web.spec, false)
    await control.removeNetwork('ingress')
    await refused('invalid', missing, control.updateService('web', back.meta.version, back.spec, true))
  })

  it('refuses unknown secrets, and the removal of used ones', async () => {
    const { control, store } = controlFixture()
    const spec = (...ids: string[]): ServiceSpec => {
      const secrets = ids.map((id) => ({ id, name: `${id}-name`, file: { name: id, uid: '0', gid: '0', mode: 0o444 } }))
      return serviceSpec('web', { task: taskSpec({ container: containerSpec({ secrets }) }) })
    }
    await store.update((tx) => tx.create('secret', secret('s1')))
    await refused('invalid', 'secret not found: s2-name', control.createService(spec('s1', 's2')))
    await refused('invalid', 'secrets not found: s2-name, s3-name', control.createService(spec('s2', 's3')))
    await control.createService(spec('s1'))
    await refused('invalid', "secret 's1' is in use by the following service: web", control.removeSecret('s1'))
  })
})

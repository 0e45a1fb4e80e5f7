import { strict as assert } from 'node:assert'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { FakeDaemon } from '#test/support/api/fake-backends.js'

describe('networks with the configuration of another one', () => {
  it('need an existing configuration, and are created by the managers if their scope is the swarm', async () => {
    await using daemon = await FakeDaemon.start()
    const api = new EngineApi(new Client({ host: daemon.host }))
    await api.swarm.init({})
    const lan = { Name: 'lan', Scope: 'swarm', ConfigFrom: { Network: 'settings' } }
    await assert.rejects(api.networks.create(lan), /network settings not found/)
    await assert.rejects(api.networks.create({ Name: 'settings', Scope: 'swarm', ConfigOnly: true }), {
      kind: 'forbidden',
    })
    const { networks } = daemon.deps.swarm.theControl
    const before = networks.size
    // A configuration is local, whatever its driver.
    await api.networks.create({ Name: 'settings', Driver: 'overlay', ConfigOnly: true })
    assert.equal(networks.size, before)
    await api.networks.create(lan)
    const made = [...networks.values()].find(({ spec }) => spec.name === 'lan')?.spec
    assert.deepEqual([made?.configFrom, made?.driver.name], ['settings', 'bridge'])
  })

  it('networks of a plugin with a global scope are created by the managers in a swarm, and on the host outside', async () => {
    await using daemon = await FakeDaemon.start()
    const api = new EngineApi(new Client({ host: daemon.host }))
    const { theControl } = daemon.deps.swarm
    const inSwarm = (): string[] => [...theControl.networks.values()].map(({ spec }) => spec.name)
    await api.networks.create({ Name: 'alone', Driver: 'weave' })
    assert.equal(inSwarm().includes('alone'), false)
    await api.swarm.init({})
    await api.networks.create({ Name: 'shared', Driver: 'weave' })
    await api.networks.create({ Name: 'here', Driver: 'lanes' })
    await api.networks.create({ Name: 'own', Driver: 'weave', Scope: 'local' })
    assert.deepEqual(
      ['shared', 'here', 'own'].map((name) => inSwarm().includes(name)),
      [true, false, false],
    )
  })
})

describe('a network of the swarm', () => {
  it('is not said to be missing while its managers have failed', async () => {
    await using daemon = await FakeDaemon.start()
    const client = new Client({ host: daemon.host })
    await new EngineApi(client).swarm.init({})
    daemon.deps.swarm.failure = 'no space left on device'
    const find = (scope: string) => client.json('GET', `/networks/back?scope=${scope}`)
    await assert.rejects(find('swarm'), { kind: 'unavailable', message: 'no space left on device' })
    await assert.rejects(find('local'), /network back not found/)
  })
})

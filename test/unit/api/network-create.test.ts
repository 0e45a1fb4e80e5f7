import { strict as assert } from 'node:assert'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { FakeDaemon } from '#test/support/api/fake-backends.js'

async function apiOfManager(daemon: FakeDaemon): Promise<EngineApi> {
  const api = new EngineApi(new Client({ host: daemon.host }))
  await api.swarm.init({})
  return api
}

describe('creating a network', () => {
  for (const first of ['bridge', 'overlay']) {
    const second = first === 'bridge' ? 'overlay' : 'bridge'
    it(`refuses a network of the driver ${second} with the name of one of ${first}, also at the same time`, async () => {
      await using daemon = await FakeDaemon.start()
      const { networks } = await apiOfManager(daemon)
      await networks.create({ Name: 'dup', Driver: first })
      await assert.rejects(networks.create({ Name: 'dup', Driver: second }), {
        kind: 'conflict',
        message: /network with name dup already exists/,
      })
      const both = await Promise.allSettled([first, second].map((Driver) => networks.create({ Name: 'race', Driver })))
      assert.deepEqual(both.map(({ status }) => status).sort(), ['fulfilled', 'rejected'])
    })
  }

  it('leaves two networks of one name, which an older release allowed, to be removed by their ids', async () => {
    await using daemon = await FakeDaemon.start()
    const { networks } = await apiOfManager(daemon)
    const { Id: overlay = '' } = await networks.create({ Name: 'dup', Driver: 'overlay' })
    daemon.deps.networks.add('dup')
    await assert.rejects(networks.inspect('dup'), /ambiguous/)
    await networks.remove(overlay)
    assert.equal((await networks.inspect('dup')).Scope, 'local')
  })

  it('cannot turn IPv4 off before API 1.48, nor on a network of the swarm', async () => {
    await using daemon = await FakeDaemon.start()
    const { networks } = await apiOfManager(daemon)
    const six = { Name: 'six', Driver: 'overlay', EnableIPv6: true }
    await assert.rejects(networks.create({ ...six, EnableIPv4: false }), /IPv4 cannot be disabled/)
    const Options = { 'com.docker.network.enable_ipv4': 'false' }
    await assert.rejects(networks.create({ ...six, Options }), /IPv4 cannot be disabled/)
    await new EngineApi(new Client({ host: daemon.host, apiVersion: '1.47' })).networks.create({
      ...six,
      EnableIPv4: false,
    })
    assert.equal((await networks.inspect('six')).EnableIPv4, true)
  })

  it("shows the IPv4 subnet of a swarm's network first", async () => {
    await using daemon = await FakeDaemon.start()
    const { networks } = await apiOfManager(daemon)
    const Config = [{ Subnet: 'fd00:7::/64' }, { Subnet: '10.7.0.0/24' }]
    await networks.create({ Name: 'both', Driver: 'overlay', EnableIPv6: true, IPAM: { Config } })
    assert.deepEqual((await networks.inspect('both')).IPAM?.Config, Config.toReversed())
  })
})

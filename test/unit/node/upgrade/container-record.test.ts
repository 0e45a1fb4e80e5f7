import { strict as assert } from 'node:assert'
import { upgradeContainer, type StoredRecord } from '#node/upgrade/container-record.js'

const recordWith = (fields: object): StoredRecord =>
  ({ createdMs: 100, config: {}, hostConfig: {}, endpoints: [], state: { startedMs: 0 }, ...fields }) as never

describe('the record of a container from an earlier release', () => {
  it('is the same object if it has the form of today', () => {
    const networks = { front: { IPAMConfig: { LinkLocalIPs: ['169.254.7.7'] } } }
    for (const state of [{ startedMs: 0 }, { startedMs: 900, firstStartedMs: 200 }]) {
      const record = recordWith({ networks, state, hostConfig: { Memory: 1e8, MemorySwap: -1 } })
      assert.equal(upgradeContainer(record), record)
    }
  })

  it('gets a first start that is no later than the true one', () => {
    const firstOf = (startedMs: number): unknown =>
      upgradeContainer(recordWith({ networks: {}, state: { startedMs } })).state.firstStartedMs
    assert.deepEqual([firstOf(900), firstOf(50)], [100, 50])
  })

  it('gets the swap limit that its container has', () => {
    const { hostConfig } = upgradeContainer(recordWith({ networks: {}, hostConfig: { Memory: 1e8 } }))
    assert.deepEqual(hostConfig, { Memory: 1e8, MemorySwap: 2e8 })
  })

  it('loses link-local addresses that are none', () => {
    const front = {
      Aliases: ['a'],
      IPAMConfig: { IPv4Address: '10.0.0.2', LinkLocalIPs: ['169.253.5.5', '169.254.7.7'] },
    }
    assert.deepEqual(upgradeContainer(recordWith({ networks: { front, back: {} } })).networks, {
      front: { Aliases: ['a'], IPAMConfig: { IPv4Address: '10.0.0.2', LinkLocalIPs: ['169.254.7.7'] } },
      back: {},
    })
  })

  it('keeps the networks', () => {
    const networks = (stored: object): unknown => upgradeContainer(recordWith(stored)).networks
    assert.deepEqual(networks({ networking: {} }), { bridge: {} })
    assert.deepEqual(
      networks({ hostConfig: { NetworkMode: 'front' }, networking: { back: {}, front: { GwPriority: 1 } } }),
      { front: { GwPriority: 1 }, back: {} },
    )
    assert.deepEqual(networks({ networking: { back: {} }, leftMainNetwork: true }), { back: {} })
    assert.deepEqual(networks({ hostConfig: { NetworkMode: 'container:x' }, networking: {} }), {})
    const endpoints = [{ networkId: 'abcdef', networkName: 'front' }]
    assert.deepEqual(
      networks({
        config: { MacAddress: '02:42:ac:11:00:02' },
        hostConfig: { NetworkMode: 'abc' },
        networking: {},
        endpoints,
      }),
      { front: { MacAddress: '02:42:ac:11:00:02' } },
    )
    assert.deepEqual(
      networks({ networks: {}, networking: { left: {} } }),
      {},
      'records of this release are not converted',
    )
  })

  it('leaves out invalid addresses', () => {
    const { config, hostConfig, networks } = upgradeContainer(
      recordWith({
        config: { ExposedPorts: { '80/tcp': {}, $PORT: {} } },
        hostConfig: {
          Dns: ['1.1.1.1', 'one.one'],
          PortBindings: {
            '80/tcp': [
              { HostIp: 'localhost', HostPort: '80' },
              { HostIp: '', HostPort: '81' },
            ],
            '81/tcp': null,
            '82/tcp': [{ HostIp: 'localhost' }],
          },
        },
        networking: {
          bridge: {
            MacAddress: 'x',
            IPAMConfig: { IPv4Address: '10.0.0', IPv6Address: 'fd00::1', LinkLocalIPs: ['x', '169.254.1.1'] },
          },
        },
        endpoints: [],
      }),
    )
    assert.deepEqual(config.ExposedPorts, { '80/tcp': {} })
    assert.deepEqual(hostConfig, {
      Dns: ['1.1.1.1'],
      PortBindings: { '80/tcp': [{ HostIp: '', HostPort: '81' }], '81/tcp': null },
    })
    assert.deepEqual(networks, { bridge: { IPAMConfig: { IPv6Address: 'fd00::1', LinkLocalIPs: ['169.254.1.1'] } } })
  })
})

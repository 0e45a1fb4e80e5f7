import { strict as assert } from 'node:assert'
import type { ContainerRecord } from '#engine/containers/container-record.js'
import { checkEndpoint, checkTogether, chooseNetworks, endpointSettings } from '#engine/containers/net/network-plan.js'
import type { EndpointSettings } from '#model/engine-api/network.js'

const recordWith = (hostConfig: object) =>
  ({
    id: 'c'.repeat(64),
    name: 'web',
    config: {},
    hostConfig,
    endpoints: [],
    networks: { front: {}, back: {} },
  }) as unknown as ContainerRecord

describe('the network plan of a container', () => {
  it('contains only the networks that a client names', () => {
    const ids: Record<string, string> = { abcd: 'inner', inner: 'inner', back: 'back' }
    const choose = (mode: string | undefined, endpoints: Record<string, EndpointSettings>): string[] =>
      Object.keys(chooseNetworks({}, { ...(mode && { NetworkMode: mode }) }, endpoints, (ref) => ids[ref] ?? ref))
    assert.deepEqual(choose(undefined, {}), ['bridge'])
    assert.deepEqual(choose('abcd', {}), ['inner'])
    assert.deepEqual(choose(undefined, { inner: {} }), ['inner'], 'the default network is not added')
    assert.deepEqual(choose('default', { default: {}, inner: {} }), ['bridge', 'inner'])
    assert.deepEqual(choose('abcd', { back: {}, inner: {} }), ['inner', 'back'], 'the main network is first')
    assert.deepEqual(choose('container:x', { inner: {} }), [])
    assert.deepEqual(chooseNetworks({ NetworkDisabled: true }, {}, {}, String), {})
  })

  it('refuses networks that a container cannot be on together', () => {
    const check = (NetworkMode: string, ...networks: string[]): void => checkTogether({ NetworkMode }, networks)
    check('host', 'host')
    check('none', 'none')
    check('none', 'front', 'back')
    for (const [mode, networks, reason] of [
      ['host', ['host', 'front'], /sharing network namespace/],
      ['container:x', [], /sharing network namespace/],
      ['bridge', ['bridge', 'host'], /must be created in host network mode/],
      ['none', ['none', 'front'], /private \(none\) mode/],
    ] as const)
      assert.throws(() => check(mode, ...networks), { kind: 'invalid', message: reason })
  })

  it('refuses names and addresses that a container cannot have on a network', () => {
    const IPAMConfig = { IPv4Address: '10.0.0.5' }
    checkEndpoint('net', { IPAMConfig, Aliases: ['web'] }, ['fd00::/64', '10.0.0.0/24'])
    checkEndpoint('unknown', { IPAMConfig })
    assert.throws(
      () => checkEndpoint('net', { IPAMConfig }, ['10.0.1.0/24']),
      /no configured subnet contains IP address 10\.0\.0\.5/,
    )
    assert.throws(() => checkEndpoint('bridge', { IPAMConfig }), /supported on user-defined networks only/)
    assert.throws(() => checkEndpoint('bridge', { Aliases: ['web'] }), /supported for user-defined networks/)
  })

  it('refuses link-local addresses that are none', () => {
    const asked = (...LinkLocalIPs: string[]): EndpointSettings => ({ IPAMConfig: { LinkLocalIPs } })
    checkEndpoint('bridge', asked('169.254.7.7', 'fe80::254:77'))
    for (const address of ['169.253.5.5', '2001:db8::89'])
      assert.throws(() => checkEndpoint('bridge', asked(address)), /invalid link-local IP address/)
    const { linkLocalAddresses } = endpointSettings(recordWith({}), 'front', asked('169.254.7.7'))
    assert.deepEqual(linkLocalAddresses, ['169.254.7.7'])
  })

  it('knows on which networks --sysctl turns IPv6 off', () => {
    const disabledOn = (Sysctls: Record<string, string>): string[] =>
      ['front', 'back'].filter((network) => endpointSettings(recordWith({ Sysctls }), network, {}).ipv6Disabled)
    assert.deepEqual(disabledOn({ 'net.ipv6.conf.all.disable_ipv6': '1' }), ['front', 'back'])
    assert.deepEqual(disabledOn({ 'net.ipv6.conf.eth0.disable_ipv6': '1' }), ['front'])
    assert.deepEqual(disabledOn({ 'net.ipv6.conf.all.disable_ipv6': '0' }), [])
  })

  it('gives the MAC address of a container to its main network', () => {
    const MacAddress = '02:42:08:26:a9:55'
    const choose = (mode: string, ...names: string[]): unknown =>
      chooseNetworks(
        { MacAddress },
        { NetworkMode: mode },
        Object.fromEntries(names.map((name) => [name, {}])),
        (ref) => (ref === 'abcd' ? 'inner' : ref),
      )
    assert.deepEqual(choose('abcd'), { inner: { MacAddress } })
    assert.deepEqual(choose('abcd', 'back', 'inner'), { inner: { MacAddress }, back: {} })
    assert.deepEqual(choose('default', 'inner'), { inner: { MacAddress } }, 'the only one')
    assert.throws(() => choose('default', 'inner', 'back'), { kind: 'invalid' })
  })
})

import { strict as assert } from 'node:assert'
import type { NetworkInterfaceInfo } from 'node:os'
import {
  chooseAddresses,
  joinAddress,
  resolveAdvertiseAddress,
  resolveDataPathAddress,
  resolveListenAddress,
  splitAddress,
  type Interfaces,
  type ManagerRoute,
} from '#node/addresses.js'

const info = (address: string, internal = false): NetworkInterfaceInfo =>
  ({
    address,
    family: address.includes(':') ? 'IPv6' : 'IPv4',
    internal,
    netmask: '',
    mac: '',
    cidr: null,
    scopeid: 0,
  }) as NetworkInterfaceInfo

const one: Interfaces = {
  lo: [info('127.0.0.1', true)],
  eth0: [info('10.0.0.5'), info('fd00::5')],
  skep0: [info('172.17.0.1')],
  // The bridges of a Docker engine that runs beside skepd.
  docker0: [info('172.18.0.1')],
  docker_gwbridge: [info('172.19.0.1')],
  virbr0: [info('192.168.122.1')],
}
const two: Interfaces = { ...one, eth1: [info('10.1.0.5')] }

describe('a node', () => {
  it('splits and joins addresses', () => {
    assert.deepEqual(splitAddress('10.0.0.1:99', 2377), { host: '10.0.0.1', port: 99 })
    assert.deepEqual(splitAddress('eth0', 2377), { host: 'eth0', port: 2377 })
    assert.deepEqual(splitAddress('fd00::1', 2377), { host: 'fd00::1', port: 2377 })
    assert.deepEqual(splitAddress('[fd00::1]:99', 2377), { host: 'fd00::1', port: 99 })
    assert.equal(joinAddress('fd00::1', 99), '[fd00::1]:99')
    for (const bad of ['a:b:c', '10.0.0.1:99999', '10.0.0.1:x']) assert.throws(() => splitAddress(bad, 2377), /invalid/)
  })

  it('listens on all addresses by default', () => {
    assert.equal(resolveListenAddress('', one), '0.0.0.0:2377')
    assert.equal(resolveListenAddress('eth0:99', one), '10.0.0.5:99')
    assert.throws(() => resolveListenAddress('eth9', one), /eth9 is neither/)
  })

  it('advertises its only address, and asks for one if there are several', () => {
    assert.equal(resolveAdvertiseAddress('', '0.0.0.0:2377', one), '10.0.0.5:2377')
    assert.equal(resolveAdvertiseAddress('', '10.9.9.9:2400', two), '10.9.9.9:2400')
    assert.equal(resolveAdvertiseAddress('eth1', '0.0.0.0:2400', two), '10.1.0.5:2400')
    assert.throws(
      () => resolveAdvertiseAddress('', '0.0.0.0:2377', two),
      /could not choose an IP address to advertise since this system has multiple addresses on different interfaces \(10\.0\.0\.5 on eth0 and 10\.1\.0\.5 on eth1\) - specify one with --advertise-addr/,
    )
    assert.throws(() => resolveAdvertiseAddress('0.0.0.0', '0.0.0.0:2377', one), /non-zero IP address/)
    assert.throws(
      () => resolveAdvertiseAddress('', '0.0.0.0:2377', { lo: one['lo'] }),
      /could not find the system's IP address/,
    )
  })

  it('advertises the address with the route to the manager, if it has several', () => {
    const chosen = (interfaces: Interfaces, route: ManagerRoute): string =>
      resolveAdvertiseAddress('', '0.0.0.0:2377', interfaces, route)
    assert.equal(chosen(two, { family: 4, source: '10.1.0.5' }), '10.1.0.5:2377')
    assert.equal(chosen(two, { family: undefined, source: '10.0.0.5' }), '10.0.0.5:2377')
    assert.equal(chosen(two, { family: 6, source: 'fd00::5' }), '[fd00::5]:2377')
    // The manager is a virtual machine of this host, or its name leads to both families.
    assert.equal(chosen(one, { family: 4, source: '192.168.122.1' }), '10.0.0.5:2377')
    assert.equal(chosen(one, { family: undefined, source: 'fd00::5' }), '10.0.0.5:2377')
    const home = { eth0: [info('fd00::5'), info('2001:db8::5')] }
    assert.equal(chosen(home, { family: 6, source: '2001:db8::1234:5678' }), '[2001:db8::5]:2377')
    for (const source of [undefined, '192.168.122.1'])
      assert.throws(() => chosen(two, { family: 4, source }), /could not choose an IP address/)
  })

  it('listens on IPv6 if it advertises IPv6', () => {
    const defaults = { listenAddr: '0.0.0.0:2377', advertiseAddr: '', dataPathAddr: '' }
    for (const ipv4 of [[], [info('169.254.7.7')], [info('192.0.0.1')]])
      assert.deepEqual(chooseAddresses(defaults, '', { eth0: [...ipv4, info('2001:db8::5')] }), {
        listenAddress: '[::]:2377',
        advertiseAddress: '[2001:db8::5]:2377',
        dataPathAddress: '2001:db8::5',
        managers: [],
      })
    assert.equal(chooseAddresses(defaults, '', one).listenAddress, '0.0.0.0:2377')
    const named = { ...defaults, listenAddr: '10.0.0.5', advertiseAddr: 'fd00::5' }
    assert.equal(chooseAddresses(named, '', one).listenAddress, '10.0.0.5:2377')
  })

  it('sends data over the advertised address by default', () => {
    const everywhere = '0.0.0.0:2377'
    assert.deepEqual(resolveDataPathAddress('', '10.0.0.5:2377', everywhere, one), { dataPathAddress: '10.0.0.5' })
    assert.deepEqual(resolveDataPathAddress('eth1', '10.0.0.5:2377', everywhere, two), { dataPathAddress: '10.1.0.5' })
    assert.throws(() => resolveDataPathAddress('0.0.0.0', '10.0.0.5:2377', everywhere, two), /non-zero/)
  })

  it('has others send data to an address that a router translates, and receives it at its own', () => {
    const behind = (dataPathAddress: string) => ({ dataPathAddress, publicDataPathAddress: '203.0.113.9' })
    assert.deepEqual(resolveDataPathAddress('', '203.0.113.9:2377', '0.0.0.0:2377', one), behind('10.0.0.5'))
    assert.deepEqual(resolveDataPathAddress('', '203.0.113.9:2377', '10.1.0.5:2377', two), behind('10.1.0.5'))
    assert.deepEqual(resolveDataPathAddress('203.0.113.9', '10.1.0.5:2377', '0.0.0.0:2377', two), behind('10.1.0.5'))
    assert.deepEqual(resolveDataPathAddress('eth0', '203.0.113.9:2377', '0.0.0.0:2377', one), {
      dataPathAddress: '10.0.0.5',
    })
    assert.throws(
      () => resolveDataPathAddress('', '203.0.113.9:2377', '0.0.0.0:2377', two),
      /must specify a listening address because the address to advertise is not recognized as a system address/,
    )
  })
})

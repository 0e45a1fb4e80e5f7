import { strict as assert } from 'node:assert'
import { checkGatewayModes, readBridgeOptions } from '#engine/network/drivers/bridge/bridge-options.js'

const id = '0123456789abcdef'.repeat(4)
const prefix = 'com.docker.network.bridge.'

describe('bridge options', () => {
  it("have Docker's defaults", () => {
    assert.deepEqual(readBridgeOptions(id, {}, 1500), {
      device: 'br-0123456789ab',
      icc: true,
      masquerade: true,
      hostIp: undefined,
      mtu: 1500,
      containerPrefix: 'eth',
      isolated: [],
      unprotected: [],
      sourceIps: [],
      inhibitIpv4: false,
    })
  })

  it('override the defaults', () => {
    const options = {
      [`${prefix}name`]: 'mine',
      [`${prefix}enable_icc`]: 'false',
      [`${prefix}enable_ip_masquerade`]: '0',
      [`${prefix}host_binding_ipv4`]: '127.0.0.1',
      'com.docker.network.driver.mtu': '1400',
      'com.docker.network.container_iface_prefix': 'net',
      [`${prefix}gateway_mode_ipv4`]: 'isolated',
      [`${prefix}gateway_mode_ipv6`]: 'nat-unprotected',
      'com.docker.network.host_ipv6': '2001:db8::7',
      [`${prefix}inhibit_ipv4`]: 'true',
      'some.other': 'ignored',
    }
    assert.deepEqual(readBridgeOptions(id, options, 1500), {
      device: 'mine',
      icc: false,
      masquerade: false,
      hostIp: '127.0.0.1',
      mtu: 1400,
      containerPrefix: 'net',
      isolated: [4],
      unprotected: [6],
      sourceIps: ['2001:db8::7'],
      inhibitIpv4: true,
    })
  })

  it('refuse invalid gateway modes', () => {
    const check = (mode: string, internal: boolean): void =>
      checkGatewayModes({ internal, options: { [`${prefix}gateway_mode_ipv6`]: mode } })
    check('isolated', true)
    assert.throws(() => check('isolated', false), { kind: 'invalid', message: /only be used for an internal network/ })
    assert.throws(() => check('island', true), { kind: 'invalid', message: /unknown gateway mode island/ })
  })

  const bad: [string, string][] = [
    ['com.docker.network.host_ipv4', '2001:db8::7'],
    [`${prefix}name`, 'a-name-that-is-too-long'],
    [`${prefix}name`, 'a/b'],
    [`${prefix}name`, 'x"; flush ruleset'],
    [`${prefix}enable_icc`, 'maybe'],
    [`${prefix}host_binding_ipv4`, 'fd00::1'],
    ['com.docker.network.driver.mtu', 'big'],
    ['com.docker.network.driver.mtu', '12'],
    ['com.docker.network.container_iface_prefix', '1/'],
  ]
  for (const [name, value] of bad) {
    it(`refuse ${name}=${value}`, () =>
      assert.throws(() => readBridgeOptions(id, { [name]: value }, 1500), { kind: 'invalid' }))
  }
})

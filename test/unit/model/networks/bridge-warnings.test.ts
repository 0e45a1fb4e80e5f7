import { strict as assert } from 'node:assert'
import { bridgeWarnings, type NetworkWithOptions } from '#model/networks/bridge-warnings.js'

function warningOf(option: string, value: string, more: Partial<NetworkWithOptions> = {}): string {
  const options = { [`com.docker.network.bridge.${option}`]: value }
  return bridgeWarnings({ name: 'n', driver: 'bridge', internal: false, options, ...more }).join('\n')
}

describe('warnings of bridge options', () => {
  for (const option of ['gateway_mode_ipv4', 'gateway_mode_ipv6'])
    it(`say that ${option}=routed opens a port of the host, and nothing of the modes that work`, () => {
      assert.match(warningOf(option, 'routed'), new RegExp(`^network n: ${option}=routed .* opens a port of the host`))
      for (const mode of ['nat', 'nat-unprotected', 'isolated']) assert.equal(warningOf(option, mode), '')
    })

  it('name the options that are ignored', () => {
    assert.match(warningOf('trusted_host_interfaces', 'eth1'), /trusted_host_interfaces is ignored/)
    assert.match(warningOf('firewalld_zone', 'dmz'), /firewalld_zone is ignored/)
  })

  it('leave out networks on which the options mean nothing', () => {
    for (const more of [{ internal: true }, { driver: 'macvlan' }])
      assert.equal(warningOf('gateway_mode_ipv4', 'routed', more), '')
  })
})

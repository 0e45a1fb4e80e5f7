import { strict as assert } from 'node:assert'
import { createBody } from '#api/containers/shape.js'
import type { Check } from '#model/schema/json-check.js'
import { connectBody, createBody as networkBody } from '#api/networks/shape.js'
import { initBody } from '#api/swarm/shape.js'
import { isAddress, isMacAddress, isSubnet } from '#model/networks/address-text.js'
import { serviceSpec } from '#model/service.js'

/** A body with this value at a path such as `HostConfig.Dns[0]`. */
function bodyWith(place: string, value: string): unknown {
  const steps = place.split('.')
  return steps.reduceRight<unknown>((inner, step) => {
    const [, name = '', inList] = /^(\w+)(\[0\])?$/.exec(step) ?? []
    return { [name]: inList === undefined ? inner : [inner] }
  }, value)
}

describe('addresses in request bodies', () => {
  const endpoint = 'NetworkingConfig.EndpointsConfig.net'
  const places: [Check<unknown>, string[]][] = [
    [
      createBody,
      [
        'MacAddress',
        'HostConfig.Dns[0]',
        'HostConfig.PortBindings.80[0].HostIp',
        `${endpoint}.MacAddress`,
        `${endpoint}.IPAMConfig.IPv4Address`,
        `${endpoint}.IPAMConfig.IPv6Address`,
        `${endpoint}.IPAMConfig.LinkLocalIPs[0]`,
      ],
    ],
    [connectBody, ['EndpointConfig.IPAMConfig.IPv4Address', 'EndpointConfig.MacAddress']],
    [
      networkBody,
      [
        'IPAM.Config[0].Subnet',
        'IPAM.Config[0].IPRange',
        'IPAM.Config[0].Gateway',
        'IPAM.Config[0].AuxiliaryAddresses.router',
      ],
    ],
    [
      serviceSpec.fromJson,
      ['TaskTemplate.ContainerSpec.DNSConfig.Nameservers[0]', 'TaskTemplate.ContainerSpec.Hosts[0]'],
    ],
    [initBody, ['DefaultAddrPool[0]']],
  ]
  for (const [check, each] of places)
    for (const place of each) {
      it(`are refused at ${place} if they are malformed`, () =>
        assert.throws(
          () => check(bodyWith(place, '10.0.0'), ''),
          (thrown: Error) => {
            assert(thrown.message.startsWith(`invalid JSON: ${place} must be a`), thrown.message)
            return true
          },
        ))
    }

  it('may be empty where clients send all fields', () => {
    for (const place of ['MacAddress', 'HostConfig.PortBindings.80[0].HostIp', `${endpoint}.IPAMConfig.IPv4Address`])
      assert.doesNotThrow(() => createBody(bodyWith(place, ''), ''))
  })

  it('are accepted only in these forms', () => {
    const fit = (accepts: (text: string) => boolean, ...texts: string[]): string[] => texts.filter(accepts)
    const addresses = ['10.0.0.1', 'fd00::1', 'fe80::1%eth0']
    assert.deepEqual(
      fit(
        isAddress,
        ...addresses,
        '',
        '10.1',
        '010.0.0.1',
        '10.0.0.1%eth0',
        'fe80::1%',
        'fe80::1%a\nb',
        '::ffff:01.2.3.4',
        '00001::',
      ),
      addresses,
    )
    const subnets = ['10.0.0.0/8', '10.1.2.3/32', 'fd00::/64', '0.0.0.0/0']
    assert.deepEqual(
      fit(isSubnet, ...subnets, '', '10.0.0.0', '10.0.0.0/33', '10.0.0.0/08', 'fd00::/129', 'fe80::1%a/64'),
      subnets,
    )
    const macs = ['02:42:ac:11:00:02', '02-42-AC-11-00-02']
    assert.deepEqual(fit(isMacAddress, ...macs, '', '02:42:ac:11:00', '02:42-ac:11:00:02', '0242ac110002'), macs)
  })
})

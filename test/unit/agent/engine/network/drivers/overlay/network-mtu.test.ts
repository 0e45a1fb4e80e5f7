import { strict as assert } from 'node:assert'
import { storedNetwork } from '#agent/network/tables/stored-network.js'
import { networkMtuOf } from '#engine/network/drivers/overlay/network-mtu.js'
import { mtuOption, type Network } from '#model/network.js'
import { clusterNetwork, httpNetworkRow } from '#test/support/networks/network-rows.js'

function sizesOf(network: Network, interfaceMtu: number, mtu?: number, address = '192.0.2.1'): number[] {
  const { device, tcp } = networkMtuOf(storedNetwork(network), { address, mtu }, interfaceMtu)
  return [device, tcp]
}

describe('the MTU of an overlay network', () => {
  it("is never above the interface's because of the swarm's setting", () => {
    assert.deepEqual(sizesOf(clusterNetwork('back'), 1500, 9000), [1450, 1450])
  })

  it("is the network's own, unless the swarm's setting leaves less", () => {
    const network = clusterNetwork('back', { driver: { name: 'overlay', options: { [mtuOption]: '1400' } } })
    assert.deepEqual(
      [undefined, 1500, 1300].map((setting) => sizesOf(network, setting ? 1500 : 1280, setting)[0]),
      [1400, 1400, 1250],
    )
  })

  it('lets routes send jumbo frames only with the setting, but accept them always', () => {
    const routes = httpNetworkRow(true)
    assert.deepEqual(sizesOf(routes, 9001), [8871, 1370])
    assert.deepEqual(sizesOf(routes, 9001, undefined, '2001:db8::1'), [8851, 1338])
    assert.deepEqual(sizesOf(httpNetworkRow(false), 9001), [8951, 1450])
    assert.deepEqual(sizesOf(routes, 9001, 9001), [8871, 8871])
    assert.deepEqual(sizesOf(routes, 1500, undefined, '2001:db8::1'), [1350, 1350])
  })
})

import { strict as assert } from 'node:assert'
import type { NetworkInterfaceInfo } from 'node:os'
import {
  addressesToFollow,
  hasHadAddress,
  hasMoved,
  listMissingAddresses,
  withChangedAddresses,
} from '#node/address-changes.js'
import { chooseAddresses, type Interfaces } from '#node/addresses.js'
import type { SwarmState } from '#node/state-file.js'

function host(addresses: Record<string, string>): Interfaces {
  const info = (address: string) => ({ address, family: 'IPv4', internal: false }) as NetworkInterfaceInfo
  return Object.fromEntries(Object.entries(addresses).map(([name, list]) => [name, list.split(' ').map(info)]))
}

function joined(interfaces: Interfaces, options: Partial<Parameters<typeof chooseAddresses>[0]> = {}): SwarmState {
  const state = chooseAddresses({ listenAddr: '', advertiseAddr: '', dataPathAddr: '', ...options }, '', interfaces)
  const managers = [
    { nodeId: 'me', address: state.advertiseAddress, weight: 1 },
    { nodeId: 'other', address: '10.0.0.9:2377', weight: 1 },
  ]
  return { ...state, managers, followed: addressesToFollow(state, interfaces), engineId: 'engine' }
}

/** The state after the host has had these addresses, one after another. */
const after = (state: SwarmState, ...steps: Record<string, string>[]): SwarmState =>
  steps.reduce((now, step) => withChangedAddresses(now, 'me', host(step)) ?? now, state)

describe('a node whose host changes its address', () => {
  const plain = joined(host({ eth0: '10.0.0.5' }))

  it('takes the new one wherever it used the old one, although the ingress device still has a copy', () => {
    const before = joined(host({ eth0: '10.0.0.5' }), { listenAddr: 'eth0:2400' })
    const state = after(before, { eth0: '10.0.0.6', 'sk-ingress': '10.0.0.5' })
    assert.deepEqual(
      [state.listenAddress, state.advertiseAddress, state.dataPathAddress, ...state.managers.map((one) => one.address)],
      ['10.0.0.6:2400', '10.0.0.6:2400', '10.0.0.6', '10.0.0.6:2400', '10.0.0.9:2377'],
    )
    assert.deepEqual([hasMoved(before), hasMoved(state)], [false, true])
  })

  it('stays while it has the old one, has none, or cannot tell which is the new one', () => {
    for (const eth0 of ['10.0.0.5 10.0.0.6', '169.254.3.4', '10.0.0.6 10.0.0.7'])
      assert.equal(withChangedAddresses(plain, 'me', host({ eth0 })), undefined, eth0)
  })

  it('never moves to an address that the host had beside it', () => {
    const onVpn = joined(host({ eth0: '203.0.113.5', vpn0: '100.64.0.5' }), { advertiseAddr: 'vpn0' })
    assert.equal(after(onVpn, { eth0: '203.0.113.5' }, { eth0: '203.0.113.6' }), onVpn)
    assert.equal(after(onVpn, { eth0: '203.0.113.6', vpn0: '100.64.0.6' }).dataPathAddress, '100.64.0.6')
    const alias = joined(host({ eth0: '203.0.113.5 10.0.0.5' }), { advertiseAddr: '10.0.0.5' })
    assert.equal(after(alias, { eth0: '203.0.113.5' }), alias)
  })

  it('stays on its VPN if its public interface had only the other family', () => {
    const onVpn = joined(host({ eth0: '2001:db8::5', vpn0: '100.64.0.5' }), { advertiseAddr: 'vpn0' })
    assert.equal(after(onVpn, { eth0: '2001:db8::5 203.0.113.5' }), onVpn)
  })

  it('names the addresses that it lacks, and their use', () => {
    const both = host({ eth0: '203.0.113.5', vpn0: '100.64.0.5' })
    const missing = (options: Parameters<typeof joined>[1]) =>
      listMissingAddresses(joined(both, options), host({ eth0: '203.0.113.5', 'sk-ingress': '100.64.0.5' }))
    const vpn = { address: '100.64.0.5', device: 'vpn0' }
    assert.deepEqual(missing({ advertiseAddr: 'vpn0' }), [{ ...vpn, isForManagement: true }])
    assert.deepEqual(missing({ advertiseAddr: 'eth0', dataPathAddr: 'vpn0' }), [{ ...vpn, isForManagement: false }])
    assert.deepEqual(missing({ advertiseAddr: '198.51.100.5', listenAddr: 'eth0' }), [])
  })

  it('works on without an address only if this very daemon has had it', () => {
    const state = { ...plain, engineId: 'original' }
    assert.equal(hasHadAddress(state, 'original', '10.0.0.5:2377'), true)
    assert.equal(hasHadAddress(state, 'restored', '10.0.0.5:2377'), false)
    assert.equal(hasHadAddress({ ...state, followed: addressesToFollow(plain, {}) }, 'original', '10.0.0.5'), false)
  })

  it('follows its only address to another interface, and returns to the first', () => {
    assert.equal(after(plain, { ens3: '10.9.0.5' }, { ens3: '10.9.0.6' }).dataPathAddress, '10.9.0.6')
    assert.equal(
      after(plain, { wlan0: '10.9.0.5' }, { wlan0: '10.9.0.5', eth0: '10.0.0.6' }).dataPathAddress,
      '10.0.0.6',
    )
    assert.equal(after(plain, { eth0: '10.0.0.6' }, { eth0: '10.0.0.6 10.0.0.5' }).dataPathAddress, '10.0.0.5')
  })

  it('keeps an address that a router translates', () => {
    const state = after(joined(host({ eth0: '10.0.0.5' }), { advertiseAddr: '203.0.113.9' }), { eth0: '10.0.0.6' })
    assert.deepEqual(
      [state.advertiseAddress, state.publicDataPathAddress, state.dataPathAddress],
      ['203.0.113.9:2377', '203.0.113.9', '10.0.0.6'],
    )
  })

  it('follows with a state whose address is gone already', () => {
    const now = { eth0: '10.0.0.6' }
    const followed = addressesToFollow(plain, host(now))
    assert.equal(after({ ...plain, followed }, now).advertiseAddress, '10.0.0.6:2377')
  })
})

import { strict as assert } from 'node:assert'
import type { AddressBook } from '#engine/network/address-book.js'
import { storedNetwork } from '#agent/network/tables/stored-network.js'
import type { EndpointTable } from '#engine/network/endpoint-table.js'
import type { HostKernel } from '#engine/network/host-kernel.js'
import type { HostTable } from '#engine/network/firewall/host-table.js'
import { Networks, type NetworksDeps } from '#engine/network/networks.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { systemRng } from '#sys/system-rng.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'
import { clusterNetwork } from '#test/support/networks/network-rows.js'

/** Networks without a kernel. The removal of a network is only recorded. */
class Fixture {
  /** The number of endpoints on the earlier network. */
  endpoints = 0
  /** Called when the endpoints are read. */
  onEndpointsRead: () => void = () => undefined
  removed: string[] = []
  removal: Promise<void> = Promise.resolve()
  readonly networks: Networks

  constructor() {
    const ofNetwork = (): unknown[] => {
      const found = Array.from({ length: this.endpoints })
      this.onEndpointsRead()
      return found
    }
    const given = {
      kernel: {} as HostKernel,
      table: {} as HostTable,
      addresses: { addNetwork: () => undefined, removeNetwork: () => undefined } as unknown as AddressBook,
      endpoints: { ofNetwork } as unknown as EndpointTable,
      store: { list: () => [], get: () => undefined, put: () => Promise.resolve(), delete: () => Promise.resolve() },
      log: nullLogger,
      clock: new ManualClock(),
      rng: systemRng,
      ids: idSource(systemRng),
      options: {},
      overlayDir: '/nowhere',
      encryption: {},
      onClusterNetworks: () => undefined,
    } as unknown as NetworksDeps
    this.networks = new Networks(given)
    this.networks.overlayDriver.removeNetwork = async ({ id }) => {
      this.removed.push(id)
      await this.removal
    }
  }
}

describe('a cluster network with the name of an earlier one', () => {
  const signal = new AbortController().signal
  const earlier = { ...storedNetwork(clusterNetwork('back')), id: 'earlier' }
  const later = { ...storedNetwork(clusterNetwork('back')), id: 'later' }

  async function fixture(): Promise<Fixture> {
    const made = new Fixture()
    await made.networks.ensureCluster(earlier)
    return made
  }

  it('notices that the last container leaves just as the wait begins', async () => {
    const made = await fixture()
    made.endpoints = 1
    made.onEndpointsRead = () => {
      if (made.endpoints === 0) return
      queueMicrotask(() => {
        made.endpoints = 0
        made.networks.changed()
      })
    }
    let left = false
    void made.networks.waitUntilNameIsFree(later, signal).then(() => (left = true))
    await settle()
    assert.ok(left)
    assert.deepEqual(made.removed, ['earlier'])
  })

  it('waits for a removal in progress, and does not remove the network again', async () => {
    const made = await fixture()
    let done: () => void = () => undefined
    made.removal = new Promise((resolve) => (done = resolve))
    const removing = made.networks.forgetCluster('earlier')
    let left = false
    const waiting = made.networks.waitUntilNameIsFree(later, signal).then(() => (left = true))
    await settle()
    assert.equal(left, false)
    done()
    await Promise.all([removing, waiting])
    assert.deepEqual(made.removed, ['earlier'])
  })

  it('stops waiting with the reason of the signal', async () => {
    const made = await fixture()
    made.endpoints = 1
    const ended = new AbortController()
    const waiting = assert.rejects(made.networks.waitUntilNameIsFree(later, ended.signal), /waited long enough/)
    await settle()
    ended.abort(new Error('waited long enough'))
    await waiting
    assert.deepEqual(made.removed, [])
  })
})

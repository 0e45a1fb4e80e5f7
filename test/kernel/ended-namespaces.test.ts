import { strict as assert } from 'node:assert'
import { readdirSync } from 'node:fs'
import { manySandboxes } from '#engine/network/container-sandboxes.js'
import type { NetworkController } from '#engine/network/controller.js'
import {
  releaseAfterQuietMs,
  releasedAtOnce,
  releasePeriodMs,
} from '#engine/network/drivers/bridge/ended-namespaces.js'
import { eventually } from '../support/eventually.js'
import { NetworkHost } from '../support/network-host.js'

const idOf = (n: number): string => String(n).padStart(64, '0')

describe('the network namespaces of containers that end together', () => {
  const endedCount = releasedAtOnce + 5
  let host: NetworkHost
  let networks: NetworkController

  beforeEach(async () => {
    host = new NetworkHost()
    networks = await host.controller()
    await networks.recover(new Set())
  })
  afterEach(() => host[Symbol.dispose]())

  const ports = () => networks.kernel.links.list().filter(({ name }) => name.startsWith('skv'))
  const heldCount = (): number => networks.networks.bridgeDriver.endedNamespaces.count

  async function start(n: number): Promise<void> {
    await networks.createSandbox(idOf(n))
    await networks.connect(idOf(n), 'bridge', { containerName: `c${n}` })
  }

  async function endOnCrowdedHost(): Promise<void> {
    for (let n = 0; n < endedCount; n++) await start(n)
    for (let n = endedCount; n < manySandboxes; n++) await networks.createSandbox(idOf(n), { kind: 'host' })
    for (let n = 0; n < endedCount; n++) {
      await host.clock.advance(releaseAfterQuietMs - 1)
      await networks.removeSandbox(idOf(n))
    }
  }

  it('stay, disconnected, until no more containers end, and then go in portions', async () => {
    await endOnCrowdedHost()
    await eventually('all ports are down', () => ports().every(({ up }) => !up))
    assert.equal(ports().length, endedCount)
    assert.deepEqual(readdirSync(host.netnsDir), [])
    await host.clock.advance(releaseAfterQuietMs)
    await eventually('the first portion is gone', () => ports().length === endedCount - releasedAtOnce)
    await host.clock.advance(releasePeriodMs)
    await eventually('all ports are gone', () => ports().length === 0)
  })

  it('give up a port of the bridge for each new container', async () => {
    await endOnCrowdedHost()
    await start(0)
    assert.equal(heldCount(), endedCount - 1)
    await eventually('the bridge has as many ports as before', () => ports().length === endedCount)
  })

  it('go when the daemon ends', async () => {
    await endOnCrowdedHost()
    networks.networks.bridgeDriver.close()
    await eventually('all ports are gone', () => ports().length === 0)
  })

  it('go at once on a host with few containers', async () => {
    await start(0)
    await networks.removeSandbox(idOf(0))
    await eventually('the port is gone', () => ports().length === 0)
  })
})

import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { createServer, Socket } from 'node:net'
import { join } from 'node:path'
import { releaseAfterQuietMs, releasedAtOnce, releasePeriodMs } from '#base/after-burst.js'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { manySandboxes } from '#engine/network/container-sandboxes.js'
import type { NetworkController } from '#engine/network/controller.js'
import { eventually } from '../support/eventually.js'
import { NetworkHost } from '../support/networks/network-host.js'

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

  it('stay connected while a connection has data to deliver', async () => {
    await endOnCrowdedHost()
    await start(0)
    const bind = { address: '0.0.0.0', port: 7000 }
    const server = createServer().listen({
      fd: inNetns(host.host, () => openSocket({ protocol: 'tcp', family: 4, bind, backlog: 1 })),
    })
    const sender = new Socket({
      fd: inNetns(join(host.netnsDir, idOf(0)), () => openSocket({ protocol: 'tcp', family: 4 })),
    })
    let received = ''
    const accepted = once(server, 'connection') as Promise<[Socket]>
    await once(sender.connect(bind.port, '192.0.2.1'), 'connect')
    const [receiver] = await accepted
    receiver.on('data', (chunk) => (received += chunk.toString()))
    try {
      await networks.removeSandbox(idOf(0))
      // Requests run in order, so the earlier ones are done after this.
      await networks.kernel.remover.setDown(['missing'])
      sender.end('the last bytes')
      await eventually('the last bytes have arrived', () => received === 'the last bytes')
    } finally {
      for (const socket of [sender, receiver]) socket.destroy()
      server.close()
    }
  })

  it('stay although their name server still listens', async () => {
    await endOnCrowdedHost()
    await start(0)
    await networks.serveNames(idOf(0), { upstreams: [], ndotsSet: false })
    await networks.removeSandbox(idOf(0))
    assert.equal(heldCount(), endedCount)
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

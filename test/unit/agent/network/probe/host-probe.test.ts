import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { answerProbeHost, probeHost } from '#agent/network/probe/host-probe.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('a probe of a host', () => {
  const { signal } = new AbortController()

  it('is answered by an open port, and by a closed one', async () => {
    const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const ports = [{ host: '127.0.0.1', port: (server.address() as AddressInfo).port }]
    assert.equal(await probeHost(ports, signal), true)
    await once(server.close(), 'close')
    assert.equal(await probeHost(ports, signal), true)
  })

  it('shows no silence if it cannot be sent', async () => {
    const clock = new ManualClock()
    const ports = [{ host: '127.0.0.1', port: 1 }]
    const answer = answerProbeHost(ports, () => Promise.reject(new Error('too many open files')), clock)
    await Promise.all([assert.rejects(answer, /too many open files/), clock.advance(5_000)])
  })
})

import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import type { Socket } from 'node:dgram'
import { once } from 'node:events'
import { openSocket } from '#engine/kernel/socket.js'
import { UdpRelay } from '#engine/network/ports/udp-relay.js'
import { systemClock } from '#sys/system-clock.js'
import { nullLogger } from '#base/log.js'
import { freePort } from '../../../../../support/free-port.js'

describe('the UDP relay', () => {
  for (const [name, near, far] of [
    ['IPv4 clients of an IPv6 container', '127.0.0.1', '::1'],
    ['IPv6 clients of an IPv4 container', '::1', '127.0.0.1'],
  ] as const) {
    it(`answers ${name}`, async () => {
      const server = await bound(far)
      server.on('message', (message, { port, address }) => server.send(`heard ${String(message)}`, port, address))
      const target = { address: far, port: server.address().port }
      const relay = new UdpRelay({
        open: () => openSocket({ protocol: 'udp', family: familyOf(far), bind: { address: far, port: 0 } }),
        target: () => target,
        clock: systemClock,
        log: nullLogger,
      })
      const port = await freePort()
      const family = familyOf(near)
      relay.listen({ fd: openSocket({ protocol: 'udp', family, bind: { address: near, port } }), family })
      const client = await bound(near)
      try {
        const answer = once(client, 'message', { signal: AbortSignal.timeout(60_000) })
        client.send('hello', port, near)
        assert.equal(String(((await answer) as [Buffer])[0]), 'heard hello')
      } finally {
        client.close()
        relay[Symbol.dispose]()
        server.close()
      }
    })
  }
})

const familyOf = (address: string): 4 | 6 => (address.includes(':') ? 6 : 4)

async function bound(address: string): Promise<Socket> {
  const socket = createSocket(`udp${familyOf(address)}`).bind(0, address)
  await once(socket, 'listening')
  return socket
}

import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { connect, createServer, type AddressInfo } from 'node:net'
import { askPort } from '#agent/network/ask-port.js'
import type { PortReply } from '#model/monitoring/site.js'
import { systemClock } from '#sys/system-clock.js'

async function askServer(answer: string): Promise<PortReply> {
  await using server = createServer((socket) =>
    socket.on('error', () => undefined).once('data', () => socket.end(answer)),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  return await askPort({ clock: systemClock }, () => connect(port, '127.0.0.1'), { host: 'localhost', path: '/' })
}

describe('asking a port', () => {
  it('reads the status of an answer whose lines end without CR', async () => {
    assert.deepEqual(await askServer('HTTP/1.1 500 Broken\nServer: cgi\n\n'), { result: 'answered', status: 500 })
  })

  it('bears a program that speaks no HTTP', async () => {
    assert.deepEqual(await askServer('-ERR unknown command\r\n'), { result: 'accepted' })
  })
})

import { strict as assert } from 'node:assert'
import { connect } from 'node:net'
import { buffer } from 'node:stream/consumers'
import type { Handler } from '#api/route.js'
import { ApiServer } from '#api/server.js'
import { nullLogger } from '#base/log.js'
import { eventually } from '../../support/eventually.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

describe('a connection that was taken over', () => {
  it('keeps the end of its output for a client that reads it late', async () => {
    // More than the kernel's buffers take.
    const output = Buffer.alloc(32_000_000)
    let hasEnded = false
    const handle: Handler = async (exchange) => {
      const connection = await exchange.hijack('application/octet-stream')
      connection.socket?.write(output)
      connection.end()
      hasEnded = true
    }
    const clock = new ManualClock()
    const server = new ApiServer({
      routes: [{ method: 'POST', path: '/output', handle, takesConnection: true }],
      logger: nullLogger,
      clock,
      productVersion: '0.2.0',
    })
    try {
      const socket = connect(await server.listen({ kind: 'tcp', host: '127.0.0.1', port: 0 }), '127.0.0.1')
      socket.write('POST /output HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n')
      await eventually('the output has ended', () => hasEnded)
      await clock.advance(60_000)
      const received = await buffer(socket)
      assert.equal(received.length - received.indexOf(0), output.length)
    } finally {
      await server.close()
    }
  })
})

import { strict as assert } from 'node:assert'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { ConnectionError } from '#registry/errors.js'
import { Transport, type Call } from '#registry/transport.js'

describe('connections to registries', () => {
  it('name the client, and time out if the server is silent, but wait longer after an upload', async () => {
    let userAgent: string | undefined
    const server = createServer((request, response) => {
      userAgent = request.headers['user-agent']
      if (request.method === 'GET') return
      request.resume()
      setTimeout(() => response.writeHead(201).end(), 200)
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    using transport = new Transport({ userAgent: 'test', idleTimeoutMs: 50 })
    const send = (method: Call['method'], body?: Uint8Array) =>
      transport.send({
        method,
        url: new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`),
        trust: { id: '', insecure: false },
        signal: new AbortController().signal,
        upstreamClient: 'Docker-Client/29 (linux)\n',
        ...(body && { body }),
      })
    try {
      assert.equal((await send('PUT')).status, 201)
      assert.equal(userAgent, 'test UpstreamClient(Docker-Client/29 \\(linux\\))')
      assert.equal((await send('PATCH', Buffer.from('layer'))).status, 201)
      await assert.rejects(
        send('GET'),
        (thrown: Error) =>
          thrown instanceof ConnectionError &&
          !thrown.neverConnected &&
          thrown.message.endsWith('timeout awaiting response headers'),
      )
    } finally {
      server.closeAllConnections()
      server.close()
    }
  })
})

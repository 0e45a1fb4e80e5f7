import { strict as assert } from 'node:assert'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { ConnectionError } from '#registry/errors.js'
import { Transport, type Call } from '#registry/transport.js'
import { eventually } from '../../support/eventually.js'

describe('connections to registries', () => {
  it('name the client, and time out if the server is silent, but wait longer after an upload', async () => {
    let userAgent: string | undefined
    const uploads: ServerResponse[] = []
    const server = createServer((request, response) => {
      userAgent = request.headers['user-agent']
      if (request.method === 'GET') return
      request.resume()
      uploads.push(response)
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    using transport = new Transport({ userAgent: 'test', idleTimeoutMs: 2_000 })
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
      const uploaded = Promise.all([send('PUT'), send('PATCH', Buffer.from('layer'))])
      await eventually('both uploads have arrived', () => uploads.length === 2)
      assert.equal(userAgent, 'test UpstreamClient(Docker-Client/29 \\(linux\\))')
      await assert.rejects(
        send('GET'),
        (thrown: Error) =>
          thrown instanceof ConnectionError &&
          !thrown.neverConnected &&
          thrown.message.endsWith('timeout awaiting response headers'),
      )
      // The uploads have now waited for longer than the request that timed out.
      for (const response of uploads) response.writeHead(201).end()
      for (const { status } of await uploaded) assert.equal(status, 201)
    } finally {
      server.closeAllConnections()
      server.close()
    }
  })
})

import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Server } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { Scope } from '#base/scope.js'
import { HttpClient } from '#client/http.js'
import { parseHost } from '#client/host.js'
import { attachmentOf } from '#client/streams.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'

describe('an attachment over TLS', () => {
  it('gets the output that arrives with the upgrade, although its input ends at once', async () => {
    await using scope = new Scope()
    const listen = async (server: Server): Promise<number> => {
      await once(server.listen(0, '127.0.0.1'), 'listening')
      scope.defer(() => void server.close())
      return (server.address() as AddressInfo).port
    }
    const { pem, keyPem } = await issueCertificate('127.0.0.1')
    const sent = ['HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n', 'one ', 'two ']
    // The relay holds the answer until its end, so that the client reads several TLS records at once.
    let hold = (): void => undefined
    const daemonPort = await listen(
      createTlsServer({ cert: pem, key: keyPem, allowHalfOpen: true }, (socket) => {
        socket.on('error', () => undefined)
        socket.once('data', async () => {
          hold()
          for (const text of sent) await new Promise((resolve) => socket.write(text, resolve))
          socket.end('three')
        })
      }),
    )
    const port = await listen(
      createServer({ allowHalfOpen: true }, (client) => {
        const daemon = connect({ port: daemonPort, host: '127.0.0.1', allowHalfOpen: true })
        client.on('error', () => daemon.destroy())
        client.pipe(daemon).pipe(client)
        hold = () => client.cork()
      }),
    )
    const client = new HttpClient(parseHost(`tcp://127.0.0.1:${port}`, true), { verify: false })
    const attachment = attachmentOf(await client.hijack('POST', '/attach'), true)
    attachment.input.end()
    let text = ''
    for await (const { data } of attachment.output) text += data.toString()
    assert.equal(text, 'one two three')
  })
})

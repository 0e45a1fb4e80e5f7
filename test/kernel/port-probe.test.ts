import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { probePort } from '#engine/containers/life/port-probe.js'
import { createNetns, deleteNetns, inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('a traffic check of a port', () => {
  const [address, port] = ['127.0.0.1', 80]
  const clock = new ManualClock()
  let folder: string
  let netns: string
  let server: Server
  let answer: (socket: Socket, request: string) => void

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-port-probe-'))
    netns = join(folder, 'net')
    createNetns(netns)
    server = createServer((socket) =>
      socket.on('error', () => undefined).once('data', (data) => answer(socket, String(data))),
    )
    const fd = inNetns(netns, () => openSocket({ protocol: 'tcp', family: 4, bind: { address, port } }))
    await once(server.listen({ fd }), 'listening')
  })
  after(() => {
    server.close()
    deleteNetns(netns)
    rmSync(folder, { recursive: true })
  })

  const reasonOf = async (probe: Parameters<typeof probePort>[1]): Promise<string> => {
    const { passes, reason } = await probePort(clock, probe, { netns, address, timeoutMs: 2_000 })
    assert.equal(clock.pendingTimers, 0)
    return passes ? 'passes' : reason
  }
  const ask = (given: typeof answer): Promise<string> => {
    answer = given
    return reasonOf({ kind: 'http', port, path: '/ready?a=1' })
  }

  it('passes by TCP while the port accepts', async () => {
    assert.equal(await reasonOf({ kind: 'tcp', port }), 'passes')
    assert.equal(await reasonOf({ kind: 'tcp', port: 81 }), 'port 81 refuses connections')
  })

  it('goes by the HTTP status, also if the server keeps the connection', async () => {
    const withStatus = (status: number): Promise<string> =>
      ask((socket, request) => {
        const code = request.startsWith('GET /ready?a=1 HTTP/1.1\r\n') ? status : 400
        socket.write(`HTTP/1.1 ${code} secret\r\nContent-Length: 2\r\n\r\nok`)
      })
    assert.deepEqual(
      [await withStatus(200), await withStatus(302), await withStatus(503)],
      ['passes', 'passes', 'HTTP status 503'],
    )
  })

  it('reads only the beginning of an answer without an end', async () => {
    const flood = (start: string) => (socket: Socket) => {
      const write = (): unknown => socket.write('x'.repeat(10_000), (thrown) => thrown ?? setImmediate(write))
      socket.write(start, write)
    }
    assert.equal(await ask(flood('HTTP/1.0 200 OK\r\n\r\n')), 'passes')
    assert.equal(await ask(flood('HTTP/1.0 200 OK\r\nA: ')), 'port 80 gives no valid answer')
  })

  it('fails without an answer in HTTP', async () => {
    for (const text of [
      '',
      '-ERR unknown command\r\n',
      'HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n',
    ])
      assert.equal(await ask((socket) => socket.end(text)), 'port 80 gives no valid answer')
    assert.equal(await ask(() => void clock.advance(2_000)), 'port 80 does not answer within 2s')
  })
})

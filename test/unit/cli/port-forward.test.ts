import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { PassThrough } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { portForward } from '#cli/commands/service/port-forward.js'
import type { Context } from '#cli/context.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { eventually } from '../../support/eventually.js'
import { FakeDaemon } from '../../support/api/fake-backends.js'

describe('port-forward', () => {
  let daemon: FakeDaemon
  let program: Server
  let stop: AbortController
  let ended: Promise<unknown>
  let printed: string
  /** The two ends of a forwarded connection. */
  let client: Socket
  let task: Socket

  beforeEach(async () => {
    program = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1')
    await once(program, 'listening')
    const open = (port: number): Socket => connect({ host: '127.0.0.1', port, allowHalfOpen: true })
    daemon = await FakeDaemon.start()
    daemon.deps.remote.connectPort = async () => open((program.address() as AddressInfo).port)
    const { containers } = new EngineApi(new Client({ host: `unix://${daemon.socketPath}` }))
    const api = {
      services: { inspect: async () => ({}) },
      containers: { inspect: async () => ({}), connectPort: containers.connectPort.bind(containers) },
    }
    printed = ''
    const output = new PassThrough().on('data', (chunk: Buffer) => (printed += chunk))
    stop = new AbortController()
    const context = { api, stdout: output, stderr: output, signal: stop.signal }
    ended = portForward.invoke(context as unknown as Context, ['db.1', '0:5432'], 'skep port-forward')
    const [, port] = await eventually('it listens', () => /127\.0\.0\.1:(\d+)/.exec(printed) ?? false)
    client = open(Number(port))
    ;[task] = (await once(program, 'connection')) as [Socket]
    task.on('error', () => undefined)
  })
  afterEach(async () => {
    for (const socket of [client, task]) socket.destroy()
    stop.abort()
    program.close()
    await daemon[Symbol.asyncDispose]()
    await ended
  })

  it('passes on all bytes, and input after the end of the output', async () => {
    const data = randomBytes(3_000_000)
    task.write(data)
    const input = buffer(task.end().iterator({ destroyOnReturn: false }))
    assert.ok(data.equals(await buffer(client.iterator({ destroyOnReturn: false }))))
    client.end('late')
    assert.equal(String(await input), 'late')
    assert.doesNotMatch(printed, /reset/)
  })

  for (const [cause, cut, reason] of [
    ['the connection to the task breaks', () => task.resetAndDestroy(), /ECONNRESET/],
    ['the daemon stops', () => daemon[Symbol.asyncDispose](), /the connection to the daemon was lost/],
  ] as const)
    it(`resets the local connection and says why if ${cause}`, async () => {
      task.write('part')
      await once(client, 'data')
      await Promise.all([assert.rejects(once(client, 'end'), { code: 'ECONNRESET' }), cut()])
      assert.match(printed, /a connection to port 5432 of db.1 was reset: /)
      assert.match(printed, reason)
    })
})

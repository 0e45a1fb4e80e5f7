import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PluginClient } from '#engine/plugin-protocol/plugin-client.js'
import { systemClock } from '#sys/system-clock.js'

const answer = (body: string, lengthBytes = body.length): string =>
  `HTTP/1.1 200 OK\r\nContent-Length: ${lengthBytes}\r\n\r\n${body}`

/** Each way in which a broken plugin handles a call, with the error that its users read. */
const faults: [string, (socket: Socket) => void, string, RegExp][] = [
  ['hangs', () => undefined, 'unavailable', /^plugin nfs did not answer \/VolumeDriver.Mount in 0.2 seconds$/],
  [
    'dies',
    (socket) => socket.destroy(),
    'unavailable',
    /^plugin nfs ended the connection before it answered \/VolumeDriver.Mount: did it crash\?$/,
  ],
  [
    'dies while it answers',
    (socket) => socket.write(answer('{"Err":', 100), () => socket.destroy()),
    'unavailable',
    /^plugin nfs ended the connection before it answered/,
  ],
  [
    'hangs while it answers',
    (socket) => void socket.write(answer('{"Err":', 100)),
    'unavailable',
    /^plugin nfs did not answer/,
  ],
  ['does not speak HTTP', (socket) => void socket.write('hello\r\n\r\n'), 'internal', /^plugin nfs .*not HTTP/],
  ['answers a list', (socket) => void socket.end(answer('[]')), 'internal', /plugin nfs .*not a JSON object$/],
  ['answers a page', (socket) => void socket.end(answer('<html>')), 'internal', /plugin nfs .*not a JSON object$/],
]

describe('a call of a plugin', () => {
  let folder: string
  let server: Server | undefined
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'skep-plugin-client-'))))
  afterEach(() => {
    server?.close()
    rmSync(folder, { recursive: true, force: true })
  })

  for (const [fault, act, kind, message] of faults)
    it(`a call that ${fault} fails with the plugin's name and the reason`, async () => {
      const path = join(folder, 'nfs.sock')
      const sockets: Socket[] = []
      const listening = createServer((socket) => {
        sockets.push(socket)
        socket.on('error', () => undefined)
        socket.once('data', () => act(socket))
      })
      server = listening
      await new Promise<void>((resolve) => listening.listen(path, resolve))
      const client = new PluginClient('nfs', { kind: 'unix', path }, systemClock)
      try {
        await assert.rejects(client.call('VolumeDriver.Mount', {}, 200), { kind, message })
      } finally {
        for (const socket of sockets) socket.destroy()
      }
    })
})

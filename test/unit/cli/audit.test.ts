import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ManualClock } from '../../support/clocks/manual-clock.js'
import { runLine } from './support/run-line.js'

describe('audit', () => {
  const server = createServer(({ url = '' }, response) => {
    if (url.includes('/audit')) server.emit('audit', response)
    else response.writeHead(200, { 'Content-Type': 'application/json', 'Api-Version': '1.55' }).end('{}')
  })
  let directory: string
  before(() => (directory = mkdtempSync(join(tmpdir(), 'skep-cli-'))))
  after(() => {
    server.close().closeAllConnections()
    rmSync(directory, { recursive: true })
  })

  it('closes its request to a daemon that does not answer', async () => {
    await once(server.listen(join(directory, 'sock')), 'listening')
    const clock = new ManualClock(0)
    const outcome = runLine('audit', { host: `unix://${directory}/sock`, clock })
    const [response] = (await once(server, 'audit')) as [NodeJS.EventEmitter]
    const closed = once(response, 'close')
    await clock.advance(30_000)
    assert.match((await outcome).stderr, /no answer within 30 s/)
    await closed
  })
})

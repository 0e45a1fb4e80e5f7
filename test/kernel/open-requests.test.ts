import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, Socket, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { waitForAnswers } from '#agent/network/readiness/open-requests.js'
import { createNetns, deleteNetns, inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { listConnections } from '#engine/kernel/tcp-connections.js'
import { eventually } from '#test/support/eventually.js'
import { JumpingClock } from '../unit/cli/support/run-line.js'

const port = 5432

describe('the sessions of a database that is about to stop', () => {
  let folder: string
  let netns: string
  let server: Server
  let client: Socket
  let session: Socket

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-open-requests-'))
    netns = join(folder, 'net')
    createNetns(netns)
    inNetns(netns, () => execFileSync('ip', ['link', 'set', 'lo', 'up']))
    server = createServer()
    await once(
      inNetns(netns, () => server.listen(port)),
      'listening',
    )
    const accepted = once(server, 'connection')
    client = new Socket({ fd: inNetns(netns, () => openSocket({ protocol: 'tcp', family: 4 })) })
    client.connect(port, '127.0.0.2').write('query')
    ;[session] = (await accepted) as [Socket]
    await once(session, 'data')
  })

  afterEach(() => {
    client.destroy()
    session.destroy()
    server.close()
    deleteNetns(netns)
    rmSync(folder, { recursive: true })
  })

  /** The kernel's times hardly change meanwhile, as with a session that is used again and again. */
  async function measureWaitMs(): Promise<number> {
    const clock = new JumpingClock()
    await waitForAnswers(clock, netns, [], 10_000, new AbortController().signal)
    return clock.monotonicMs()
  }

  it('hold it up until the limit while a query has no answer', async () => {
    assert.ok((await measureWaitMs()) >= 5_000)
  })

  it('let it stop in a short pause, before new clients give up connecting', async () => {
    session.write('answer')
    await once(client, 'data')
    await eventually('the session has paused', () =>
      listConnections(netns).every(({ sentAgoMs, queuedBytes }) => sentAgoMs > 100 && queuedBytes === 0),
    )
    assert.ok((await measureWaitMs()) < 2_500)
  })
})

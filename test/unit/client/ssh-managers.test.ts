import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Client } from '#client/client.js'
import { SshManagers } from '#client/config/contexts/ssh-managers.js'
import { ContextStore } from '#client/config/contexts/store.js'
import { systemClock } from '#sys/system-clock.js'

const names = ['one', 'two']

describe('the managers of a context over ssh', function () {
  this.timeout(60_000)
  let directory: string
  let servers: Server[]
  let client: Client
  /** The requests for services, with the host that got them. */
  let received: string[]

  const stop = (server: Server): void => server.close().closeAllConnections()

  /** The first host dies when it gets a request for services. */
  async function serve(name: string): Promise<Server> {
    const server = createServer(({ method, url = '' }, response) => {
      const Swarm = { NodeID: name, Managers: 2, Cluster: { ID: 'swarm' } }
      if (url === '/info') return void response.end(JSON.stringify({ Swarm }))
      if (url.startsWith('/nodes'))
        return void response.end(JSON.stringify(names.map((ID) => ({ ID, Description: { Hostname: ID } }))))
      received.push(`${method} ${name}`)
      if (name === 'one') stop(server)
      else response.end('[]')
    })
    await once(server.listen(join(directory, name)), 'listening')
    return server
  }

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'skep-ssh-managers-'))
    received = []
    const relay = `const socket = require('net').connect(process.argv[1]); process.stdin.pipe(socket).pipe(process.stdout)
socket.on('error', () => undefined).on('close', () => process.exit(255))`
    writeFileSync(
      join(directory, 'ssh'),
      `#!/bin/sh
while [ "$1" != -- ]; do shift; done; [ $# -gt 2 ] || exit 0
cd ${directory}; echo "$2" >>logins
[ ! -e refuses ] || { echo "Permission denied (publickey)." >&2; exit 255; }
exec ${process.execPath} -e "${relay}" "$2"`,
      { mode: 0o755 },
    )
    servers = await Promise.all(names.map(serve))
    const store = new ContextStore(directory)
    const swarm = { id: 'swarm', nodeId: 'one', managers: ['ssh://one', 'ssh://two'] }
    store.save({ name: 'prod', description: '', host: 'ssh://one', swarm })
    const deps = { store, clock: systemClock, environment: { PATH: directory }, onStandIn: () => undefined }
    const managers = new SshManagers(store.get('prod'), deps)
    client = new Client({ host: 'ssh://one', apiVersion: '1.47', dial: () => managers.connect(), managers })
  })
  afterEach(() => {
    servers.forEach(stop)
    rmSync(directory, { recursive: true })
  })

  it('repeat a read at another manager', async () => {
    assert.deepEqual(await client.json('GET', '/services'), [])
    assert.deepEqual(received, ['GET one', 'GET two'])
  })

  it('never repeat a write, but take the next one to another manager', async () => {
    await assert.rejects(client.json('POST', '/services/create'), { kind: 'unavailable' })
    assert.deepEqual(received, ['POST one'])
    await client.json('DELETE', '/services/web')
    assert.deepEqual(received, ['POST one', 'DELETE two'])
  })

  it("are not tried after the context's host has refused the login", async () => {
    writeFileSync(join(directory, 'refuses'), '')
    await assert.rejects(client.json('GET', '/services'), /it refuses the login: make "ssh ssh:\/\/one" work/)
    assert.equal(readFileSync(join(directory, 'logins'), 'utf8'), 'one\n')
  })
})

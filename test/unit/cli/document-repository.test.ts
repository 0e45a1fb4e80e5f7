import { strict as assert } from 'node:assert'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { systemClock } from '#sys/system-clock.js'
import { DocumentRepository } from '#cli/compose/remote/registry.js'
import { digestOf } from '#sys/digest.js'
import { followAdvice } from '#test/support/advice.js'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CredentialStore } from '#client/config/credentials/store.js'
import { FakeDaemon, fakeDeps } from '#test/support/api/fake-backends.js'
import { runLine } from './support/run-line.js'

describe('the repository of a published project', () => {
  const content = Buffer.from('services: {}')
  const blob = { mediaType: 'text/plain', digest: digestOf(content), size: content.length }
  let server: Server
  let host: string
  let challenge: string
  let asked: string[]
  beforeEach(async () => {
    asked = []
    server = createServer(({ url = '', headers: { authorization = 'nothing' } }, response) => {
      asked.push(`${url.split('?')[0] ?? ''} with ${authorization}`)
      if (url.startsWith('/token')) {
        const { searchParams } = new URL(url, 'http://registry')
        response.end(
          JSON.stringify({ token: `${searchParams.get('service') ?? ''}/${searchParams.get('scope') ?? ''}` }),
        )
      } else if (authorization === 'nothing') response.writeHead(401, { 'www-authenticate': challenge }).end()
      else response.end(content)
    }).listen(0, '127.0.0.1')
    await new Promise((resolve) => server.once('listening', resolve))
    host = `127.0.0.1:${(server.address() as AddressInfo).port}`
  })
  afterEach(() => {
    server.closeAllConnections()
    server.close()
  })
  const read = (auth: { username?: string; password?: string }): Promise<Buffer> =>
    new DocumentRepository(host, 'shop', {
      insecure: true,
      actions: 'pull',
      auth,
      clock: systemClock,
      signal: new AbortController().signal,
    }).blob(blob)
  const basic = `Basic ${Buffer.from('ann:secret').toString('base64')}`

  it('gets a token where the registry says, with the credentials', async () => {
    challenge = `Bearer realm="http://${host}/token",service="files",scope="repository:shop:pull"`
    assert.deepEqual(await read({ username: 'ann', password: 'secret' }), content)
    const path = `/v2/shop/blobs/${blob.digest}`
    assert.deepEqual(asked, [
      `${path} with nothing`,
      `/token with ${basic}`,
      `${path} with Bearer files/repository:shop:pull`,
    ])
  })

  it('sends the credentials themselves to a registry without tokens, and names the remedy if there are none', async () => {
    challenge = 'Basic realm="files"'
    assert.deepEqual(await read({ username: 'ann', password: 'secret' }), content)
    assert.equal(asked.at(-1), `/v2/shop/blobs/${blob.digest} with ${basic}`)
    const refusal = await read({}).then(() => assert.fail('it was read'), String)
    await using daemon = await FakeDaemon.start(fakeDeps())
    const environment = { DOCKER_CONFIG: mkdtempSync(join(tmpdir(), 'skep-login-')) }
    using _folder = { [Symbol.dispose]: () => rmSync(environment.DOCKER_CONFIG, { recursive: true }) }
    const terminal = (words: string[]) => runLine(words, { host: daemon.host, environment, stdin: 'right' })
    await followAdvice(terminal, refusal, 'remote/registry.ts: login', { add: ['--username=ann', '--password-stdin'] })
    assert.deepEqual(await read(await new CredentialStore(environment).get(host)), content)
  })

  it('refuses a registry that does not say where tokens are', async () => {
    challenge = 'Bearer realm="nowhere"'
    await assert.rejects(read({}), /names "nowhere" for tokens, which is not a URL/)
  })
})

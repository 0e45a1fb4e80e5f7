import { strict as assert } from 'node:assert'
import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { TokenCache } from '#registry/authorizer.js'
import { RegistryClient } from '#registry/client.js'
import { ManifestCache } from '#registry/manifest-cache.js'
import type { Credentials } from '#registry/credentials.js'
import { Endpoints } from '#registry/endpoints.js'
import { connectionError, explainRead } from '#registry/errors.js'
import type { Answer, Call } from '#registry/transport.js'
import { uploadData } from '#registry/upload.js'
import { seededRng } from '#base/rng.js'
import { checkManifest } from '#engine/image/registry/manifests.js'
import type { Reference } from '#model/images/image-reference.js'
import { readTag } from '#node/followed-images.js'
import { ManualClock } from '../../../../../support/clocks/manual-clock.js'

type Reply = { status: number; headers?: Record<string, string>; body?: string }

const ann: Credentials = { username: 'ann', password: 'secret' }
const basic = `Basic ${Buffer.from('ann:secret').toString('base64')}`
const { signal } = new AbortController()

/** Creates a client of `domain`. `replies` holds the answers of all servers by URL, without the query. */
function clientOf(domain: string, replies: Record<string, (call: Call) => Reply>, credentials: Credentials = ann) {
  const sent: string[] = []
  const certificates: string[][] = []
  const send = async (call: Call): Promise<Answer> => {
    const at = `${call.url.origin}${call.url.pathname}`
    sent.push(`${call.method} ${at}${call.headers?.['Authorization'] === undefined ? '' : ' with credentials'}`)
    const reply = replies[at]
    if (!reply) throw connectionError(call.method, call.url, Object.assign(new Error(), { code: 'ECONNREFUSED' }))
    const { status, headers = {}, body = '' } = reply(call)
    const stream = Readable.from([Buffer.from(body)]) as IncomingMessage
    return Promise.resolve({ status, headers: { ...headers }, url: call.url, body: stream })
  }
  const clock = new ManualClock()
  const trust = {
    of: (hosts: readonly string[], insecure: boolean) => {
      certificates.push([...hosts])
      return Promise.resolve({ id: '', insecure })
    },
  }
  const [endpoint] = new Endpoints({ mirrors: [], insecure: [] }).of(domain)
  assert(endpoint)
  const deps = {
    transport: { send },
    trust,
    tokens: new TokenCache(clock),
    manifests: new ManifestCache(),
    clock,
    rng: seededRng(1),
  }
  return { client: new RegistryClient(deps, endpoint, credentials, ['repository:a:pull']), sent, certificates }
}

const needsBasic = (call: Call): Reply =>
  call.headers?.['Authorization'] === basic
    ? { status: 200 }
    : { status: 401, headers: { 'www-authenticate': 'Basic realm="r"' } }

const needsToken = (call: Call): Reply =>
  call.headers?.['Authorization'] === 'Bearer t'
    ? { status: 200 }
    : { status: 401, headers: { 'www-authenticate': 'Bearer realm="https://auth.test/token",service="s"' } }

describe('the registry client', () => {
  it('sends credentials to a registry that is named with the default port', async () => {
    const { client, sent, certificates } = clientOf('reg.test:443', { 'https://reg.test/v2/a': needsBasic })
    assert.equal((await client.ask(client.url('a'), { signal })).status, 200)
    assert.deepEqual(sent, ['GET https://reg.test/v2/a', 'GET https://reg.test/v2/a with credentials'])
    assert.deepEqual(certificates, [['reg.test', 'reg.test:443']])
  })

  it("reads a tag's digest by one HEAD, and passes on how long a busy registry wants to wait", async () => {
    const digest = `sha256:${'1'.repeat(64)}`
    const { client, sent } = clientOf('reg.test', {
      'https://reg.test/v2/a/manifests/new': () => ({ status: 200, headers: { 'docker-content-digest': digest } }),
      'https://reg.test/v2/a/manifests/old': () => ({ status: 200, body: '{}' }),
      'https://reg.test/v2/a/manifests/busy': () => ({ status: 429, headers: { 'retry-after': '7200' } }),
    })
    const digestOf = (reference: Reference) =>
      checkManifest(client, 'a', reference.tag ?? '', signal, true).catch((thrown: unknown) => {
        throw explainRead(thrown, reference)
      })
    const read = (tag: string) =>
      readTag({ registries: { digestOf }, clock: client.clock }, { image: `reg.test/a:${tag}` })
    assert.deepEqual(await read('new'), { digest, error: '' })
    assert.equal((await read('busy')).retryAfterMs, 7_200_000)
    assert.match((await read('old')).digest, /^sha256:44136fa3/)
    assert.deepEqual(
      sent.map((line) => line.replace(/https.*\//, '')),
      ['HEAD new', 'HEAD busy', 'HEAD old', 'GET old'],
    )
  })

  it('follows redirects from https to http only if the digest is known', async () => {
    const { client, sent } = clientOf('reg.test', {
      'https://reg.test/v2/a': () => ({ status: 307, headers: { location: 'http://files.test/a' } }),
      'http://files.test/a': () => ({ status: 200 }),
    })
    await assert.rejects(client.ask(client.url('a'), { signal }), /http:\/\/files.test, which is not protected by TLS/)
    assert.equal((await client.ask(client.url('a'), { verified: true, signal })).status, 200)
    assert.equal(sent.at(-1), 'GET http://files.test/a')
  })

  it('does not retry an upload to a registry that it never reached', async () => {
    const { client, sent } = clientOf('reg.test', {})
    await assert.rejects(uploadData(client, 'a', Buffer.from('x'), signal), /connection refused/)
    assert.equal(sent.length, 1)
  })

  it('follows redirects of token servers, but sends the password to no other domain', async () => {
    const to = (location: string) => (): Reply => ({ status: 302, headers: { location } })
    const token = (): Reply => ({ status: 200, body: '{"token":"t"}' })
    const { client, sent } = clientOf('reg.test', {
      'https://reg.test/v2/a': needsToken,
      'https://auth.test/token': to('/v2/token'),
      'https://auth.test/v2/token': to('https://eu.auth.test/token'),
      'https://eu.auth.test/token': to('https://other.test/token'),
      'https://other.test/token': token,
    })
    assert.equal((await client.ask(client.url('a'), { signal })).status, 200)
    assert.deepEqual(sent.slice(1), [
      'GET https://auth.test/token with credentials',
      'GET https://auth.test/v2/token with credentials',
      'GET https://eu.auth.test/token with credentials',
      'GET https://other.test/token',
      'GET https://reg.test/v2/a with credentials',
    ])
    const refused = async (location: string, message: RegExp): Promise<void> => {
      const replies = { 'https://reg.test/v2/a': needsToken, 'https://auth.test/token': to(location) }
      const { client: other } = clientOf('reg.test', replies)
      await assert.rejects(other.ask(other.url('a'), { signal }), message)
    }
    await refused('http://auth.test/token', /credentials would go unprotected/)
    await refused('/token', /stopped after 5 redirects from auth.test/)
  })
})

import { strict as assert } from 'node:assert'
import { kindOf } from '#base/errors.js'
import { parseReference } from '#model/images/image-reference.js'
import { anonymous, basicHeader, type Credentials } from '#registry/credentials.js'
import { QuickClock } from '../support/clocks/quick-clock.js'
import { FakeRegistry, json, refuse } from '../support/registries/fake-registry.js'
import { RegistryHost } from '../support/registries/registry-host.js'

const never = new AbortController().signal
const indexType = 'application/vnd.oci.image.index.v1+json'
const ann: Credentials = { username: 'ann', password: 'secret' }

describe('a registry that limits its requests', () => {
  let registry: FakeRegistry
  let host: RegistryHost
  let clock: QuickClock

  beforeEach(async () => {
    clock = new QuickClock()
    registry = await FakeRegistry.start()
    host = await RegistryHost.open(clock)
  })
  afterEach(async () => {
    await host[Symbol.asyncDispose]()
    await registry[Symbol.asyncDispose]()
  })

  const name = (rest: string): string => `${registry.host}/${rest}`
  const inspect = async (image: string, credentials = anonymous): Promise<string | undefined> =>
    (await host.registries.inspect(parseReference(image), credentials, never)).Descriptor?.digest
  const listDownloads = (): string[] =>
    registry.asked('/manifests/').flatMap(({ method, url }) => (method === 'GET' ? url.replace(/.*\//, '') : []))

  /** Adds an image behind an index, and returns the digests of both. */
  function publish(tag: string, content = tag, annotations = {}): { index: string; manifest: string } {
    const { manifest } = registry.addImage('app', undefined, { layers: [[{ name: 'app', content }]] })
    const manifests = [{ ...manifest, platform: { os: 'linux', architecture: 'amd64' } }]
    const index = registry.putManifest('app', tag, indexType, { schemaVersion: 2, manifests, annotations })
    return { index: index.digest, manifest: manifest.digest }
  }

  it('sends the index and the manifest once for all look-ups and the pull', async () => {
    const { index, manifest } = publish('v1')
    const pinned = name(`app:v1@${index}`)
    await Promise.all([1, 2, 3].map(() => inspect(name('app:v1'))))
    await Promise.all([1, 2, 3].map(() => host.registries.imageConfig(parseReference(pinned), {}, never)))
    await host.pull(pinned)
    await host.pull(name('app:v1'))
    assert.deepEqual(listDownloads(), ['v1', manifest])
  })

  it('is followed at once when a tag moves or an image is deleted', async () => {
    const old = publish('v1')
    await inspect(name('app:v1'))
    const { index } = publish('v1', 'mended')
    assert.equal(await inspect(name('app:v1')), index)
    registry.manifests.delete(`app/${old.index}`)
    await assert.rejects(inspect(name(`app@${old.index}`)), /manifest unknown/)
  })

  it('decides each time whether a login gets a manifest that is kept', async () => {
    const { index } = publish('v1')
    let accepted = basicHeader(ann)
    registry.intercept = ({ headers }, response) => {
      if (headers.authorization === accepted) return false
      refuse(response, 401, 'UNAUTHORIZED', 'authentication required', { 'WWW-Authenticate': 'Basic realm="r"' })
      return true
    }
    const [own, others] = await Promise.allSettled([inspect(name('app:v1'), ann), inspect(name('app:v1'))])
    assert.deepEqual([own.status, others.status], ['fulfilled', 'rejected'])
    for (const image of [name('app:v1'), name(`app@${index}`)]) {
      await assert.rejects(inspect(image), /no basic auth credentials/)
      await assert.rejects(inspect(image, { ...ann, password: 'wrong' }), /authentication required/)
    }
    accepted = 'revoked'
    await assert.rejects(inspect(name(`app@${index}`), ann), /authentication required/)
  })

  it('does not lend its manifests to another registry or repository that names their digest', async () => {
    const { index } = publish('v1')
    await inspect(name('app:v1'))
    await using other = await FakeRegistry.start()
    other.intercept = registry.intercept = ({ method }, response) =>
      method === 'HEAD' && Boolean(response.writeHead(200, { 'Docker-Content-Digest': index }).end())
    for (const image of [`${other.host}/app@${index}`, name(`other@${index}`)])
      await assert.rejects(inspect(image), /manifest unknown/)
  })

  it('sends a manifest again that is too large to be kept, or if it knows no HEAD', async () => {
    publish('large', 'large', { text: 'x'.repeat(70_000) })
    publish('v1')
    for (const _time of [1, 2]) await inspect(name('app:large'))
    registry.intercept = ({ method }, response) => method === 'HEAD' && Boolean(response.writeHead(405).end())
    for (const _time of [1, 2]) await inspect(name('app:v1'))
    assert.deepEqual(listDownloads(), ['large', 'large', 'v1', 'v1'])
  })

  it('sends a kept manifest again if a proxy before it fails on HEAD', async () => {
    const { index } = publish('v1')
    registry.intercept = ({ method }, response) => method === 'HEAD' && Boolean(response.writeHead(502).end())
    for (const _time of [1, 2]) assert.equal(await inspect(name('app:v1')), index)
  })

  it("is not asked again before a pause of hours has ended, and the error has Docker Hub's text", async () => {
    registry.intercept = (_request, response) => {
      response.writeHead(429, { 'Content-Type': 'text/plain', 'Retry-After': '7200' })
      return Boolean(response.end('You have reached your pull rate limit.\n'))
    }
    await assert.rejects(host.pull(name('app:v1')), (thrown: Error) => {
      assert.match(thrown.message, /^toomanyrequests: You have reached your pull rate limit. \(try again in 2h0m0s\)/)
      return kindOf(thrown) === 'exhausted'
    })
    assert.deepEqual([registry.seen.length, clock.waitedMs], [1, []])
  })

  it('gets the pause for which its token server asks', async () => {
    publish('v1')
    registry.intercept = ({ headers }, response, path) => {
      if (headers.authorization === 'Bearer t') return false
      const challenge = { 'WWW-Authenticate': `Bearer realm="http://${registry.host}/token"` }
      if (path !== '/token') refuse(response, 401, 'UNAUTHORIZED', 'authentication required', challenge)
      else if (registry.asked('/token').length > 1) json(response, 200, { token: 't' })
      else refuse(response, 429, 'TOOMANYREQUESTS', 'slow down', { 'Retry-After': '40' })
      return true
    }
    await inspect(name('app:v1'))
    assert.deepEqual(clock.waitedMs, [40_000])
  })
})

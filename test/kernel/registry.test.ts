import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { ServerResponse } from 'node:http'
import { join } from 'node:path'
import { kindOf } from '#base/errors.js'
import { FakeRegistry, json, refuse, type RegistryImage } from '../support/registries/fake-registry.js'
import { QuickClock } from '../support/clocks/quick-clock.js'
import { RegistryHost } from '../support/registries/registry-host.js'

const base = [{ name: 'bin/sh', content: 'shell', mode: 0o755 }]
const app: RegistryImage = {
  layers: [base, [{ name: 'app', content: 'one' }]],
  config: { Cmd: ['/app'], Labels: { tier: 'web' } },
}
/** A layer that does not compress: 3 MB are sent. */
const large: RegistryImage = { layers: [base, [{ name: 'data', content: randomBytes(3_000_000) }]] }

describe('pulling', function () {
  this.timeout(20_000)
  let registry: FakeRegistry
  let elsewhere: FakeRegistry
  let host: RegistryHost
  let clock: QuickClock

  beforeEach(async () => {
    clock = new QuickClock()
    registry = await FakeRegistry.start()
    elsewhere = await FakeRegistry.start()
    host = await RegistryHost.open(clock)
  })
  afterEach(async () => {
    await host[Symbol.asyncDispose]()
    await registry[Symbol.asyncDispose]()
    await elsewhere[Symbol.asyncDispose]()
  })

  const name = (rest: string): string => `${registry.host}/${rest}`
  const blobPath = (digest: string): string => `/blobs/${digest}`

  it('brings an image, with the lines that docker prints', async () => {
    const { id, manifest, layers } = registry.addImage('team/app', 'v1', app)
    const lines = await host.pull(name('team/app:v1'))
    const [first, second] = layers.map((digest) => digest.slice(7, 19))
    const said = lines.map(({ id: of, status }) => (of === undefined ? status : `${of}: ${status}`))
    assert.equal(said[0], 'v1: Pulling from team/app')
    assert.deepEqual(said.slice(1, 3), [`${first}: Pulling fs layer`, `${second}: Pulling fs layer`])
    assert.deepEqual(
      said.filter((line) => line?.startsWith(first as string)),
      ['Pulling fs layer', 'Downloading', 'Verifying Checksum', 'Download complete', 'Extracting', 'Pull complete'].map(
        (status) => `${first}: ${status}`,
      ),
    )
    assert.deepEqual(said.slice(-2), [
      `Digest: ${manifest.digest}`,
      `Status: Downloaded newer image for ${name('team/app:v1')}`,
    ])
    const inspected = await host.images.inspect(name('team/app:v1'))
    assert.deepEqual(
      [inspected.Id, inspected.RepoTags, inspected.RepoDigests],
      [id, [name('team/app:v1')], [name(`team/app@${manifest.digest}`)]],
    )
    assert.deepEqual(host.events.at(-1), {
      action: 'pull',
      id: name('team/app:v1'),
      attributes: { name: name('team/app'), tier: 'web' },
    })
    await host.snapshots.prepare('c', host.store.forRun(id).chainId)
    assert.equal(readFileSync(join(await host.snapshots.mount('c'), 'app'), 'utf8'), 'one')
    assert.deepEqual(
      (await host.pull(name('team/app:v1'))).map(({ status }) => status),
      ['Pulling from team/app', `Digest: ${manifest.digest}`, `Status: Image is up to date for ${name('team/app:v1')}`],
    )
    assert.equal(host.images.has(name(`team/app:v1@${manifest.digest}`)), true)
  })

  it('reuses local layers in all compressions and formats', async () => {
    registry.addImage('app', 'one', app)
    await host.pull(name('app:one'))
    const more = [base, [{ name: 'app', content: 'two' }]]
    registry.addImage('app', 'two', { layers: more, packing: 'gzip', docker: true })
    const lines = await host.pull(name('app:two'))
    assert.equal(lines.filter(({ status }) => status === 'Already exists').length, 1)
    assert.equal(lines.filter(({ status }) => status === 'Pull complete').length, 1)
    for (const packing of ['zstd', 'none'] as const) {
      const { id } = registry.addImage('app', packing, {
        layers: [...more, [{ name: packing, content: 'x' }]],
        packing,
      })
      const news = await host.pull(name(`app:${packing}`))
      // The files of two layers are here, but not these archives.
      const last = new Map(news.filter(({ id: of }) => of !== packing).map((line) => [line.id, line.status]))
      last.delete(undefined)
      assert.deepEqual([...last.values()], Array(3).fill('Pull complete'))
      assert.equal(host.store.forRun(name(`app:${packing}`)).id, id)
    }
  })

  it('takes manifests without a schemaVersion, as containerd does', async () => {
    const { id, manifest, layers } = registry.addImage('app', undefined, app)
    const described = (mediaType: string, digest: string): object => ({
      mediaType: `application/vnd.oci.image.${mediaType}`,
      digest,
      size: registry.blobs.get(digest)?.length,
    })
    registry.putManifest('app', 'bare', manifest.mediaType, {
      config: described('config.v1+json', id),
      layers: layers.map((digest) => described('layer.v1.tar+gzip', digest)),
    })
    await host.pull(name('app:bare'))
    assert.equal(host.store.forRun(name('app:bare')).id, id)
  })

  it('chooses by platform, and pulls by digest and all tags', async () => {
    const amd64 = registry.addImage('app', undefined, app)
    const arm = registry.addImage('app', undefined, {
      ...app,
      architecture: 'arm64',
      variant: 'v8',
      layers: [[{ name: 'arm', content: 'arm' }]],
    })
    const index = registry.putManifest('app', 'latest', 'application/vnd.oci.image.index.v1+json', {
      schemaVersion: 2,
      manifests: [
        { ...amd64.manifest, platform: { os: 'linux', architecture: 'amd64' } },
        { ...arm.manifest, platform: { os: 'linux', architecture: 'arm64', variant: 'v8' } },
      ],
    })
    await host.pull(name('app:latest'), { platform: 'linux/amd64' })
    assert.equal(host.store.forRun(name('app')).id, amd64.id)
    assert.deepEqual((await host.images.inspect(name('app'))).RepoDigests, [name(`app@${index.digest}`)])
    const last = async (platform: string) => (await host.pull(name('app:latest'), { platform })).at(-1)?.status ?? ''
    assert.match(await last('linux/arm64'), /^Status: Downloaded newer image/)
    assert.match(await last('linux/arm64'), /^Status: Image is up to date/)
    // Both are here under one name, and containers get the one for this machine.
    assert.equal(host.store.forRun(name('app')).id, amd64.id)
    assert.equal(host.store.forRun(name('app'), 'linux/arm64').id, arm.id)
    assert.deepEqual((await host.images.inspect(name('app'))).RepoDigests, [name(`app@${index.digest}`)])
    await assert.rejects(
      host.pull(name('app:latest'), { platform: 'linux/s390x' }),
      /no matching manifest for linux\/s390x in the manifest list entries/,
    )
    await host.pull(name(`app@${amd64.manifest.digest}`))
    await assert.rejects(
      host.pull(name(`app@${amd64.manifest.digest}`), { platform: 'linux/arm64' }),
      /does not match the specified platform/,
    )
    assert.deepEqual(await host.registries.inspect(parsed('app:latest'), {}, new AbortController().signal), {
      Descriptor: index,
      Platforms: [
        { os: 'linux', architecture: 'amd64' },
        { os: 'linux', architecture: 'arm64', variant: 'v8' },
      ],
    })
    // A 64-bit CPU runs 32-bit images where there is no other.
    const small = registry.addImage('small', undefined, { ...app, architecture: '386' })
    registry.putManifest('small', 'latest', 'application/vnd.oci.image.index.v1+json', {
      manifests: [{ ...small.manifest, platform: { os: 'linux', architecture: '386' } }],
    })
    await host.pull(name('small:latest'), { platform: 'linux/amd64' })
    assert.equal(host.store.forRun(name('small')).id, small.id)
    const tagged = registry.addImage('many', 'a', app)
    registry.addImage('many', 'b', { ...app, layers: [base] })
    registry.manifests.delete('app/latest')
    await host.pull(name('many'))
    assert.deepEqual(
      host.store.tagsOf(parsed('many')).map((one) => [one.name.tag, one.target === tagged.id]),
      [
        ['a', true],
        ['b', false],
      ],
    )
  })

  it('resumes a download after its connection broke', async () => {
    const { layers } = registry.addImage('app', 'v1', large)
    const digest = layers[1] as string
    const data = registry.blobs.get(digest) as Buffer
    let cuts = 0
    registry.intercept = (request, response, path) => {
      if (!path.endsWith(blobPath(digest)) || cuts >= 2) return false
      cuts++
      const from = Number(/(\d+)-/.exec(request.headers.range ?? '')?.[1] ?? 0)
      response.writeHead(from === 0 ? 200 : 206, {
        'Content-Length': data.length - from,
        'Content-Range': `bytes ${from}-${data.length - 1}/${data.length}`,
      })
      response.write(data.subarray(from, from + 1_000_000), () => response.destroy())
      return true
    }
    const lines = await host.pull(name('app:v1'))
    const asked = registry.asked(digest).map(({ range }) => range)
    assert.equal(asked.length, 3)
    assert.equal(asked[0], undefined)
    const [second, third] = asked.slice(1).map((range) => Number(/^bytes=(\d+)-$/.exec(range ?? '')?.[1]))
    assert(second! > 0 && third! > second! && third! <= 2_000_000, JSON.stringify(asked))
    assert(lines.some(({ status }) => status?.startsWith('Retrying in')))
  })

  it('takes up a download that stalls, and one whose server is away for a moment', async () => {
    await using patient = await RegistryHost.open(clock, { idleTimeoutMs: 2_000 })
    const { layers } = registry.addImage('app', 'v1', large)
    const digest = layers[1] as string
    const data = registry.blobs.get(digest) as Buffer
    const away = await FakeRegistry.start()
    const closed = away.host
    await away[Symbol.asyncDispose]()
    let stalls = 0
    registry.intercept = (_request, response, path) => {
      // One request is never answered, one stops in the middle, and one leads to a server that is not there.
      if (path.endsWith('/manifests/v1')) return stalls++ === 0
      if (!path.endsWith(blobPath(digest)) || stalls > 3) return false
      if (stalls++ === 2) response.writeHead(200, { 'Content-Length': data.length }).write(data.subarray(0, 1_000_000))
      else response.writeHead(307, { Location: `http://${closed}${path}` }).end()
      return true
    }
    await patient.pull(name('app:v1'))
    assert.equal(registry.asked('/manifests/v1').length, 2)
    const asked = registry.asked(digest).map(({ range }) => range)
    assert.deepEqual([asked.length, asked[0]], [3, undefined])
    assert(asked[1] !== undefined && asked[1] === asked[2], JSON.stringify(asked))
  })

  it('reads a registry that cannot resume from the beginning, without giving a byte twice', async () => {
    const { layers } = registry.addImage('app', 'v1', large)
    registry.ranges = false
    let cut = false
    registry.intercept = (_request, response, path) => {
      if (!path.endsWith(blobPath(layers[1] as string)) || cut) return false
      cut = true
      const data = registry.blobs.get(layers[1] as string) as Buffer
      response.writeHead(200, { 'Content-Length': data.length })
      response.write(data.subarray(0, 700_000), () => response.destroy())
      return true
    }
    await host.pull(name('app:v1'))
  })

  it('retries temporary failures with pauses, and gives up in the end', async () => {
    const { layers } = registry.addImage('app', 'v1', app)
    let left = 3
    registry.intercept = (_request, response, path) => {
      if (!path.endsWith(blobPath(layers[0] as string)) || left-- <= 0) return false
      refuse(response, 503, 'UNAVAILABLE', 'busy', { 'Retry-After': '7' })
      return true
    }
    await host.pull(name('app:v1'))
    assert(clock.waitedMs.filter((ms) => ms >= 7_000).length === 3)
    await host.images.remove(name('app:v1'), { force: true, prune: true })
    left = Infinity
    await assert.rejects(
      host.pull(name('app:v1')),
      (thrown: Error) => kindOf(thrown) === 'unavailable' && /unavailable: busy/.test(thrown.message),
    )
    assert.equal(registry.asked(layers[0] as string).length, 4 + 5)
    host.assertEmpty()
  })

  it('refuses content that does not match its digest', async () => {
    const { layers, manifest } = registry.addImage('app', 'v1', large)
    const digest = layers[1] as string
    const data = registry.blobs.get(digest) as Buffer
    const lie = async (why: RegExp, act: (response: ServerResponse) => void) => {
      registry.intercept = (_request, response, path) => path.endsWith(blobPath(digest)) && (act(response), true)
      await assert.rejects(host.pull(name('app:v1')), why)
      host.assertEmpty()
    }
    const other = Buffer.from(data)
    other[100_000]! ^= 1
    await lie(/filesystem layer verification failed for digest sha256:/, (response) => response.end(other))
    await lie(/it has 100 bytes, the manifest says/, (response) =>
      response.writeHead(200, { 'Content-Length': 100 }).end(Buffer.alloc(100)),
    )
    await lie(/unexpected EOF after/, (response) => response.writeHead(200).end(Buffer.alloc(100)))
    await lie(/more than the \d+ bytes that the manifest says/, (response) => {
      const pour = (): void => {
        while (!response.destroyed && response.write(Buffer.alloc(64 * 1024)));
        response.once('drain', pour)
      }
      response.writeHead(200)
      pour()
    })
    await lie(/asked for bytes from|unexpected EOF/, (response) =>
      response.writeHead(206, { 'Content-Range': 'bytes 999999-1000000/*' }).end('x'),
    )
    await lie(/blob unknown to registry/, (response) =>
      refuse(response, 404, 'BLOB_UNKNOWN', 'blob unknown to registry'),
    )
    registry.intercept = (_request, response, path) => {
      if (!path.includes('/manifests/')) return false
      response
        .writeHead(200, { 'Content-Type': manifest.mediaType, 'Docker-Content-Digest': `sha256:${'0'.repeat(64)}` })
        .end('{}')
      return true
    }
    await assert.rejects(host.pull(name('app:v1')), /manifest verification failed for digest sha256:0000/)
    registry.intercept = (_request, response, path) =>
      path.includes('/manifests/') && (response.writeHead(200).end(Buffer.alloc(5 * 1024 * 1024, 0x20)), true)
    await assert.rejects(host.pull(name('app:v1')), /answers with more than the 4194304 bytes/)
    registry.intercept = (_request, response, path) =>
      path.includes('/manifests/') &&
      (response.writeHead(200).end('{"schemaVersion":2,"layers":[{}],"config":{}}'), true)
    await assert.rejects(host.pull(name('app:v1')), /is not a sha256 digest/)
    host.assertEmpty()
  })

  it('downloads no layer if the disk has too little space for all', async () => {
    const { layers, manifest } = registry.addImage('app', 'v1', app)
    const changed = JSON.parse((registry.manifests.get('app/v1')?.data ?? '').toString()) as {
      layers: { size: number }[]
    }
    changed.layers.forEach((layer) => (layer.size = 2 ** 52))
    registry.putManifest('app', 'v1', manifest.mediaType, changed)
    await assert.rejects(
      host.pull(name('app:v1')),
      /no space left on device: the image has 9007199254740992 bytes to download, and the disk has \d+ bytes free/,
    )
    for (const digest of layers) assert.equal(registry.asked(digest).length, 0)
    host.assertEmpty()
  })

  it('ends a list of tags that does not', async () => {
    const page = JSON.stringify({ tags: Array.from({ length: 60_000 }, (_, i) => `t${i}`) })
    let pages = 0
    registry.intercept = (_request, response, path) => {
      if (!path.includes('/tags/list')) return false
      pages++
      response.writeHead(200, { Link: '</v2/app/tags/list?last=x>; rel="next"' }).end(page)
      return true
    }
    await assert.rejects(host.pull(name('app')), /lists without end/)
    assert.equal(pages, 2)
    registry.intercept = (_request, response, path) =>
      path.includes('/tags/list') && (response.writeHead(200).end(`{"tags":[${'"a",'.repeat(700_000)}"a"]}`), true)
    await assert.rejects(host.pull(name('app')), /lists without end/)
  })

  it('follows redirects without credentials, but not without end', async () => {
    const { layers } = registry.addImage('app', 'v1', app)
    for (const [digest, data] of registry.blobs) elsewhere.blobs.set(digest, data)
    const credentials = { username: 'ann', password: 'secret' }
    registry.intercept = (request, response, path) => {
      if (request.headers.authorization === undefined) {
        refuse(response, 401, 'UNAUTHORIZED', 'authentication required', { 'WWW-Authenticate': 'Basic realm="here"' })
        return true
      }
      if (!path.includes('/blobs/')) return false
      response.writeHead(307, { Location: `http://${elsewhere.host}${path}` }).end()
      return true
    }
    await host.pull(name('app:v1'), { credentials })
    assert.equal(elsewhere.asked(layers[0] as string).length, 1)
    assert.deepEqual(
      elsewhere.seen.filter(({ authorization }) => authorization !== undefined),
      [],
    )
    assert(
      registry.seen.some(
        ({ authorization }) => authorization === `Basic ${Buffer.from('ann:secret').toString('base64')}`,
      ),
    )
    await assert.rejects(
      host.pull(name('app:v1')),
      (thrown: Error) => kindOf(thrown) === 'internal' && /no basic auth credentials/.test(thrown.message),
    )
    registry.intercept = (_request, response, path) => (response.writeHead(302, { Location: path }).end(), true)
    await assert.rejects(host.pull(name('app:v1')), /stopped after 5 redirects/)
    registry.intercept = (_request, response) => (
      response.writeHead(302, { Location: 'file:///etc/shadow' }).end(), true
    )
    await assert.rejects(host.pull(name('app:v1')), /sends to file:, which is not a web address/)
  })

  it('gets tokens, keeps them, and renews them', async () => {
    registry.addImage('team/app', 'v1', app)
    let issued = 0
    let valid = ''
    const scopes: string[] = []
    elsewhere.intercept = (request, response) => {
      const url = new URL(request.url ?? '', 'http://auth')
      scopes.push(url.searchParams.getAll('scope').join(' '))
      if (request.headers.authorization !== `Basic ${Buffer.from('ann:secret').toString('base64')}`) {
        json(response, 401, { details: 'incorrect username or password' })
        return true
      }
      valid = `token${++issued}`
      json(response, 200, { token: valid, expires_in: 300, refresh_token: 'fresh' })
      return true
    }
    registry.intercept = (request, response) => {
      if (valid !== '' && request.headers.authorization === `Bearer ${valid}`) return false
      refuse(response, 401, 'UNAUTHORIZED', 'authentication required', {
        'WWW-Authenticate': `Bearer realm="http://${elsewhere.host}/token",service="registry"`,
      })
      return true
    }
    const credentials = { username: 'ann', password: 'secret' }
    await host.pull(name('team/app:v1'), { credentials })
    assert.deepEqual([issued, scopes], [1, ['repository:team/app:pull']])
    await host.pull(name('team/app:v1'), { credentials })
    assert.equal(issued, 1)
    valid = 'revoked'
    await host.pull(name('team/app:v1'), { credentials })
    assert.equal(issued, 2)
    await assert.rejects(
      host.pull(name('team/app:v1'), { credentials: { ...credentials, password: 'wrong' } }),
      (thrown: Error) => kindOf(thrown) === 'unauthorized' && /incorrect username or password/.test(thrown.message),
    )
    assert.deepEqual(await host.registries.logIn(registry.host, credentials, new AbortController().signal), {
      identityToken: 'fresh',
    })
    await assert.rejects(
      host.registries.logIn(registry.host, { username: 'ann', password: 'bad' }, new AbortController().signal),
      (thrown: Error) => kindOf(thrown) === 'unauthorized',
    )
  })

  it('reports the answer of a token server that refuses', async () => {
    registry.intercept = (_request, response) => {
      refuse(response, 401, 'UNAUTHORIZED', 'authentication required', {
        'WWW-Authenticate': `Bearer realm="http://${elsewhere.host}/token"`,
      })
      return true
    }
    const refused = async (status: number, body: object, message: string): Promise<void> => {
      elsewhere.intercept = (_request, response) => (json(response, status, body), true)
      const image = status === 200 ? '' : ` (image ${name('app:v1')})`
      await assert.rejects(host.pull(name('app:v1')), { message: message + image })
    }
    const asked = `unexpected status from GET request to http://${elsewhere.host}/token`
    const fetching = `failed to authorize: failed to fetch anonymous token: ${asked}`
    await refused(401, { error: 'none' }, `${fetching}: 401 Unauthorized: {"error":"none"}`)
    const errors = [{ code: 'BLOCKED', message: 'no' }]
    await refused(403, { errors }, `${fetching}: 403 Forbidden: blocked: no`)
    const busy = [{ code: 'TOOMANYREQUESTS', message: 'out of tokens' }]
    await refused(429, { errors: busy }, `${fetching}: 429 Too Many Requests: toomanyrequests: out of tokens`)
    await refused(
      200,
      { other: 1 },
      `failed to authorize: authorization server did not include a token in the response: ${elsewhere.host}`,
    )
  })

  it('ends a loop of refusals', async () => {
    registry.addImage('app', 'v1', app)
    let issued = 0
    elsewhere.intercept = (_request, response) => (json(response, 200, { token: `useless${issued++}` }), true)
    registry.intercept = (_request, response) => {
      refuse(response, 401, 'UNAUTHORIZED', 'authentication required', {
        'WWW-Authenticate': `Bearer realm="http://${elsewhere.host}/token"`,
      })
      return true
    }
    await assert.rejects(host.pull(name('app:v1')), (thrown: Error) => kindOf(thrown) === 'unauthorized')
    assert(registry.seen.length <= 4, `${registry.seen.length} requests`)
    registry.intercept = (_request, response) => {
      refuse(response, 401, 'UNAUTHORIZED', 'x', {
        'WWW-Authenticate': `Bearer realm="http://${elsewhere.host}/token",error="insufficient_scope"`,
      })
      return true
    }
    await assert.rejects(
      host.pull(name('app:v1')),
      (thrown: Error) =>
        kindOf(thrown) === 'notFound' &&
        thrown.message ===
          `pull access denied for ${name('app')}, repository does not exist or may require 'docker login': denied: requested access to the resource is denied`,
    )
  })

  it('words failures as docker does', async () => {
    registry.addImage('app', 'v1', app)
    await assert.rejects(
      host.pull(name('app:v2')),
      (thrown: Error) =>
        kindOf(thrown) === 'notFound' &&
        thrown.message === `manifest for ${name('app:v2')} not found: manifest unknown: manifest unknown`,
    )
    const gone = registry.host
    await registry[Symbol.asyncDispose]()
    await assert.rejects(
      host.pull(`${gone}/app:v1`),
      new RegExp(
        `^StatusError: Get "http://${gone}/v2/app/manifests/v1": dial tcp ${gone}: connect: connection refused$`,
      ),
    )
    registry = await FakeRegistry.start()
  })

  it('asks mirrors first, without credentials, and the registry itself where they fail', async () => {
    await host[Symbol.asyncDispose]()
    // The registry cannot be reached directly, whatever this machine is connected to.
    const proxies = { httpProxy: '', httpsProxy: 'http://127.0.0.1:9', noProxy: '' }
    host = await RegistryHost.open(clock, {
      mirrors: [`http://${elsewhere.host}`, `http://${registry.host}/cache`],
      proxies,
    })
    const { id } = elsewhere.addImage('library/app', 'v1', app)
    const lines = await host.pull('app:v1', { credentials: { username: 'ann', password: 'secret' } })
    assert.equal(host.store.forRun('app:v1').id, id)
    assert.equal(lines.at(-1)?.status, 'Status: Downloaded newer image for app:v1')
    assert.deepEqual(
      elsewhere.seen.filter(({ authorization }) => authorization !== undefined),
      [],
    )
    elsewhere.intercept = (_request, response) => (refuse(response, 500, 'UNKNOWN', 'broken'), true)
    registry.intercept = (request) => {
      request.url = (request.url ?? '').replace('/cache', '')
      return false
    }
    await assert.rejects(host.pull('other:v1'), /registry-1.docker.io/)
    assert(registry.asked('/cache/v2/library/other/manifests/v1').length > 0)
  })

  it('is cancelled with its last waiting caller, and leaves nothing', async () => {
    const { layers } = registry.addImage('app', 'v1', large)
    const given = new AbortController()
    registry.intercept = (_request, response, path) => {
      if (!path.endsWith(blobPath(layers[1] as string))) return false
      response.writeHead(200, { 'Content-Length': (registry.blobs.get(layers[1] as string) as Buffer).length })
      response.write(Buffer.alloc(1000), () => given.abort(new Error('the client went away')))
      return true
    }
    await assert.rejects(host.pull(name('app:v1'), {}, given.signal), /the client went away/)
    host.assertEmpty()
  })

  it('brings the same layers once for pulls at the same time', async () => {
    const one = registry.addImage('app', 'v1', large)
    registry.addImage('app', 'v2', { ...large, config: { Cmd: ['other'] } })
    await Promise.all([host.pull(name('app:v1')), host.pull(name('app:v2')), host.pull(name('app:v1'))])
    for (const digest of one.layers) assert.equal(registry.asked(digest).length, 1)
    assert.equal(host.store.list().length, 2)
  })

  it('says that the disk is full, and leaves nothing', async () => {
    await host[Symbol.asyncDispose]()
    host = await RegistryHost.open(clock, { diskBytes: 2_000_000 })
    registry.addImage('app', 'v1', large)
    await assert.rejects(host.pull(name('app:v1')), /no space left on device/)
    host.assertEmpty()
    registry.addImage('app', 'v2', app)
    await host.pull(name('app:v2'))
    // There is space for the compressed layer, but not for its content.
    registry.addImage('app', 'v3', { layers: [[{ name: 'zeros', content: Buffer.alloc(5_000_000) }]] })
    await assert.rejects(host.pull(name('app:v3')), /no space left on device/)
    assert.equal(host.store.list().length, 1)
    assert.equal(host.snapshots.layers().length, 2)
    await host.pull(name('app:v2'))
  })

  it('sends a layer again when the connection broke, and says why a push is refused', async () => {
    registry.addImage('app', 'v1', large)
    await host.pull(name('app:v1'))
    await host.images.tag(name('app:v1'), name('copy'), 'v1')
    const uploads = new Map<string, Buffer>()
    let cuts = 2
    let busy = 1
    let opened = 0
    registry.intercept = async (request, response, path) => {
      const { method = '' } = request
      if (method === 'HEAD')
        return !registry.blobs.has(path.split('/').at(-1) ?? '') && (response.writeHead(404).end(), true)
      if (method === 'GET') return false
      if (method === 'PATCH' && cuts-- > 0) {
        request.once('data', () => request.destroy())
        return true
      }
      const chunks: Buffer[] = []
      for await (const chunk of request as AsyncIterable<Buffer>) chunks.push(chunk)
      const body = Buffer.concat(chunks)
      const url = new URL(request.url ?? '', 'http://registry')
      if (method === 'POST') response.writeHead(202, { Location: `/v2/copy/blobs/uploads/${opened++}?state=x` }).end()
      else if (method === 'DELETE') response.writeHead(204).end()
      else if (method === 'PATCH') {
        uploads.set(path, body)
        response.writeHead(202, { Location: `${path}?state=y` }).end()
      } else if (path.includes('/uploads/')) {
        const done = registry.putBlob(uploads.get(path) ?? Buffer.alloc(0))
        if (done.digest === url.searchParams.get('digest') && url.searchParams.get('state') === 'y') {
          // The first answer is lost.
          if (registry.blobs.size === 1) response.destroy()
          else response.writeHead(201).end()
        } else refuse(response, 400, 'DIGEST_INVALID', 'provided digest did not match uploaded content')
      } else if (path.endsWith('/manifests/v1') && busy-- > 0) refuse(response, 503, 'UNAVAILABLE', 'busy')
      else if (path.endsWith('/manifests/v1')) {
        registry.manifests.set('copy/v1', { type: request.headers['content-type'] ?? '', data: body })
        response.writeHead(201).end()
      } else refuse(response, 403, 'DENIED', 'requested access to the resource is denied')
      return true
    }
    const before = [...registry.blobs.keys()]
    registry.blobs.clear()
    const lines: string[] = []
    await host.registries.push(
      parsed('copy:v1'),
      {},
      ({ status }) => void lines.push(status ?? ''),
      new AbortController().signal,
    )
    assert.equal(lines.filter((line) => line === 'Pushed').length, 2)
    // Two layers and the configuration, once each.
    assert.equal(uploads.size, 3)
    assert.deepEqual([...registry.blobs.keys()].sort(), before.sort())
    assert.deepEqual(registry.manifests.get('copy/v1')?.data, registry.manifests.get('app/v1')?.data)
    await host.images.tag(name('app:v1'), name('copy'), 'v2')
    await assert.rejects(
      host.registries.push(parsed('copy:v2'), {}, () => undefined, new AbortController().signal),
      (thrown: Error) =>
        kindOf(thrown) === 'forbidden' && thrown.message === 'denied: requested access to the resource is denied',
    )
  })

  const parsed = (rest: string) => {
    const at = rest.indexOf(':')
    return {
      domain: registry.host,
      path: at < 0 ? rest : rest.slice(0, at),
      ...(at >= 0 && { tag: rest.slice(at + 1) }),
    }
  }
})

import { strict as assert } from 'node:assert'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { AuthConfig } from '#model/engine-api/image.js'
import {
  CredentialStore,
  hubKey,
  encodeAuth,
  registryAuthOf,
  registryConfig,
  registryOf,
} from '#client/config/credentials/store.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

/** A credential helper that stores credentials in files beside it. */
const helperScript = `#!/bin/sh
cd "$(dirname "$0")"
case $1 in
  get) read -r server; [ -f "kept-$server" ] && exec cat "kept-$server"; echo 'credentials not found in native keychain'; exit 1 ;;
  store) cat >kept-reg.test ;;
  erase) read -r server; rm -f "kept-$server" ;;
  list) if [ -f kept-reg.test ]; then echo '{"reg.test":"ann"}'; else echo '{}'; fi ;;
esac
`

describe('registry credentials', () => {
  let folder: string
  let environment: NodeJS.ProcessEnv
  const config = (): Record<string, unknown> =>
    JSON.parse(readFileSync(join(folder, 'config.json'), 'utf8')) as Record<string, unknown>
  const write = (content: object): void => writeFileSync(join(folder, 'config.json'), JSON.stringify(content))

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-credentials-'))
    environment = { DOCKER_CONFIG: folder, PATH: `${join(folder, 'bin')}:${process.env['PATH'] ?? ''}` }
    mkdirSync(join(folder, 'bin'))
    writeFileSync(join(folder, 'bin/docker-credential-files'), helperScript)
    chmodSync(join(folder, 'bin/docker-credential-files'), 0o755)
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  it('belong to the registry in the name of an image', () => {
    const registries = {
      busybox: hubKey,
      'ann/web:1': hubKey,
      'docker.io/ann/web': hubKey,
      'localhost/web': 'localhost',
      'reg.test:5000/a/b': 'reg.test:5000',
      'reg.test/a': 'reg.test',
    }
    for (const [image, registry] of Object.entries(registries)) assert.equal(registryOf(image), registry, image)
  })

  it('are read from the file, whose keys may be URLs, and from the environment', async () => {
    const auth = Buffer.from('ann:se:cret').toString('base64')
    write({
      auths: { 'https://reg.test/v1/': { auth }, 'tok.test': { identitytoken: 'abc' }, 'bad.test': { auth: 7 } },
    })
    const store = new CredentialStore(environment)
    assert.deepEqual(await store.get('reg.test'), { username: 'ann', password: 'se:cret', serveraddress: 'reg.test' })
    assert.deepEqual(await store.get('tok.test'), { identitytoken: 'abc', serveraddress: 'tok.test' })
    assert.deepEqual([await store.get('bad.test'), await store.get('none.test')], [{}, {}])
    const given = JSON.stringify({ auths: { 'reg.test': { auth: Buffer.from('bob:x').toString('base64') } } })
    assert.equal(
      (await new CredentialStore({ ...environment, DOCKER_AUTH_CONFIG: given }).get('reg.test')).username,
      'bob',
    )
    const header = await registryAuthOf({ environment }, 'reg.test/web:1')
    assert.deepEqual(JSON.parse(Buffer.from(header ?? '', 'base64url').toString()), {
      username: 'ann',
      password: 'se:cret',
      serveraddress: 'reg.test',
    })
    assert.equal(await registryAuthOf({ environment }, 'busybox'), undefined)
  })

  it("are sent in URL-safe base64 with padding, which Docker's engine requires", () => {
    assert.equal(encodeAuth({ password: '???>>>x' }), 'eyJwYXNzd29yZCI6Ij8_Pz4-PngifQ==')
  })

  it('are written for their owner only, and keep other settings and links', async () => {
    writeFileSync(
      join(folder, 'real.json'),
      JSON.stringify({ detachKeys: 'ctrl-q', auths: { other: { auth: 'eDp5' } } }),
    )
    symlinkSync('real.json', join(folder, 'config.json'))
    await new CredentialStore(environment).set('reg.test', { username: 'ann', password: 'secret' })
    assert.deepEqual(config(), {
      detachKeys: 'ctrl-q',
      auths: { other: { auth: 'eDp5' }, 'reg.test': { auth: 'YW5uOnNlY3JldA==' } },
    })
    assert.equal(statSync(join(folder, 'real.json')).mode & 0o777, 0o600)
    await new CredentialStore(environment).erase('reg.test')
    await new CredentialStore(environment).erase('other')
    assert.deepEqual(config(), { detachKeys: 'ctrl-q' })
  })

  it('are stored by the configured helper, for one registry or for all', async () => {
    for (const content of [{ credHelpers: { 'reg.test': 'files' } }, { credsStore: 'files' }]) {
      write(content)
      const store = new CredentialStore(environment)
      assert.deepEqual(await store.get('reg.test'), {})
      await store.set('reg.test', { username: 'ann', password: 'secret' })
      assert.deepEqual(config()['auths'], { 'reg.test': {} })
      assert.deepEqual(await store.get('reg.test'), { username: 'ann', password: 'secret', serveraddress: 'reg.test' })
      await store.set('reg.test', { username: 'ann', identitytoken: 'token' })
      assert.deepEqual(await store.get('reg.test'), { identitytoken: 'token', serveraddress: 'reg.test' })
      await store.erase('reg.test')
      assert.ok(!existsSync(join(folder, 'bin/kept-reg.test')))
    }
  })

  it('are sent to a build for all registries, wherever they are stored', async () => {
    const warnings: string[] = []
    const given = async (): Promise<Record<string, AuthConfig>> => {
      const header = await registryConfig(environment, (text) => warnings.push(text))
      return JSON.parse(Buffer.from(header ?? 'e30', 'base64url').toString()) as Record<string, AuthConfig>
    }
    write({ credsStore: 'files' })
    await new CredentialStore(environment).set('reg.test', { username: 'ann', password: 'secret' })
    const kept = { username: 'ann', password: 'secret', serveraddress: 'reg.test' }
    // Other tools store credentials without an entry in the file.
    write({ credsStore: 'files' })
    assert.deepEqual(await given(), { 'reg.test': kept })
    write({ credHelpers: { 'reg.test': 'files', 'cloud.test': 'gone' }, auths: { 'own.test': { auth: 'YTpi' } } })
    assert.deepEqual(await given(), {
      'own.test': { username: 'a', password: 'b', serveraddress: 'own.test' },
      'reg.test': kept,
    })
    assert.equal(warnings.length, 1)
    assert.match(warnings[0] ?? '', /^no credentials for cloud.test: .*docker-credential-gone/)
  })

  it('cannot be read with a missing helper or a damaged file, and the error names it', async () => {
    write({ credsStore: 'gone' })
    await assert.rejects(new CredentialStore(environment).get('reg.test'), /docker-credential-gone/)
    write({ credsStore: '../evil' })
    await assert.rejects(new CredentialStore(environment).get('reg.test'), /is not the name of a credential helper/)
    writeFileSync(join(folder, 'config.json'), '{')
    assert.throws(() => new CredentialStore(environment), /config\.json is not JSON/)
  })

  it('are checked by the daemon at login, and then stored', async () => {
    await using daemon = await FakeDaemon.start({ 'POST /auth': { Status: 'Login Succeeded', IdentityToken: '' } })
    const line = async (words: string, stdin = '') => runLine(`${words}`, { host: daemon.host, environment, stdin })
    const { code, stdout, stderr } = await line('login -u ann --password-stdin reg.test', 'secret\n')
    assert.deepEqual([code, stdout], [0, 'Login Succeeded\n'])
    assert.match(stderr, /stored unencrypted in '.*config\.json'/)
    assert.deepEqual(
      daemon.calls.map(({ path, body }) => [path, body]),
      [['/auth', { username: 'ann', password: 'secret', serveraddress: 'reg.test' }]],
    )
    assert.equal(
      (await line('login reg.test')).stdout,
      'Authenticating with existing credentials... [Username: ann]\nLogin Succeeded\n',
    )
    assert.equal((await line('logout reg.test')).stdout, 'Removing login credentials for reg.test\n')
    assert.match((await line('login reg.test')).stderr, /Cannot perform an interactive login from a non TTY device/)
    assert.match(
      (await line('login -p x --password-stdin -u a reg.test')).stderr,
      /cannot specify both --password and --password-stdin/,
    )
    assert.match((await line('login --password-stdin reg.test')).stderr, /requires --username to be set/)
  })

  it('can be sent with a new service, whose image is pinned to the digest in the registry', async () => {
    write({ auths: { 'reg.test': { auth: Buffer.from('ann:secret').toString('base64') } } })
    const digest = `sha256:${'ab'.repeat(32)}`
    await using daemon = await FakeDaemon.start({
      'GET /distribution/reg.test/web:1/json': {
        Descriptor: { digest },
        Platforms: [{ architecture: 'amd64', os: 'linux' }],
      },
      'POST /services/create': { ID: 'svc' },
    })
    const { code, stderr } = await runLine('service create -d --with-registry-auth --name web reg.test/web:1', {
      host: daemon.host,
      environment,
    })
    assert.deepEqual([code, stderr], [0, ''])
    const { TaskTemplate: task } = daemon.calls.at(-1)!.body as {
      TaskTemplate: { ContainerSpec: { Image: string }; Placement: unknown }
    }
    assert.equal(task.ContainerSpec.Image, `reg.test/web:1@${digest}`)
    assert.deepEqual(task.Placement, { Platforms: [{ Architecture: 'amd64', OS: 'linux' }] })
    const missing = await runLine('service create -d --name web other.test/web', { host: daemon.host, environment })
    assert.match(missing.stderr, /^image other\.test\/web could not be accessed on a registry to record/)
    const unpinned = daemon.calls.filter(({ body }) => body).at(-1)?.body as {
      TaskTemplate: { ContainerSpec: { Image: string } }
    }
    assert.equal(unpinned.TaskTemplate.ContainerSpec.Image, 'other.test/web:latest')
  })

  it('cause no warning about the registry if a service is refused', async () => {
    await using daemon = await FakeDaemon.start({ 'POST /services/create': new Error('name conflicts') })
    const refused = await runLine('service create -d --name web other.test/web', { host: daemon.host, environment })
    assert.deepEqual([refused.code, refused.stderr], [1, 'Error response from daemon: name conflicts\n'])
  })
})

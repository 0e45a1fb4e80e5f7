import { strict as assert } from 'node:assert'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { connect, type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough, pipeline } from 'node:stream'
import type { UsersBackend } from '#api/users/backend.js'
import { Scope } from '#base/scope.js'
import { signInWithBrowser } from '#cli/commands/context/browser-sign-in.js'
import { Client } from '#client/client.js'
import { findJobToken } from '#client/config/contexts/job-token.js'
import { TokenVerifier } from '#daemon/users/token-verifier.js'
import { apiCaDigestIn } from '#manager/users/rules/api-addresses.js'
import { signInPath, type IssuerSpecJson, type SignedInJson } from '#model/access/issuer-json.js'
import { keyBinding } from '#model/access/swarm-address.js'
import { sha256 } from '#pki/user-certificate.js'
import { systemClock } from '#sys/system-clock.js'
import {
  DocumentedProvider,
  providerTraits,
  tenantId,
  type Person,
  type ProviderTraits,
} from '#test/support/api/documented-provider.js'
import { FakeDaemon, fakeDeps } from '#test/support/api/fake-backends.js'
import { freePort } from '#test/support/free-port.js'
import { readBlocks } from '#test/support/manual/console-page.js'
import { followAdvice } from '#test/support/advice.js'
import { runLine } from '../cli/support/run-line.js'
import { refused } from '../manager/control/fixture.js'
import { usersFixture, type UsersFixture } from '../manager/users/fixture.js'

const page = readFileSync(join(import.meta.dirname, '../../../docs/operate/users.md'), 'utf8')
const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const publicKeyPem = publicKey.export({ type: 'spki', format: 'pem' }).toString()

describe("the manual's examples for OIDC providers", function () {
  this.timeout(120_000)
  let scope: Scope
  let swarm: UsersFixture
  let daemon: FakeDaemon
  let provider: DocumentedProvider
  let folder: string
  let registeredUri: string

  const caFile = (): string => join(folder, 'ca.pem')
  const run = (line: string | string[]) => runLine(line, { host: daemon.host, clock: systemClock })
  const runOk = async (line: string): Promise<string> => {
    const { code, stderr } = await run(line)
    assert.equal(code, 0, stderr)
    return stderr
  }

  /** Runs the commands under the provider's heading. Only hosts, ports, files and placeholders are replaced. */
  async function followPage(name: keyof typeof providerTraits): Promise<void> {
    const traits: ProviderTraits = providerTraits[name]
    provider = scope.use(await DocumentedProvider.start(traits))
    writeFileSync(caFile(), provider.caPem)
    writeFileSync(join(folder, 'google-secret'), `${traits.secret}\n`)
    const section = (page.split(/^#+ /m).find((text) => text.startsWith(`${name}\n`)) ?? '')
      .replaceAll('8400', String(await freePort()))
      .replace(/(?<=issuer add \w+ )https:\/\/[^/ ]+(.*)/, `${provider.origin}$1 --ca-cert ${caFile()}`)
      .replace('TENANT_ID', tenantId)
      .replace('CLIENT_ID', traits.clientId)
      .replace(' google-secret', ` ${join(folder, 'google-secret')}`)
    // Google's clients for desktop apps need no registered address.
    registeredUri = /redirect URI `(.*?)`/.exec(section)?.[1] ?? 'http://127.0.0.1/callback'
    const lines = readBlocks(section).flatMap(({ text }) => text.trim().split('\n'))
    for (const line of lines) assert.equal(await runOk(line.replace(/^skep /, '')), '', line)
  }

  /** Returns the user's name and rights. With an environment, the command does not get the issuer's CA from the swarm. */
  async function signIn(person: Person, environment?: NodeJS.ProcessEnv): Promise<string> {
    const client = new Client({ host: daemon.host })
    const [offered = assert.fail('no issuer')] = await client.json<IssuerSpecJson[]>('GET', signInPath)
    if (environment) delete offered.CACert
    const [stdin, stderr, { signal }] = [new PassThrough(), new PassThrough(), new AbortController()]
    stderr.once('data', (printed) => {
      stdin.write(`${provider.authorize(/^https:\S+/m.exec(String(printed))?.[0] ?? '', person, registeredUri)}\n`)
    })
    const context = { stdin, stderr, signal, clock: systemClock, environment: { ...environment, BROWSER: 'none' } }
    const nonce = sha256(keyBinding(apiCaDigestIn(swarm.store.view()), publicKeyPem))
    const body = { ...(await signInWithBrowser(context, offered, nonce)), PublicKey: publicKeyPem }
    const { User } = await client.json<SignedInJson>('POST', signInPath, { body })
    const { role, stacks = [] } = swarm.store.view().get('user', User) ?? {}
    return [User, role, ...stacks].join(' ')
  }

  beforeEach(async () => {
    scope = new Scope()
    swarm = await usersFixture()
    folder = mkdtempSync(join(tmpdir(), 'skep-providers-'))
    scope.defer(() => rmSync(folder, { recursive: true }))
    const verifier = scope.use(new TokenVerifier({ httpProxy: '', httpsProxy: '', noProxy: '' }, systemClock))
    const deps = fakeDeps()
    Object.assign(deps.swarm, { state: 'manager', control: () => swarm.control })
    Object.assign(deps.users, {
      listIssuers: () => swarm.store.view().list('issuer'),
      checkIssuer: (spec) => verifier.checkIssuer(spec),
      verifyToken: (request) => verifier.verify(swarm.store.view(), request),
    } satisfies Partial<UsersBackend>)
    daemon = scope.use(await FakeDaemon.start(deps))
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  it("give roles by Keycloak's client roles, and end the keys of a person who has lost hers", async () => {
    await followPage('Keycloak')
    assert.equal(await signIn({ login: 'ada', teams: ['admin'] }), 'ada@example.com admin')
    assert.equal(await signIn({ login: 'bob', teams: ['shop'] }), 'bob@example.com deployer shop')
    await refused('unauthorized', 'resource_access.skep.roles=["blog"]', signIn({ login: 'ada', teams: ['blog'] }))
    assert.equal(swarm.store.view().get('user', 'ada@example.com'), undefined)
  })

  it("give roles by Authentik's groups", async () => {
    await followPage('Authentik')
    assert.equal(await signIn({ login: 'ada', teams: ['ops'] }), 'ada admin')
    assert.equal(await signIn({ login: 'bob', teams: ['shop'] }), 'bob deployer shop')
    await assert.rejects(signIn({ login: 'eve', teams: [] }), /groups=\[\].*"skep issuer allow"$/)
  })

  it("give roles by Google's domain and address", async () => {
    await followPage('Google')
    assert.equal(await signIn({ login: 'ada', teams: [] }), 'ada@example.com admin')
    assert.equal(await signIn({ login: 'bob', teams: [] }), 'bob@example.com viewer')
    // A private account may have an address of the company, but has no `hd`.
    await refused('unauthorized', 'no rule', signIn({ login: 'eve', teams: [], domain: 'example.com' }))
  })

  it("give roles by Entra's app roles, and explain too many groups and a URL for all tenants", async () => {
    await followPage('Microsoft Entra ID')
    assert.equal(await signIn({ login: 'ada', teams: ['admin'] }), 'ada@example.com admin')
    assert.equal(await signIn({ login: 'bob', teams: ['shop'] }), 'bob@example.com deployer shop')
    await refused('unauthorized', 'above 200 groups', signIn({ login: 'eve', teams: Array(201).fill('group') }))
    provider.answers.set('/common/v2.0/.well-known/openid-configuration', {
      issuer: `${provider.origin}/{tenantid}/v2.0`,
    })
    assert.match(
      (await run(`issuer update corp --url ${provider.origin}/common/v2.0`)).stderr,
      /with the ID of yours\n$/,
    )
  })

  it('warn of a scope that the provider does not list, which "issuer update" takes back', async () => {
    await followPage('Keycloak')
    const ada = { login: 'ada', teams: ['admin'] }
    await signIn(ada)
    const warning = await runOk('issuer update corp --scope email --scope groups')
    assert.match(warning, /^WARNING: issuer corp does not list the scope "groups"[^\n]*\n$/)
    await refused('unauthorized', 'skep issuer update corp --scope', signIn(ada))
    const fill = { SCOPE: 'email' }
    assert.doesNotMatch(
      await followAdvice(run, warning, 'issuer-client.ts: issuer update --scope', { fill }),
      /WARNING/,
    )
    await signIn(ada)
    assert.equal(await runOk('issuer update corp --scope ""'), '')
    await signIn(ada)
    assert.equal(swarm.store.view().get('user', 'ada@example.com')?.keys.length, 3)
    await runOk('issuer rm corp')
    const add = `issuer add corp ${provider.url} --ca-cert ${caFile()} --client-id skep --scope groups`
    assert.match(await runOk(add), /does not list the scope "groups"/)
  })

  it('replace a rule that has the same claims', async () => {
    await followPage('Keycloak')
    const allow = (role: string): string => `issuer allow corp --claim email=ada@example.com --role ${role}`
    await runOk(allow('admin'))
    await followAdvice(run, (await run(allow('viewer'))).stderr, 'issuer-control.ts: issuer revoke')
    await runOk(allow('viewer'))
  })

  it('keep the settings that an update does not name, but not the secret of another client', async () => {
    await followPage('Google')
    await signIn({ login: 'ada', teams: [] })
    const read = () => swarm.store.view().get('issuer', 'corp') ?? assert.fail('no issuer')
    const before = read()
    await runOk('issuer update corp --redirect-port 8400')
    assert.deepEqual(read(), { ...before, meta: read().meta, redirectPort: 8400 })
    assert.match(await runOk('issuer update corp --client-id other'), /1 key was removed.*another client/)
    assert.deepEqual([read().publicSecret, read().rules], [undefined, before.rules])
    assert.match((await run('issuer update corp')).stderr, /one or more flags/)
    assert.match((await run('issuer update crop --scope email')).stderr, /issuer crop not found/)
  })

  it('name the right URL, a missing signing key and stray characters, and advise --ca-cert only for a certificate', async () => {
    await followPage('Authentik')
    const update = async (flags: string): Promise<string> => (await run(`issuer update corp ${flags}`)).stderr
    for (const url of [provider.url.slice(0, -1), `${provider.url}/`])
      assert.ok((await update(`--url ${url}`)).endsWith(`"${provider.url}", so that must be its URL\n`))
    assert.match(await update(`--url ${provider.origin}/other`), /Check the URL\n$/)
    assert.match(await update('--ca-cert ""'), /give that with --ca-cert\n$/)
    provider.answers.set('/keys', {})
    assert.match(await update('--scope profile'), /publishes no signing key.* there\n$/)
    provider.answers.set('/keys', { keys: [] })
    assert.match(await update('--scope profile'), /^WARNING: nobody can sign in/)
    for (const claim of [`'groups=dev '`, `'groups="dev"'`])
      assert.match(
        await runOk(`issuer allow corp --claim ${claim} --role viewer`),
        /does not match groups=dev\. Remove/,
      )
  })

  it("sign in with a CA that only the client's system trusts", async () => {
    await followPage('Keycloak')
    const ada = { login: 'ada', teams: ['admin'] }
    await refused('unavailable', "Add its CA to this system's store", signIn(ada, {}))
    for (const variable of ['SSL_CERT_FILE', 'NODE_EXTRA_CA_CERTS']) await signIn(ada, { [variable]: caFile() })
  })

  it("ask for a GitHub job's token through the proxy in HTTPS_PROXY", async () => {
    // No proxy is used for a loopback address. This one also means this host.
    provider = scope.use(await DocumentedProvider.start(providerTraits.Google, '0.0.0.0'))
    provider.answers.set('/job-token', { value: 'the token' })
    writeFileSync(caFile(), provider.caPem)
    const { host, port } = new URL(provider.origin)
    const tunnels: unknown[] = []
    const proxy = createServer().on('connect', ({ url }, socket) => {
      tunnels.push(url)
      socket.write('HTTP/1.1 200 OK\r\n\r\n')
      pipeline(socket, connect(Number(port), '127.0.0.1'), socket, () => undefined)
    })
    await once(proxy.listen(0, '127.0.0.1'), 'listening')
    scope.defer(() => void proxy.close())
    const environment = {
      ACTIONS_ID_TOKEN_REQUEST_URL: `${provider.origin}/job-token?api-version=2.0`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'secret',
      HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
      SSL_CERT_FILE: caFile(),
    }
    assert.equal(await findJobToken(environment, 'audience', systemClock).read(), 'the token')
    assert.deepEqual(tunnels, [host])
  })
})

import { strict as assert } from 'node:assert'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { SignJWT, UnsecuredJWT, decodeJwt } from 'jose'
import { apiRoutes } from '#api/routes.js'
import { ApiServer } from '#api/server.js'
import type { UsersBackend } from '#api/users/backend.js'
import type { Clock } from '#base/clock.js'
import { nullLogger } from '#base/log.js'
import { signInWithBrowser } from '#cli/commands/context/browser-sign-in.js'
import { ensureJobKey } from '#client/config/contexts/job-key.js'
import { createKey } from '#client/config/contexts/new-key.js'
import { askSignIn, exchangeToken } from '#client/config/contexts/token-exchange.js'
import { hashAccessToken } from '#daemon/users/access-token-hash.js'
import { ApiPort } from '#daemon/users/api-port.js'
import { keysMaxAgeMs, keysPauseMs } from '#daemon/users/issuer-client.js'
import { explainMismatch } from '#daemon/users/explain-mismatch.js'
import { TokenVerifier } from '#daemon/users/token-verifier.js'
import { restoreSteps, type RestoreContext } from '#manager/swarm-backup/restore-steps.js'
import { apiCaDigestIn } from '#manager/users/rules/api-addresses.js'
import { UserSessions } from '#manager/users/user-sessions.js'
import { checkRuleClaims, parseClaim, readClaim } from '#model/access/claims.js'
import { signInBytesMax, signInPath, type IssuerSpecJson } from '#model/access/issuer-json.js'
import type { IssuerSpec, RuleSpec, SignedIn } from '#model/access/issuer.js'
import { formatSwarmAddress, keyBinding, type SwarmAddress } from '#model/access/swarm-address.js'
import { sha256 } from '#pki/user-certificate.js'
import { systemClock } from '#sys/system-clock.js'
import { fakeDeps } from '#test/support/api/fake-backends.js'
import { atHashOf, clientId, clientWithSecret, OidcIssuer } from '#test/support/api/oidc-issuer.js'
import { eventually } from '#test/support/eventually.js'
import { freePort } from '#test/support/free-port.js'
import { refused } from '../manager/control/fixture.js'
import { hourMs, newUser, socket, usersFixture, type UsersFixture } from '../manager/users/fixture.js'

type Claims = Record<string, unknown>

const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const publicKeyPem = publicKey.export({ type: 'spki', format: 'pem' }).toString()
const job = {
  sub: 'repo:acme/shop:ref:refs/heads/main',
  repository: 'acme/shop',
  repository_id: '74',
  ref: 'refs/heads/main',
  event_name: 'push',
  sha: 'c0ffee',
  run_id: '9',
}

describe('the claims of a rule', () => {
  const [github, gitlab] = ['https://token.actions.githubusercontent.com', 'https://gitlab.com']
  const check = (url: string, claims: string): void =>
    checkRuleClaims(url, claims.split(' ').filter(Boolean).map(parseClaim))

  it('must have one that no other customer of the issuer can have', () => {
    const common = ['', 'ref=refs/heads/main', 'aud=x environment=production', 'email_verified=true']
    for (const claims of [...common, 'repository=acme/shop', 'sub=environment:production'])
      for (const url of [github, 'https://git.example.com/_services/token'])
        assert.throws(() => check(url, claims), /other customers.*repository_id/, claims)
    for (const claims of [...common, 'project_path=acme/shop', 'sub=project_path:acme/shop:ref_type:branch:ref:main'])
      assert.throws(() => check(gitlab, claims), /other customers.*project_id/, claims)
    check(github, 'repository_id=74')
    for (const claims of [
      'project_id=20',
      'groups_direct=acme',
      'memberOf=cn=ops',
      'app_groups=ops',
      'email=ada@example.com',
      'sub=17',
    ])
      check(gitlab, claims)
  })

  it('are exact, and name the workflow for an event that outsiders can start', () => {
    assert.throws(() => check(github, 'repository_id=74 ref=refs/heads/*'), /values are exact/)
    for (const text of ['ref', '=a', 'ref=', 'ref=a\nb']) assert.throws(() => parseClaim(text), /use NAME=VALUE/)
    assert.throws(() => check(github, 'repository_id=74 event_name=workflow_run'), /add the claim workflow_ref/)
  })
})

describe('the name of a claim', () => {
  it('is a path into objects, whose parts may have dots', () => {
    const claims = {
      realm_access: { roles: ['a'] },
      resource_access: { my: { roles: ['b'] }, 'my.app': { roles: ['c'] } },
      'https://example.com/roles': ['d'],
      'https://example.com/app': { groups: ['e'] },
    }
    const found = {
      'realm_access.roles': ['a'],
      'resource_access.my.app.roles': ['c'],
      'https://example.com/roles': ['d'],
      'https://example.com/app.groups': ['e'],
    }
    for (const [name, value] of Object.entries(found)) assert.deepEqual(readClaim(claims, name), value, name)
    for (const name of ['roles', 'realm_access.roles.length', 'realm_access.constructor.name', 'realm_access.'])
      assert.equal(readClaim(claims, name), undefined, name)
  })

  it('means the claim with exactly that name, if there is one', () => {
    assert.equal(readClaim({ a: { roles: 'nested' }, 'a.roles': 'exact' }, 'a.roles'), 'exact')
  })
})

describe('the hash of an access token', () => {
  it('is that of the example in OpenID Connect Core 1.0, appendix A.3', () => {
    assert.equal(hashAccessToken('jHkWEdUXMU1BwAsC4vtUsZwnNvTIxEl0z9K3vx5KF0Y', 'RS256'), '77QmUPtjPfzWtF2AnpK9RQ')
  })

  it("uses the hash function of the ID token's algorithm", () => {
    // The left halves of the digests of "abc", from the examples of FIPS 180.
    const sha512 = 'ddaf35a193617abacc417349ae20413112e6fa4e89a97ea20a9eeee64b55d39a'
    const halves = { ES384: 'cb00753f45a35e8bb5a03d699ac65007272c32ab0eded163', PS512: sha512, EdDSA: sha512 }
    for (const [algorithm, half] of Object.entries(halves))
      assert.equal(hashAccessToken('abc', algorithm), Buffer.from(half, 'hex').toString('base64url'), algorithm)
  })
})

describe('signing in with a token', function () {
  this.timeout(60_000)
  let issuer: OidcIssuer
  let swarm: UsersFixture
  let verifier: TokenVerifier
  let spec: IssuerSpec
  let address: SwarmAddress
  let mainRule: string

  const allow = (claims: string, rule: Partial<RuleSpec>): Promise<string> =>
    swarm.control.addIssuerRule(
      'id',
      { claims: claims.split(' ').map(parseClaim), keyLifetimeMs: hourMs, ...rule },
      socket,
    )
  const signJob = (claims: Claims = {}): Promise<string> =>
    issuer.sign({ ...job, aud: formatSwarmAddress(address), ...claims })
  const verify = (idToken: string, accessToken = '', onRefused = swarm.control.refuseSignIn) =>
    verifier.verify(swarm.store.view(), {
      idToken,
      accessToken,
      publicKeyPem,
      keyName: '',
      onIdentified() {},
      onRefused,
    })
  const exchange = async (idToken: string, accessToken = ''): Promise<SignedIn> =>
    swarm.control.signIn(await verify(idToken, accessToken))
  const signPerson = (sub: string, claims: Claims): Promise<string> =>
    issuer.sign({ sub, aud: clientId, nonce: sha256(keyBinding(address.caDigest, publicKeyPem)), ...claims })
  const updateIssuer = (change: Partial<IssuerSpec>): Promise<number> =>
    swarm.control.updateIssuer(
      { ...spec, ...change },
      swarm.store.view().get('issuer', 'id')?.meta.version ?? 0,
      socket,
    )
  const signInJob = async (claims?: Claims): Promise<SignedIn> => exchange(await signJob(claims))
  const signInPerson = async (sub: string, claims: Claims, inToken: Claims = {}, tokenOf = sub): Promise<SignedIn> => {
    issuer.people.set(tokenOf, claims)
    const accessToken = await issuer.issueAccessToken(tokenOf)
    return exchange(await signPerson(sub, { at_hash: atHashOf(accessToken), ...inToken }), accessToken)
  }
  const userOf = (name: string) => swarm.store.view().get('user', name)
  const keyIdsOf = (name: string): string[] | undefined => userOf(name)?.keys.map(({ id }) => id)
  const nowSeconds = (): number => Math.floor(swarm.clock.nowMs() / 1000)

  before(async () => (issuer = await OidcIssuer.start(undefined, () => swarm.clock.nowMs())))
  after(() => issuer[Symbol.dispose]())
  beforeEach(async () => {
    swarm = await usersFixture()
    verifier = new TokenVerifier({ httpProxy: '', httpsProxy: '', noProxy: '' }, swarm.clock)
    spec = { id: 'id', url: issuer.url, clientId, scopes: [], redirectPort: 0, caPem: issuer.caPem }
    address = { managers: ['127.0.0.1:2378'], caDigest: apiCaDigestIn(swarm.store.view()) }
    issuer.standIn = undefined
    issuer.givesAtHash = true
    issuer.requests.length = 0
    await swarm.create()
    await swarm.control.addIssuer(spec, socket)
    mainRule = await allow('repository_id=74 ref=refs/heads/main', { user: 'ci' })
  })
  afterEach(() => verifier[Symbol.dispose]())

  it('gives a job a key for an hour, which records the job as text', async () => {
    const { user, keyId } = await signInJob({ repository: 'acme/\u001b[2Jshop\n' })
    const [key] = userOf('ci')?.keys ?? []
    assert.deepEqual([user, key?.id, key?.expiresAtMs], ['ci', keyId, swarm.clock.nowMs() + hourMs])
    const identity = { subject: job.sub, repository: 'acme/\ufffd[2Jshop\ufffd', commit: 'c0ffee', run: '9' }
    assert.deepEqual(key?.origin, { issuer: 'id', ruleIds: [mainRule], identity })
    await refused('conflict', 'cannot be renewed', swarm.control.renewKey({ user, keyId }))
  })

  it('refuses a wrong token with its reason, and writes nothing', async () => {
    const { index } = swarm.store.view()
    const otherSwarm = formatSwarmAddress({ ...address, caDigest: '0'.repeat(64) })
    const wrongClaims: [Claims, string][] = [
      [{ exp: undefined }, 'lacks the claim "exp"'],
      [{ iat: undefined }, 'lacks the claim "iat"'],
      [{ sub: undefined }, 'lacks the claim "sub"'],
      [{ sub: 'x'.repeat(300) }, '"sub" of this token is not valid'],
      [{ exp: nowSeconds() - 61 }, 'has expired'],
      [{ iat: nowSeconds() - 90_000 }, 'has expired'],
      [{ nbf: nowSeconds() + 90 }, 'check the clocks'],
      [{ iss: `${issuer.url}/other` }, 'does not trust the issuer'],
      [{ aud: otherSwarm }, 'is for the audience'],
      [{ aud: [] }, 'is for the audience'],
      [{ aud: [formatSwarmAddress(address), otherSwarm] }, 'is for the audience'],
      [{ aud: clientId }, 'for another key or swarm'],
      [{ repository_id: '75' }, 'repository_id=75'],
      [{ ref: 'refs/heads/main2' }, 'no rule of issuer id matches'],
      [{ event_name: 'pull_request_target' }, 'anybody can start the event pull_request_target'],
      [{ event_name: 'workflow_run' }, 'anybody can start the event workflow_run'],
      [{ event_name: 'issue_comment', workflow_ref: 'w' }, 'its event_name and workflow_ref=w'],
      [{ ref: 'main', ref_protected: 'false' }, 'ref_protected=false'],
    ]
    for (const [claims, reason] of wrongClaims) await refused('unauthorized', reason, signInJob(claims))
    const [first, second] = [await signJob(), await signJob()]
    const wrongTokens = [
      new UnsecuredJWT(decodeJwt(first)).encode(),
      await new SignJWT(decodeJwt(first)).setProtectedHeader({ alg: 'HS256' }).sign(new Uint8Array(32)),
      first.replace(/[^.]+$/, second.split('.')[2] ?? ''),
    ]
    for (const token of wrongTokens) await refused('unauthorized', 'this token is not valid', exchange(token))
    await refused('unauthorized', 'not an ID token', exchange('SKEPKEY-1-abc'))
    assert.equal(swarm.store.view().index, index)
  })

  it('accepts an issuer whose clock is 20 s ahead, and an address from before a manager was added', async () => {
    const aud = formatSwarmAddress({ ...address, managers: ['[fd00::1]:2400', 'old.example.com:2400'] })
    assert.equal((await signInJob({ iat: nowSeconds() + 20, nbf: nowSeconds() + 20, aud })).user, 'ci')
  })

  it('takes a token once, even at the same moment or after its issuer was added again, and forgets it when it expires', async () => {
    const token = await signJob()
    const results = await Promise.allSettled([exchange(token), exchange(token)])
    assert.deepEqual(results.map(({ status }) => status).sort(), ['fulfilled', 'rejected'])
    await swarm.control.removeIssuer('id', socket)
    await swarm.control.addIssuer(spec, socket)
    await allow('repository_id=74', { user: 'ci' })
    swarm.clock.jump(358_000)
    await signInJob()
    await refused('unauthorized', 'already used', exchange(token))
    swarm.clock.jump(3_000)
    await signInJob()
    assert.equal(swarm.store.view().count('usedToken'), 2)
    await refused('unauthorized', 'has expired', exchange(token))
  })

  it('refuses the tokens from before a restore', async () => {
    const token = await signJob()
    const context = { nowMs: swarm.clock.nowMs() + 1 } as RestoreContext
    const step = restoreSteps.find(({ name }) => name === 'refuseEarlierTokens')
    await swarm.store.update((tx) => step?.(tx, context))
    swarm.clock.jump(2_000)
    await refused('unauthorized', 'older than the restore', exchange(token))
    await signInJob()
  })

  it('chooses the rule with the most claims, and lets an outsider event match only its own', async () => {
    await swarm.create({ name: 'previews' })
    await allow('repository_id=74', { user: 'previews' })
    assert.deepEqual([(await signInJob()).user, (await signInJob({ ref: 'x' })).user], ['ci', 'previews'])
    await allow('repository_id=74 event_name=pull_request_target workflow_ref=w', { user: 'previews' })
    assert.equal((await signInJob({ event_name: 'pull_request_target', workflow_ref: 'w' })).user, 'previews')
    await refused(
      'unauthorized',
      'anybody can start',
      signInJob({ event_name: 'pull_request_target', workflow_ref: 'v' }),
    )
  })

  it("does not let a job in a stranger's project pass for the member who has started it", async () => {
    await allow('groups_direct=acme', { user: 'ci' })
    const claims = { repository_id: undefined, project_id: '666', groups_direct: ['acme'] }
    await refused('unauthorized', 'no rule', signInJob(claims))
  })

  it("refuses a job that runs in the target of a merge request, though it has the source's project and branch", async () => {
    await allow('project_id=20 ref=refs/heads/main', { user: 'ci' })
    const claims = { repository_id: undefined, project_id: '20' }
    await refused('unauthorized', 'between two projects', signInJob({ ...claims, job_project_id: '666' }))
    assert.equal((await signInJob({ ...claims, job_project_id: '20' })).user, 'ci')
  })

  it('ends the keys of a removed rule or issuer, and the rules of a removed user', async () => {
    const invited = await swarm.redeem(await swarm.control.inviteUser(newUser, socket))
    await allow('repository_id=75', { user: 'ci' })
    await signInJob()
    const { keyId } = await signInJob({ repository_id: '75' })
    const underWay = await verify(await signJob())
    await swarm.control.removeIssuerRule('id', mainRule, socket)
    await refused('unavailable', 'have changed', swarm.control.signIn(underWay))
    assert.deepEqual(keyIdsOf('ci'), [invited, keyId])
    await swarm.control.removeIssuer('id', socket)
    assert.deepEqual(keyIdsOf('ci'), [invited])

    await swarm.control.addIssuer(spec, socket)
    await allow('repository_id=74', { user: 'ci' })
    await swarm.control.removeUser('ci', socket)
    await swarm.create({ role: 'admin', stacks: [] })
    await refused('unauthorized', 'no rule', signInJob())
  })

  it('leaves room for invitations, and keeps the address when the port is opened again', async () => {
    for (let count = 0; count < 22; count++) await signInJob()
    await swarm.control.inviteUser(newUser, socket)
    swarm.clock.jump(hourMs)
    await signInJob()
    assert.equal(keyIdsOf('ci')?.length, 21)
    await swarm.control.removeUser('ci', socket)
    await swarm.setPort(0).then(() => swarm.setPort(2378))
    assert.equal(apiCaDigestIn(swarm.store.view()), address.caDigest)
  })

  it('refuses wrong issuers and rules', async () => {
    await refused('invalid', 'must begin with https://', verifier.checkIssuer({ ...spec, url: 'http://127.0.0.1' }))
    await refused('invalid', 'so that must be its URL', verifier.checkIssuer({ ...spec, url: `${issuer.url}/` }))
    await refused('invalid', 'give that with --ca-cert', verifier.checkIssuer({ ...spec, caPem: '' }))
    await refused('invalid', 'only the secret', verifier.checkIssuer({ ...spec, publicSecret: '{"installed": {}}' }))
    await refused('conflict', 'already exists', swarm.control.addIssuer({ ...spec, id: 'second' }, socket))
    await refused('forbidden', 'only an admin', swarm.control.removeIssuer('id', { kind: 'user', name: 'ci' }))
    await refused('invalid', 'either --user', allow('groups=a', {}))
    await refused('invalid', 'other customers', allow('ref=main', { user: 'ci' }))
    await refused('notFound', 'user cj not found', allow('groups=a', { user: 'cj' }))
    await refused('invalid', 'at most 7 days', allow('groups=a', { user: 'ci', keyLifetimeMs: 200 * hourMs }))
    await refused('conflict', 'same claims', allow('ref=refs/heads/main repository_id=74', { user: 'ci' }))
  })

  it('asks an issuer at a fixed pace whatever it is sent, and learns a new signing key', async () => {
    const before = await signJob({ exp: nowSeconds() + 3_600 })
    await signInJob()
    issuer.rotateKey()
    swarm.clock.jump(1)
    for (let count = 0; count < 10; count++) await refused('unavailable', 'try again in 10 s', signInJob())
    assert.equal(issuer.requests.length, 2)
    swarm.clock.jump(keysPauseMs)
    await signInJob()
    swarm.clock.jump(keysPauseMs)
    await refused('unauthorized', 'has not published the key', exchange(before))

    issuer.standIn = (_request, response) => response.writeHead(200).end(' '.repeat(2 << 20))
    issuer.requests.length = 0
    swarm.clock.jump(keysMaxAgeMs)
    for (let count = 0; count < 10; count++) await refused('unavailable', 'more than the 1048576 bytes', signInJob())
    assert.equal(issuer.requests.length, 1)
  })

  describe('of a person', () => {
    const ada = { email: 'Ada@example.com', email_verified: true, preferred_username: 'ada' }
    const rightsOf = (name: string): unknown[] => [userOf(name)?.role, userOf(name)?.stacks]
    let adminRule: string

    beforeEach(async () => {
      await allow('groups=shop', { rights: { role: 'deployer', stacks: ['shop'] } })
      await allow('groups=blog', { rights: { role: 'deployer', stacks: ['blog'] } })
      await allow('groups=staff', { rights: { role: 'viewer', stacks: [] } })
      adminRule = await allow('groups=ops', { rights: { role: 'admin', stacks: [] } })
    })

    it('gives the role of the groups that only UserInfo has, and no earlier key the rights of a later one', async () => {
      const { user } = await signInPerson('1', { ...ada, groups: ['staff', 'shop', 'blog'] })
      assert.deepEqual([user, ...rightsOf(user)], ['ada@example.com', 'deployer', ['shop', 'blog']])
      const { keyId } = await signInPerson('1', { ...ada, email: 'new@example.com', groups: ['shop', 'ops'] })
      assert.deepEqual([...rightsOf(user), keyIdsOf(user)], ['admin', [], [keyId]])
      await refused('conflict', 'only from the rules', swarm.control.inviteUser({ ...newUser, name: user }, socket))
      await refused('conflict', 'only from the rules', swarm.update({ name: user, role: 'viewer' }))
      await swarm.control.removeIssuerRule('id', adminRule, socket)
      assert.equal(userOf(user), undefined)
    })

    it("never gives another user's name, or trusts an address that is not verified", async () => {
      const { user } = await signInPerson('2', { preferred_username: 'ci', groups: ['staff'] })
      assert.match(user, /^ci-[0-9a-f]{12}$/)
      assert.deepEqual([...rightsOf('ci'), keyIdsOf('ci')], ['deployer', ['shop'], []])
      await allow('email=Ada@example.com', { user: 'ci' })
      await refused('unauthorized', 'has not verified', signInPerson('3', { ...ada, email_verified: false }))
      const other = { email: 'eve@example.com', email_verified: true }
      await refused('unauthorized', 'no rule', signInPerson('3', other, { email: ada.email }))
      assert.equal((await signInPerson('1', ada)).user, 'ci')
    })

    it('gives no role for an access token that was not issued with the ID token', async () => {
      const admin = { groups: ['ops'] }
      const otherToken = { at_hash: atHashOf(await issuer.issueAccessToken('1')) }
      await refused('unauthorized', '"at_hash" is not that of the access token', signInPerson('1', admin, otherToken))
      await refused('unauthorized', 'no claim "at_hash"', signInPerson('1', admin, { at_hash: undefined }))
      assert.ok(!issuer.requests.includes('/me'), 'UserInfo is not asked')
    })

    it('gives the role that the ID token alone has, if that lacks the hash of the access token', async () => {
      await allow('roles=reader', { rights: { role: 'viewer', stacks: [] } })
      const { user } = await signInPerson('1', { groups: ['ops'] }, { roles: ['reader'], at_hash: undefined })
      assert.deepEqual(rightsOf(user), ['viewer', []])
    })

    it('matches an address in any case of its ASCII letters, and a group only in its own', async () => {
      await allow('email=Kim@Example.com', { user: 'ci' })
      assert.equal((await signInPerson('1', { ...ada, email: 'kim@example.COM' })).user, 'ci')
      await refused('unauthorized', 'no rule', signInPerson('2', { ...ada, email: '\u212aim@example.com' }))
      await refused('unauthorized', 'no rule', signInPerson('2', { groups: ['Ops'] }))
    })

    it('shows groups in a refusal under the name that the issuer has for them', () => {
      const claims = { memberOf: ['cn=ops'], app_groups: 'dev', locale: 'en' }
      const refusal = explainMismatch({ id: 'corp', clientId: 'skep' } as IssuerSpec, claims, false)
      assert.match(refusal, /matches memberOf=\["cn=ops"\], app_groups=dev: /)
    })

    it('shows many groups in a refusal, and counts the rest', async () => {
      const groups = Array.from({ length: 60 }, (_, at) => `a-group-with-a-long-name-${at}`)
      await refused('unauthorized', '"a-group-with-a-long-name-49"] and 10 more', signInPerson('1', { groups }))
    })

    it('takes a rule for a nested claim', async () => {
      await allow('realm_access.roles=ops', { user: 'ci' })
      assert.equal((await signInPerson('1', {}, { realm_access: { roles: ['ops'] } })).user, 'ci')
    })

    describe('who has signed in before', () => {
      const name = 'ada@example.com'
      const failUserInfo = (): void => void (issuer.standIn = (_request, response) => response.writeHead(503).end())
      let adminKey: string

      beforeEach(async () => {
        adminKey = (await signInPerson('1', { ...ada, groups: ['ops'] })).keyId
        swarm.clock.jump(2_000)
      })

      it("ends her keys and connections when no rule matches, and nobody else's", async () => {
        const other = await signInPerson('2', { preferred_username: 'bob', groups: ['ops'] })
        const { store, clock, control } = swarm
        using sessions = new UserSessions({
          store,
          clock,
          noteKeyUse: control.noteKeyUse,
          barrier: async () => undefined,
        })
        let isClosed = false
        sessions.open({ kind: 'key', name, keyId: adminKey }, () => (isClosed = true)).user()
        await refused('unauthorized', 'earlier sign-ins were removed', signInPerson('1', { ...ada, groups: [] }))
        assert.deepEqual([userOf(name), isClosed, keyIdsOf('bob')], [undefined, true, [other.keyId]])
      })

      it('keeps her keys while the same rules match, and ends them with a lower role', async () => {
        const second = await signInPerson('1', { ...ada, groups: ['ops', 'staff'] })
        assert.deepEqual(keyIdsOf(name), [adminKey, second.keyId])
        const { keyId } = await signInPerson('1', { ...ada, groups: ['staff'] })
        assert.deepEqual([...rightsOf(name), keyIdsOf(name)], ['viewer', [], [keyId]])
      })

      it('ends only her keys of a shared user, and her own user when she gets the shared one', async () => {
        await allow('groups=deployers', { user: 'ci' })
        const others = [
          (await signInJob({ sub: '1' })).keyId,
          (await signInPerson('2', { groups: ['deployers'] })).keyId,
        ]
        for (const groups of [['staff'], []]) {
          const { keyId } = await signInPerson('1', { ...ada, groups: ['deployers'] })
          assert.deepEqual([userOf(name), keyIdsOf('ci')], [undefined, [...others, keyId]])
          await signInPerson('1', { ...ada, groups }).catch(() => assert.equal(groups.length, 0))
          assert.deepEqual(keyIdsOf('ci'), others)
        }
      })

      it('ends nothing for a token that is forged, expired, for another key, or older than her latest', async () => {
        const { index } = swarm.store.view()
        const [first, second] = [await signPerson('1', {}), await signPerson('2', {})]
        const tokens: [string, string][] = [
          [first.replace(/[^.]+$/, second.split('.')[2] ?? ''), 'not valid'],
          [await signPerson('1', { exp: nowSeconds() - 61 }), 'has expired'],
          [await signPerson('1', { nonce: 'other' }), 'another key'],
          [await signPerson('1', { aud: 'wiki' }), 'audience'],
          [await signPerson('1', { iat: nowSeconds() - 10 }), 'older than your latest'],
          [await signPerson('1', { iat: nowSeconds() - 10, groups: ['staff'] }), 'older than your latest'],
        ]
        for (const [token, reason] of tokens) await refused('unauthorized', reason, exchange(token))
        assert.equal(swarm.store.view().index, index)
      })

      it('gives no higher role for a token from before her latest sign-in', async () => {
        const kept = await signPerson('1', { groups: ['ops'] })
        swarm.clock.jump(2_000)
        await signInPerson('1', { ...ada, groups: ['staff'] })
        await refused('unauthorized', 'older than your latest', exchange(kept))
      })

      it("ends a key that lacks the time of its token, as an older release's does", async () => {
        await swarm.store.update((tx) => {
          const user = userOf(name) ?? assert.fail('no user')
          const origin = { issuer: 'id', ruleIds: [adminRule], identity: user.origin?.identity ?? assert.fail() }
          tx.update('user', { ...user, origin, keys: user.keys.map((key) => ({ ...key, origin })) })
        })
        await refused('unauthorized', 'older than', exchange(await signPerson('1', { iat: nowSeconds() - 90 })))
        await refused('unauthorized', 'were removed', exchange(await signPerson('1', {})))
      })

      it('ends nothing for a job with the same subject, whether another rule matches it or none', async () => {
        await allow('repository_id=74 ref=refs/heads/next', { user: 'ci' })
        // Some CI systems have no claim for the run.
        const same = { sub: '1', run_id: undefined }
        const jobs = [await signInJob(same), await signInJob({ ...same, ref: 'refs/heads/next' })]
        await refused('unauthorized', 'no rule', signInJob({ ...same, ref: 'refs/heads/other' }))
        assert.deepEqual([keyIdsOf(name), keyIdsOf('ci')], [[adminKey], jobs.map(({ keyId }) => keyId)])
      })

      it('ends nothing while UserInfo cannot be read, and lets in whom the ID token alone admits', async () => {
        await refused('unauthorized', 'at_hash', exchange(await signPerson('1', { at_hash: atHashOf('withheld') })))
        await allow('roles=reader', { rights: { role: 'viewer', stacks: [] } })
        failUserInfo()
        await refused('unauthorized', 'status 503', signInPerson('1', {}))
        await refused('unauthorized', 'status 503', signInPerson('1', {}, { roles: ['reader'] }))
        const { keyId } = await signInPerson('1', {}, { groups: ['ops'] })
        assert.deepEqual(keyIdsOf(name), [adminKey, keyId])
        assert.deepEqual(rightsOf((await signInPerson('2', {}, { roles: ['reader'] })).user), ['viewer', []])
      })

      it('ends her keys while UserInfo fails, if the ID token itself has lost the group', async () => {
        failUserInfo()
        await refused('unauthorized', 'were removed', signInPerson('1', {}, { groups: ['other'] }))
      })

      it('ends nothing by rules that have changed since', async () => {
        const token = await signPerson('1', { groups: ['new'] })
        const afterNewRule: typeof swarm.control.refuseSignIn = async (signIn) => {
          await allow('groups=newer', { user: 'ci' })
          return swarm.control.refuseSignIn(signIn)
        }
        await refused('unavailable', 'have changed', verify(token, '', afterNewRule))
        assert.deepEqual(keyIdsOf(name), [adminKey])
      })

      it('keeps rules and users when the issuer changes, and ends keys only with another client or URL', async () => {
        const { keyId } = await signInJob()
        assert.equal(await updateIssuer({ scopes: ['email'], redirectPort: 8400 }), 0)
        const underWay = await verify(await signPerson('1', { groups: ['ops'] }))
        assert.equal(await updateIssuer({ clientId: 'other' }), 1)
        await refused('unavailable', 'have changed', swarm.control.signIn(underWay))
        assert.deepEqual([keyIdsOf(name), keyIdsOf('ci')], [[], [keyId]])
        await refused('unauthorized', 'audience', signInPerson('1', { groups: ['ops'] }))
        assert.equal(await updateIssuer({ url: `${issuer.url}/moved` }), 1)
        await refused('unauthorized', 'does not trust', signInJob())
        await updateIssuer({})
        assert.equal((await signInPerson('1', { groups: ['ops'] })).user, name)
      })

      it('refuses a change of the issuer that its rules do not allow, or that another has overtaken', async () => {
        await swarm.control.addIssuer({ ...spec, id: 'second', url: `${issuer.url}/second` }, socket)
        await refused('conflict', 'people cannot sign in', updateIssuer({ clientId: '' }))
        await refused('conflict', 'other customers', updateIssuer({ url: `${issuer.url}/_services/token` }))
        await refused('conflict', 'already has the URL', updateIssuer({ url: `${issuer.url}/second` }))
        await refused('conflict', 'changed meanwhile', swarm.control.updateIssuer(spec, 1, socket))
        await refused('forbidden', 'only an admin', swarm.control.updateIssuer(spec, 1, { kind: 'user', name: 'ci' }))
        assert.deepEqual(keyIdsOf(name), [adminKey])
      })
    })

    it("refuses another person's access token, another client's token, and roles for a job", async () => {
      const admin = { groups: ['ops'] }
      await refused('unauthorized', 'has not confirmed who you are', signInPerson('2', admin, {}, '1'))
      await refused('unauthorized', 'audience', signInPerson('1', admin, { aud: [clientId, 'other'] }))
      await refused('unauthorized', 'audience', signInPerson('1', admin, { azp: 'other' }))
      await refused('unauthorized', 'another key', signInPerson('1', admin, { nonce: sha256('other') }))
      await refused('unauthorized', 'no rule', signInJob({ repository_id: undefined, ...admin }))
    })
  })

  describe('through the API port', () => {
    let server: ApiServer
    let apiPort: ApiPort
    let sessions: UserSessions
    let folder: string

    const jobKey = (environment: NodeJS.ProcessEnv, clock = systemClock) =>
      ensureJobKey({ ...address, audience: formatSwarmAddress(address) }, environment, folder, clock)

    beforeEach(async () => {
      const port = await eventually('a port is free', () =>
        freePort().then((one) => (one < 30_000 || one > 32_767) && one),
      )
      await swarm.setPort(port)
      address.managers = [`127.0.0.1:${port}`]
      folder = mkdtempSync(join(tmpdir(), 'skep-job-keys-'))
      const { store, clock, control } = swarm
      const deps = fakeDeps()
      Object.assign(deps.swarm, { control: () => control })
      sessions = new UserSessions({ store, clock, noteKeyUse: control.noteKeyUse, barrier: async () => undefined })
      const users: UsersBackend = {
        ...deps.users,
        openSession: (credential, close) => sessions.open(credential, close),
        listIssuers: () => store.view().list('issuer'),
        verifyToken: (request) => verifier.verify(store.view(), request),
      }
      server = new ApiServer({ routes: apiRoutes({ ...deps, users }), logger: nullLogger, clock, productVersion: '1' })
      await new Promise((resolve) => {
        const at = { host: '127.0.0.1', port }
        apiPort = new ApiPort({
          store,
          clock,
          log: nullLogger,
          listen: (_, tls) => server.listenForUsers(at, tls, users).finally(() => resolve(0)),
        })
        void clock.advance(0)
      })
    })
    afterEach(async () => {
      apiPort[Symbol.dispose]()
      sessions[Symbol.dispose]()
      await server.close()
      rmSync(folder, { recursive: true })
    })

    it('serves all commands of a GitLab job with one exchange, and keeps the key from other jobs', async () => {
      const token = await signJob()
      const keys = await Promise.all([1, 2, 3].map(() => jobKey({ SKEP_ID_TOKEN: token })))
      assert.deepEqual(keys.slice(1), [keys[0], keys[0]])
      assert.equal(keyIdsOf('ci')?.length, 1)
      const [stored, ...others] = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'))
      assert.ok(others.length === 0 && stored?.includes('BEGIN ENCRYPTED PRIVATE KEY') && !stored.includes(token))
      await refused('unauthorized', 'no rule', jobKey({ SKEP_ID_TOKEN: await signJob({ ref: 'other' }) }))
      await refused('invalid', 'id_tokens', jobKey({ GITLAB_CI: 'true' }))
    })

    it('asks GitHub for a token, and for another when the key gets old', async () => {
      const environment = issuer.startGitHubJob(job)
      const first = await jobKey(environment)
      assert.deepEqual(await jobKey(environment), first)
      const later = { ...systemClock, nowMs: () => Date.now() + 0.6 * hourMs }
      assert.notEqual((await jobKey(environment, later)).cert, first.cert)
      await refused('invalid', 'id-token: write', jobKey({ GITHUB_ACTIONS: 'true' }))
    })

    it('asks GitHub again after a failure, but not for ever', async () => {
      const setTimer: Clock['setTimer'] = (delayMs, callback) =>
        systemClock.setTimer(delayMs === 2_000 ? 0 : delayMs, callback)
      const withoutPauses = { ...systemClock, setTimer }
      const environment = issuer.startGitHubJob(job)
      issuer.runnerFailures.push(503, 403)
      await jobKey(environment, withoutPauses)
      const wrong = { ...environment, ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'wrong' }
      await refused('unavailable', 'status 401', jobKey(wrong, withoutPauses))
    })

    describe('with a browser on another machine, and a client that has a secret', () => {
      async function signInByPasting(change: (redirect: string) => string): Promise<string> {
        const { id, secret } = clientWithSecret
        await swarm.control.removeIssuer('id', socket)
        await swarm.control.addIssuer({ ...spec, clientId: id, publicSecret: secret, scopes: ['email'] }, socket)
        await allow('email=ada@example.com', { rights: { role: 'viewer', stacks: [] } })
        issuer.people.set('1', { email: 'ada@example.com', email_verified: true })
        const key = await createKey(address, 'the address', systemClock)
        const [offered = assert.fail('no issuer')] = (await askSignIn(key)) as IssuerSpecJson[]
        const [stdin, stderr] = [new PassThrough(), new PassThrough()]
        const context = {
          stdin,
          stderr,
          environment: { BROWSER: 'none' },
          clock: systemClock,
          signal: new AbortController().signal,
        }
        const printed = once(stderr, 'data')
        const tokens = signInWithBrowser(context, offered, sha256(keyBinding(address.caDigest, key.publicKeyPem)))
        const redirect = await issuer.browse(/^https:\S+/m.exec(String(await printed))?.[0] ?? '', '1')
        stdin.write(`${change(redirect)}\n`)
        return (await exchangeToken(key, await tokens, systemClock)).User
      }

      it('takes the pasted redirect, and not that of another sign-in', async () => {
        const paste = (redirect: string): string => `${redirect.replace('state=', 'state=x')}\n ${redirect}#`
        assert.equal(await signInByPasting(paste), 'ada@example.com')
      })

      it('names the remedy if only UserInfo has the claim, and the ID token has no at_hash', async () => {
        issuer.givesAtHash = false
        await refused('unauthorized', 'make the issuer put it into the ID token', signInByPasting(String))
      })

      it('refuses a redirect from another issuer', async () => {
        const paste = (redirect: string): string => redirect.replace(/iss=[^&]+/, 'iss=https://id.example.com')
        await refused('unavailable', 'unexpected "iss"', signInByPasting(paste))
      })
    })

    it("tries again until the manager has the issuer's new key", async () => {
      await signInJob()
      issuer.rotateKey()
      swarm.clock.jump(1)
      const key = await createKey(address, 'the address', systemClock)
      let waits = 0
      const setTimer = (delayMs: number, callback: () => void) => {
        waits++
        swarm.clock.jump(delayMs)
        return systemClock.setTimer(0, callback)
      }
      const clock = { nowMs: () => swarm.clock.nowMs(), monotonicMs: () => swarm.clock.monotonicMs(), setTimer }
      assert.equal((await exchangeToken(key, { IDToken: await signJob() }, clock)).User, 'ci')
      assert.ok(waits > 0)
    })

    it("limits the size and the number of a stranger's requests", async () => {
      const key = await createKey(address, 'the address', systemClock)
      const send = (IDToken: string) => key.ask('POST', signInPath, { IDToken, PublicKey: publicKeyPem })
      await refused('invalid', `at most ${signInBytesMax} bytes`, send('x'.repeat(signInBytesMax)))
      await refused('invalid', 'many groups', exchangeToken(key, { IDToken: 'x'.repeat(signInBytesMax) }, systemClock))
      for (let count = 0; count < 58; count++) await key.ask('GET', signInPath)
      await refused('exhausted', 'too many requests', send(await signJob()))
      assert.deepEqual(issuer.requests, [])
    })
  })
})

import { strict as assert } from 'node:assert'
import { generateKeyPairSync, createHash, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { createServer, type Server } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { SignJWT } from 'jose'
import { issueCertificate } from '../http/issue-certificate.js'
import { atHashOf } from './oidc-issuer.js'

type Claims = Record<string, unknown>

export interface Person {
  login: string
  /** Each stands for a group or a role, whichever the provider's example uses. */
  teams: string[]
  domain?: string
}

/** How a provider differs from others, once it is set up as the manual says. */
export interface ProviderTraits {
  /** The path of its issuer. */
  path: string
  clientId: string
  secret?: string
  scopes: string[]
  ignoresUnknownScopes?: true
  /** Otherwise the port of a redirect must be the registered one. */
  takesAnyPort?: true
  givesAtHash?: true
  /** The claims of its ID token. UserInfo tells only the subject. */
  claimsOf(person: Person, scopes: string[]): Claims
}

export const tenantId = '6f1d3c1e-0b5a-4c57-9a53-2f3e8f0c7d11'
const ifScope = (scopes: string[], scope: string, claims: Claims): Claims => (scopes.includes(scope) ? claims : {})
const emailOf = ({ login, domain = 'example.com' }: Person): string => `${login}@${domain}`

export const providerTraits = {
  // As a new realm of Keycloak 26.4 answers.
  Keycloak: {
    path: '/realms/acme',
    clientId: 'skep',
    scopes: ['openid', 'profile', 'email', 'roles', 'offline_access'],
    takesAnyPort: true,
    givesAtHash: true,
    claimsOf: (person, scopes) => ({
      azp: 'skep',
      resource_access: {
        account: { roles: ['view-profile'] },
        ...(person.teams.length > 0 && { skep: { roles: person.teams } }),
      },
      ...ifScope(scopes, 'profile', { preferred_username: person.login }),
      ...ifScope(scopes, 'email', { email: emailOf(person), email_verified: true }),
    }),
  },
  // Authentik's "OAuth 2.0 provider", and its default scope mappings. Only its tokens from a refresh have `at_hash`.
  Authentik: {
    path: '/application/o/skep/',
    clientId: 'skep',
    scopes: ['openid', 'profile', 'email'],
    ignoresUnknownScopes: true,
    claimsOf: (person, scopes) => ({
      ...ifScope(scopes, 'profile', { preferred_username: person.login, groups: person.teams }),
      ...ifScope(scopes, 'email', { email: emailOf(person), email_verified: false }),
    }),
  },
  // Google's "OpenID Connect" and "OAuth 2.0 for Mobile & Desktop Apps".
  Google: {
    path: '',
    clientId: '1234.apps.googleusercontent.com',
    secret: 'not-confidential',
    scopes: ['openid', 'email', 'profile'],
    takesAnyPort: true,
    givesAtHash: true,
    claimsOf: (person, scopes) => ({
      azp: '1234.apps.googleusercontent.com',
      ...(person.domain === undefined && { hd: 'example.com' }),
      ...ifScope(scopes, 'email', { email: emailOf(person), email_verified: true }),
    }),
  },
  // Microsoft's "ID token claims reference", and "Redirect URI (reply URL) outline and restrictions", which promises to
  // ignore the port only of `localhost`.
  'Microsoft Entra ID': {
    path: `/${tenantId}/v2.0`,
    clientId: '0c9a7b52-8d44-4e0f-b1a6-5d2c9e7f3a88',
    scopes: ['openid', 'profile', 'email', 'offline_access'],
    claimsOf: (person, scopes) => ({
      tid: tenantId,
      ...(person.teams.length > 200
        ? { _claim_names: { groups: 'src1' } }
        : person.teams.length > 0 && { roles: person.teams }),
      ...ifScope(scopes, 'profile', { preferred_username: emailOf(person) }),
      ...ifScope(scopes, 'email', { email: emailOf(person) }),
    }),
  },
} satisfies Record<string, ProviderTraits>

/** Stands in for a provider that tests cannot run, on the loopback interface. */
export class DocumentedProvider implements Disposable {
  /** Answers that replace the provider's own, by path. */
  readonly answers = new Map<string, object>()
  private readonly key = generateKeyPairSync('rsa', { modulusLength: 2048 })
  private readonly grants = new Map<string, { person: Person; query: URLSearchParams }>()

  private constructor(
    readonly origin: string,
    readonly caPem: string,
    private readonly traits: ProviderTraits,
    private readonly server: Server,
  ) {
    server.on('request', (request, response) => {
      void this.answer(request).then((body) =>
        response
          .writeHead('error' in body ? 400 : 200, { 'content-type': 'application/json' })
          .end(JSON.stringify(body)),
      )
    })
  }

  /** `host` is the address in its URL and its certificate. */
  static async start(traits: ProviderTraits, host = '127.0.0.1'): Promise<DocumentedProvider> {
    const ca = await issueCertificate('provider CA')
    const { pem, keyPem } = await issueCertificate(host, ca)
    const server = createServer({ cert: pem, key: keyPem })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return new DocumentedProvider(`https://${host}:${(server.address() as AddressInfo).port}`, ca.pem, traits, server)
  }

  get url(): string {
    return this.origin + this.traits.path
  }

  /** Does the part of the browser. Returns the address to which the provider redirects it. */
  authorize(address: string, person: Person, registeredUri: string): string {
    const { clientId, scopes, ignoresUnknownScopes, takesAnyPort } = this.traits
    const query = new URL(address).searchParams
    const redirect = new URL(query.get('redirect_uri') ?? '')
    assert.equal(query.get('client_id'), clientId)
    assert.equal(takesAnyPort ? redirect.href.replace(`:${redirect.port}`, '') : redirect.href, registeredUri)
    redirect.searchParams.set('state', query.get('state') ?? '')
    const code = randomUUID()
    this.grants.set(code, { person, query })
    if (ignoresUnknownScopes || scopesOf(query).every((scope) => scopes.includes(scope)))
      redirect.searchParams.set('code', code)
    else redirect.searchParams.set('error', 'invalid_scope')
    return redirect.href
  }

  [Symbol.dispose](): void {
    this.server.close().closeAllConnections()
  }

  private async answer(request: IncomingMessage): Promise<object> {
    const { origin } = this
    const { pathname } = new URL(request.url ?? '', origin)
    const replaced = this.answers.get(pathname)
    if (replaced) return replaced
    if (pathname === '/keys') return { keys: [{ ...this.key.publicKey.export({ format: 'jwk' }), kid: '1' }] }
    if (pathname === '/token') return this.issueTokens(new URLSearchParams(await text(request)))
    if (pathname === '/userinfo')
      return { sub: this.grants.get(request.headers.authorization?.slice(7) ?? '')?.person.login }
    if (pathname !== `${this.traits.path.replace(/\/$/, '')}/.well-known/openid-configuration`)
      return { error: 'not_found' }
    return {
      issuer: this.url,
      authorization_endpoint: `${origin}/authorize`,
      token_endpoint: `${origin}/token`,
      userinfo_endpoint: `${origin}/userinfo`,
      jwks_uri: `${origin}/keys`,
      scopes_supported: this.traits.scopes,
    }
  }

  /** The code also serves as the access token. */
  private async issueTokens(form: URLSearchParams): Promise<object> {
    const { clientId, secret, givesAtHash } = this.traits
    const code = form.get('code') ?? ''
    const grant = this.grants.get(code)
    const challenge = createHash('sha256')
      .update(form.get('code_verifier') ?? '')
      .digest('base64url')
    if (grant?.query.get('code_challenge') !== challenge) return { error: 'invalid_grant' }
    if (form.get('client_secret') !== (secret ?? null)) return { error: 'invalid_client' }
    const { person, query } = grant
    const claims = { ...this.traits.claimsOf(person, scopesOf(query)), nonce: query.get('nonce'), jti: code }
    const idToken = await new SignJWT({ ...claims, ...(givesAtHash && { at_hash: atHashOf(code) }) })
      .setProtectedHeader({ alg: 'RS256', kid: '1' })
      .setIssuer(this.url)
      .setSubject(person.login)
      .setAudience(clientId)
      .setIssuedAt()
      .setExpirationTime('5m')
      .sign(this.key.privateKey)
    return { token_type: 'Bearer', access_token: code, id_token: idToken }
  }
}

const scopesOf = (query: URLSearchParams): string[] => query.get('scope')?.split(' ') ?? []

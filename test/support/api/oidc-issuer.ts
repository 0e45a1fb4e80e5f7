import { createHash, generateKeyPairSync, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer as createHttpServer, type IncomingMessage, type RequestListener, type Server } from 'node:http'
import { createServer, request } from 'node:https'
import type { AddressInfo } from 'node:net'
import { decodeJwt, SignJWT } from 'jose'
import Provider from 'oidc-provider'
import { inNetns } from '#engine/kernel/netns.js'
import type { LabHost } from '../../lab/lab-host.js'
import { issueCertificate } from '../http/issue-certificate.js'

type Claims = Record<string, unknown>

export const clientId = 'skep-cli'
/** As Google's clients for desktop apps. */
export const clientWithSecret = { id: 'skep-desktop', secret: 'not-confidential' }

/** The claim `at_hash` of an ID token that is signed with RS256. */
export const atHashOf = (accessToken: string): string =>
  createHash('sha256').update(accessToken).digest().toString('base64url', 0, 16)

/** A real OpenID provider. People sign in with any password, and it signs the tokens of jobs with the same key. */
export class OidcIssuer implements Disposable {
  /** The claims of each person by their subject, which is also their login. */
  readonly people = new Map<string, Claims>()
  /** The path of each request. */
  readonly requests: string[] = []
  /** Whether the ID token of a sign-in has `at_hash`. Keycloak's and Google's have it, and this library's do not. */
  givesAtHash = true
  /** Answers in the provider's place. */
  standIn: RequestListener | undefined
  /** The statuses with which the next requests for a GitHub job's token fail. */
  readonly runnerFailures: number[] = []
  private key = createSigningKey()
  private provider: Provider
  private handle: ReturnType<Provider['callback']>
  private readonly runnerJobs = new Map<string, Claims>()

  private constructor(
    readonly url: string,
    readonly caPem: string,
    private readonly runnerUrl: string,
    private readonly servers: readonly [Server, Server],
    private readonly nowMs: () => number,
  ) {
    this.provider = this.createProvider()
    this.handle = this.provider.callback()
    servers[0].on('request', (incoming, response) => {
      this.requests.push(incoming.url ?? '')
      if (this.standIn) this.standIn(incoming, response)
      else void this.handle(incoming, response)
    })
    servers[1].on('request', ({ url = '', headers }, response) => {
      const claims = this.runnerJobs.get(headers.authorization?.replace(/^bearer /i, '') ?? '')
      const aud = new URL(url, runnerUrl).searchParams.get('audience')
      const failure = this.runnerFailures.shift()
      if (failure) response.writeHead(failure).end()
      else if (claims) void this.sign({ ...claims, aud }).then((value) => response.end(JSON.stringify({ value })))
      else response.writeHead(401).end()
    })
  }

  /** On a host of the lab, or else on the loopback interface. */
  static async start(host?: LabHost, nowMs: () => number = Date.now): Promise<OidcIssuer> {
    const address = host?.ipv4 ?? '127.0.0.1'
    const ca = await issueCertificate('issuer CA')
    const { pem, keyPem } = await issueCertificate(address, ca)
    const listen = async (server: Server): Promise<string> => {
      // Without an address, the socket is created at once, and so in the host's namespace.
      await once(host ? inNetns(host.netns, () => server.listen(0)) : server.listen(0, address), 'listening')
      return `${address}:${(server.address() as AddressInfo).port}`
    }
    const servers = [createServer({ cert: pem, key: keyPem }), createHttpServer()] as const
    const [url, runnerUrl] = [`https://${await listen(servers[0])}`, `http://${await listen(servers[1])}`]
    return new OidcIssuer(url, ca.pem, runnerUrl, servers, nowMs)
  }

  /** A token for five minutes. A claim that is `undefined` is left out. */
  sign(claims: Claims): Promise<string> {
    const iat = Math.floor(this.nowMs() / 1000)
    return new SignJWT({ iss: this.url, iat, exp: iat + 300, jti: randomUUID(), ...claims })
      .setProtectedHeader({ alg: 'RS256', kid: this.key.kid })
      .sign(this.key.privateKey)
  }

  /** The variables of a GitHub job with the permission `id-token: write`, by GitHub's "OpenID Connect reference". */
  startGitHubJob(claims: Claims): Record<string, string> {
    const secret = randomUUID()
    this.runnerJobs.set(secret, claims)
    return {
      GITHUB_ACTIONS: 'true',
      ACTIONS_ID_TOKEN_REQUEST_URL: `${this.runnerUrl}/token?api-version=2.0`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: secret,
    }
  }

  /** As after a sign-in, for the UserInfo endpoint. */
  async issueAccessToken(accountId: string): Promise<string> {
    const scope = 'openid email profile groups'
    const grant = new this.provider.Grant({ accountId, clientId })
    grant.addOIDCScope(scope)
    const client = await this.provider.Client.find(clientId)
    if (!client) throw new Error('the provider has no client')
    const grantId = await grant.save()
    return new this.provider.AccessToken({ accountId, client, grantId, scope, gty: 'authorization_code' }).save()
  }

  /** Signs in and consents, as a browser that cannot reach the client. Returns the address of the last redirect. */
  async browse(start: string, login: string): Promise<string> {
    const cookies = new Map<string, string>()
    const forms = [`prompt=login&login=${login}`, 'prompt=consent']
    let address = start
    while (address.startsWith(`${this.url}/`)) {
      const form = address.includes('/interaction/') ? forms.shift() : undefined
      const headers = { cookie: [...cookies.values()].join('; '), 'content-type': 'application/x-www-form-urlencoded' }
      const sent = request(address, { method: form ? 'POST' : 'GET', headers, ca: this.caPem, agent: false }).end(form)
      const [answer] = (await once(sent, 'response')) as [IncomingMessage]
      const { location, 'set-cookie': given = [] } = answer.resume().headers
      for (const cookie of given) cookies.set(cookie.replace(/=.*/, ''), cookie.replace(/;.*/, ''))
      if (!location) throw new Error(`the provider answers ${address} with status ${answer.statusCode}`)
      address = new URL(location, address).href
    }
    return address
  }

  /** Withdraws the signing key, and publishes another. */
  rotateKey(): void {
    this.key = createSigningKey()
    this.provider = this.createProvider()
    this.handle = this.provider.callback()
  }

  [Symbol.dispose](): void {
    for (const server of this.servers) server.close().closeAllConnections()
  }

  private createProvider(): Provider {
    const provider = new Provider(this.url, {
      clients: [
        {
          client_id: clientId,
          application_type: 'native',
          token_endpoint_auth_method: 'none',
          redirect_uris: ['http://127.0.0.1/callback'],
        },
        {
          client_id: clientWithSecret.id,
          client_secret: clientWithSecret.secret,
          application_type: 'native',
          token_endpoint_auth_method: 'client_secret_post',
          redirect_uris: ['http://127.0.0.1/callback'],
        },
      ],
      jwks: { keys: [{ ...this.key.privateKey.export({ format: 'jwk' }), kid: this.key.kid }] },
      cookies: { keys: [randomUUID()] },
      claims: { email: ['email', 'email_verified'], profile: ['preferred_username'], groups: ['groups'] },
      ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
      findAccount: (_context, sub) => ({ accountId: sub, claims: () => ({ ...this.people.get(sub), sub }) }),
    })
    provider.use(async (context, next) => {
      await next()
      const tokens = context.body as { id_token?: string; access_token?: string } | undefined
      if (!tokens?.id_token || !tokens.access_token) return
      const hash = this.givesAtHash ? atHashOf(tokens.access_token) : undefined
      tokens.id_token = await this.sign({ ...decodeJwt(tokens.id_token), at_hash: hash })
    })
    return provider
  }
}

function createSigningKey() {
  return { kid: randomUUID(), privateKey: generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey }
}

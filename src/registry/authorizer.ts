import type { Clock } from '#base/clock.js'
import type { Challenge } from './challenge.js'
import { basicHeader, fingerprint, type Credentials } from './credentials.js'
import { ContentMismatchError, RegistryError } from './errors.js'
import { errorOfAnswer, printable, problemsOf } from './refusal.js'
import { redirectsMax, redirectStatuses } from './redirects.js'
import { dropBody, readBody, type Answer, type Call } from './transport.js'

const tokenBytesMax = 1024 * 1024
/** The part shown of a refusal that is not a registry's error document. */
const bodyCharactersMax = 200
/** The default lifetime of tokens (distribution, "Token Authentication"). */
const tokenLifeDefaultMs = 60_000
/** Subtracted from a token's lifetime, so that it does not expire during a request. */
const tokenMarginMs = 5_000
const tokensMax = 1_000
/** The error if a registry needs a name and password, and there are none. */
export const noCredentials = 'NO_CREDENTIALS'
const clientId = 'docker'

interface Token {
  header: string
  untilMs: number
}

/** Valid tokens, shared by everybody with the same credentials. */
export class TokenCache {
  private readonly tokens = new Map<string, Token>()

  constructor(readonly clock: Clock) {}

  get(key: string): string | undefined {
    const token = this.tokens.get(key)
    if (!token) return undefined
    if (token.untilMs > this.clock.monotonicMs()) return token.header
    this.tokens.delete(key)
    return undefined
  }

  set(key: string, header: string, lifeMs: number): void {
    if (this.tokens.size >= tokensMax) this.tokens.delete(this.tokens.keys().next().value as string)
    this.tokens.set(key, { header, untilMs: this.clock.monotonicMs() + lifeMs })
  }

  delete(key: string): void {
    this.tokens.delete(key)
  }
}

export interface AuthorizerDeps {
  tokens: TokenCache
  /** Sends to any server, with its certificates. */
  send(call: Omit<Call, 'trust'>): Promise<Answer>
}

/**
 * Authenticates at one registry for one set of scopes. `header` returns the header of a request. After a 401, `answer`
 * determines the right one.
 */
export class Authorizer {
  private readonly key: string
  private basic = false
  private asking: Promise<string> | undefined
  /** Used instead of the password from now on, if the registry returns such tokens. */
  refreshToken: string | undefined

  constructor(
    private readonly deps: AuthorizerDeps,
    /** The registry's address. Credentials are only sent there, and to the token server that it names. */
    private readonly origin: string,
    private readonly credentials: Credentials,
    /** `repository:library/busybox:pull` */
    private readonly scopes: readonly string[],
  ) {
    this.key = JSON.stringify([origin, fingerprint(credentials), ...scopes])
  }

  header(): string | undefined {
    if (this.credentials.registryToken) return `Bearer ${this.credentials.registryToken}`
    return this.basic ? basicHeader(this.credentials) : this.deps.tokens.get(this.key)
  }

  /**
   * The header for another attempt after a 401 for a request with `shown`. Undefined if there is nothing else to try.
   * Throws `RegistryError` if the token server refuses.
   */
  async answer(
    challenges: readonly Challenge[],
    shown: string | undefined,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    if (this.credentials.registryToken) return undefined
    const bearer = challenges.find(
      (challenge) => challenge.scheme === 'bearer' && challenge.parameters['realm'] !== undefined,
    )
    if (bearer) {
      const known = this.deps.tokens.get(this.key)
      // Another request got a newer one.
      if (known !== undefined && known !== shown) return known
      this.deps.tokens.delete(this.key)
      this.asking ??= this.requestToken(bearer, signal).finally(() => (this.asking = undefined))
      return await this.asking
    }
    if (!challenges.some((challenge) => challenge.scheme === 'basic')) return undefined
    const header = basicHeader(this.credentials)
    // Without a 401, because Docker's client would prompt for a password.
    if (header === undefined)
      throw new RegistryError(
        0,
        [{ code: noCredentials, message: '' }],
        `Get "${this.origin}/v2/": no basic auth credentials`,
      )
    this.basic = true
    return shown === header ? undefined : header
  }

  private async requestToken({ parameters }: Challenge, signal: AbortSignal): Promise<string> {
    const realm = this.realm(parameters['realm'] as string)
    const service = parameters['service'] ?? ''
    const answer = await this.follow(
      this.credentials.identityToken
        ? { method: 'POST', url: realm, signal, ...this.form(service) }
        : { method: 'GET', url: this.query(realm, service), signal, headers: this.basicHeaders() },
    )
    const body = await readBody(answer, tokenBytesMax)
    if (answer.status !== 200) throw this.refusal(answer, body, realm)
    return this.keep(body, realm)
  }

  /** Follows redirects of the token server. The password is not sent to other hosts, as in Go's client. */
  private async follow(call: Omit<Call, 'trust'>): Promise<Answer> {
    const { hostname } = call.url
    let next = call
    for (let redirects = 0; ; redirects++) {
      const answer = await this.deps.send(next)
      const { location } = answer.headers
      if (!redirectStatuses.includes(answer.status) || location === undefined) return answer
      dropBody(answer)
      if (redirects >= redirectsMax)
        throw new ContentMismatchError(`stopped after ${redirectsMax} redirects from ${call.url.host}`)
      const url = this.realm(URL.canParse(location, next.url.href) ? new URL(location, next.url).href : location)
      const known = url.hostname === hostname || url.hostname.endsWith(`.${hostname}`)
      const { Authorization: _, ...others } = next.headers ?? {}
      next = { ...next, url, ...(!known && { headers: others }) }
    }
  }

  /** Why the server refused a token, in Docker's words. */
  private refusal(answer: Answer, body: Buffer, realm: URL): RegistryError {
    const { status } = answer
    const { statusMessage = '' } = answer.body
    const problems = problemsOf(body)
    const why = problems.map(({ code, message }) => `${code.toLowerCase().replaceAll('_', ' ')}: ${message}`).join(', ')
    const isAnonymous = basicHeader(this.credentials) === undefined && !this.credentials.identityToken
    if (status === 401 && !isAnonymous) {
      const message = why === '' ? 'unauthorized: incorrect username or password' : why
      return new RegistryError(status, [{ code: 'UNAUTHORIZED', message: why }], message)
    }
    const method = this.credentials.identityToken ? 'POST' : 'GET'
    const said = why === '' ? printable(body.toString('utf8').trim()).slice(0, bodyCharactersMax) : why
    return errorOfAnswer(
      answer,
      status === 401 ? [{ code: 'UNAUTHORIZED', message: why }] : problems,
      `failed to authorize: failed to fetch ${isAnonymous ? 'anonymous' : 'oauth'} token: unexpected status from ${method} request to ${realm.origin}${realm.pathname}: ${status} ${statusMessage}${said === '' ? '' : `: ${said}`}`,
      this.deps.tokens.clock.nowMs(),
    )
  }

  private keep(body: Buffer, realm: URL): string {
    const badAnswerError = (): Error =>
      new ContentMismatchError(
        `failed to authorize: authorization server did not include a token in the response: ${realm.host}`,
      )
    let parsed: unknown
    try {
      parsed = JSON.parse(body.toString('utf8'))
    } catch {
      throw badAnswerError()
    }
    if (typeof parsed !== 'object' || parsed === null) throw badAnswerError()
    const {
      token,
      access_token: access,
      expires_in: expires,
      refresh_token: refresh,
    } = parsed as Record<string, unknown>
    const value = typeof token === 'string' && token !== '' ? token : access
    // Characters that could end the header are not valid in a token.
    if (typeof value !== 'string' || !/^[\x21-\x7e]+$/.test(value)) throw badAnswerError()
    if (typeof refresh === 'string' && refresh !== '') this.refreshToken = refresh
    const lifeMs = typeof expires === 'number' && expires > 0 ? expires * 1000 : tokenLifeDefaultMs
    const header = `Bearer ${value}`
    this.deps.tokens.set(this.key, header, Math.max(0, lifeMs - tokenMarginMs))
    return header
  }

  private realm(text: string): URL {
    let url: URL
    try {
      url = new URL(text)
    } catch {
      throw new ContentMismatchError(
        `failed to authorize: ${this.origin} names ${JSON.stringify(text.slice(0, 200))} for tokens, which is not a URL`,
      )
    }
    const secret = this.credentials.username !== undefined || this.credentials.identityToken !== undefined
    if (url.protocol !== 'https:' && (url.protocol !== 'http:' || (secret && this.origin.startsWith('https:')))) {
      throw new ContentMismatchError(
        `failed to authorize: ${this.origin} sends to ${url.origin} for tokens, where credentials would go unprotected`,
      )
    }
    return url
  }

  private query(realm: URL, service: string): URL {
    const url = new URL(realm)
    if (service !== '') url.searchParams.set('service', service)
    for (const scope of this.scopes) url.searchParams.append('scope', scope)
    url.searchParams.set('client_id', clientId)
    if (this.credentials.username) {
      url.searchParams.set('account', this.credentials.username)
      if (this.scopes.length === 0) url.searchParams.set('offline_token', 'true')
    }
    return url
  }

  private basicHeaders(): Record<string, string> {
    const header = basicHeader(this.credentials)
    return header === undefined ? {} : { Authorization: header }
  }

  private form(service: string): { headers: Record<string, string>; body: Buffer } {
    const fields = new URLSearchParams({
      grant_type: 'refresh_token',
      refresh_token: this.credentials.identityToken ?? '',
      client_id: clientId,
      service,
    })
    if (this.scopes.length > 0) fields.set('scope', this.scopes.join(' '))
    return { headers: { 'Content-Type': 'application/x-www-form-urlencoded' }, body: Buffer.from(fields.toString()) }
  }
}

import { createLocalJWKSet, errors, type JSONWebKeySet, type JWTVerifyGetKey } from 'jose'
import { customFetch, discovery, fetchUserInfo, type Configuration } from 'openid-client'
import { TimeLimit, type Clock } from '#base/clock.js'
import { invalid, messageOf, StatusError, unavailable } from '#base/errors.js'
import { quoteClaim, showClaim, type TokenClaims } from '#model/access/claims.js'
import type { IssuerSpec } from '#model/access/issuer.js'
import { explainFetchFailure, isCertificateFailure, type LimitedFetch } from '#registry/limited-fetch.js'

/** However many tokens strangers send, an issuer is asked for its keys only this often, also while it fails. */
export const keysPauseMs = 10_000
/** A key that the issuer withdraws is accepted for at most this long. */
export const keysMaxAgeMs = 10 * 60_000
const timeoutMs = 8_000
/** Each customer of the issuer can cause such a question. */
const userInfosAtOnceMax = 8

const noKeys = 'it publishes no signing key, so choose an RSA or EC key for its tokens there'

/** Its message names the remedy. */
class WrongSettings extends Error {}

interface Published {
  configuration: Configuration
  findKey: JWTVerifyGetKey
  hasKeys: boolean
  readAtMs: number
}

/** Sends a manager's requests to one issuer. Any failure to reach the issuer is thrown as `unavailable`. */
export class IssuerClient {
  private published: Published | undefined
  private reading: { result: Promise<Published>; startedAtMs: number; isDone: boolean } | undefined
  private userInfos = 0

  constructor(
    private readonly spec: IssuerSpec,
    private readonly fetch: LimitedFetch,
    private readonly clock: Clock,
  ) {}

  /** For `jwtVerify`. It never takes a key or a URL from the token. */
  readonly findKey: JWTVerifyGetKey = async (header, token) => {
    const askedAtMs = this.clock.monotonicMs()
    const find = async ({ findKey }: Published) => {
      try {
        return await findKey(header, token)
      } catch (thrown) {
        if (thrown instanceof errors.JWKSNoMatchingKey) return undefined
        throw thrown
      }
    }
    const known = await find(await this.current())
    if (known) return known
    // The issuer may have begun to sign with a new key.
    const newest = await this.refresh()
    const key = await find(newest)
    if (key) return key
    const message = `issuer ${this.spec.id} has not published the key that signed this token`
    throw newest.readAtMs >= askedAtMs
      ? new StatusError('unauthorized', message)
      : unavailable(`${message}: try again in ${keysPauseMs / 1000} s`)
  }

  /** The library refuses an answer about another subject (OpenID Connect Core 1.0, section 5.3.2). */
  async readUserInfo(accessToken: string, subject: string): Promise<TokenClaims> {
    const { configuration } = await this.current()
    if (!configuration.serverMetadata().userinfo_endpoint) return {}
    if (this.userInfos >= userInfosAtOnceMax)
      throw new StatusError('exhausted', `too many people are signing in at issuer ${this.spec.id}: try again`)
    this.userInfos++
    try {
      return await fetchUserInfo(configuration, accessToken, subject)
    } catch (thrown) {
      const message = `issuer ${this.spec.id} has not confirmed who you are: ${showClaim(explainFetchFailure(thrown))}`
      throw new StatusError('unauthorized', `${message}. Sign in again`)
    } finally {
      this.userInfos--
    }
  }

  /** Returns warnings for the admin who adds or changes the issuer. Throws `invalid` unless it answers with its keys. */
  async check(): Promise<string[]> {
    const { id, scopes } = this.spec
    const { configuration, hasKeys } = await this.current().catch((thrown: unknown) => {
      throw invalid(messageOf(thrown) + adviceFor((thrown as Error).cause))
    })
    const warnings = hasKeys ? [] : [`nobody can sign in at issuer ${id}: ${noKeys}`]
    // An issuer need not list all of its scopes, or any (OpenID Connect Discovery 1.0, section 3).
    const { scopes_supported: supported } = configuration.serverMetadata()
    const unknown = Array.isArray(supported) ? scopes.filter((scope) => !supported.includes(scope)) : []
    for (const scope of unknown)
      warnings.push(
        `issuer ${id} does not list the scope "${scope}", so it may refuse every sign-in. It lists ${showClaim(supported)}. Choose among them with "skep issuer update ${id} --scope SCOPE"`,
      )
    return warnings
  }

  /** The issuer's settings and keys. */
  private current(): Promise<Published> {
    const { published } = this
    const isFresh = published && this.clock.monotonicMs() - published.readAtMs < keysMaxAgeMs
    return isFresh ? Promise.resolve(published) : this.refresh()
  }

  private refresh(): Promise<Published> {
    const nowMs = this.clock.monotonicMs()
    if (this.reading && (!this.reading.isDone || nowMs - this.reading.startedAtMs < keysPauseMs))
      return this.reading.result
    const result = this.read().finally(() => (reading.isDone = true))
    const reading = { result, startedAtMs: nowMs, isDone: false }
    this.reading = reading
    return result
  }

  private async read(): Promise<Published> {
    const readAtMs = this.clock.monotonicMs()
    try {
      const configuration = await this.discover()
      const keys = await this.readKeys(configuration)
      this.published = { configuration, findKey: createLocalJWKSet(keys), hasKeys: keys.keys.length > 0, readAtMs }
      return this.published
    } catch (thrown) {
      const { id, url } = this.spec
      const reason = showClaim(explainFetchFailure(thrown))
      throw unavailable(`cannot read the keys of issuer ${id} at ${url}: ${reason}`, thrown)
    }
  }

  /** OpenID Connect Discovery 1.0, section 4. */
  private async discover(): Promise<Configuration> {
    const { url, clientId } = this.spec
    // Given the document's own address, the library does not compare the issuer. Its error would not name the right URL.
    const document = new URL(`${url.replace(/\/+$/, '')}/.well-known/openid-configuration`)
    // The library wants a client's ID, which jobs do not have.
    const configuration = await discovery(document, clientId || 'skep', undefined, undefined, {
      [customFetch]: this.fetch,
      timeout: timeoutMs / 1000,
    })
    const { issuer } = configuration.serverMetadata()
    if (issuer === url) return configuration
    // Entra has this placeholder in the documents of `common` and `organizations`.
    throw new WrongSettings(
      issuer.includes('{tenantid}')
        ? `it serves many tenants, so its URL must be ${quoteClaim(issuer)} with the ID of yours`
        : `it calls itself ${quoteClaim(issuer)}, so that must be its URL`,
    )
  }

  private async readKeys(configuration: Configuration): Promise<JSONWebKeySet> {
    const { jwks_uri: keysUrl } = configuration.serverMetadata()
    if (!keysUrl) throw new WrongSettings(noKeys)
    using limit = new TimeLimit(this.clock, timeoutMs, () => new Error('timeout'))
    const answer = await this.fetch(keysUrl, { method: 'GET', headers: {}, signal: limit.signal })
    if (!answer.ok) throw new Error(`it answers with status ${answer.status} for its keys`)
    const published = (await answer.json()) as JSONWebKeySet | null
    // Without a signing key, Authentik signs with the client's secret and publishes `{}`.
    if (!Array.isArray(published?.keys)) throw new WrongSettings(noKeys)
    return published
  }
}

function adviceFor(cause: unknown): string {
  if (cause instanceof WrongSettings) return ''
  return isCertificateFailure(cause) ? '. If it has a private CA, give that with --ca-cert' : '. Check the URL'
}

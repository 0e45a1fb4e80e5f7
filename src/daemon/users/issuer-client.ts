import { createLocalJWKSet, errors, type JSONWebKeySet, type JWTVerifyGetKey } from 'jose'
import { customFetch, discovery, fetchUserInfo, type Configuration } from 'openid-client'
import { TimeLimit, type Clock } from '#base/clock.js'
import { StatusError, unavailable } from '#base/errors.js'
import { quoteClaim, showClaim, type TokenClaims } from '#model/access/claims.js'
import type { IssuerSpec } from '#model/access/issuer.js'
import { explainFetchFailure, type LimitedFetch } from '#registry/limited-fetch.js'

/** However many tokens strangers send, an issuer is asked for its keys only this often, also while it fails. */
export const keysPauseMs = 10_000
/** A key that the issuer withdraws is accepted for at most this long. */
export const keysMaxAgeMs = 10 * 60_000
const timeoutMs = 8_000
/** Each customer of the issuer can cause such a question. */
const userInfosAtOnceMax = 8

interface Published {
  configuration: Configuration
  findKey: JWTVerifyGetKey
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

  /** The issuer's settings and keys. */
  current(): Promise<Published> {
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

  /** OpenID Connect Discovery 1.0, section 4. */
  private async read(): Promise<Published> {
    const { id, url, clientId } = this.spec
    const readAtMs = this.clock.monotonicMs()
    try {
      // The library wants a client's ID, which jobs do not have.
      const configuration = await discovery(new URL(url), clientId || 'skep', undefined, undefined, {
        [customFetch]: this.fetch,
        timeout: timeoutMs / 1000,
      })
      const { issuer, jwks_uri: keysUrl } = configuration.serverMetadata()
      if (issuer !== url) throw new Error(`it calls itself ${quoteClaim(issuer)}, so that must be its URL`)
      if (!keysUrl) throw new Error('it publishes no keys')
      using limit = new TimeLimit(this.clock, timeoutMs, () => new Error('timeout'))
      const answer = await this.fetch(keysUrl, { method: 'GET', headers: {}, signal: limit.signal })
      if (!answer.ok) throw new Error(`it answers with status ${answer.status} for its keys`)
      this.published = { configuration, findKey: createLocalJWKSet((await answer.json()) as JSONWebKeySet), readAtMs }
      return this.published
    } catch (thrown) {
      throw unavailable(`cannot read the keys of issuer ${id} at ${url}: ${showClaim(explainFetchFailure(thrown))}`)
    }
  }
}

import { decodeJwt, errors, jwtVerify, type JWTPayload, type JWTVerifyResult } from 'jose'
import type { SignInRequest } from '#api/users/backend.js'
import type { Clock } from '#base/clock.js'
import { messageOf, StatusError } from '#base/errors.js'
import { RecentMap } from '#base/recent-map.js'
import type { ReadTx } from '#manager/store/store.js'
import { hasEarlierSignIn, listSupersededKeys } from '#manager/users/rules/earlier-sign-ins.js'
import { checkIssuerSpec } from '#manager/users/rules/issuer-spec.js'
import { checkTokenIsUnused } from '#manager/users/rules/used-tokens.js'
import { apiCaDigestIn } from '#manager/users/rules/api-addresses.js'
import {
  dependsOnMissingClaim,
  identityOf,
  matchRules,
  quoteClaim,
  showClaim,
  withoutUnverifiedEmail,
  type TokenClaims,
} from '#model/access/claims.js'
import { clockToleranceMs, type Issuer, type IssuerSpec, type VerifiedSignIn } from '#model/access/issuer.js'
import { isAddressOf, keyBinding } from '#model/access/swarm-address.js'
import { hasExpired } from '#model/access/user.js'
import { sha256 } from '#pki/user-certificate.js'
import { limitedFetch } from '#registry/limited-fetch.js'
import type { ProxySettings } from '#registry/proxies.js'
import { Transport } from '#registry/transport.js'
import { TrustStore } from '#registry/trust-store.js'
import { version } from '#sys/version.js'
import { hashAccessToken } from './access-token-hash.js'
import { explainMismatch } from './explain-mismatch.js'
import { IssuerClient } from './issuer-client.js'

/** Neither `none` nor a shared secret (RFC 8725, section 3.1). */
const algorithms = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA']
/** A used token has to be remembered for as long as it is accepted. GitLab's last as long as their job may. */
const tokenMaxAgeMs = 24 * 3_600_000
const clientsMax = 64

const refused = (message: string): StatusError => new StatusError('unauthorized', message)

/**
 * Verifies tokens as OpenID Connect Core 1.0 says in section 3.1.3.7. It runs on the manager that was called, so the
 * leader hears only of tokens that match a rule, or whose owner has signed in before.
 */
export class TokenVerifier implements Disposable {
  private readonly transport: Transport
  private readonly trustStore = new TrustStore([])
  private readonly clients = new RecentMap<string, Promise<IssuerClient>>(clientsMax)

  constructor(
    proxies: ProxySettings,
    private readonly clock: Clock,
  ) {
    this.transport = new Transport({ userAgent: `skep/${version}`, proxies })
  }

  [Symbol.dispose](): void {
    this.transport[Symbol.dispose]()
  }

  /** Returns warnings. Throws `invalid` unless the issuer answers with its keys. */
  async checkIssuer(spec: IssuerSpec): Promise<string[]> {
    checkIssuerSpec(spec)
    return (await this.createClient(spec)).check()
  }

  /** Throws `unauthorized`, or `unavailable` if another try may succeed. No error repeats a token. */
  async verify(tx: ReadTx, request: SignInRequest): Promise<VerifiedSignIn> {
    const { idToken, accessToken, publicKeyPem, keyName } = request
    const issuer = findIssuer(tx, idToken)
    const client = await this.clientOf(issuer)
    const verified = await this.verifyJwt(idToken, issuer, client)
    const { payload } = verified
    const { sub: subject, iat = 0, exp = 0 } = payload
    const identity = identityOf(payload)
    // People are told apart by it, so it must be stored whole. The specification allows 255 ASCII characters.
    if (!subject || identity.subject !== subject) throw refused('the claim "sub" of this token is not valid')
    request.onIdentified(issuer.id, identity)
    const isPerson = checkAudience(payload, issuer, apiCaDigestIn(tx), publicKeyPem)
    if (iat * 1000 < (issuer.restoredAtMs ?? 0))
      throw refused('this token is older than the restore of the swarm: get a new one, or run the job again')
    // One signature can be written in several ways, so it is left out.
    const id = sha256(idToken.slice(0, idToken.lastIndexOf('.')))
    checkTokenIsUnused(tx, id)
    const userInfo = isPerson ? await readUserInfo(client, verified, accessToken) : { claims: {} }
    const claims = { ...withoutUnverifiedEmail(userInfo.claims), ...withoutUnverifiedEmail(payload) }
    const ruleIds = matchRules(issuer.rules, claims, isPerson).map((rule) => rule.id)
    const origin = { issuer: issuer.id, ruleIds, identity, ...(isPerson && { issuedAtMs: iat * 1000 }) }
    const signIn = { origin, issuerVersion: issuer.meta.version }
    // A claim that could not be read is no proof that the person has lost it.
    const lacksClaim = issuer.rules.some((rule) => dependsOnMissingClaim(rule, claims))
    const failure = lacksClaim ? userInfo.failure : undefined
    const endsValidKey = (): boolean =>
      listSupersededKeys(tx, origin).some((key) => !hasExpired(key, this.clock.nowMs()))
    if (failure && (ruleIds.length === 0 || endsValidKey())) throw failure
    if (ruleIds.length === 0) {
      const sentences = [explainMismatch(issuer, claims, 'email' in payload || 'email' in userInfo.claims)]
      if (lacksClaim && userInfo.note) sentences.push(userInfo.note)
      if (isPerson && hasEarlierSignIn(tx, origin)) {
        await request.onRefused(signIn)
        sentences.push('The keys of your earlier sign-ins were removed')
      }
      throw refused(sentences.join('. '))
    }
    return {
      ...signIn,
      token: { id, expiresAtMs: Math.min(exp * 1000, iat * 1000 + tokenMaxAgeMs) + clockToleranceMs },
      names: [claims['email'], claims['preferred_username']].filter((one) => typeof one === 'string').map(showClaim),
      publicKeyPem,
      keyName,
    }
  }

  private async verifyJwt(token: string, issuer: Issuer, client: IssuerClient): Promise<JWTVerifyResult> {
    try {
      return await jwtVerify(token, client.findKey, {
        algorithms,
        issuer: issuer.url,
        requiredClaims: ['sub', 'aud', 'exp', 'iat'],
        maxTokenAge: tokenMaxAgeMs / 1000,
        clockTolerance: clockToleranceMs / 1000,
        currentDate: new Date(this.clock.nowMs()),
      })
    } catch (thrown) {
      throw thrown instanceof StatusError ? thrown : refused(explainInvalid(thrown))
    }
  }

  private clientOf(issuer: Issuer): Promise<IssuerClient> {
    const key = JSON.stringify([issuer.id, issuer.url, issuer.clientId, issuer.caPem])
    const client = this.clients.get(key) ?? this.createClient(issuer)
    this.clients.set(key, client)
    return client
  }

  private async createClient(spec: IssuerSpec): Promise<IssuerClient> {
    const { caPem } = spec
    const trust = caPem ? { id: sha256(caPem), insecure: false, ca: [caPem] } : await this.trustStore.of([], false)
    return new IssuerClient(spec, limitedFetch(this.transport, trust), this.clock)
  }
}

interface UserInfo {
  claims: TokenClaims
  /** Why the issuer's claims are unknown this time. */
  failure?: StatusError
  /** A sentence for a refusal, if this issuer's UserInfo never counts. */
  note?: string
}

/**
 * Many issuers tell a person's groups only at their UserInfo endpoint. It answers for the client that got the access
 * token, so the token of another application would bring that application's roles (section 16.11).
 */
async function readUserInfo(
  client: IssuerClient,
  { payload, protectedHeader }: JWTVerifyResult,
  accessToken: string,
): Promise<UserInfo> {
  if (!('at_hash' in payload))
    return {
      claims: {},
      note: 'Only the ID token counts, and not UserInfo, because it has no claim "at_hash" that ties the access token to it. If a claim is missing, an admin can make the issuer put it into the ID token',
    }
  try {
    if (payload['at_hash'] !== hashAccessToken(accessToken, protectedHeader.alg))
      throw refused('the ID token\'s claim "at_hash" is not that of the access token: send both tokens of one sign-in')
    return { claims: await client.readUserInfo(accessToken, payload.sub ?? '') }
  } catch (thrown) {
    if (!(thrown instanceof StatusError)) throw thrown
    return { claims: {}, failure: thrown }
  }
}

/** The claim is not verified yet. It only selects among the issuers that an admin has named. */
function findIssuer(tx: ReadTx, token: string): Issuer {
  let url: unknown
  try {
    url = decodeJwt(token).iss
  } catch {
    throw refused('this is not an ID token: it must be a signed JWT')
  }
  const issuer = tx.list('issuer').find((one) => one.url === url)
  if (!issuer)
    throw refused(`this swarm does not trust the issuer ${quoteClaim(url)}: an admin can run "skep issuer add"`)
  return issuer
}

/**
 * Returns whether the token is a person's. That of a job has the swarm's address as its only audience. A person's may
 * have further audiences, which cannot use it here: its nonce binds it to one key.
 */
function checkAudience(payload: JWTPayload, { clientId }: Issuer, caDigest: string, publicKeyPem: string): boolean {
  const audiences = [payload.aud].flat()
  if (audiences.length > 0 && audiences.every((one) => isAddressOf(caDigest, one))) return false
  const { azp: party = audiences.length === 1 ? clientId : undefined, nonce } = payload
  if (clientId === '' || !audiences.includes(clientId) || party !== clientId)
    throw refused(
      `this token is for the audience ${quoteClaim(payload.aud)}: a job must ask for the one that "skep issuer address" prints`,
    )
  if (nonce !== sha256(keyBinding(caDigest, publicKeyPem)))
    throw refused('this token was issued for another key or swarm: sign in with "skep context login"')
  return true
}

function explainInvalid(thrown: unknown): string {
  if (thrown instanceof errors.JWTExpired) return 'this token has expired: get a new one'
  if (!(thrown instanceof errors.JWTClaimValidationFailed))
    return `this token is not valid: ${showClaim(messageOf(thrown))}`
  if (thrown.reason === 'missing') return `this token lacks the claim "${thrown.claim}"`
  return thrown.reason === 'check_failed' && ['nbf', 'iat'].includes(thrown.claim)
    ? 'this token is not valid yet: check the clocks of the issuer and the managers'
    : `the claim "${thrown.claim}" of this token is not valid`
}

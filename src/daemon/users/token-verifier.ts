import { decodeJwt, errors, jwtVerify, type JWTPayload, type JWTVerifyResult } from 'jose'
import type { SignInRequest } from '#api/users/backend.js'
import type { Clock } from '#base/clock.js'
import { invalid, messageOf, StatusError } from '#base/errors.js'
import { RecentMap } from '#base/recent-map.js'
import type { ReadTx } from '#manager/store/store.js'
import { checkIssuerSpec } from '#manager/users/rules/issuer-spec.js'
import { checkTokenIsUnused } from '#manager/users/rules/used-tokens.js'
import { apiCaDigestIn } from '#manager/users/rules/api-addresses.js'
import {
  identityOf,
  matchRules,
  outsiderEventOf,
  quoteClaim,
  runsInOtherProject,
  showClaim,
  withoutUnverifiedEmail,
  type TokenClaims,
} from '#model/access/claims.js'
import { clockToleranceMs, type Issuer, type IssuerSpec, type VerifiedSignIn } from '#model/access/issuer.js'
import { isAddressOf, keyBinding } from '#model/access/swarm-address.js'
import { sha256 } from '#pki/user-certificate.js'
import { limitedFetch } from '#registry/limited-fetch.js'
import type { ProxySettings } from '#registry/proxies.js'
import { Transport } from '#registry/transport.js'
import { TrustStore } from '#registry/trust-store.js'
import { version } from '#sys/version.js'
import { hashAccessToken } from './access-token-hash.js'
import { IssuerClient } from './issuer-client.js'

/** Neither `none` nor a shared secret (RFC 8725, section 3.1). */
const algorithms = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA']
/** A used token has to be remembered for as long as it is accepted. GitLab's last as long as their job may. */
const tokenMaxAgeMs = 24 * 3_600_000
const clientsMax = 64
/** The claims that a refusal shows, so that an admin can write a rule for the token. */
const shownClaims = [
  'sub',
  'repository_id',
  'project_id',
  'ref',
  'ref_path',
  'ref_protected',
  'event_name',
  'workflow_ref',
  'pipeline_source',
  'email',
  'hd',
  'groups',
  'roles',
]

const refused = (message: string): StatusError => new StatusError('unauthorized', message)

/**
 * Verifies tokens as OpenID Connect Core 1.0 says in section 3.1.3.7. It runs on the manager that was called, so the
 * leader hears only of tokens that match a rule.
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

  /** Throws `invalid` unless the issuer answers with its keys. */
  async checkIssuer(spec: IssuerSpec): Promise<void> {
    checkIssuerSpec(spec)
    const client = await this.createClient(spec)
    await client.current().catch((thrown: unknown) => {
      throw invalid(`${messageOf(thrown)}. Check the URL, and give a private CA with --ca-cert`)
    })
  }

  /** Throws `unauthorized`, or `unavailable` if another try may succeed. No error repeats a token. */
  async verify(tx: ReadTx, request: SignInRequest): Promise<VerifiedSignIn> {
    const { idToken, accessToken, publicKeyPem, keyName } = request
    const issuer = findIssuer(tx, idToken)
    const client = await this.clientOf(issuer)
    const { payload, protectedHeader } = await this.verifyJwt(idToken, issuer, client)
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
    // Many issuers tell a person's groups only at their UserInfo endpoint. It answers for the client that got the access
    // token, so the token of another application would bring that application's roles (section 16.11).
    const offersUserInfo = isPerson && accessToken !== ''
    const isPair = offersUserInfo && payload['at_hash'] === hashAccessToken(accessToken, protectedHeader.alg)
    const userInfo = isPair ? await client.readUserInfo(accessToken, subject) : {}
    const claims = { ...withoutUnverifiedEmail(userInfo), ...withoutUnverifiedEmail(payload) }
    const rules = matchRules(issuer.rules, claims, isPerson)
    if (rules.length === 0) {
      const mismatch = explainMismatch(issuer, claims, 'email' in payload || 'email' in userInfo)
      throw refused(offersUserInfo && !isPair ? `${mismatch}. ${explainUnusedUserInfo(payload)}` : mismatch)
    }
    return {
      origin: { issuer: issuer.id, ruleIds: rules.map((rule) => rule.id), identity },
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

function explainUnusedUserInfo(payload: JWTPayload): string {
  const cause =
    'at_hash' in payload
      ? 'its claim "at_hash" is not that of the access token'
      : 'it has no claim "at_hash" that ties the access token to it'
  return `Only the ID token counts, and not UserInfo, because ${cause}. If a claim is missing, an admin can make the issuer put it into the ID token`
}

/** Explains why a token matches no rule, without revealing the rules to the caller. */
function explainMismatch({ id }: Issuer, claims: TokenClaims, hasEmail: boolean): string {
  if (runsInOtherProject(claims)) return 'a job for a merge request between two projects cannot sign in'
  const event = outsiderEventOf(claims)
  if (event)
    return `anybody can start the event ${event}, so it needs a rule with its event_name and workflow_ref=${showClaim(claims['workflow_ref'])}`
  const shown = shownClaims.filter((name) => name in claims).map((name) => `${name}=${showClaim(claims[name])}`)
  if (hasEmail && !('email' in claims)) shown.push('an email address that the issuer has not verified')
  return `no rule of issuer ${id} matches ${shown.join(', ')}: an admin can add one with "skep issuer allow"`
}

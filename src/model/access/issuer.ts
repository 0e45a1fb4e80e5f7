import type { Meta } from '../object.js'
import type { Rights } from './user.js'

/** How far the clock of an issuer may differ from a manager's. */
export const clockToleranceMs = 60_000

/** An OpenID Connect provider whose tokens can be exchanged for keys. */
export interface IssuerSpec {
  /** The issuer's name. */
  id: string
  /** Exactly as in the claim `iss`. */
  url: string
  /** The public client with which people sign in. Empty for an issuer that serves only jobs. */
  clientId: string
  /** Google demands it even of a public client. Everybody who begins to sign in gets it (RFC 8252, section 8.5). */
  publicSecret?: string
  /** The scopes that the public client requests besides `openid`. */
  scopes: string[]
  /** The port of that client's redirect URI. 0 for any. */
  redirectPort: number
  /** The authorities of its HTTPS certificate. Empty for those of the host. */
  caPem: string
}

export interface Issuer extends IssuerSpec {
  meta: Meta
  /** The oldest first. A rule never changes. */
  rules: IssuerRule[]
  /** When the swarm was last restored from a backup, which does not know the tokens that were used after it. */
  restoredAtMs?: number
}

export interface Claim {
  name: string
  value: string
}

/** A rule has either `user` or `rights`. */
export interface RuleSpec {
  /** A token must have all of them. */
  claims: Claim[]
  /** The existing user who gets the key. */
  user?: string
  /** Each person gets a user of their own, with these rights. */
  rights?: Rights
  keyLifetimeMs: number
}

export interface IssuerRule extends RuleSpec {
  id: string
}

/** For whom an issuer has vouched. The last three are empty unless it is a CI job. */
export interface Identity {
  subject: string
  repository: string
  commit: string
  run: string
}

/** The sign-in that has made a key or a user. Removing the issuer or one of the rules removes that too. */
export interface SignInOrigin {
  issuer: string
  ruleIds: string[]
  identity: Identity
  /** When a person's token was issued, by the issuer's clock. Without it, as for a job, the key's own time stands in. */
  issuedAtMs?: number
}

export function isOfJob({ identity }: SignInOrigin): boolean {
  return identity.run !== ''
}

/** A token that a manager has verified, with the rules that it matches. */
export interface VerifiedSignIn {
  origin: SignInOrigin
  token: Omit<UsedToken, 'meta' | 'user'>
  /** Candidates for the person's user name, the preferred one first. */
  names: string[]
  publicKeyPem: string
  keyName: string
  /** The version of the issuer by which the token was verified. */
  issuerVersion: number
}

/** A person's token that a manager has verified, and that matches no rule. */
export interface RefusedSignIn {
  origin: SignInOrigin
  issuerVersion: number
}

export interface SignedIn {
  user: string
  keyId: string
  certPem: string
  lifetimeMs: number
}

export interface UsedToken {
  /** The SHA-256 of its signed part, in hex. */
  id: string
  meta: Meta
  user: string
  /** From then on, every manager refuses the token for its age. */
  expiresAtMs: number
}

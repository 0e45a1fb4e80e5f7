import type { Identity, Issuer, IssuerSpec, RefusedSignIn, VerifiedSignIn } from '#model/access/issuer.js'
import type { Credential, UserSession } from '#model/access/user.js'

export interface SignInRequest {
  idToken: string
  /** Empty for a job. */
  accessToken: string
  publicKeyPem: string
  keyName: string
  /** Called once the token's signature has proved right, even if the token is then refused. */
  onIdentified(issuer: string, identity: Identity): void
  /** Called for a person who has signed in before, and matches no rule any more. */
  onRefused(signIn: RefusedSignIn): Promise<void>
}

/** What this manager knows of users without asking the leader. */
export interface UsersBackend {
  /** `close` ends the connection. Throws `unavailable` if this node is no manager. */
  openSession(credential: Credential, close: () => void): UserSession
  /** Each `host:port` of the API port. */
  listAddresses(): string[]
  /** See `SwarmAddress`. Empty while the API port is closed. */
  swarmAddress(): string
  listIssuers(): Issuer[]
  /** Returns warnings. Throws `invalid` unless the issuer answers with its keys. */
  checkIssuer(spec: IssuerSpec): Promise<string[]>
  /** Throws `unauthorized` unless the token matches a rule. */
  verifyToken(request: SignInRequest): Promise<VerifiedSignIn>
}

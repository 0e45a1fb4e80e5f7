import type { IdentityJson } from './issuer-json.js'

/** The client of the Engine API, as authorization plugins see it. Empty without a client certificate. */
export interface ApiUser {
  /** The client's certificates in PEM, its own first, and the common name in it. */
  certificates?: readonly string[]
  user?: string
  /** From a manager to a node, for its audit log: who is behind the connection. It gives no rights. */
  client?: AuditedClient
  /** From a manager to a node: the manager's audit log has the request. */
  isAudited?: boolean
}

/** See `User`, `Key`, `SignIn` and `From` of `AuditEntry`. */
export interface AuditedClient {
  user: string
  key?: string
  signIn?: IdentityJson
  from: string
}

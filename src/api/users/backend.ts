import type { Credential, UserSession } from '#model/access/user.js'

/** What this manager knows of users without asking the leader. */
export interface UsersBackend {
  /** `close` ends the connection. Throws `unavailable` if this node is no manager. */
  openSession(credential: Credential, close: () => void): UserSession
  /** Each `host:port` of the API port. */
  listAddresses(): string[]
}

import type { Meta } from '../object.js'

/** The first release whose managers have the table `user`, and serve the API port. */
export const usersSince = '0.3.0'
export const apiPortFeature = '--api-port'

/** Each role may do all that the ones before it may. */
export const roles = ['viewer', 'deployer', 'admin'] as const
export type Role = (typeof roles)[number]

export interface Rights {
  role: Role
  /** Names of stacks, in which `*` stands for any text. A deployer has at least one, and an admin none. */
  stacks: readonly string[]
}

export const adminRights: Rights = { role: 'admin', stacks: [] }

export interface User extends Rights {
  /** The user's name. */
  id: string
  meta: Meta
  keys: UserKey[]
  /** The newest ones. Used and expired ones stay, so that a refusal can say why. */
  invitations: StoredInvitation[]
}

export interface UserKey {
  /** The SHA-256 of the key's certificate, in hex. */
  id: string
  createdAtMs: number
  /** Absent if it never expires. */
  expiresAtMs?: number
}

export interface StoredInvitation {
  /** The SHA-256 of its secret, in hex. */
  id: string
  expiresAtMs: number
  /** 0 for a key that never expires. */
  keyLifetimeMs: number
  usedAtMs?: number
}

export interface InvitationRequest {
  name: string
  lifetimeMs: number
  keyLifetimeMs: number
}

export interface NewUser extends Rights, InvitationRequest {}

export interface UserChange {
  name: string
  role?: Role
  addStacks: string[]
  removeStacks: string[]
  /** Ids of keys or invitations, or their beginnings. */
  removeKeys: string[]
}

/** Exchanges an invitation for the certificate of a key. */
export interface Redemption {
  name: string
  secret: string
  publicKeyPem: string
}

/** Who the client of a connection claims to be. */
export type Credential =
  | { kind: 'key'; name: string; keyId: string }
  /** A client of the daemon's socket has given up its own rights for this user's, as a forced command of ssh does. */
  | { kind: 'socket'; name: string }

/** One connection's view of its user. */
export interface UserSession extends Disposable {
  /** Undefined if `user` is fresh. Otherwise resolves when it is, or rejects with `unavailable`. */
  confirm(): Promise<void> | undefined
  /** Throws `unauthorized` for an unknown, removed or expired key or user. */
  user(): User
  /** Whether this manager knows the key as the user's, even if it has expired. It admits nobody. */
  hasKnownKey(): boolean
}

/**
 * A manager answers users from its own store for this long after a quorum has confirmed that store. A change of a user
 * is acknowledged only after the same time, so by then it holds on every manager.
 */
export const rightsLeaseMs = 500

/** Whether a name fits a pattern in which `*` stands for any text. */
export function matchesStack(pattern: string, name: string): boolean {
  const [first = '', ...middle] = pattern.split('*')
  const last = middle.pop()
  if (last === undefined) return name === pattern
  if (!name.startsWith(first)) return false
  let from = first.length
  for (const part of middle) {
    const at = name.indexOf(part, from)
    if (at < 0) return false
    from = at + part.length
  }
  return name.slice(from).endsWith(last)
}

/** Whether the rights extend to a stack. `undefined` stands for the objects that belong to none. */
export function coversStack({ role, stacks }: Rights, stack: string | undefined): boolean {
  if (role === 'admin' || (role === 'viewer' && stacks.length === 0)) return true
  return stack !== undefined && stacks.some((pattern) => matchesStack(pattern, stack))
}

/** Whether `next` allows all that `before` does. */
export function keepsRights(before: Rights, next: Rights): boolean {
  if (roles.indexOf(next.role) < roles.indexOf(before.role)) return false
  if (coversStack(before, undefined)) return coversStack(next, undefined)
  // Only a `*` matches a `*`, so a pattern that matches another pattern matches all of its names.
  return before.stacks.every((pattern) => coversStack(next, pattern))
}

export function hasExpired({ expiresAtMs = Infinity }: { expiresAtMs?: number }, nowMs: number): boolean {
  return expiresAtMs <= nowMs
}

export function isRedeemable(invitation: StoredInvitation, nowMs: number): boolean {
  return invitation.usedAtMs === undefined && !hasExpired(invitation, nowMs)
}

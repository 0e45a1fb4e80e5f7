import { invalid } from '#base/errors.js'
import type { Meta } from '../object.js'
import type { SignInOrigin } from './issuer.js'
import { isThrowawayName, withoutRehearsal } from '../stacks/stack-seal.js'

export const defaultKeyLifetimeMs = 365 * 86_400_000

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
  /** Set for a person whose rights come from an issuer's rules: their latest sign-in. */
  origin?: SignInOrigin
}

export interface UserKey {
  /** The SHA-256 of the key's certificate, in hex. */
  id: string
  createdAtMs: number
  /** Absent if it never expires. */
  expiresAtMs?: number
  name?: string
  /** See `isUseOutdated`. Absent if no use is known. */
  lastUsedAtMs?: number
  /** See `renewalOf`. */
  renewalMs?: number
  /** Set if it was given for a token. */
  origin?: SignInOrigin
}

export interface KeyRef {
  user: string
  keyId: string
}

export interface StoredInvitation {
  /** The SHA-256 of its secret, in hex. */
  id: string
  expiresAtMs: number
  /** 0 for a key that never expires. */
  keyLifetimeMs: number
  isRenewable?: boolean
  usedAtMs?: number
}

export interface InvitationRequest {
  name: string
  lifetimeMs: number
  keyLifetimeMs: number
  /** Whether the user may renew the key, whatever its lifetime. */
  isRenewable?: boolean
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
  keyName?: string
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
  /** The key, if this manager knows it as the user's, even if it has expired. It admits nobody. */
  knownKey(): UserKey | undefined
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
  // The copy in a rehearsal or in a test of a backup has the data of another stack, so no pattern gives rights to it.
  if (!name.startsWith(first) || isThrowawayName(name)) return false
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
  // A rehearsal belongs to the users of its original.
  return stack !== undefined && stacks.some((pattern) => matchesStack(pattern, withoutRehearsal(stack)))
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

/**
 * How long the key is valid after its user has renewed it, or undefined if they may not. An admin who has chosen another
 * lifetime than the default means the access to end then, unless the invitation was renewable.
 */
export function renewalOf({ createdAtMs, expiresAtMs, renewalMs }: UserKey): number | undefined {
  return renewalMs ?? (expiresAtMs === createdAtMs + defaultKeyLifetimeMs ? defaultKeyLifetimeMs : undefined)
}

/** The last use of a key is stored at most once an hour. */
export function isUseOutdated({ lastUsedAtMs = -Infinity }: UserKey, nowMs: number): boolean {
  return Math.abs(nowMs - lastUsedAtMs) >= 3_600_000
}

/** Throws `invalid` for a bad name. An empty name is allowed. */
export function checkKeyName(name: string): void {
  if (!/^[^\p{C}\p{Zl}\p{Zp}]{0,64}$/u.test(name)) throw invalid('invalid key name: use up to 64 printable characters')
}

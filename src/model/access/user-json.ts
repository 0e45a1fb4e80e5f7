import type { IdentityJson } from './issuer-json.js'
import type { Role } from './user.js'

export const whoamiPath = '/skep/v1/whoami'
/** Open to clients without a key. */
export const redeemPath = '/skep/v1/invitations/redeem'
/** Renews the key of the connection. */
export const renewKeyPath = '/skep/v1/key/renew'
/** Turns a connection of the daemon's socket into a user's. */
export const connectionUserPath = '/skep/v1/connection/user'

export interface KeyJson {
  ID: string
  /** In RFC 3339. Absent if it never expires. */
  ExpiresAt?: string
  Name?: string
  /** In RFC 3339, and up to an hour behind. */
  LastUsedAt?: string
  /** True if its user may renew it. */
  Renewable?: boolean
  /** Set if it was given for a token. */
  SignIn?: IdentityJson
}

export interface UserJson {
  Name: string
  Role: Role
  Stacks: string[]
  Keys: (KeyJson & { CreatedAt: string })[]
  /** Those that can still be redeemed. */
  Invitations: KeyJson[]
  /** Set for a person whose rights come from the rules of this issuer. */
  Issuer?: string
}

export interface InvitationSpecJson {
  /** How long the invitation is valid. The default is a day. */
  InvitationSeconds?: number
  /** How long its key is valid, or 0 for ever. The default is 365 days. */
  KeySeconds?: number
  /** Lets the user renew the key, each time for `KeySeconds`. A key of 365 days can always be renewed. */
  Renewable?: boolean
}

export interface UserSpecJson extends InvitationSpecJson {
  Name: string
  Role: Role
  Stacks?: string[]
}

export interface InvitationJson {
  /** Empty for a user that is created while the API port is closed. */
  Invitation: string
}

export interface UserChangeJson {
  Role?: Role
  AddStacks?: string[]
  RemoveStacks?: string[]
  /** Ids of keys or invitations, or their beginnings. */
  RemoveKeys?: string[]
}

export interface RedemptionJson {
  Name: string
  Secret: string
  /** On the curve P-256, in PEM. */
  PublicKey: string
  KeyName?: string
}

export interface WhoamiJson {
  /** Empty for a client that is no user: on the daemon's socket, or with `--tlsverify`. */
  Name: string
  Role: Role
  Stacks: string[]
  Key?: KeyJson
  /** Each `host:port` of the API port. Empty while it is closed. */
  Managers: string[]
}

/** How commands and the audit log show the id of a key. */
export const shortKeyId = ({ ID }: KeyJson): string => ID.slice(0, 12)

import type { Identity } from './issuer.js'
import type { Role } from './user.js'

export const issuersPath = '/skep/v1/issuers'
/** Open to clients without a key. `GET` says where people sign in, and `POST` exchanges a token for a key. */
export const signInPath = '/skep/v1/sign-in'
/** Two tokens and a public key. Tokens with many groups have several kilobytes. */
export const signInBytesMax = 32 * 1024

export interface IssuerSpecJson {
  Name: string
  URL: string
  /** Lets people sign in, with this public client. */
  ClientID?: string
  /** Of a public client that has a secret all the same. Anybody can read it at `signInPath`. */
  PublicSecret?: string
  /** The default is `profile` and `email`. */
  Scopes?: string[]
  /** The default is any free port. */
  RedirectPort?: number
  /** In PEM. */
  CACert?: string
}

/** An absent field keeps its value, and an empty one gets its default. */
export type IssuerChangeJson = Partial<Omit<IssuerSpecJson, 'Name'>>

export interface IssuerSavedJson {
  Warnings: string[]
}

export interface RuleSpecJson {
  /** Each is `NAME=VALUE`. */
  Claims: string[]
  User?: string
  Role?: Role
  Stacks?: string[]
  /** The default is an hour with `User`, and a day with `Role`. */
  KeySeconds?: number
}

export interface RuleJson extends RuleSpecJson {
  ID: string
  KeySeconds: number
}

export interface IssuerJson extends IssuerSpecJson {
  Rules: RuleJson[]
}

export interface IssuersJson {
  /** See `SwarmAddress`. Empty while the API port is closed. */
  Address: string
  Issuers: IssuerJson[]
}

export interface SignInJson {
  IDToken: string
  /** Of a person. The manager asks the issuer for their groups with it. */
  AccessToken?: string
  /** On the curve P-256, in PEM. */
  PublicKey: string
  KeyName?: string
}

export interface SignedInJson {
  User: string
  Certificate: string
  KeySeconds: number
}

export interface IdentityJson {
  Issuer: string
  Subject: string
  Repository?: string
  Commit?: string
  Run?: string
}

export function encodeIdentity(issuer: string, { subject, repository, commit, run }: Identity): IdentityJson {
  return {
    Issuer: issuer,
    Subject: subject,
    ...(repository && { Repository: repository }),
    ...(commit && { Commit: commit }),
    ...(run && { Run: run }),
  }
}

import type { IdentityJson } from './issuer-json.js'

/** `interrupted`: the daemon stopped during the request, which may or may not have taken effect. */
export type AuditResult = 'ok' | 'refused' | 'failed' | 'running' | 'interrupted'

/** One request. It has no error message, because those can quote what was sent. */
export interface AuditEntry {
  ID: string
  /** When the request arrived, in RFC 3339. */
  Time: string
  /** When it was answered, or its stream ended. */
  EndedAt?: string
  /** A user's name, `tls:NAME`, `socket` or `unknown`. */
  User: string
  /** The id of the client's key as `skep user keys` shows it, also if no user has that key. */
  Key?: string
  /** For whom an issuer has vouched, in a sign-in and in each request with its key. */
  SignIn?: IdentityJson
  /** The client's address, `ssh ADDRESS` or `socket`. */
  From: string
  /** Such as `service update`. */
  Action: string
  Object: string
  Stack: string
  /** The rights that the request changes, as flags: `--role admin`. */
  Details?: string
  Result: AuditResult
  /** The HTTP status that stands for the error. */
  Status?: number
}

export interface AuditQuery {
  sinceMs?: number | undefined
  user?: string | undefined
  /** A name, or a pattern such as `pr-*`. */
  stack?: string | undefined
}

/** A line of `GET /skep/v1/audit`. `Missing` tells of lost entries, and `Rotated` of old ones that made room. */
export type AuditLine = { Entry: AuditEntry } | { Missing: string } | { Rotated: string }

import { createHash } from 'node:crypto'
import type { AuthConfig } from '#model/engine-api/image.js'

/** A user's credentials for a registry, as Docker's clients send them. All fields are empty for anonymous access. */
export interface Credentials {
  username?: string
  password?: string
  /** A refresh token instead of a password. */
  identityToken?: string
  /** A bearer token to send unchanged. */
  registryToken?: string
  /** The `User-Agent` of the user's program. */
  client?: string
}

/** Converts the credentials that Docker's clients send. */
export function credentialsOf(access: AuthConfig & { client?: string }): Credentials {
  const { username, password, identitytoken, registrytoken, client } = access
  return {
    ...(username && { username }),
    ...(password && { password }),
    ...(identitytoken && { identityToken: identitytoken }),
    ...(registrytoken && { registryToken: registrytoken }),
    ...(client && { client }),
  }
}

export const anonymous: Credentials = {}

/** The value of an `Authorization` header. Undefined without a name. */
export function basicHeader({ username, password }: Credentials): string | undefined {
  if (username === undefined || username === '') return undefined
  return `Basic ${Buffer.from(`${username}:${password ?? ''}`).toString('base64')}`
}

/** Identifies credentials without storing them. */
export function fingerprint({ username = '', password = '', identityToken = '' }: Credentials): string {
  return createHash('sha256')
    .update(JSON.stringify([username, password, identityToken]))
    .digest('hex')
}

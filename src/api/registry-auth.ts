import type { IncomingHttpHeaders } from 'node:http'
import type { AuthConfig } from '#model/engine-api/image.js'
import { decodeBase64 } from '#base/base64.js'
import { shape, text } from '#model/schema/json-check.js'
import type { ServiceSpec } from '#model/service.js'
import { isImageReference, parseReference } from '#model/images/image-reference.js'
import { isLoginAddressOf } from '#model/images/registry-login.js'

const headerBytesMax = 64 * 1024

/** Credentials from Docker's clients, in `POST /auth` and, encoded, in `X-Registry-Auth`. */
export const authConfig = shape<AuthConfig>({
  username: text,
  password: text,
  auth: text,
  email: text,
  serveraddress: text,
  identitytoken: text,
  registrytoken: text,
})

/**
 * The credentials in the header `X-Registry-Auth`: JSON in base64, with either alphabet. Undefined without the header,
 * or if it is malformed. Throws `invalid` for fields with a wrong type.
 */
export function registryAuth(headers: IncomingHttpHeaders): AuthConfig {
  const header = headers['x-registry-auth']
  const encoded = Array.isArray(header) ? header[0] : header
  if (encoded === undefined || encoded === '' || encoded === 'null') return {}
  let parsed: unknown
  try {
    parsed = JSON.parse(Buffer.from(decodeBase64(encoded, 'X-Registry-Auth header', headerBytesMax)).toString('utf8'))
  } catch {
    // Some clients send a placeholder if they have none, which Docker accepts.
    return {}
  }
  return parsed === null ? {} : withPair(authConfig(parsed, 'X-Registry-Auth'))
}

/**
 * Decodes a service's login for an image. It is empty if the login names another registry.
 * Throws `invalid`.
 */
export function serviceLogin(encoded: string | undefined, image: string): AuthConfig {
  const login = registryAuth({ 'x-registry-auth': encoded })
  return !login.serveraddress || isLoginAddressOf(login.serveraddress, parseReference(image).domain) ? login : {}
}

/** Says that a service gets a login which `serviceLogin` will keep from the registry of its image. */
export function foreignLoginWarnings({ name, task }: ServiceSpec, stored: ServiceSpec | undefined): string[] {
  const { image = '', registryAuth: encoded } = task.container ?? {}
  if (encoded === undefined || encoded === stored?.task.container?.registryAuth || !isImageReference(image)) return []
  const { serveraddress: address } = registryAuth({ 'x-registry-auth': encoded })
  const { domain } = parseReference(image)
  if (!address || isLoginAddressOf(address, domain)) return []
  return [
    `${name} pulls its image without the login, whose "serveraddress" names another registry. Send a login for ${domain}`,
  ]
}

/** The header `X-Registry-Auth` unchanged, after checking it. Undefined if it contains nothing. Throws `invalid`. */
export function rawAuthHeader(headers: IncomingHttpHeaders): string | undefined {
  const { serveraddress: _server, email: _email, ...credentials } = registryAuth(headers)
  if (Object.values(credentials).every((value) => !value)) return undefined
  return String(headers['x-registry-auth'])
}

/** The service's spec with the agents' credentials for pulling its image. */
export function withAuth(spec: ServiceSpec, auth: string | undefined): ServiceSpec {
  const { container } = spec.task
  if (!container || auth === undefined) return spec
  return { ...spec, task: { ...spec.task, container: { ...container, registryAuth: auth } } }
}

/** Credentials, and the `User-Agent` of the client, which is sent to registries too. */
export interface RegistryAccess extends AuthConfig {
  client?: string
}

/** Throws like `registryAuth`. */
export function registryAccess(headers: IncomingHttpHeaders): RegistryAccess {
  const client = headers['user-agent']
  return { ...registryAuth(headers), ...(client && { client }) }
}

/** `auth` contains `name:password` if they are not given separately. */
export function withPair(config: AuthConfig): AuthConfig {
  if (!config.auth || config.username) return config
  const pair = Buffer.from(config.auth, 'base64').toString('utf8')
  const colon = pair.indexOf(':')
  return colon <= 0 ? config : { ...config, username: pair.slice(0, colon), password: pair.slice(colon + 1) }
}

import { messageOf } from '#base/errors.js'
import type { AuthConfig } from '#model/engine-api/image.js'
import { DockerConfigFile, environmentAuths, hostOf, type StoredAuth } from './config-file.js'
import { CredentialHelper, tokenUser } from './helper.js'

/** The key of Docker Hub's credentials. */
export const hubKey = 'https://index.docker.io/v1/'

/** The key for the registry of an image's name. */
export function registryOf(image: string): string {
  const slash = image.indexOf('/')
  const first = slash < 0 ? '' : image.slice(0, slash)
  if (!/[.:]/.test(first) && first !== 'localhost') return hubKey
  return registryKey(first)
}

/** The key for a registry that a user names: without scheme and path, but Docker Hub's URL. */
export function registryKey(server: string): string {
  const host = hostOf(server)
  return host === '' || host === 'docker.io' || host === 'index.docker.io' || host === 'registry-1.docker.io'
    ? hubKey
    : host
}

/** Credentials as docker stores them: in its `config.json`, or with the helpers that it names. */
export class CredentialStore {
  private readonly file: DockerConfigFile

  /** Throws `invalid` if the configuration cannot be read. */
  constructor(private readonly environment: NodeJS.ProcessEnv) {
    this.file = DockerConfigFile.read(environment)
  }

  get path(): string {
    return this.file.path
  }

  /** The helper for this registry. Undefined if the file has its credentials. */
  helperName(registry: string): string | undefined {
    return this.file.helperOf(registry)
  }

  /** All registries that may have credentials. `failed` is called with the error of a helper that cannot list them. */
  async registries(failed: (thrown: unknown) => void): Promise<string[]> {
    const { auths, helped, generalHelper } = this.file
    const listed =
      generalHelper === undefined
        ? []
        : await Promise.resolve()
            .then(() => new CredentialHelper(generalHelper, this.environment).list())
            .catch((thrown: unknown) => {
              failed(thrown)
              return []
            })
    const keys = [...Object.keys(environmentAuths(this.environment)), ...Object.keys(auths), ...helped, ...listed]
    return [...new Set(keys.map(registryKey))]
  }

  /** Empty without credentials. Throws errors of the helper. */
  async get(registry: string): Promise<AuthConfig> {
    const given = entryFor(environmentAuths(this.environment), registry)
    if (given) return authConfig(registry, given)
    const helper = this.helper(registry)
    if (!helper) return authConfig(registry, entryFor(this.file.auths, registry) ?? {})
    const found = await helper.get(registry)
    if (!found) return {}
    const { username, secret } = found
    return {
      ...(username === tokenUser ? { identitytoken: secret } : { username, password: secret }),
      serveraddress: registry,
    }
  }

  async set(registry: string, { username = '', password = '', identitytoken }: AuthConfig): Promise<void> {
    const helper = this.helper(registry)
    const token = identitytoken !== undefined && identitytoken !== ''
    if (helper) {
      await helper.store(
        registry,
        token ? { username: tokenUser, secret: identitytoken } : { username, secret: password },
      )
      // The file only says that there are credentials.
      await this.file.setAuth(registry, {})
      return
    }
    const auth = Buffer.from(`${username}:${token ? '' : password}`).toString('base64')
    await this.file.setAuth(registry, { auth, ...(token && { identitytoken }) })
  }

  async erase(registry: string): Promise<void> {
    await this.helper(registry)?.erase(registry)
    for (const key of Object.keys(this.file.auths))
      if (key === registry || hostOf(key) === registry) await this.file.setAuth(key, undefined)
  }

  private helper(registry: string): CredentialHelper | undefined {
    const name = this.file.helperOf(registry)
    return name === undefined ? undefined : new CredentialHelper(name, this.environment)
  }
}

/** The value of `X-Registry-Auth` for an image. Undefined without credentials for its registry. */
export async function registryAuthOf(
  { environment }: { environment: NodeJS.ProcessEnv },
  image: string,
): Promise<string | undefined> {
  const auth = await new CredentialStore(environment).get(registryOf(image))
  return Object.keys(auth).length === 0 ? undefined : encodeAuth(auth)
}

/** Credentials as JSON in URL-safe base64, as the API expects them. Docker ignores them without the padding. */
export function encodeAuth(auth: AuthConfig | Record<string, AuthConfig>): string {
  return Buffer.from(JSON.stringify(auth)).toString('base64').replaceAll('+', '-').replaceAll('/', '_')
}

function entryFor(auths: Readonly<Record<string, StoredAuth>>, registry: string): StoredAuth | undefined {
  const exact = auths[registry]
  if (exact) return exact
  return Object.entries(auths).find(([key]) => hostOf(key) === hostOf(registry))?.[1]
}

function authConfig(registry: string, { auth, identitytoken, registrytoken }: StoredAuth): AuthConfig {
  const pair = auth === undefined ? '' : Buffer.from(auth, 'base64').toString('utf8')
  const colon = pair.indexOf(':')
  if (colon <= 0 && identitytoken === undefined && registrytoken === undefined) return {}
  return {
    ...(colon > 0 && { username: pair.slice(0, colon), password: pair.slice(colon + 1) }),
    ...(identitytoken !== undefined && { identitytoken }),
    ...(registrytoken !== undefined && { registrytoken }),
    serveraddress: registry,
  }
}

/**
 * The value of `X-Registry-Config`: credentials of all known registries, or of `only` these. Undefined without any. A credential helper
 * that fails is only reported with `warn`, because the build may not need it.
 */
export async function registryConfig(
  environment: NodeJS.ProcessEnv,
  warn: (text: string) => void,
  only?: readonly string[],
): Promise<string | undefined> {
  const store = new CredentialStore(environment)
  const known: Record<string, AuthConfig> = {}
  for (const registry of only?.filter(Boolean) ?? (await store.registries((thrown) => warn(messageOf(thrown))))) {
    try {
      const auth = await store.get(registry)
      if (Object.keys(auth).length > 0) known[registry] = auth
    } catch (thrown) {
      warn(`no credentials for ${registry}: ${messageOf(thrown)}`)
    }
  }
  return Object.keys(known).length === 0 ? undefined : encodeAuth(known)
}

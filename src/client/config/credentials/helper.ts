import { internal, messageOf, notFound } from '#base/errors.js'
import { exec } from '#sys/exec.js'

export interface HelperSecret {
  username: string
  secret: string
}

/** The user name for a secret that is a token of the registry, not a password. */
export const tokenUser = '<token>'

const noCredentials = /credentials not found in native (?:keychain|store)/i

/**
 * A program `docker-credential-<name>` that stores credentials. The verb is its argument, and it reads and writes JSON
 * (docker/docker-credential-helpers). Methods throw `internal` with the program's output.
 */
export class CredentialHelper {
  private readonly program: string

  constructor(
    name: string,
    private readonly environment: NodeJS.ProcessEnv,
  ) {
    // Must be a name, not a path, because others may have written the file.
    if (!/^[A-Za-z0-9._-]+$/.test(name))
      throw notFound(`${JSON.stringify(name)} is not the name of a credential helper`)
    this.program = `docker-credential-${name}`
  }

  /** Undefined if the program has no credentials for that registry. */
  async get(registry: string): Promise<HelperSecret | undefined> {
    const text = await this.call('get', registry, true)
    if (text === undefined) return undefined
    try {
      const { Username: username, Secret: secret } = JSON.parse(text) as { Username?: unknown; Secret?: unknown }
      if (typeof username === 'string' && typeof secret === 'string') return { username, secret }
    } catch (cause) {
      throw internal(`${this.program} does not answer with JSON: ${messageOf(cause)}`, cause)
    }
    throw internal(`${this.program} answers without a user name and a secret`)
  }

  /** The registries whose credentials the program has. */
  async list(): Promise<string[]> {
    const text = (await this.call('list', '', false)) ?? ''
    try {
      const found: unknown = JSON.parse(text)
      if (typeof found === 'object' && found !== null) return Object.keys(found)
    } catch (cause) {
      throw internal(`${this.program} does not answer with JSON: ${messageOf(cause)}`, cause)
    }
    throw internal(`${this.program} does not list registries`)
  }

  async store(registry: string, { username, secret }: HelperSecret): Promise<void> {
    await this.call('store', JSON.stringify({ ServerURL: registry, Username: username, Secret: secret }), false)
  }

  async erase(registry: string): Promise<void> {
    await this.call('erase', registry, true)
  }

  private async call(verb: string, input: string, mayBeMissing: boolean): Promise<string | undefined> {
    const { code, signal, stdout, stderr } = await exec(this.program, [verb], { input, env: this.environment })
    if (code === 0) return stdout
    const said = `${stdout}\n${stderr}`.trim()
    if (mayBeMissing && noCredentials.test(said)) return undefined
    throw internal(`${this.program} ${verb} failed (${signal ?? `exit code ${String(code)}`}): ${said || 'no output'}`)
  }
}

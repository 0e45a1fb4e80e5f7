import type { Config, ConfigSpec, Secret, SecretSpec } from '#model/engine-api/secret.js'
import type { Client } from './client.js'
import { filterText, type FilterValues } from './filters.js'

/** Secrets or configs. `ref` is an id, a name or a unique prefix of an id. */
export class FileObjectsClient<Item, Spec extends { Name?: string }> {
  constructor(
    private readonly client: Client,
    private readonly path: '/secrets' | '/configs',
  ) {}

  list(filters: FilterValues = {}): Promise<Item[]> {
    return this.client.json('GET', this.path, { query: { filters: filterText(filters) } })
  }

  inspect(ref: string): Promise<Item> {
    return this.client.json('GET', this.at(ref))
  }

  /** `Data` is base64. Returns the id. */
  async create(spec: Spec): Promise<string> {
    return (await this.client.json<{ ID: string }>('POST', `${this.path}/create`, { body: spec })).ID
  }

  /** Only labels can change. `version` is the last one that was read, and the daemon refuses outdated ones. */
  update(id: string, version: number, spec: Spec): Promise<void> {
    return this.client.json('POST', `${this.at(id)}/update`, { query: { version }, body: spec })
  }

  /**
   * Not in Docker's API: changes the content too, and updates the services that use it. Returns the id that
   * the name has then, which is the same if the content is.
   */
  async change(id: string, version: number, spec: Spec, options?: { dropsOld?: boolean }): Promise<string> {
    const path = `/skep/v1${this.at(id)}/content`
    const body = { Spec: spec, ...(options?.dropsOld && { DropOld: true }) }
    return (await this.client.json<{ ID: string }>('POST', path, { query: { version }, body })).ID
  }

  remove(ref: string): Promise<void> {
    return this.client.json('DELETE', this.at(ref))
  }

  private at(ref: string): string {
    return `${this.path}/${encodeURIComponent(ref)}`
  }
}

/** Secrets. `list` and `inspect` return them without their data. */
export class SecretsClient extends FileObjectsClient<Secret, SecretSpec> {
  constructor(client: Client) {
    super(client, '/secrets')
  }
}

/** Configs, with their data. */
export class ConfigsClient extends FileObjectsClient<Config, ConfigSpec> {
  constructor(client: Client) {
    super(client, '/configs')
  }
}

import { invalid } from '#base/errors.js'
import {
  issuersPath,
  type IssuerChangeJson,
  type IssuerSavedJson,
  type IssuersJson,
  type IssuerSpecJson,
  type RuleSpecJson,
} from '#model/access/issuer-json.js'
import type { Client } from './client.js'

/** Not in Docker's API: the issuers whose tokens a swarm exchanges for keys. */
export class IssuersClient {
  constructor(private readonly client: Client) {}

  list(): Promise<IssuersJson> {
    return this.call('GET', issuersPath)
  }

  add(spec: IssuerSpecJson): Promise<IssuerSavedJson> {
    return this.call('POST', issuersPath, spec)
  }

  async update(name: string, change: IssuerChangeJson): Promise<IssuerSavedJson> {
    return this.call('POST', `${issuersPath}/${pathPart(name)}`, change)
  }

  async remove(name: string): Promise<void> {
    await this.call('DELETE', `${issuersPath}/${pathPart(name)}`)
  }

  async addRule(name: string, rule: RuleSpecJson): Promise<{ ID: string }> {
    return this.call('POST', `${issuersPath}/${pathPart(name)}/rules`, rule)
  }

  async removeRule(name: string, id: string): Promise<void> {
    await this.call('DELETE', `${issuersPath}/${pathPart(name)}/rules/${pathPart(id)}`)
  }

  private call<T>(method: string, path: string, body?: object): Promise<T> {
    return this.client.json(method, path, body && { body })
  }
}

function pathPart(name: string): string {
  if (name === '') throw invalid('invalid issuer or rule: value is empty')
  return encodeURIComponent(name)
}

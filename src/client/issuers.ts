import { errorCodeOf, invalid, StatusError } from '#base/errors.js'
import {
  issuersPath,
  type IssuerChangeJson,
  type IssuerSavedJson,
  type IssuersJson,
  type IssuerSpecJson,
  type RuleSpecJson,
} from '#model/access/issuer-json.js'
import { issuersSince, issuerUpdatesSince } from '#model/access/issuer.js'
import type { Client } from './client.js'

/** Not in Docker's API: the issuers whose tokens a swarm exchanges for keys. */
export class IssuersClient {
  constructor(private readonly client: Client) {}

  list(): Promise<IssuersJson> {
    return this.call('GET', issuersPath)
  }

  async add(spec: IssuerSpecJson): Promise<IssuerSavedJson> {
    // Managers of 0.4.0 answer without a body.
    return (await this.call<IssuerSavedJson | undefined>('POST', issuersPath, spec)) ?? { Warnings: [] }
  }

  async update(name: string, change: IssuerChangeJson): Promise<IssuerSavedJson> {
    const needs = `updates of issuers need skep ${issuerUpdatesSince}`
    return this.call('POST', `${issuersPath}/${pathPart(name)}`, change, needs)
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

  private async call<T>(
    method: string,
    path: string,
    body?: object,
    needs = `issuers need skep ${issuersSince}`,
  ): Promise<T> {
    try {
      return await this.client.json(method, path, body && { body })
    } catch (thrown) {
      if (errorCodeOf(thrown) !== 'no-route') throw thrown
      throw new StatusError('unsupported', `${needs} or later: upgrade the managers`)
    }
  }
}

function pathPart(name: string): string {
  if (name === '') throw invalid('invalid issuer or rule: value is empty')
  return encodeURIComponent(name)
}

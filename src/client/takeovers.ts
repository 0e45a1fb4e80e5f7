import type { Duplex } from 'node:stream'
import type { TakeoverEnd, TakeoverRequest } from '#model/stacks/takeover.js'
import type { Client } from './client.js'

/** Not in Docker's API: the daemon's part when a stack replaces the project of its name. */
export class TakeoversClient {
  constructor(private readonly client: Client) {}

  /** The daemon puts the project back if the connection closes, or gets nothing for `migrationSilenceMaxMs`. */
  async open(name: string, body: TakeoverRequest): Promise<Duplex> {
    return (await this.client.hijack('POST', `${at(name)}/open`, { body })).socket
  }

  /** With `keep`, removes the project's containers. Otherwise removes the stack, and starts them again. */
  end(name: string, query: { keep: boolean }): Promise<TakeoverEnd> {
    return this.client.json('POST', `${at(name)}/end`, { query })
  }
}

const at = (name: string): string => `/skep/v1/takeovers/${encodeURIComponent(name)}`

import { invalid } from '#base/errors.js'
import type { AlertChannelSpecJson, AlertSilenceSpecJson, AlertsJson } from '#model/monitoring/alert-json.js'
import type { Client } from './client.js'

/** Not in Docker's API: alert channels and silences. */
export class AlertsClient {
  constructor(private readonly client: Client) {}

  list(): Promise<AlertsJson> {
    return this.call('GET', '')
  }

  async add(spec: AlertChannelSpecJson): Promise<void> {
    await this.call('POST', '/channels', spec)
  }

  async remove(name: string): Promise<void> {
    await this.call('DELETE', channelPath(name))
  }

  async test(name: string): Promise<void> {
    await this.call('POST', `${channelPath(name)}/test`)
  }

  silence(spec: AlertSilenceSpecJson): Promise<void> {
    return this.call('POST', '/silences', spec)
  }

  private call<T>(method: string, path: string, body?: object): Promise<T> {
    return this.client.json(method, `/skep/v1/alerts${path}`, body && { body })
  }
}

function channelPath(name: string): string {
  if (name === '') throw invalid('invalid name of an alert channel: value is empty')
  return `/channels/${encodeURIComponent(name)}`
}

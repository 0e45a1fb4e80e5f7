import { errorCodeOf, invalid, StatusError } from '#base/errors.js'
import type { AlertChannelSpecJson, AlertSilenceSpecJson, AlertsJson } from '#model/monitoring/alert-json.js'
import { deploymentReportsFeature } from '#model/monitoring/deployment-report.js'
import type { Client } from './client.js'

const laterSettings = {
  period: { field: 'PeriodSeconds', name: 'the period of a heartbeat', since: '0.4.0' },
  deployments: { field: 'Deployments', ...deploymentReportsFeature },
} as const

/** Not in Docker's API: alert channels and silences. Each call throws `unsupported` if the daemon or the leader is too old. */
export class AlertsClient {
  constructor(private readonly client: Client) {}

  list(): Promise<AlertsJson> {
    return this.call('GET', '')
  }

  async add(spec: AlertChannelSpecJson): Promise<void> {
    await this.call('POST', '/channels', spec)
    // An older daemon or leader drops the settings that it does not know.
    const asked = [
      ...(spec.PeriodSeconds === undefined ? [] : [laterSettings.period]),
      ...(spec.Deployments?.length ? [laterSettings.deployments] : []),
    ]
    const added = asked.length > 0 && (await this.list()).Channels.find(({ Name }) => Name === spec.Name)
    const lost = added && asked.find(({ field }) => added[field] === undefined)
    if (!lost) return
    await this.remove(spec.Name)
    throw new StatusError('unsupported', `${lost.name} needs skep ${lost.since} on all managers: upgrade them`)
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

  private async call<T>(method: string, path: string, body?: object): Promise<T> {
    try {
      return await this.client.json(method, `/skep/v1/alerts${path}`, body && { body })
    } catch (thrown) {
      if (errorCodeOf(thrown) !== 'no-route') throw thrown
      const message = 'this daemon sends no alerts: upgrade the managers to skep 0.3.0 or later'
      throw new StatusError('unsupported', message, { cause: thrown })
    }
  }
}

function channelPath(name: string): string {
  if (name === '') throw invalid('invalid name of an alert channel: value is empty')
  return `/channels/${encodeURIComponent(name)}`
}

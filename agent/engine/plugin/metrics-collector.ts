import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { PluginClient } from '../plugin-protocol/plugin-client.js'
import { interfaceType } from './plugin-config.js'
import type { PluginRecord } from './plugin-record.js'

const callTimeoutMs = 10_000

/** Whether a plugin reads the daemon's metrics (docs.docker.com, "Docker metrics collector plugins"). */
export function isMetricsCollector({ config }: PluginRecord): boolean {
  return config.Interface.Types.some((type) => interfaceType(type).capability.toLowerCase() === 'metricscollector')
}

/** Tells it to begin or to stop. A failure is logged: nothing else depends on it. */
export async function notifyCollector(
  { clock, log }: { clock: Clock; log: Logger },
  { name, path }: { name: string; path: string },
  call: 'StartMetrics' | 'StopMetrics',
): Promise<void> {
  const client = new PluginClient(name, { kind: 'unix', path, foreign: true }, clock)
  try {
    await client.call(`MetricsCollector.${call}`, {}, callTimeoutMs)
  } catch (err) {
    log.error(`a metrics collector failed at ${call}`, { plugin: name, err })
  }
}

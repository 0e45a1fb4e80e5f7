import type { VolumeStandbyStatus } from '#model/data/standby-status.js'
import { MetricsWriter } from './metrics-writer.js'

export const helps = {
  skep_volume_standby_failed: 'Whether the last standby copy of the volume has failed',
  skep_volume_standby_overdue: 'Whether a standby copy of the volume is overdue',
  skep_volume_standby_last_success_timestamp_seconds: 'The moment of the last good standby copy, in Unix seconds, or 0',
}

/** The state of each volume's standby copy. */
export function standbyMetrics(all: readonly VolumeStandbyStatus[]): string {
  const writer = new MetricsWriter(helps)
  for (const { volumes, primary, isOverdue, status } of all)
    for (const volume of volumes) {
      const labels = { volume, node_name: primary.name }
      const lastMs = status.LastTime === undefined ? 0 : Date.parse(status.LastTime)
      writer.add('skep_volume_standby_failed', labels, Number(status.State === 'failed'))
      writer.add('skep_volume_standby_overdue', labels, Number(isOverdue))
      writer.add('skep_volume_standby_last_success_timestamp_seconds', labels, lastMs / 1000)
    }
  return writer.text()
}

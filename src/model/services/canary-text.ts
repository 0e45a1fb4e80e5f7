import { goDuration } from '#base/human-duration.js'
import { canarySettingsOf } from './canary.js'
import type { SwarmService } from '../engine-api/extensions.js'

/** `2 of 310 requests failed, watched for 1m0s of 5m0s`. Empty unless figures decide about the service's canary. */
export function describeCanaryFigures({ Spec: spec, Skep: extensions }: SwarmService): string {
  const limits = canarySettingsOf({ labels: spec?.Labels ?? {} })?.limits
  if (!limits || !extensions?.Canary) return ''
  const { Requests: requests, Failures: failures, Watched: watchedNs, Obstacle: obstacle } = extensions.Canary
  const time = `watched for ${goDuration(Math.floor(watchedNs / 1e9) * 1e9)} of ${goDuration(limits.timeMs * 1e6)}`
  return `${failures} of ${requests} requests failed, ${time}${obstacle ? `; ${obstacle}` : ''}`
}

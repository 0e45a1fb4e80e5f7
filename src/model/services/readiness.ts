import type { Labels } from '../data/backup-labels.js'
import { serviceSettings } from '../settings/service-settings.js'
import { valueOf } from '../settings/setting.js'

/**
 * When a task counts as ready, besides passing its health check: once its `port` is open, or once it has `started`. With
 * either, health checks begin early, and requests wait while the service's only task is replaced.
 */
export type Readiness = 'port' | 'started'

/** Undefined for a service that behaves as in Swarm. */
export function readinessOf({ labels }: { labels: Labels }): Readiness | undefined {
  return valueOf(serviceSettings.ready, labels)
}

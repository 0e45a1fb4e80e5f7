import { swarmSubject, type Fault } from '#model/monitoring/problem.js'
import type { ReadTx } from '../../store/store.js'

/** Offers the automatic cleanup to a swarm in which nobody has chosen. */
export function cleanupFaults(tx: ReadTx): Fault[] {
  const [cluster] = tx.list('cluster')
  if (!cluster || cluster.spec.cleanup !== undefined) return []
  const message = 'Automatic cleanup is off, so old images and task logs can fill the disks.'
  return [{ code: 'cleanup-off', subject: swarmSubject, level: 'warning', message }]
}

import { cleanupSince } from '#model/images/cleanup.js'
import { swarmSubject, type Fault } from '#model/monitoring/problem.js'
import { managersBefore } from '../../store/releases.js'
import type { ReadTx } from '../../store/store.js'

/** Offers the automatic cleanup to a swarm in which nobody has chosen, once its managers would accept the command. */
export function cleanupFaults(tx: ReadTx): Fault[] {
  const [cluster] = tx.list('cluster')
  if (!cluster || cluster.spec.cleanup !== undefined || managersBefore(tx, cleanupSince).length > 0) return []
  const message = 'Automatic cleanup is off, so old images and task logs can fill the disks.'
  return [{ code: 'cleanup-off', subject: swarmSubject, level: 'warning', message }]
}

import { clusterOf, isOneMember } from '#model/services/service-cluster.js'
import { trafficCheckOf } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'

/** In a cluster with a service for each member, the tasks of the other members that may be the primary. Otherwise none. */
export function listPrimaryPeers(tx: ReadTx, serviceId: string): Task[] {
  const spec = tx.get('service', serviceId)?.spec
  const cluster = spec && isOneMember(spec) && trafficCheckOf({ spec: spec.task })?.selectsPrimary && clusterOf(spec)
  if (!cluster) return []
  return tx
    .servicesInCluster(cluster.key)
    .flatMap((other) => (other.id !== serviceId && isOneMember(other.spec) ? tx.tasksByService(other.id) : []))
    .filter((task) => trafficCheckOf(task)?.selectsPrimary)
}

/** The tasks that have one primary among them: those of the service, and its peers. */
export function listCandidates(tx: ReadTx, serviceId: string): Task[] {
  return [...tx.tasksByService(serviceId), ...listPrimaryPeers(tx, serviceId)]
}

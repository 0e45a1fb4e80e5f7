import { awaitsTurn } from '#model/monitoring/failure-of.js'
import type { Service } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { trafficCheckOf } from '#model/services/traffic.js'
import { stackLabel } from '#model/stacks/stack.js'
import { isFailure, TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { groupBySlot, isWanted } from '../orchestrator/slots.js'
import { isUnplaced } from '../orchestrator/update/rollout.js'
import type { ReadTx } from '../store/store.js'
import type { Watch } from './watch.js'

/** After this time, the usual limits begin although members are missing. */
const gatheringMaxMs = 15 * 60_000
/** A change in a service of another deployment causes no look. */
const recheckMs = 5_000

const hasMembers = ({ spec }: Service): boolean =>
  clusterOf(spec) !== undefined || trafficCheckOf({ spec: spec.task })?.selectsPrimary === true

/**
 * A member of a new cluster may fail its checks, or exit, until the others run. So its time limits do not begin while
 * another member is on its way: it waits for a host, or gets its image or starts without having failed. The other clusters of the
 * stack count too, as etcd does for Patroni. Returns a test of whether the slot with these tasks still has that excuse.
 */
export function findAwaitedMembers(tx: ReadTx, service: Service, watch: Watch): (own: readonly Task[]) => boolean {
  const { current, previous } = service.worked
  if (current || previous || !hasMembers(service)) return () => false
  const slots = listRelated(tx, service).flatMap((one) => [...groupBySlot(one, tx.tasksByService(one.id)).values()])
  const coming = slots.flatMap(listComing)
  // If no member finds a host, the cause is more likely a constraint than a host that is late.
  const hasHost = slots.flat().some(({ nodeId }) => nodeId !== '')
  if (coming.length === 0 || !hasHost || watch.hasHeld(`${service.id} members`, gatheringMaxMs)) return () => false
  watch.lookAgainIn(recheckMs)
  return (own) => coming.some((task) => !own.some(({ id }) => id === task.id))
}

function listComing(slot: readonly Task[]): Task[] {
  const hasFailed = slot.some(({ status }) => isFailure(status.state))
  return slot.filter(
    (task) =>
      isWanted(task) && task.status.state < TaskState.running && !awaitsTurn(task) && (!hasFailed || isUnplaced(task)),
  )
}

function listRelated(tx: ReadTx, service: Service): Service[] {
  const stack = service.spec.labels[stackLabel]
  if (stack !== undefined)
    return tx.list('service').filter((one) => one.spec.labels[stackLabel] === stack && hasMembers(one))
  const cluster = clusterOf(service.spec)
  return cluster ? tx.servicesInCluster(cluster.key) : [service]
}

import { groupBy } from '#base/group.js'
import { isRebooting } from '#model/hosts/reboot.js'
import { nodeName } from '#model/node.js'
import { UpdateState, type Service } from '#model/service.js'
import { memberKeyOf, membersOf, type Member } from './rules/members.js'
import { budgetOf, findStopWait } from './rules/stop-budget.js'
import { findUpdateWait, type UpdateWait } from './update/turns.js'
import { stoppedTogether, type WantedStop } from './wanted-stops.js'
import type { ReadTx } from '../store/store.js'

export interface Wait {
  /** `The drain of host2 waits for db.3, because only 1 member of db may be away.` */
  message: string
  /** The names of the members that have to come back. */
  members: string[]
  /** Those that an override excuses: the same, or else the members that are too many to stop at once. */
  inTheWay: string[]
  /** When time alone may end the wait. */
  retryInMs: number
}

/**
 * The first thing that cannot go on, because none of the stops that it needs is allowed. Without `nowMs`, members that have
 * just started count as back.
 */
export function findWait(tx: ReadTx, service: Service, stops: readonly WantedStop[], nowMs?: number): Wait | undefined {
  const budget = budgetOf(tx, service)
  if (!budget) return undefined
  const ask = (stop: WantedStop): (UpdateWait & { stopped?: Member[] }) | undefined => {
    if (stop.cause === 'update' && nowMs !== undefined) return findUpdateWait(tx, [stop.task], nowMs)
    const wait = findStopWait(tx, stoppedTogether(tx, budget, stop), stop.cause)
    return wait && { ...wait, retryInMs: Infinity }
  }
  const isQueued = ({ cause, task }: WantedStop): boolean =>
    cause === 'reboot' && !isRebooting(tx.get('node', task.nodeId))
  const inOrder = stops.toSorted((a, b) => Number(isQueued(a)) - Number(isQueued(b)))
  // Each host reboots by itself.
  for (const group of groupBy(inOrder, ({ cause, task }) => (cause === 'reboot' ? task.nodeId : cause)).values()) {
    const [first, ...rest] = group
    const wait = first && ask(first)
    if (!wait || !rest.every(ask)) continue
    const { reason, waitsFor, stopped = [], retryInMs } = wait
    // A later host waits for its turn, and not for the members of the one that is rebooting.
    if (waitsFor.length > 0 && isQueued(first) && tx.list('node').some(isRebooting)) continue
    const members = waitsFor.map(({ name }) => name)
    const inTheWay = members.length > 0 ? members : stopped.map(({ name }) => name)
    return { message: `${describeStop(tx, service, first)} ${reason}.`, members, inTheWay, retryInMs }
  }
  return undefined
}

function describeStop(tx: ReadTx, service: Service, { task, cause }: WantedStop): string {
  const { spec, updateStatus } = service
  const node = tx.get('node', task.nodeId)
  if (cause === 'update')
    return `The ${updateStatus?.state === UpdateState.rollbackStarted ? 'rollback' : 'update'} of ${spec.name}`
  if (cause === 'scaling') return `Scaling down ${spec.name}`
  if (node && (cause === 'drain' || cause === 'reboot')) return `The ${cause} of ${nodeName(node)}`
  const name = membersOf(tx, service).find(({ key }) => key === memberKeyOf(task))?.name ?? spec.name
  return task.slot > 0 ? `The move of ${name}` : `The removal of ${name}`
}

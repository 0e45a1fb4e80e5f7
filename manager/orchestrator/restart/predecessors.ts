import { NodeState } from '#model/node.js'
import { UpdateOrder, type Service } from '#model/service.js'
import { isFenced } from '#model/services/stop-on-disconnect.js'
import { hasSlotAddress, isPlaced, writtenSources, type Task } from '#model/task.js'
import { isGivenUpEarly } from './early-replacement.js'
import type { ReadTx } from '../../store/store.js'
import { othersInSlot } from '../rules/slot-tasks.js'
import { isWanted } from '../slots.js'
import type { NewTask } from '../task-factory.js'
import { rolloutConfigOf } from '../update/order.js'

/** Whether the task may run and its end will become known: its node reports it, or stops it while it is cut off. */
export function isAwaitable(tx: ReadTx, task: Task): boolean {
  const node = isPlaced(task) && !isGivenUpEarly(tx, task) ? tx.get('node', task.nodeId) : undefined
  return node !== undefined && (node.status.state !== NodeState.down || isFenced(task))
}

/**
 * An older task that has to end before this one starts, however long it takes. It need not be the direct predecessor:
 * changes may follow each other faster than tasks stop.
 */
export function taskToAwait(tx: ReadTx, task: NewTask): Task | undefined {
  const service = tx.get('service', task.serviceId)
  if (!service) return undefined
  const stopsFirst =
    task.inPlace === true || hasSlotAddress(task) || rolloutConfigOf(service).order === UpdateOrder.stopFirst
  const isBlocking = (old: Task): boolean => {
    if (!isAwaitable(tx, old)) return false
    if (old.serviceId !== service.id) return tx.get('service', old.serviceId) === undefined
    return !isWanted(old) && (stopsFirst || isFenced(old))
  }
  return othersInSlot(tx, task).find(isBlocking) ?? earlierWriters(tx, service, task).find(isBlocking)
}

/**
 * Tasks that may have the task's data open on other nodes, because it is on a share: the tasks in its slot of a service
 * that had its name, and for an only replica the tasks of any slot.
 */
function earlierWriters(tx: ReadTx, { spec }: Service, task: NewTask): Task[] {
  const sources = writtenSources(task)
  if (task.slot === 0 || (sources.length === 0 && !isFenced(task))) return []
  const isAlone = spec.mode.kind === 'replicated' && spec.mode.replicas === 1
  const sharesData = (old: Task): boolean =>
    writtenSources(old).some(
      (source) => sources.includes(source) && (old.slot === task.slot || !source.includes('.Slot')),
    )
  return tx
    .tasksWithData(spec.name, isAlone ? undefined : task.slot)
    .filter((old) => old.id !== task.id && (isFenced(old) || sharesData(old)))
}

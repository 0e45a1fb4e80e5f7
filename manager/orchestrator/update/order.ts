import { defaultUpdateConfig } from '#model/defaults.js'
import { UpdateOrder, UpdateState, type Service, type UpdateConfig } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { noFreeAddressIn, waitsForPredecessor, type Task } from '#model/task.js'

/** The settings by which the service's tasks are replaced now. */
export function rolloutConfigOf({ spec, updateStatus }: Pick<Service, 'spec' | 'updateStatus'>): UpdateConfig {
  return (updateStatus?.state === UpdateState.rollbackStarted ? spec.rollback : spec.update) ?? defaultUpdateConfig
}

/** Whether a new task may start while the old one runs. Until it has a node, nobody knows if there is room for both. */
export function startsBesideOld(task: Task, { order }: UpdateConfig): boolean {
  return order === UpdateOrder.startFirst && task.status.state >= TaskState.assigned && !task.inPlace
}

/** Whether a new task is not prepared yet and has met no obstacle. The old tasks of its slot then run on. */
export function isOnItsWay({ status: { state, err, message } }: Task): boolean {
  return state < TaskState.ready && err === '' && message !== waitsForPredecessor
}

/**
 * Why the old tasks of a slot have to stop now. Undefined while they run on: they stop only when the new task has come as
 * far as it can beside them.
 */
export function reasonToStopOld(task: Task, olds: readonly Task[], config: UpdateConfig): string | undefined {
  const { state, message } = task.status
  if (state > TaskState.running) return undefined
  if (state === TaskState.running) return 'its replacement runs'
  if (state >= TaskState.ready)
    return startsBesideOld(task, config) ? undefined : 'its replacement has its node and its image'
  const needsAddress = config.order === UpdateOrder.stopFirst && olds.some((old) => needsAddressOf(old, task))
  return needsAddress || message === waitsForPredecessor ? 'there is no room for its replacement beside it' : undefined
}

/** Whether the allocator cannot serve the task, which asks for an address of the old one, or for one of a full subnet. */
function needsAddressOf(old: Task, { spec, status }: Task): boolean {
  if (status.state !== TaskState.new || status.err === '') return false
  const stripPrefixLength = (address: string): string => address.split('/', 1)[0] ?? address
  const fixed = spec.networks.flatMap(({ addresses }) => addresses.map(stripPrefixLength))
  return old.networks.some(
    ({ network, addresses }) =>
      addresses.some((address) => fixed.includes(stripPrefixLength(address))) ||
      network.ipam?.configs.some(({ subnet }) => status.err.includes(noFreeAddressIn(subnet))),
  )
}

import type { ReadTx } from '#manager/store/store.js'
import { taskStateName } from '#model/task-state.js'
import { describeService, nameOf } from './committed-state.js'

/** The nodes, networks, services and tasks in the store, a line each. It helps to understand a violation. */
export function stateReport(view: ReadTx): string[] {
  const nodes = view
    .list('node')
    .map(
      ({ id, spec, status, certificate }) =>
        `node ${id}: ${status.state}, ${spec.availability}, ${spec.role}, certificate ${certificate.state} for a ${certificate.role}`,
    )
  const networks = view
    .list('network')
    .map(({ spec, pendingDelete }) => `network ${spec.name}${pendingDelete ? ': being removed' : ''}`)
  const services = view.list('service').map(describeService)
  const tasks = view
    .list('task')
    .map(
      (task) =>
        `task ${nameOf(task)} on ${task.nodeId || 'no node'}: spec ${task.specVersion}, ${String(task.spec.container?.image)}, ` +
        `restart ${String(task.spec.restart?.condition)}, ${taskStateName(task.status.state)}, ` +
        `wanted ${taskStateName(task.desiredState)} ${task.status.err}`,
    )
  return [...nodes, ...networks, ...services, ...tasks.sort()]
}

import { groupBy } from '#base/group.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import { TaskState } from '#model/task-state.js'
import type { ReadTx } from '../../store/store.js'
import type { JudgedFault } from './causes.js'

/** The faults of a service that explain a bad result of it, the most telling first. */
const explanations: Partial<Record<ProblemCode, readonly ProblemCode[]>> = {
  'route-failing': ['service-down', 'service-restarting', 'route-port-closed', 'route-failing'],
  'job-late': ['job-failed'],
}

/** Puts failed requests and late runs down to another problem of their service, so that they make no second alert. */
export function linkResults(tx: ReadTx, faults: readonly JudgedFault[]): void {
  if (!faults.some(({ code }) => code in explanations)) return
  const problems = faults.filter(({ subject, level }) => subject.kind === 'service' && level === 'problem')
  for (const [serviceId, ofService] of groupBy(problems, ({ subject }) => subject.id)) {
    // A missing replica does not explain why the others fail every request.
    const explains = ({ code }: JudgedFault): boolean => code !== 'service-down' || !hasRunningTask(tx, serviceId)
    for (const fault of ofService.filter(({ causeId }) => causeId === '')) {
      const cause = explanations[fault.code]
        ?.flatMap((code) => ofService.find((other) => other.code === code) ?? [])
        .find(explains)
      if (cause && cause !== fault) Object.assign(fault, { causeId: cause.causeId || cause.id, nodeId: cause.nodeId })
    }
  }
}

function hasRunningTask(tx: ReadTx, serviceId: string): boolean {
  return tx
    .tasksByService(serviceId)
    .some(
      ({ status, desiredState, nodeId }) =>
        status.state === TaskState.running &&
        desiredState === TaskState.running &&
        tx.get('node', nodeId)?.status.state === 'ready',
    )
}

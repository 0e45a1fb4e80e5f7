import { groupBy } from '#base/group.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import { getsTraffic, whyNoTraffic } from '#model/services/traffic.js'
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
    const explains = ({ code }: JudgedFault): boolean => code !== 'service-down' || !hasServingTask(tx, serviceId)
    for (const fault of ofService.filter(({ causeId }) => causeId === '')) {
      const cause = explanations[fault.code]
        ?.flatMap((code) => ofService.find((other) => other.code === code) ?? [])
        .find(explains)
      if (cause && cause !== fault) Object.assign(fault, { causeId: cause.causeId || cause.id, nodeId: cause.nodeId })
    }
  }
}

/** Tasks that fail their traffic check while a dependency is down make no alert of their own. */
export function linkTrafficToDependencies(tx: ReadTx, faults: readonly JudgedFault[]): void {
  const down = faults.filter(
    ({ code, level, subject }) =>
      (code === 'service-down' || code === 'service-restarting') && level === 'problem' && subject.kind === 'service',
  )
  const causeOf = (fault: JudgedFault): JudgedFault | undefined => {
    const { id } = fault.subject
    const wanted = tx.tasksByService(id).filter(({ desiredState }) => desiredState <= TaskState.running)
    const isOnlyTraffic = wanted.every(({ status }) => status.state === TaskState.running) && wanted.some(whyNoTraffic)
    if (fault.code !== 'service-down' || !isOnlyTraffic) return undefined
    const needed = tx.get('service', id)?.spec.before?.dependsOn.map(({ service }) => service) ?? []
    return down.find(({ subject }) => needed.includes(subject.name) && !hasServingTask(tx, subject.id))
  }
  for (const fault of down.filter(({ causeId }) => causeId === '')) {
    const chain = [fault]
    for (let next = causeOf(fault); next && !chain.includes(next); next = causeOf(next)) chain.push(next)
    const root = chain.at(-1) ?? fault
    if (root !== fault && root.causeId !== fault.id)
      Object.assign(fault, { causeId: root.causeId || root.id, nodeId: root.nodeId })
  }
}

function hasServingTask(tx: ReadTx, serviceId: string): boolean {
  return tx
    .tasksByService(serviceId)
    .some((task) => getsTraffic(task) && tx.get('node', task.nodeId)?.status.state === 'ready')
}

import { TimeSlice } from '#base/time-slice.js'
import { countTasks } from '#manager/control/services.js'
import type { ReadTx } from '#manager/store/store.js'
import { isOpenProblem } from '#model/monitoring/problem.js'
import { isJobMode } from '#model/service.js'
import { MetricsWriter } from './metrics-writer.js'
import { itemsMax } from './usage-metrics.js'

export const helps = {
  skep_problems: 'The number of open problems of each level. Absent while the problems are stale',
  skep_problems_stale: 'Whether the problems are out of date, because there is no leader',
  skep_problem_start_timestamp_seconds: 'When an open problem began, in Unix seconds',
  swarm_service_desired_replicas: 'The number of tasks that a service should run. Absent for jobs',
  swarm_service_healthy_replicas: 'The number of tasks that run and have passed their health check. Absent for jobs',
  swarm_service_restarts_total: 'The number of tasks that have ended by themselves and were replaced',
}

/** The swarm's open problems, and the replicas and restarts of each service. */
export async function healthMetrics(view: ReadTx, hasLeader: boolean): Promise<string> {
  const writer = new MetricsWriter(helps)
  addProblems(writer, view, hasLeader)
  const slice = new TimeSlice()
  for (const service of view.list('service').slice(0, itemsMax)) {
    const labels = { service_id: service.id, service_name: service.spec.name }
    writer.add('swarm_service_restarts_total', labels, view.get('serviceRestarts', service.id)?.total ?? 0)
    // A job that has completed would seem to lack its replicas.
    if (isJobMode(service.spec.mode) || service.runs) continue
    const { desired, running, withoutTraffic = 0 } = countTasks(view, service)
    writer.add('swarm_service_desired_replicas', labels, desired)
    writer.add('swarm_service_healthy_replicas', labels, running - withoutTraffic)
    await slice.pause()
  }
  return writer.text()
}

function addProblems(writer: MetricsWriter, view: ReadTx, isCurrent: boolean): void {
  const open = view.list('problem').filter(isOpenProblem)
  writer.add('skep_problems_stale', {}, Number(!isCurrent))
  if (isCurrent)
    for (const level of ['problem', 'warning'])
      writer.add('skep_problems', { level }, open.filter((problem) => problem.level === level).length)
  for (const { id, code, level, subject, sinceMs } of open.slice(0, itemsMax)) {
    const labels = { problem_id: id, code, level, subject_kind: subject.kind, subject_name: subject.name }
    writer.add('skep_problem_start_timestamp_seconds', labels, sinceMs / 1000)
  }
}

import { listSome } from '#base/list-some.js'
import { TaskLabel } from '#agent/executor/container-spec.js'
import type { Container } from '#engine/containers/container.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import { problem, withCode } from './finding.js'

/** One finding for all containers whose logs do not reach their server. */
export function stalledLogFindings(stalled: readonly Pick<Container, 'name' | 'record'>[]): Finding[] {
  if (stalled.length === 0) return []
  const owners = new Set(stalled.map(({ name, record }) => record.config.Labels?.[TaskLabel.serviceName] ?? name))
  const { check, remedy } = problemCodes['logs-undelivered']
  const message = `The logs of ${listSome([...owners].sort())} have not reached their log server for five minutes or more.`
  return [withCode('logs-undelivered', problem(check, message, remedy))]
}

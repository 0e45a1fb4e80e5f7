import type { Task } from '../task.js'
import { withValidNameservers } from './nameservers.js'
import { withWholePorts } from './sent-ports.js'

/** The spec changes exactly as its service's does, so that the task stays up to date. */
export function upgradeTask(row: Task): Task {
  const spec = withValidNameservers(row.spec)
  const endpoint = row.endpoint && withWholePorts(row.endpoint)
  if (spec === row.spec && endpoint === row.endpoint) return row
  return { ...row, spec, ...(endpoint && { endpoint }) }
}

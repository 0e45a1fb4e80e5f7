import type { StatusReport } from '#model/monitoring/status-report.js'
import type { Scope } from '../scope.js'
import { filterFindings } from './problems.js'
import { filterProtection } from './resources.js'
import { pick } from './values.js'

/** The report has only the stacks that the user sees, because no others were asked. */
export function filterStatus(scope: Scope, report: StatusReport): StatusReport {
  return {
    ...pick(report, 'Hostname', 'Role', 'WhyStale'),
    Stacks: report.Stacks.map((stack) => ({
      ...pick(stack, 'Name', 'Kind', 'Sites', 'Versions'),
      Data: filterProtection(scope, stack.Data),
    })),
    Findings: filterFindings(scope, report.Findings),
  }
}

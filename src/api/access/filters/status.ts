import type { BackupSummary } from '#model/backups/backup-summary.js'
import type { StatusReport } from '#model/monitoring/status-report.js'
import type { Scope } from '../scope.js'
import { filterFindings } from './problems.js'
import { filterProtection } from './resources.js'
import { filterMessages, filterTexts, pick } from './values.js'
import { filterCopy } from './services.js'

/** The report has only the stacks that the user sees, because no others were asked. */
export function filterStatus(scope: Scope, report: StatusReport): StatusReport {
  return {
    ...pick(report, 'Hostname', 'Role', 'WhyStale'),
    Stacks: report.Stacks.map((stack) => ({
      ...pick(stack, 'Name', 'Kind', 'Sites', 'Versions'),
      Data: filterProtection(scope, stack.Data),
      ...(stack.Backup && { Backup: filterBackup(scope, stack.Backup) }),
    })),
    Findings: filterFindings(scope, report.Findings),
  }
}

function filterBackup(scope: Scope, summary: BackupSummary): BackupSummary {
  return filterTexts(scope, filterMessages(scope, filterCopy(scope, summary)))
}

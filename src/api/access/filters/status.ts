import type { BackupSummary } from '#model/backups/backup-summary.js'
import type { UndoSummary } from '#model/backups/undo-summary.js'
import type { HostLoss, LossCause } from '#model/monitoring/host-loss.js'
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
      ...pick(stack, 'Name', 'Kind', 'HasProblem', 'Sites', 'Versions', 'Stopped'),
      Data: filterProtection(scope, stack.Data),
      ...(stack.Backup && { Backup: filterBackup(scope, stack.Backup) }),
      ...(stack.Undo && { Undo: filterUndo(scope, stack.Undo) }),
      ...(stack.HostLosses && { HostLosses: stack.HostLosses.map((loss) => filterLoss(scope, loss)) }),
    })),
    Findings: filterFindings(scope, report.Findings),
  }
}

function filterLoss(scope: Scope, loss: HostLoss): HostLoss {
  const filterCause = (cause: LossCause): LossCause => ({
    ...pick(cause, 'Kind', 'Service', 'Host', 'Detail', 'IsUncertain'),
    ...((cause.Kind !== 'needs' || scope.sees('service', cause.Name)) && pick(cause, 'Name')),
  })
  return {
    ...pick(
      loss,
      'Hosts',
      'Outcome',
      'Interrupted',
      'BackSeconds',
      'LossSeconds',
      'LeftData',
      'Reduced',
      'Clusters',
      'LacksQuorum',
    ),
    Causes: filterTexts(scope, filterMessages(scope, loss.Causes.map(filterCause))),
  }
}

function filterUndo(scope: Scope, undo: UndoSummary): UndoSummary {
  const kept = pick(
    undo,
    'Snapshots',
    'OutOfReach',
    'OldestTime',
    'NewestTime',
    'EveryHours',
    'Error',
    'Obstacle',
    'Lacks',
  )
  return filterTexts(scope, filterMessages(scope, kept))
}

function filterBackup(scope: Scope, summary: BackupSummary): BackupSummary {
  return filterTexts(scope, filterMessages(scope, filterCopy(scope, summary)))
}

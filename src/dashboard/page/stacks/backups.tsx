import type { VNode } from 'preact'
import type { StackStatus } from '#model/monitoring/status-report.js'
import { ErrorNote, Section } from '../components/layout.js'
import { DataCell } from '../overview/status-cells.js'

/** The stack's last backup and its test, the copies of its data, and how far back undo reaches. */
export function Backups({
  status,
  error,
}: {
  status: StackStatus | undefined
  error: string | undefined
}): VNode | null {
  if (!status?.Backup || (status.Backup.State === 'none' && status.Data.length === 0)) return null
  return (
    <Section title="Backups">
      <ErrorNote error={error} />
      <div class="card stack-backups">
        <DataCell {...status} />
      </div>
    </Section>
  )
}

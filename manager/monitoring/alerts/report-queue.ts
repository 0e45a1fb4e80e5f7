import { endReport, type DeploymentNews, type DeploymentReport } from '#model/monitoring/deployment-report.js'
import { batch } from '../../store/batch.js'
import type { LoopDeps } from '../../store/store-loop.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** How many deployments wait for a channel that fails. */
export const dueReportsMax = 500
/** How long the message about a failure waits for the end of its automatic rollback. */
const rollbackWaitMaxMs = 5 * 60_000

/** The deployments that have ended and wait for this channel, or for any. The first that has ended comes first. */
export function listDueReports(tx: ReadTx, channelId?: string): DeploymentNews[] {
  return tx
    .list('deploymentReport')
    .flatMap(({ end, ...report }) =>
      end && (channelId === undefined || report.channelIds.includes(channelId)) ? { ...report, ...end } : [],
    )
    .sort((a, b) => a.endedAtMs - b.endedAtMs)
}

/** Takes the channel off the report, and removes a report that has no channel left. */
export function releaseReport(tx: WriteTx, id: string, channelId: string): void {
  const report = tx.get('deploymentReport', id)
  if (!report?.channelIds.includes(channelId)) return
  const channelIds = report.channelIds.filter((one) => one !== channelId)
  if (channelIds.length === 0) tx.remove('deploymentReport', id)
  else tx.update('deploymentReport', { ...report, channelIds })
}

/** Ends the reports that have waited too long, and drops the oldest beyond the limit. */
export async function tendReports({ store, clock, log }: LoopDeps): Promise<void> {
  const nowMs = clock.nowMs()
  const overdue = store
    .view()
    .list('deploymentReport')
    .filter((report) => endOverdueReport(report, nowMs))
  await batch(store, overdue, (tx, { id }) => {
    const report = tx.get('deploymentReport', id)
    const ended = report && endOverdueReport(report, nowMs)
    if (ended) tx.update('deploymentReport', ended)
  })
  const oldest = listDueReports(store.view()).slice(0, -dueReportsMax)
  if (oldest.length === 0) return
  await batch(store, oldest, (tx, { id }) => {
    if (tx.get('deploymentReport', id)) tx.remove('deploymentReport', id)
  })
  log.warn('dropped the oldest reports of deployments, because too many wait for a channel', { count: oldest.length })
}

/** Undefined unless the report of a failure has waited too long for its rollback. */
function endOverdueReport(report: DeploymentReport, nowMs: number): DeploymentReport | undefined {
  if (report.end || nowMs - (report.failedAtMs ?? nowMs) < rollbackWaitMaxMs) return undefined
  const reason = `Its rollback has not ended within ${rollbackWaitMaxMs / 60_000} minutes. See "skep stack history ${report.stack}".`
  return endReport(report, 'failed', reason, nowMs)
}

import { unavailable } from '#base/errors.js'
import { usageService, type UsageReport, type UsageReportResponse } from '#wire/services/usage-service.js'
import { clientOf, type Transport } from '#wire/transport.js'
import type { Session } from '#agent/session.js'

interface SendUsageDeps {
  session: Pick<Session, 'state'>
  connections: { to(address: string): Transport }
}

const timeoutMs = 3_000

/** Sends a report to the manager of the session. Rejects without a session. */
export async function sendUsage(
  { session: { state }, connections }: SendUsageDeps,
  report: UsageReport,
  signal: AbortSignal,
): Promise<UsageReportResponse> {
  if (!state.connected) throw unavailable(state.error)
  return clientOf(usageService, connections.to(state.manager)).report(report, { timeoutMs, signal })
}

import { kindOf, unavailable } from '#base/errors.js'
import { usageService, type UsageReport, type UsageReportResponse } from '#wire/services/usage-service.js'
import { clientOf, type Transport } from '#wire/transport.js'
import type { ManagerList } from '#agent/managers.js'
import type { Session } from '#agent/session.js'

interface SendUsageDeps {
  session: Pick<Session, 'state'>
  managers: Pick<ManagerList, 'bestFirst'>
  connections: { to(address: string): Transport }
}

const timeoutMs = 3_000

/** Sends a report to the manager of the session, or to another one if that runs 0.1.0. Rejects without a session. */
export async function sendUsage(
  { session: { state }, managers, connections }: SendUsageDeps,
  report: UsageReport,
  signal: AbortSignal,
): Promise<UsageReportResponse> {
  if (!state.connected) throw unavailable(state.error)
  for (const address of new Set([state.manager, ...managers.bestFirst])) {
    try {
      return await clientOf(usageService, connections.to(address)).report(report, { timeoutMs, signal })
    } catch (thrown) {
      if (address === state.manager && kindOf(thrown) !== 'unsupported') throw thrown
    }
  }
  throw unavailable('no manager takes usage reports: they need skep 0.2.0')
}

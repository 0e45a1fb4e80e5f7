import type { ApiDeps } from '../backends.js'
import type { Handler, Route } from '../route.js'

/** Not in Docker's API: the audit log of this host. Clients merge those of all nodes. */
export function auditRoutes({ audit }: Pick<ApiDeps, 'audit'>): Route[] {
  const read: Handler = async (exchange) => {
    const { query } = exchange
    const batches = audit.read({ sinceMs: query.timeMs('since'), user: query.text('user'), stack: query.text('stack') })
    exchange.startStream('application/x-ndjson')
    for await (const lines of batches) await exchange.write(lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
    exchange.end()
  }
  return [{ method: 'GET', path: '/skep/v1/audit', handle: read }]
}

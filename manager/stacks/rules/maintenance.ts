import type { Service } from '#model/service.js'
import type { MaintenanceRow, StackMaintenance } from '#model/stacks/stack-maintenance.js'
import { stackLabel } from '#model/stacks/stack.js'
import { hasMixedData } from '../../stack-copies/rules/restore-gates.js'
import type { ReadTx } from '../../store/store.js'

const rulesOfRestore = { allowedSubnets: [], retryAfterSeconds: 30 }

export function maintenanceOf(tx: ReadTx, stack: string | undefined): StackMaintenance | undefined {
  return stack === undefined ? undefined : tx.get('stackGrants', stack)?.maintenance
}

/** Then most visitors are kept away, so the service's load and requests say little about it. */
export function isInMaintenance(tx: ReadTx, { spec }: Service): boolean {
  return maintenanceOf(tx, spec.labels[stackLabel]) !== undefined
}

/** What the proxies get for the stack, in JSON. Undefined if it is not in maintenance and has no page. */
export function maintenanceRowOf(tx: ReadTx, stack: string): string | undefined {
  const { maintenance: own, page } = tx.get('stackGrants', stack) ?? {}
  const maintenance = own ?? (hasMixedData(tx, stack) ? rulesOfRestore : undefined)
  if (!maintenance && !page) return undefined
  return JSON.stringify({
    ...(maintenance && {
      rules: { allowedSubnets: maintenance.allowedSubnets, retryAfterSeconds: maintenance.retryAfterSeconds },
    }),
    ...(page && { page: Buffer.from(page).toString('base64') }),
  } satisfies MaintenanceRow)
}

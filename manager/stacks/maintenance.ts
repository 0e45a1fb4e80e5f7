import { createHash } from 'node:crypto'
import { invalid, notFound } from '#base/errors.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import {
  checkMaintenanceRules,
  checkPageSize,
  type MaintenanceChange,
  type MaintenanceState,
} from '#model/stacks/stack-maintenance.js'
import { maintenanceRowOf } from './rules/maintenance.js'
import { membersOf } from './rules/members.js'
import { updateStackRow } from './rules/stack-row.js'
import { checkMayDeploy } from '../specs/access/refusal.js'
import type { Origin } from '../specs/write-spec.js'
import type { ReadTx, WriteTx } from '../store/store.js'

/** Every node keeps all pages in memory. */
const pagesMax = 200

/**
 * Begins, changes or ends the maintenance of a stack. It makes no revision, so a hold does not refuse it, and no rollback
 * undoes it. `waitForMaintenance` takes the result.
 */
export function setMaintenance(tx: WriteTx, change: MaintenanceChange, { actor, nowMs }: Origin): MaintenanceState {
  const { stack } = change
  checkMayDeploy(tx, actor, stack)
  const old = tx.get('stackGrants', stack)
  const rules = change.rules && checkMaintenanceRules(change.rules)
  const page = change.page?.length === 0 ? undefined : (change.page ?? old?.page)
  const adds = rules !== undefined || Boolean(change.page?.length)
  // A deployment may have removed the last route of a stack that still has something to end.
  if (adds || !(old?.maintenance ?? old?.page)) checkHasRoutes(tx, stack)
  if (page) checkPageSize(page.length)
  if (page && !old?.page) checkRoomForPage(tx)
  tx.actor = actor
  updateStackRow(tx, stack, { maintenance: rules && { actor, sinceMs: nowMs, ...old?.maintenance, ...rules }, page })
  const row = maintenanceRowOf(tx, stack)
  return { stack, digest: row === undefined ? '' : `sha256:${createHash('sha256').update(row).digest('hex')}` }
}

function checkHasRoutes(tx: ReadTx, stack: string): void {
  const services = membersOf(tx, stack, 'service')
  if (services.length === 0) throw notFound(`stack ${stack} not found: "skep stack ls" shows the stacks`)
  if (services.every(({ spec }) => httpRoutesOf(spec.labels).length === 0))
    throw invalid(
      `stack ${stack} has no HTTP routes, and a maintenance page does not cover published ports: give a service a route with x-http`,
    )
}

function checkRoomForPage(tx: ReadTx): void {
  if (tx.list('stackGrants').filter(({ page }) => page).length >= pagesMax)
    throw invalid(
      `${pagesMax} stacks have their own maintenance page, which is the limit: leave --page out, or remove another stack's page with --page ""`,
    )
}

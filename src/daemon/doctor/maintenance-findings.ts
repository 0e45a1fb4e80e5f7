import type { ReadTx } from '#manager/store/store.js'
import { describeActor } from '#model/access/actor.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { describeVisitors, endMaintenanceCommand } from '#model/stacks/stack-maintenance.js'

/** One finding for each stack in maintenance. */
export function maintenanceFindings(tx: ReadTx): Finding[] {
  return tx.list('stackGrants').flatMap(({ id, maintenance }): Finding[] => {
    if (!maintenance) return []
    const { allowedSubnets, actor, sinceMs } = maintenance
    const since = `${new Date(sinceMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`
    const finding: Finding = {
      Check: 'maintenance',
      Level: 'ok',
      Message: `stack ${id} shows its maintenance page to ${describeVisitors(allowedSubnets)} (since ${since}, by ${describeActor(actor)})`,
      Remedy: `End that with "${endMaintenanceCommand(id)}".`,
      Subject: { Kind: 'stack', ID: id, Name: id },
    }
    return [finding]
  })
}

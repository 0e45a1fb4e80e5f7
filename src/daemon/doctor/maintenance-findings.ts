import { listSome } from '#base/list-some.js'
import type { ReadTx } from '#manager/store/store.js'
import { describeActor } from '#model/access/actor.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { nodeName } from '#model/node.js'
import { runsAtLeast } from '#model/release.js'
import { describeVisitors, endMaintenanceCommand, maintenanceSince } from '#model/stacks/stack-maintenance.js'

/** One finding for each stack in maintenance. It is a warning only if some node cannot show the page. */
export function maintenanceFindings(tx: ReadTx): Finding[] {
  const older = tx.list('node').filter((node) => node.description && !runsAtLeast(node, maintenanceSince))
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
    if (older.length === 0) return [finding]
    const Message = `Stack ${id} is in maintenance, but all visitors get a plain 503 from ${listSome(older.map(nodeName))}.`
    return [{ ...finding, Level: 'warning', Message, Remedy: `Install skep ${maintenanceSince} there.` }]
  })
}

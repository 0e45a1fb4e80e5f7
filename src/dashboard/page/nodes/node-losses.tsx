import type { VNode } from 'preact'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { StatusReport } from '#model/monitoring/status-report.js'
import { Badge } from '../components/status.js'
import { formatCount } from '../format.js'
import { nodeName } from '../live/objects.js'
import { listLossRows, lossHealth, LossSection, useForecast, type LossRow } from '../volumes/host-losses.js'

/** The worst first. */
function listLossesOf(node: Node, report: StatusReport | undefined): LossRow[] {
  const rankOf = ({ loss }: LossRow): number => ['warning', 'idle', 'good'].indexOf(lossHealth(loss).tone)
  return listLossRows(report?.Stacks ?? [])
    .filter(({ loss }) => loss.Hosts.includes(nodeName(node)))
    .sort((a, b) => rankOf(a) - rankOf(b))
}

/** How many stacks would be down, lose data, recover, or keep running. The node's page has the causes. */
export function LossCell({ node, report }: { node: Node; report: StatusReport | undefined }): VNode {
  const rows = listLossesOf(node, report)
  if (rows.length === 0) return <span class="muted">–</span>
  return (
    <div class="row">
      {[...groupBy(rows, ({ loss }) => lossHealth(loss).label)].map(([label, same]) => (
        <span key={label} title={listSome(same.map(({ stack }) => stack.Name))}>
          <Badge
            tone={same[0] ? lossHealth(same[0].loss).tone : 'idle'}
            label={`${label}: ${formatCount(same.length, 'stack')}`}
          />
        </span>
      ))}
    </div>
  )
}

export function NodeLosses({ node }: { node: Node }): VNode | null {
  const forecast = useForecast()
  const rows = listLossesOf(node, forecast.value)
  return <LossSection title="If this host is lost" forecast={forecast} rows={rows} without="Lost host" />
}

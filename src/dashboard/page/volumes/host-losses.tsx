import type { VNode } from 'preact'
import type { Health } from '#model/monitoring/health.js'
import type { HostLoss } from '#model/monitoring/host-loss.js'
import { describeHosts, describeOutcome, explainCause } from '#model/monitoring/host-loss-text.js'
import type { StackStatus } from '#model/monitoring/status-report.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { paths } from '../paths.js'

export interface LossRow {
  stack: StackStatus
  loss: HostLoss
}

const causesMax = 5

export const listLossRows = (stacks: readonly StackStatus[]): LossRow[] =>
  stacks.flatMap((stack) => (stack.HostLosses ?? []).map((loss) => ({ stack, loss })))

function healthOf({ Outcome, LeftData, Reduced }: HostLoss): Health {
  if (Outcome === 'down') return { tone: 'warning', label: 'down' }
  if (LeftData.length > 0) return { tone: 'warning', label: 'data lost' }
  return { tone: Reduced.length > 0 ? 'idle' : 'good', label: Outcome === 'back' ? 'recovers' : 'runs' }
}

function Consequences({ stack, loss }: LossRow): VNode {
  const causes = loss.Causes.slice(0, causesMax).map((cause) => explainCause(stack, loss, cause))
  return (
    <div>
      <div>{describeOutcome(stack, loss)}</div>
      {[...causes.map(([reason]) => reason), ...new Set(causes.map(([, remedy]) => remedy))].map((text) => (
        <div key={text} class="muted">
          {text}
        </div>
      ))}
    </div>
  )
}

const columns: Column<LossRow>[] = [
  {
    title: 'Stack',
    render: ({ stack: { Name, Kind } }) => (
      <a href={Kind === 'stack' ? paths.stack(Name) : paths.service(Name)}>{Name}</a>
    ),
  },
  {
    title: 'Lost host',
    render: ({ stack, loss }) => (
      <span title={loss.Hosts.join(', ')}>{describeHosts(stack.HostLosses ?? [], loss)}</span>
    ),
  },
  { title: 'Result', render: ({ loss }) => <Badge {...healthOf(loss)} /> },
  { title: 'What happens', render: (row) => <Consequences {...row} /> },
]

/** The lines of `skep status` about the loss of each host. */
export function HostLosses({ rows }: { rows: readonly LossRow[] }): VNode {
  return (
    <Table
      isStacked
      label="Stacks at risk"
      columns={columns}
      rows={rows}
      keyOf={({ stack, loss }) => `${stack.Kind} ${stack.Name} ${loss.Hosts.join()}`}
    />
  )
}

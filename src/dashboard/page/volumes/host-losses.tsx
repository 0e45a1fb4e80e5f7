import type { VNode } from 'preact'
import type { Health } from '#model/monitoring/health.js'
import type { HostLoss } from '#model/monitoring/host-loss.js'
import { describeHosts, describeOutcome, explainCause } from '#model/monitoring/host-loss-text.js'
import type { StackStatus, StatusReport } from '#model/monitoring/status-report.js'
import { ErrorNote, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Checked } from '../components/time.js'
import type { CallState } from '../live/hooks.js'
import { nodes } from '../live/state.js'
import { useStatus } from '../overview/use-status.js'
import { paths } from '../paths.js'

export interface LossRow {
  stack: StackStatus
  loss: HostLoss
}

const causesMax = 5

/** The report with the losses of one stack, or of all. A single host has no forecast. */
export const useForecast = (stack?: string): CallState<StatusReport> => useStatus(stack, nodes.value.size < 2)

export const listLossRows = (stacks: readonly StackStatus[]): LossRow[] =>
  stacks.flatMap((stack) => (stack.HostLosses ?? []).map((loss) => ({ stack, loss })))

export function lossHealth({ Outcome, LeftData, Reduced }: HostLoss): Health {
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
  { title: 'Result', render: ({ loss }) => <Badge {...lossHealth(loss)} /> },
  { title: 'What happens', render: (row) => <Consequences {...row} /> },
]

interface HostLossesProps {
  rows: readonly LossRow[]
  /** The column that the page is about. */
  without?: 'Stack' | 'Lost host'
}

/** The lines of `skep status` about the loss of each host. */
export function HostLosses({ rows, without }: HostLossesProps): VNode {
  return (
    <Table
      isStacked
      label="Stacks at risk"
      columns={columns.filter(({ title }) => title !== without)}
      rows={rows}
      keyOf={({ stack, loss }) => `${stack.Kind} ${stack.Name} ${loss.Hosts.join()}`}
    />
  )
}

/** Draws nothing without a forecast. */
export function LossSection({
  title,
  forecast,
  ...table
}: HostLossesProps & { title: string; forecast: CallState<StatusReport> }): VNode | null {
  if (table.rows.length === 0 && forecast.error === undefined) return null
  return (
    <Section title={title} aside={<Checked at={forecast.atMs} />}>
      <ErrorNote error={forecast.error} />
      {table.rows.length > 0 && <HostLosses {...table} />}
    </Section>
  )
}

/** The section of a stack's page. */
export function StackLosses({ stack }: { stack: string }): VNode | null {
  const forecast = useForecast(stack)
  const rows = listLossRows(forecast.value?.Stacks ?? [])
  return <LossSection title="If a host is lost" forecast={forecast} rows={rows} without="Stack" />
}

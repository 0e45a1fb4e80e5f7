import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { groupBy } from '#base/group.js'
import { stackHealth, stackOf, type Health } from '#model/monitoring/health.js'
import { hasFailingSite, type StackStatus, type StatusReport } from '#model/monitoring/status-report.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { Empty, ErrorNote, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { compareNames, formatCount } from '../format.js'
import { useCall, type CallState } from '../live/hooks.js'
import { serviceName } from '../live/objects.js'
import { findings, healthByService, host, services } from '../live/state.js'
import { paths } from '../paths.js'
import { DeploymentLines } from '../stacks/deployment.js'
import { DataCell, SitesCell, VersionCell } from './status-cells.js'

const shownAtFirst = 12
/** The live state has the services, but not a stack's source and hold. */
const detailsEveryMs = 10_000

/** The name and health are live, and the rest is from the last round. */
interface Row extends Pick<StackStatus, 'Name' | 'Kind'> {
  health?: Health | undefined
  status?: StackStatus | undefined
  details?: StackJson | undefined
}

const keyOf = ({ Kind, Name }: Row): string => `${Kind} ${Name}`

const columns: readonly Column<Row>[] = [
  { title: 'Name', render: (row) => <NameCell {...row} /> },
  { title: 'Sites', render: ({ status }) => status && <SitesCell {...status} /> },
  { title: 'Version', render: ({ status }) => status && <VersionCell {...status} /> },
  { title: 'Data', render: ({ status }) => status && <DataCell {...status} /> },
]

/** The stacks, the services outside of them, and the host's Compose projects, as `skep status` shows them. */
export function Stacks({ value: report, error }: CallState<StatusReport>): VNode | null {
  const [shown, setShown] = useState(shownAtFirst)
  const isManager = host.value?.isManager ?? false
  const options = { everyMs: detailsEveryMs, version: services.value.size, skip: !isManager }
  const { value: listed = [] } = useCall('stack.list', undefined, options)
  const rows = listRows(report?.Stacks ?? [], listed)
  if (!isManager && rows.length === 0) return null
  const title = isManager ? 'Stacks' : 'Compose projects'
  return (
    <Section title={title}>
      {rows.length === 0 ? (
        <Empty title="No services yet" command="skep deploy">
          Deploy a Compose project from its directory, and it appears here.
        </Empty>
      ) : (
        <>
          <ErrorNote error={error} />
          <Table
            isStacked
            label="Sites, versions and data"
            columns={columns}
            rows={rows.slice(0, shown)}
            keyOf={keyOf}
          />
        </>
      )}
      {rows.length > shown && (
        <button type="button" class="quiet show-more" onClick={() => setShown(shown * 4)}>
          Show more ({formatCount(rows.length - shown, 'row')} left)
        </button>
      )}
    </Section>
  )
}

/** Stacks with problems come first. */
function listRows(statuses: readonly StackStatus[], listed: readonly StackJson[]): Row[] {
  const live = [...services.value].flatMap(([id, service]) => {
    const health = healthByService.value.get(id)
    return health ? [{ ...health, name: serviceName(service), stack: stackOf(service) }] : []
  })
  const byStack = groupBy(live, ({ stack }) => stack)
  // A stack that follows a repository has no services before its first deployment.
  for (const { Name, Source } of listed) if (Source && !byStack.has(Name)) byStack.set(Name, [])
  const details = new Map(listed.map((stack) => [stack.Name, stack]))
  const known = new Map(statuses.map((status) => [keyOf(status), status]))
  const rows = [...byStack]
    .flatMap(([Name, own]): Row[] => {
      if (Name === '') return own.map((health) => ({ Name: health.name, Kind: 'service', health }))
      const health = own.length > 0 ? stackHealth(Name, own, findings.value) : undefined
      return [{ Name, Kind: 'stack', health, details: details.get(Name) }]
    })
    .concat(statuses.filter(({ Kind }) => Kind === 'project'))
    .map((row) => withStatus(row, known.get(keyOf(row))))
  const rankOf = ({ health }: Row): number => (health?.tone === 'bad' ? 0 : health?.tone === 'warning' ? 1 : 2)
  return rows.sort((a, b) => rankOf(a) - rankOf(b) || compareNames(a.Name, b.Name))
}

/** Running tasks do not make a stack look well while a site fails. */
function withStatus(row: Row, status: StackStatus | undefined): Row {
  const isWorse = status && hasFailingSite(status) && row.health?.tone !== 'bad'
  return { ...row, status, health: isWorse ? { tone: 'bad', label: 'a site fails' } : row.health }
}

function NameCell({ Name, Kind, health, status, details }: Row): VNode {
  return (
    <>
      <div class="stack-name">
        {Kind === 'project' ? (
          <span class="cell-name">{Name}</span>
        ) : (
          <a href={Kind === 'stack' ? paths.stack(Name) : paths.service(Name)}>{Name}</a>
        )}
        {health && <Badge tone={health.tone} label={health.label} />}
        {status?.Backup?.Copy && <Badge tone="idle" label={status.Backup.Copy.IsFork ? 'fork' : 'sealed'} />}
      </div>
      {Kind !== 'stack' && (
        <div class="cell-note">{Kind === 'project' ? 'Compose project' : 'Service without a stack'}</div>
      )}
      {details && <DeploymentLines stack={details} />}
    </>
  )
}

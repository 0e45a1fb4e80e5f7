import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { groupBy } from '#base/group.js'
import type { FollowedSite } from '#model/monitoring/followed-sites.js'
import { stackHealth, stackOf, type Health } from '#model/monitoring/health.js'
import type { StackStatus } from '#model/monitoring/status-report.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { Empty, ErrorNote, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Checked } from '../components/time.js'
import { compareNames, formatCount } from '../format.js'
import { useCall } from '../live/hooks.js'
import { serviceName } from '../live/objects.js'
import { withSites, type LiveSites } from '../live/sites.js'
import { findings, healthByService, host, services } from '../live/state.js'
import { paths } from '../paths.js'
import { DeploymentLines } from '../stacks/deployment.js'
import { removedStacks, withRestore } from '../stacks/live-operations.js'
import { SiteLines } from './sites.js'
import { DataCell, VersionCell } from './status-cells.js'
import { useStatus } from './use-status.js'

const shownAtFirst = 12
/** The live state has the services, but not a stack's source and hold. */
const detailsEveryMs = 10_000

/** The name, health and sites are live, and the rest is from the last round. */
interface Row extends Pick<StackStatus, 'Name' | 'Kind'> {
  health?: Health | undefined
  status?: StackStatus | undefined
  details?: StackJson | undefined
  sites?: FollowedSite[] | undefined
}

const keyOf = ({ Kind, Name }: Row): string => `${Kind} ${Name}`

function keyOfSite({ Stack, Service, ServiceID }: FollowedSite): string {
  if (Stack === undefined) return keyOf({ Kind: 'service', Name: Service })
  return keyOf({ Kind: ServiceID === undefined ? 'project' : 'stack', Name: Stack })
}

const listColumns = (isOld: boolean): Column<Row>[] => [
  { title: 'Name', render: (row) => <NameCell {...row} /> },
  { title: 'Sites', render: ({ sites }) => sites && <SiteLines sites={sites} isOld={isOld} /> },
  { title: 'Version', render: ({ status }) => status && <VersionCell {...status} /> },
  { title: 'Data', render: ({ status }) => status && <DataCell {...status} /> },
]

/** The stacks, the services outside of them, and the host's Compose projects, as `skep status` shows them. */
export function Stacks({ sites, isOld }: LiveSites): VNode | null {
  const { value: report, atMs, error } = useStatus()
  const [shown, setShown] = useState(shownAtFirst)
  const isManager = host.value?.isManager ?? false
  const options = { everyMs: detailsEveryMs, version: services.value.size, skip: !isManager }
  const { value: listed = [] } = useCall('stack.list', undefined, options)
  const rows = listRows(report?.Stacks ?? [], listed, sites)
  // A new deployment of a removed stack would start with empty volumes.
  if (rows.length === 0 && (!isManager || removedStacks.value.length > 0)) return null
  const title = isManager ? 'Stacks' : 'Compose projects'
  return (
    <Section
      title={title}
      aside={
        rows.length > 0 &&
        atMs !== undefined && (
          <span>
            Versions and data <Checked at={atMs} />
          </span>
        )
      }
    >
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
            columns={listColumns(isOld)}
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
function listRows(
  statuses: readonly StackStatus[],
  listed: readonly StackJson[],
  allSites: readonly FollowedSite[] | undefined,
): Row[] {
  const live = [...services.value].flatMap(([id, service]) => {
    const health = healthByService.value.get(id)
    return health ? [{ ...health, name: serviceName(service), stack: stackOf(service) }] : []
  })
  const byStack = groupBy(live, ({ stack }) => stack)
  // A stack that follows a repository has no services before its first deployment.
  for (const { Name, Source } of listed) if (Source && !byStack.has(Name)) byStack.set(Name, [])
  const details = new Map(listed.map((stack) => [stack.Name, stack]))
  const known = new Map(statuses.map((status) => [keyOf(status), status]))
  const sitesByRow = allSites && groupBy(allSites, keyOfSite)
  const rows = [...byStack]
    .flatMap(([Name, own]): Row[] => {
      if (Name === '') return own.map((health) => ({ Name: health.name, Kind: 'service', health }))
      const health = own.length > 0 ? withRestore(Name, stackHealth(Name, own, findings.value)) : undefined
      return [{ Name, Kind: 'stack', health, details: details.get(Name) }]
    })
    .concat(statuses.filter(({ Kind }) => Kind === 'project'))
    .map((row): Row => {
      const sites = sitesByRow && (sitesByRow.get(keyOf(row)) ?? [])
      return { ...row, sites, status: known.get(keyOf(row)), health: withSites(row.health, sites) }
    })
  const rankOf = ({ health }: Row): number => (health?.tone === 'bad' ? 0 : health?.tone === 'warning' ? 1 : 2)
  return rows.sort((a, b) => rankOf(a) - rankOf(b) || compareNames(a.Name, b.Name))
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

import './resources.css'
import type { ComponentChildren, VNode } from 'preact'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { FilterField, filterRows } from '../components/filter.js'
import { Empty, ErrorNote, Loading, PageHeader } from '../components/layout.js'
import { LinkList } from '../components/link-list.js'
import { Table, type Column } from '../components/table.js'
import { compareNames, formatCount } from '../format.js'
import type { CallState } from '../live/hooks.js'
import { serviceName } from '../live/objects.js'
import { isAdmin } from '../live/rights.js'
import { host, services } from '../live/state.js'
import { paths } from '../paths.js'
import { currentUrl } from '../router.js'

export const listEveryMs = 10_000

const titles = { network: 'Networks', image: 'Images', secret: 'Secrets', config: 'Configs' } as const
type Kind = keyof typeof titles

interface ResourceListProps<Row> {
  kind: Kind
  list: CallState<readonly Row[]>
  columns: readonly Column<Row>[]
  /** The command that creates the first one. */
  command: string
  /** Notes above the table. */
  children?: ComponentChildren
}

/** The page of one kind of resource, with links to the other kinds. */
export function ResourceList<Row extends { id: string; name: string }>(props: ResourceListProps<Row>): VNode {
  const {
    kind,
    list: { value: all, error },
    columns,
    command,
    children,
  } = props
  const kinds: Kind[] = host.value?.isManager ? ['network', 'image', 'secret', 'config'] : ['network', 'image']
  const rows = filterRows(all ?? [], currentUrl.value.searchParams, ({ name }) => name)
  rows.sort((a, b) => compareNames(a.name, b.name))
  return (
    <>
      <div class="row resource-kinds" role="group" aria-label="Kinds of resources">
        {kinds
          .filter((one) => one !== 'image' || isAdmin.value)
          .map((one) => (
            <a key={one} class="button" href={paths.resources(one)} aria-current={one === kind ? 'page' : undefined}>
              {titles[one]}
            </a>
          ))}
      </div>
      <PageHeader title={titles[kind]} summary={all && formatCount(all.length, kind)}>
        <FilterField label={`Filter ${kind}s`} />
      </PageHeader>
      <ErrorNote error={error} />
      {children}
      {!all && error === undefined && <Loading what={`${kind}s`} />}
      {all?.length === 0 && <Empty title={`No ${kind}s yet`} command={command} />}
      {all && all.length > 0 && rows.length === 0 && <Empty title={`No ${kind} matches`} />}
      {rows.length > 0 && <Table isStacked label={titles[kind]} columns={columns} rows={rows} keyOf={({ id }) => id} />}
    </>
  )
}

/** Links to the services that use a resource. */
export function UsedBy({ uses }: { uses(service: SwarmService): boolean | undefined }): VNode {
  const names = [...services.value.values()].filter(uses).map(serviceName).sort(compareNames)
  return names.length > 0 ? <LinkList names={names} hrefOf={paths.service} /> : <span class="muted">–</span>
}

import './nodes.css'
import type { VNode } from 'preact'
import type { Node } from '#model/engine-api/swarm.js'
import { isCurrent, nodeHealth } from '#model/monitoring/health.js'
import { DoctorFindings } from '../components/doctor-findings.js'
import { Empty, ErrorNote, PageHeader } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Checked } from '../components/time.js'
import { usageEveryMs } from '../components/usage-charts.js'
import { compareNames, formatCount } from '../format.js'
import { useCall } from '../live/hooks.js'
import { nodeName, nodeRole } from '../live/objects.js'
import { isAdmin } from '../live/rights.js'
import { findings, nodes, tasksByNode } from '../live/state.js'
import type { Page } from '../page.js'
import { paths } from '../paths.js'
import { useForecast } from '../volumes/host-losses.js'
import { listSwarmFindings } from './node-findings.js'
import { LossCell } from './node-losses.js'
import { HostMeterCell, hostResources } from './host-meters.js'

export const nodesPage: Page = { path: paths.nodes, navigation: 'Nodes', needsSwarm: true, component: Nodes }

function Nodes(): VNode {
  const query = { scope: 'nodes', services: [], nodes: [], history: false } as const
  const { value, error } = useCall('state.usage', query, { everyMs: usageEveryMs })
  const usage = new Map(error === undefined ? value?.Items.map((item) => [item.ID, item]) : [])
  const rankOf = (node: Node): number => (['bad', 'warning'].includes(nodeHealth(node, findings.value).tone) ? 0 : 1)
  const rows = [...nodes.value.values()].sort((a, b) => rankOf(a) - rankOf(b) || compareNames(nodeName(a), nodeName(b)))
  const managers = rows.filter(({ Spec }) => Spec?.Role === 'manager').length
  const forecast = useForecast()
  const lossColumn: Column<Node> = {
    title: 'If it is lost',
    render: (node) => <LossCell node={node} report={forecast.value} />,
  }
  const columns: Column<Node>[] = [
    { title: 'Node', render: (node) => <a href={paths.node(node.ID ?? '')}>{nodeName(node)}</a> },
    { title: 'State', render: (node) => <Badge {...nodeHealth(node, findings.value)} /> },
    { title: 'Role', render: nodeRole },
    ...(rows.length > 1 ? [lossColumn] : []),
    { title: 'Address', isOptional: true, render: ({ Status }) => Status?.Addr },
    { title: 'Version', isOptional: true, render: ({ Description }) => Description?.Engine?.EngineVersion },
    {
      title: 'Tasks',
      isNumber: true,
      render: ({ ID = '' }) => tasksByNode.value.get(ID)?.filter(isCurrent).length ?? 0,
    },
    ...hostResources.map((resource) => ({
      title: resource,
      isOptional: true,
      render: ({ ID = '' }: Node) => <HostMeterCell resource={resource} host={usage.get(ID)?.Host} />,
    })),
  ]
  return (
    <>
      <PageHeader
        title="Nodes"
        summary={`${formatCount(managers, 'manager')} · ${formatCount(rows.length - managers, 'worker')}`}
      />
      <Table label="Nodes" columns={columns} rows={rows} keyOf={({ ID = '' }) => ID} />
      <ErrorNote error={forecast.error} />
      {rows.length > 1 && forecast.value && (
        <p class="muted">
          The effects of a loss were <Checked at={forecast.atMs} />. A node's page has their causes.
        </p>
      )}
      {rows.length === 1 && isAdmin.value && (
        <Empty title="This swarm has one node" command="skep swarm join-token worker">
          This prints the command with which another host joins.
        </Empty>
      )}
      <DoctorFindings title="Between hosts" select={listSwarmFindings} />
    </>
  )
}

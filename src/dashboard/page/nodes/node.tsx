import type { VNode } from 'preact'
import type { Node } from '#model/engine-api/swarm.js'
import { nodeHealth, nodeState } from '#model/monitoring/health.js'
import { DoctorFindings } from '../components/doctor-findings.js'
import { Empty, Facts, PageHeader, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Time } from '../components/time.js'
import { nodeName, nodeRole } from '../live/objects.js'
import { findings, nodes } from '../live/state.js'
import type { Page, PageProps } from '../page.js'
import { paths } from '../paths.js'
import { AvailabilityButtons, DrainProgress } from './availability.js'
import { listNodeFindings } from './node-findings.js'
import { NodeLosses } from './node-losses.js'
import { NodeTasks } from './node-tasks.js'
import { NodeUsage } from './node-usage.js'

export const nodePage: Page = { path: `${paths.nodes}/:ref`, needsSwarm: true, component: NodePage }

function NodePage({ reference }: PageProps): VNode {
  const node = nodes.value.get(reference) ?? [...nodes.value.values()].find((one) => nodeName(one) === reference)
  if (!node)
    return (
      <>
        <PageHeader title="No such node" />
        <Empty title={`The swarm has no node ${reference}`}>
          It may have been removed. See the <a href={paths.nodes}>list of nodes</a>.
        </Empty>
      </>
    )
  const id = node.ID ?? ''
  const health = nodeHealth(node, findings.value)
  const isInTrouble = ['bad', 'warning'].includes(nodeState(node).tone)
  return (
    <>
      <PageHeader
        title={nodeName(node)}
        badge={<Badge {...health} />}
        summary={[nodeRole(node), node.Status?.Addr].filter(Boolean).join(' · ')}
      >
        <AvailabilityButtons node={node} />
      </PageHeader>
      <DoctorFindings title="Doctor" select={(live, report) => listNodeFindings(id, live, report)} />
      {(isInTrouble || node.Spec?.Availability !== 'active') && <DrainProgress node={node} />}
      <NodeLosses node={node} />
      <NodeUsage nodeId={id} />
      <NodeTasks node={node} />
      <Section title="Details">
        <NodeFacts node={node} />
      </Section>
    </>
  )
}

function NodeFacts({ node: { ID, CreatedAt, Spec, Description, ManagerStatus } }: { node: Node }): VNode {
  const labels = Object.entries(Spec?.Labels ?? {}).map(([name, value]) => (
    <div key={name}>
      <code>{value ? `${name}=${value}` : name}</code>
    </div>
  ))
  return (
    <Facts
      facts={{
        ID: <code>{ID}</code>,
        Availability: Spec?.Availability,
        Manager: ManagerStatus && `${ManagerStatus.Addr}, ${ManagerStatus.Reachability}`,
        Version: Description?.Engine?.EngineVersion,
        Platform: Description?.Platform && `${Description.Platform.OS}/${Description.Platform.Architecture}`,
        Joined: <Time at={CreatedAt} />,
        Labels: labels.length > 0 && labels,
      }}
    />
  )
}

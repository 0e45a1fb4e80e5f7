import './task.css'
import type { VNode } from 'preact'
import { useRef } from 'preact/hooks'
import { shortId } from '#base/short-id.js'
import type { TaskSummary } from '#model/engine-api/swarm-changes.js'
import { hasEnded, isCurrent, taskHealth } from '#model/monitoring/health.js'
import { Empty, Facts, Loading, PageHeader, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Time } from '../components/time.js'
import { UsageCharts, usageEveryMs } from '../components/usage-charts.js'
import { formatImage } from '../format.js'
import { useCall } from '../live/hooks.js'
import { nodeName, serviceName, taskName } from '../live/objects.js'
import { nodes, services, tasks, tasksByService } from '../live/state.js'
import type { Page, PageProps } from '../page.js'
import { paths } from '../paths.js'
import { LastLines } from './last-lines.js'
import { explainTask, Reason } from './reason.js'
import { TerminalSection } from './terminal.js'

const healthEveryMs = 5_000
const healthOutputLengthMax = 300

export const taskPage: Page = { path: '/tasks/:ref', component: TaskPage, needsSwarm: true }

function TaskPage({ reference: id }: PageProps): VNode {
  // A task that keeps crashing is soon removed, and its reason has to stay while somebody reads it.
  const lastSeen = useRef<TaskSummary | undefined>(undefined)
  const lastName = useRef('')
  const task = (lastSeen.current = tasks.value.get(id) ?? lastSeen.current)
  if (!task)
    return (
      <>
        <PageHeader title={`Task ${shortId(id)}`} />
        <Empty title="There is no such task">
          The swarm keeps only the last tasks of each slot. Newer ones are with their{' '}
          <a href={paths.services}>service</a>.
        </Empty>
      </>
    )
  const service = services.value.get(task.ServiceID ?? '')
  const node = nodes.value.get(task.NodeID ?? '')
  const isRemoved = !tasks.value.has(id)
  const health = taskHealth(task, node)
  if (service || !lastName.current) lastName.current = taskName(task, service)
  const reason = isRemoved ? task.Status?.Err : explainTask(task, health)
  const { State: state, Timestamp: changedAt, ContainerStatus: container } = task.Status ?? {}
  const isRunning = state === 'running' && !isRemoved
  const successor = findSuccessor(task)
  const summary = successor && (
    <>
      It was replaced by <a href={paths.task(successor.ID ?? '')}>a newer task</a>.
    </>
  )
  return (
    <>
      <PageHeader
        title={lastName.current}
        badge={isRemoved ? <Badge tone="idle" label="removed" /> : <Badge {...health} />}
        summary={summary}
      />
      <Reason tone={health.tone} text={reason} />
      <Facts
        facts={{
          Service: service && <a href={paths.service(serviceName(service))}>{serviceName(service)}</a>,
          Node: node ? <a href={paths.node(node.ID ?? '')}>{nodeName(node)}</a> : task.NodeID ? 'removed' : 'none yet',
          Addresses: isRunning && <Addresses id={id} />,
          'Health check': isRunning && health.tone === 'good' && <HealthCheck id={id} />,
          Image: <span title={task.Image}>{formatImage(task.Image)}</span>,
          Version: service && !task.UpToDate && "older than the service's",
          Created: <Time at={task.CreatedAt} />,
          [hasEnded(task) ? 'Ended' : state === 'running' ? 'Started' : 'Changed']: <Time at={changedAt} />,
          'Exit code': hasEnded(task) && container?.ContainerID && String(container.ExitCode ?? 0),
          'Task ID': <code>{id}</code>,
          'Container ID': container?.ContainerID && <code>{shortId(container.ContainerID)}</code>,
        }}
      />
      {container?.ContainerID && <LastLines selection={{ kind: 'task', reference: id }} />}
      <TerminalSection container={id} isRunning={isRunning} command={`skep exec -it ${id} sh`} />
      {isRunning && <TaskUsage task={task} />}
    </>
  )
}

/** The current task of the same slot, or of the same node in a global service. */
function findSuccessor(task: TaskSummary): TaskSummary | undefined {
  if (isCurrent(task)) return undefined
  const sharesSlot = (other: TaskSummary): boolean =>
    task.Slot ? other.Slot === task.Slot : other.NodeID === task.NodeID
  return tasksByService.value.get(task.ServiceID ?? '')?.find((other) => isCurrent(other) && sharesSlot(other))
}

function Addresses({ id }: { id: string }): VNode {
  const { value, error } = useCall('task.addresses', { id })
  if (!value) return error === undefined ? <Loading what="the addresses" /> : <span class="muted">{error}</span>
  return <>{value.join(', ') || 'on no overlay network'}</>
}

/** The task's node knows this, also of a check that only the image defines. */
function HealthCheck({ id }: { id: string }): VNode {
  const { value, error } = useCall('container.inspect', { id }, { everyMs: healthEveryMs })
  if (error !== undefined) return <span class="muted">{error}</span>
  if (!value) return <Loading what="its result" />
  const output = value.LastCheck?.trim().slice(-healthOutputLengthMax)
  return (
    <>
      {value.Health ?? 'none'} {output && <code>{output}</code>}
    </>
  )
}

function TaskUsage({ task: { ID, ServiceID = '', NodeID = '' } }: { task: TaskSummary }): VNode | null {
  const query = { scope: 'tasks', services: [ServiceID], nodes: [NodeID], history: true } as const
  const { value, error } = useCall('state.usage', query, { everyMs: usageEveryMs })
  const item = value?.Items.find((one) => one.ID === ID)
  const missing = value?.MissingNodes[0]
  const note = error ?? (missing && `${missing.Name} ${missing.Reason}`)
  if (!value && error === undefined) return <Loading what="the usage" />
  if (!item && !note) return null
  return (
    <Section title="Usage" aside={note}>
      {item && (
        <div class="grid charts">
          <UsageCharts item={item} />
        </div>
      )}
    </Section>
  )
}

import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import type { TaskSummary } from '#model/engine-api/swarm-changes.js'
import type { Node } from '#model/engine-api/swarm.js'
import { hasEnded, taskHealth } from '#model/monitoring/health.js'
import { Empty, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Time } from '../components/time.js'
import { usageEveryMs } from '../components/usage-charts.js'
import { compareNames, formatBytes, formatCount, formatImage, formatPercent } from '../format.js'
import { useCall } from '../live/hooks.js'
import { taskName } from '../live/objects.js'
import { services, tasksByNode } from '../live/state.js'
import { paths } from '../paths.js'

export function NodeTasks({ node }: { node: Node }): VNode {
  const [showsEnded, setShowsEnded] = useState(false)
  const query = { scope: 'tasks', services: [], nodes: [node.ID ?? ''], history: false } as const
  const { value, error } = useCall('state.usage', query, { everyMs: usageEveryMs })
  const usage = new Map(error === undefined ? value?.Items.map((item) => [item.ID, item]) : [])
  const all = tasksByNode.value.get(node.ID ?? '') ?? []
  const nameOf = (task: TaskSummary): string => taskName(task, services.value.get(task.ServiceID ?? ''))
  const live = all.filter((task) => !hasEnded(task)).sort((a, b) => compareNames(nameOf(a), nameOf(b)))
  const ended = all.filter(hasEnded).sort((a, b) => Date.parse(b.UpdatedAt ?? '') - Date.parse(a.UpdatedAt ?? ''))
  const rows = showsEnded ? [...live, ...ended] : live
  const formatAmount = (amount: number | null | undefined, format: (amount: number) => string): string =>
    amount == null ? '–' : format(amount)
  const columns: Column<TaskSummary>[] = [
    { title: 'Task', render: (task) => <a href={paths.task(task.ID ?? '')}>{nameOf(task)}</a> },
    {
      title: 'State',
      render: (task) => (
        <>
          <Badge {...taskHealth(task, node)} />
          {task.Status?.Err && <div class="muted">{task.Status.Err}</div>}
        </>
      ),
    },
    { title: 'Image', isOptional: true, render: ({ Image }) => formatImage(Image) },
    { title: 'Since', isOptional: true, render: ({ Status }) => <Time at={Status?.Timestamp} /> },
    {
      title: 'CPU',
      isNumber: true,
      isOptional: true,
      render: ({ ID = '' }) => formatAmount(usage.get(ID)?.Usage.CPUs, formatPercent),
    },
    {
      title: 'Memory',
      isNumber: true,
      render: ({ ID = '' }) => formatAmount(usage.get(ID)?.Usage.MemoryBytes, formatBytes),
    },
    {
      title: 'Reserved',
      isNumber: true,
      isOptional: true,
      render: ({ ID = '' }) => formatAmount(usage.get(ID)?.Reserved.MemoryBytes || null, formatBytes),
    },
  ]
  const toggle = ended.length > 0 && (
    <button type="button" class="quiet" onClick={() => setShowsEnded(!showsEnded)}>
      {showsEnded ? 'Hide' : 'Show'} {formatCount(ended.length, 'ended task')}
    </button>
  )
  return (
    <Section title="Tasks" aside={toggle}>
      {rows.length > 0 ? (
        <Table label="Tasks of the node" columns={columns} rows={rows} keyOf={({ ID = '' }) => ID} />
      ) : (
        <Empty title="No running tasks">
          {node.Spec?.Availability === 'active'
            ? 'New tasks are scheduled here when they fit.'
            : 'The node gets tasks again once it is activated.'}
        </Empty>
      )}
    </Section>
  )
}

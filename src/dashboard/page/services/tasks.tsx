import type { VNode } from 'preact'
import { useMemo, useRef, useState } from 'preact/hooks'
import { isJob } from '#model/monitoring/health.js'
import { Empty, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Time } from '../components/time.js'
import { useCall } from '../live/hooks.js'
import { nodeName, taskName } from '../live/objects.js'
import { nodes } from '../live/state.js'
import { paths } from '../paths.js'
import { hasLog, listTaskRows, type ServiceProps, type TaskRow } from './task-rows.js'
import { isUpdateOpen } from './update-progress.js'

/** Each row on a page costs its node a read of the log. */
const rowsPerPage = 20
const linesEveryMs = 5_000

export function Tasks({ service, tasks }: ServiceProps): VNode {
  const [chosenView, setView] = useState<'current' | 'earlier'>()
  const [chosenStart, setStart] = useState(0)
  const all = useMemo(() => listTaskRows({ service, tasks }, nodes.value), [service, tasks, nodes.value])
  const view = chosenView ?? (all.current.length === 0 && all.earlier.length > 0 ? 'earlier' : 'current')
  const rows = all[view]
  const start = chosenStart < rows.length ? chosenStart : 0
  const shown = rows.slice(start, start + rowsPerPage)
  const toggles = (['current', 'earlier'] as const).map((one) => (
    <button
      key={one}
      type="button"
      class="quiet service-toggle"
      aria-pressed={one === view}
      onClick={() => {
        setView(one)
        setStart(0)
      }}
    >
      {one === 'current' ? 'Current' : 'Ended'} {all[one].length.toLocaleString('en')}
    </button>
  ))
  return (
    <Section title="Tasks" aside={toggles}>
      {shown.length > 0 ? (
        <TaskTable service={service} rows={shown} />
      ) : (
        <Empty title={view === 'current' ? 'No running tasks' : 'No ended tasks'}>
          {view === 'current' &&
            (isJob(service) ? 'The next run starts some.' : 'Tasks start when the service has replicas.')}
        </Empty>
      )}
      {rows.length > rowsPerPage && (
        <div class="row service-pager">
          <span class="muted">
            {start + 1} to {start + shown.length} of {rows.length.toLocaleString('en')}
          </span>
          <button type="button" disabled={start === 0} onClick={() => setStart(start - rowsPerPage)}>
            Previous
          </button>
          <button
            type="button"
            disabled={start + rowsPerPage >= rows.length}
            onClick={() => setStart(start + rowsPerPage)}
          >
            Next
          </button>
        </div>
      )}
    </Section>
  )
}

function TaskTable({ service, rows }: Pick<ServiceProps, 'service'> & { rows: readonly TaskRow[] }): VNode {
  const taskIds = rows.flatMap(({ task }) => (hasLog(task) ? (task.ID ?? []) : [])).sort()
  const { value } = useCall(
    'service.lastLines',
    { taskIds, count: 1 },
    { everyMs: linesEveryMs, skip: taskIds.length === 0 },
  )
  // The lines stay while those of a changed list of tasks are read.
  const lines = useRef(value?.lines)
  lines.current = value?.lines ?? lines.current
  const showsVersion = isUpdateOpen(service)
  const versionColumn: Column<TaskRow> = {
    title: 'Version',
    render: ({ task }) =>
      task.UpToDate ? (
        <Badge tone="busy" label={service.Skep?.Canary ? 'canary' : 'new'} />
      ) : (
        <Badge tone="idle" label="old" />
      ),
  }
  const columns: Column<TaskRow>[] = [
    {
      title: 'Task',
      render: ({ task }) => (
        <a class="service-name" href={paths.task(task.ID ?? '')}>
          {taskName(task, service)}
        </a>
      ),
    },
    { title: 'State', render: ({ tone, label }) => <Badge tone={tone} label={label} /> },
    ...(showsVersion ? [versionColumn] : []),
    {
      title: 'Node',
      render({ task }) {
        const node = nodes.value.get(task.NodeID ?? '')
        return node ? (
          <a class="service-name" href={paths.node(node.ID ?? '')}>
            {nodeName(node)}
          </a>
        ) : (
          '–'
        )
      },
    },
    {
      title: 'Since',
      isOptional: true,
      render: ({ task }) => (
        <span class="muted">
          <Time at={task.Status?.Timestamp} />
        </span>
      ),
    },
    {
      title: 'Reason and last log line',
      isOptional: true,
      render({ task, reason }) {
        const line = lines.current?.[task.ID ?? '']?.at(-1)
        return (
          <>
            {reason && <div>{reason}</div>}
            {line && (
              <a class="service-line muted truncate" href={paths.logs({ task: task.ID ?? '' })}>
                <code>{line}</code>
              </a>
            )}
          </>
        )
      },
    },
  ]
  return (
    <div class="service-tasks">
      <Table label="Table of tasks" columns={columns} rows={rows} keyOf={({ task }) => task.ID ?? ''} />
    </div>
  )
}

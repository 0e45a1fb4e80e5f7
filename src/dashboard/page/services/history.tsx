import type { VNode } from 'preact'
import type { ServiceRun, SwarmService } from '#model/engine-api/extensions.js'
import { Empty, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Time } from '../components/time.js'
import { formatDuration } from '../format.js'
import { paths } from '../paths.js'
import { hasLog, type ServiceProps } from './task-rows.js'

const runTones = { running: 'busy', complete: 'good', failed: 'bad', stopped: 'idle' } as const

/** The steps that the leader took by itself, such as scaling, the latest first. */
export function Decisions({ service }: { service: SwarmService }): VNode | null {
  const decisions = service.Skep?.Decisions ?? []
  if (decisions.length === 0) return null
  return (
    <Section title="Decisions" aside="Automatic actions of the swarm">
      <ul class="card service-list">
        {decisions.toReversed().map(({ Time: at, Reason }) => (
          <li key={at + Reason}>
            <span class="muted">
              <Time at={at} />
            </span>
            <span>{Reason}</span>
          </li>
        ))}
      </ul>
    </Section>
  )
}

export function Runs({ service, tasks }: ServiceProps): VNode | null {
  const schedule = service.Skep?.Schedule
  if (!schedule) return null
  const taskIds = new Map(tasks.filter(hasLog).map((task) => [task.JobIteration?.Index, task.ID]))
  const columns: Column<ServiceRun>[] = [
    {
      title: 'Run',
      render(run) {
        const taskId = taskIds.get(run.Number)
        return taskId === undefined ? `#${run.Number}` : <a href={paths.task(taskId)}>#{run.Number}</a>
      },
    },
    { title: 'State', render: ({ State }) => <Badge tone={runTones[State]} label={State} /> },
    { title: 'Started', render: ({ StartedAt }) => <Time at={StartedAt} /> },
    { title: 'By', isOptional: true, render: ({ ScheduledAt }) => (ScheduledAt ? 'schedule' : 'request') },
    {
      title: 'Took',
      isOptional: true,
      render: ({ StartedAt, EndedAt }) => (EndedAt ? formatDuration(Date.parse(EndedAt) - Date.parse(StartedAt)) : '–'),
    },
    { title: 'Result', render: (run) => run.Error ?? (run.ExitCode === undefined ? '' : `exit code ${run.ExitCode}`) },
  ]
  const aside = (
    <>
      <code>{schedule.Schedule}</code>
      {schedule.NextRun && (
        <span>
          next <Time at={schedule.NextRun} />
        </span>
      )}
    </>
  )
  return (
    <Section title="Runs" aside={aside}>
      {schedule.Runs.length > 0 ? (
        <Table
          label="Table of runs"
          columns={columns}
          rows={schedule.Runs.toReversed()}
          keyOf={(run) => String(run.Number)}
        />
      ) : (
        <Empty title="No run yet">Wait for the schedule, or run the job now.</Empty>
      )}
    </Section>
  )
}

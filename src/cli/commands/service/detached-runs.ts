import type { ServiceRun, SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import { oneOffDetachedLabel, oneOffServiceLabel } from '#model/jobs/one-off.js'
import { describeStop, endStates, isStopped } from './one-off.js'
import type { Context } from '../../context.js'

/** A run of a schedule has a number, and a detached command the name of its job. */
export interface ListedRun extends Omit<ServiceRun, 'Number'> {
  name: string
  /** The service with its tasks, and the tasks that have started. */
  service: SwarmService
  tasks: SwarmTask[]
}

/** The detached commands of a service, oldest first. For the job of such a command, only that one. */
export async function listDetachedRuns({ api }: Context, service: SwarmService): Promise<ListedRun[]> {
  const label = [`${oneOffServiceLabel}=${service.ID}`, oneOffDetachedLabel]
  const jobs = service.Spec?.Labels?.[oneOffDetachedLabel] ? [service] : await api.services.list({ filters: { label } })
  const tasks = jobs.length > 0 ? await api.tasks.list({ service: jobs.map(({ ID = '' }) => ID) }) : []
  return jobs
    .map((job): ListedRun => {
      const task = tasks.find(({ ServiceID }) => ServiceID === job.ID)
      return {
        name: job.Spec?.Name ?? '',
        service: job,
        tasks: task?.Status?.ContainerStatus?.ContainerID ? [task] : [],
        StartedAt: job.CreatedAt ?? '',
        ...resultOf(task),
      }
    })
    .sort((a, b) => Date.parse(a.StartedAt) - Date.parse(b.StartedAt))
}

/** A command that the swarm has stopped has no exit code: programs end with 0 then, although their work is not done. */
function resultOf(task: SwarmTask | undefined): Pick<ServiceRun, 'State' | 'EndedAt' | 'ExitCode' | 'Error'> {
  if (!task) return { State: 'stopped', Error: 'its task was removed' }
  const { State: state = '', Timestamp: EndedAt = '', Err: error = '', ContainerStatus: container } = task.Status ?? {}
  const end = endStates.includes(state) ? { EndedAt } : undefined
  if (isStopped(task)) return { State: 'stopped', ...end, Error: describeStop(task) }
  if (!end) return { State: 'running' }
  if (state === 'complete') return { State: 'complete', ...end, ExitCode: 0 }
  return { State: 'failed', ...end, Error: error, ...(container?.ExitCode ? { ExitCode: container.ExitCode } : {}) }
}

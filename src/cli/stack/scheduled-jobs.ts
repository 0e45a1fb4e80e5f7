import { mistakeAt } from '#compose/key-places.js'
import type { Job, Service } from '#compose/specification.js'
import { scheduleLabel, scheduleLabels } from '#model/jobs/job-runs.js'

type Trigger = NonNullable<NonNullable<Job['triggers']>['schedule']>[number]

/** `missed_fires: skip` still has to outlast the election of a leader. */
const shortWindow = '1m'

/** The `jobs` of a file: those with a schedule as services, and the others. Throws `invalid` with the place. */
export function splitJobs(
  jobs: Readonly<Record<string, Job>>,
  services: Readonly<Record<string, unknown>>,
): { scheduled: Record<string, Service>; manual: Record<string, Job> } {
  const scheduled: Record<string, Service> = {}
  const manual: Record<string, Job> = {}
  for (const [name, job] of Object.entries(jobs)) {
    const { triggers: { schedule = [] } = {}, ...service } = job
    if (schedule.length === 0) {
      manual[name] = job
      continue
    }
    if (Object.hasOwn(services, name))
      throw mistakeAt(`jobs.${name}`, 'a service has that name too: rename one of them')
    const other = Object.keys(job.depends_on ?? {}).find((key) => Object.hasOwn(jobs, key))
    if (other !== undefined)
      throw mistakeAt(
        `jobs.${name}.depends_on`,
        `in a stack, a run does not start the job ${other}: depend on services only`,
      )
    // A job has no `deploy` section for labels of the service.
    const own = Object.entries(job.labels ?? {}).filter(([key]) => key.startsWith(`${scheduleLabel}.`))
    const labels = { ...labelsOf(`jobs.${name}.triggers.schedule`, schedule), ...Object.fromEntries(own) }
    scheduled[name] = { ...service, deploy: { mode: 'replicated-job', labels } }
  }
  return { scheduled, manual }
}

function labelsOf(keyPath: string, triggers: readonly Trigger[]): Record<string, string> {
  const agreed = (key: 'concurrency' | 'missed_fires'): string | undefined => {
    const values = new Set(triggers.flatMap((trigger) => trigger[key] ?? []))
    if (values.size > 1) throw mistakeAt(keyPath, `${key} applies to the whole job: give all entries the same value`)
    return [...values][0]
  }
  const times = triggers.map(({ cron = '', timezone }) => (timezone ? `CRON_TZ=${timezone} ${cron}` : cron))
  return {
    [scheduleLabel]: times.join('; '),
    ...(agreed('concurrency') === 'queue' && { [scheduleLabels['schedule-overlap']]: 'queue' }),
    ...(agreed('missed_fires') === 'skip' && { [scheduleLabels['schedule-window']]: shortWindow }),
  }
}

import { invalid } from '#base/errors.js'
import { own } from '#base/own.js'
import type { Project } from './project.js'
import type { Job, Service } from './specification.js'

type Jobs = Pick<Project, 'jobs' | 'disabledJobs'>

/** Throws `invalid` if one of the names belongs to a job, for commands that only know services. */
export function refuseJobs({ jobs, disabledJobs }: Jobs, names: readonly string[]): void {
  for (const name of names)
    if (own(jobs, name) ?? own(disabledJobs, name))
      throw invalid(`job ${JSON.stringify(name)} can only be triggered with "docker compose run"`)
}

/** Throws `invalid` for jobs with a schedule: nothing here would start them in time. */
export function refuseScheduledJobs({ jobs }: Jobs): void {
  const scheduled = Object.entries(jobs).flatMap(([name, { triggers }]) => (triggers?.schedule?.length ? name : []))
  if (scheduled.length > 0)
    throw invalid(`scheduled jobs are not supported in this version: ${scheduled.sort().join(', ')}`)
}

/**
 * The project with the named jobs as services, and the jobs that they depend on. Other names are left alone. Throws
 * `invalid` for a job that must not be started by hand (`triggers.manual: false`).
 */
export function withJobs(project: Project, names: readonly string[]): Project {
  const all: Readonly<Record<string, Job>> = { ...project.disabledJobs, ...project.jobs }
  const services: Record<string, Service> = {}
  const add = (name: string, isNamed: boolean): void => {
    const job = own(all, name)
    if (!job || own(services, name)) return
    const { triggers, ...service } = job
    if (triggers?.manual === false)
      throw invalid(
        `job ${JSON.stringify(name)} is declared with manual: false, it cannot be ${isNamed ? 'run manually' : 'triggered even as a dependency of another job'}`,
      )
    services[name] = service
    for (const other of Object.keys(service.depends_on ?? {})) add(other, false)
  }
  for (const name of names) add(name, true)
  return { ...project, services: { ...project.services, ...services } }
}

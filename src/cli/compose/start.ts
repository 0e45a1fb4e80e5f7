import { anySignal } from '#base/abort.js'
import { messageOf } from '#base/errors.js'
import type { Project } from '#compose/project.js'
import type { Service } from '#compose/specification.js'
import type { Context } from '../context.js'
import { ExitError } from '../errors.js'
import { FailedJobError, waitForCondition } from './conditions.js'
import { copyData } from './files.js'
import { runHooks } from './hooks.js'
import type { LogLines } from './log-lines.js'
import { shortName } from './names.js'
import type { ProjectContainer } from './observed.js'
import { dependenciesOf, inOrder } from './order.js'
import { runPreStart } from './pre-start.js'
import type { Report } from './report.js'

type Startable = Pick<ProjectContainer, 'id' | 'name' | 'service' | 'running'>

/** The services to start, and their containers. */
export interface StartPlan {
  name: string
  /** Missing if only the name is known. Then the services come from the labels of the containers. */
  project?: Project | undefined
  services: Readonly<Record<string, Service>>
  containers: ReadonlyMap<string, readonly Startable[]>
  /** The container of another service, for namespaces and volumes that hooks share. */
  containerOf: (service: string) => string
  /** Shows the output of hooks. */
  lines?: LogLines | undefined
}

/** The number of containers that a service should have. */
export function replicasOf({ scale, deploy }: Service): number {
  return scale ?? deploy?.replicas ?? 1
}

/**
 * Starts the containers that do not run, each service once the conditions of its `depends_on` hold. `waitSeconds`
 * limits the wait of each service.
 */
export async function startServices(
  context: Context,
  report: Report,
  plan: StartPlan,
  waitSeconds?: number,
): Promise<void> {
  const { project, services, containers, containerOf, lines } = plan
  await inOrder(dependenciesOf(services), async (name) => {
    const service = services[name] ?? {}
    if (service.deploy?.replicas === 0) return
    await withTimeout(context, waitSeconds, 'timeout waiting for dependencies', (limited) =>
      waitForDependencies(limited, report, plan, name, service),
    )
    const all = containers.get(name) ?? []
    const stopped = all.filter(({ running }) => !running)
    if (stopped.length === 0) return
    if (project)
      await runPreStart(context, project, name, service, {
        isFirst: stopped.length === all.length,
        containers: stopped.map(({ id }) => id),
        containerOf,
      })
    await Promise.all(
      stopped.map(async (container) => {
        const what = `Container ${container.name}`
        report.show(what, 'Starting')
        try {
          // Copy before each start: a value may have changed, or been missing when the container was created.
          if (project) await copyData(context.api, container.id, service, project)
          await context.api.containers.start(container.id)
          const target = { container: container.id, name: shortName(plan.name, container.name), service: name, lines }
          await runHooks(context, target, service.post_start)
        } catch (thrown) {
          report.show(what, 'Error', { failed: true, details: messageOf(thrown) })
          throw thrown
        }
        report.show(what, 'Started')
      }),
    )
  })
}

/** Waits until the conditions of a service's `depends_on` hold. Throws if a required one never will. */
export async function waitForDependencies(
  context: Context,
  report: Report,
  { services, containers }: Pick<StartPlan, 'services' | 'containers'>,
  name: string,
  { depends_on: dependencies = {} }: Service,
): Promise<void> {
  await Promise.all(
    Object.entries(dependencies).map(async ([other, { condition = 'service_started', required = true }]) => {
      const service = services[other]
      if (condition === 'service_started' || !service || service.provider || replicasOf(service) === 0) return
      const awaited = containers.get(other) ?? []
      if (awaited.length === 0) {
        if (required) throw new ExitError(1, `${name} is missing dependency ${other}`)
        context.stderr.write(`${name} is missing dependency ${other}\n`)
      }
      const isJob = condition === 'service_completed_successfully'
      await Promise.all(
        awaited.map(async (container) => {
          const what = `Container ${container.name}`
          report.show(what, 'Waiting')
          try {
            await waitForCondition(context, container, condition)
          } catch (thrown) {
            const why = messageOf(thrown)
            if (required || context.signal.aborted) {
              const details = isJob ? why : `dependency ${other} failed to start`
              report.show(what, 'Error', { failed: true, details })
              throw new ExitError(1, isJob ? why : `dependency failed to start: ${why}`)
            }
            const details = isJob
              ? `optional dependency ${thrown instanceof FailedJobError ? thrown.outcome : why}`
              : `optional dependency ${JSON.stringify(other)} failed to start`
            report.show(what, 'Skipped', { details })
            context.stderr.write(`${isJob ? details : `${details}: ${why}`}\n`)
            return
          }
          report.show(what, isJob ? 'Exited' : 'Healthy')
        }),
      )
    }),
  )
}

/** Waits until all containers run, are healthy or, if others wait for their end, have ended. */
export async function waitUntilReady(
  context: Context,
  report: Report,
  { services, containers }: Pick<StartPlan, 'services' | 'containers'>,
  seconds: number | undefined,
): Promise<void> {
  const jobs = new Set(
    Object.values(services).flatMap(({ depends_on: dependencies = {} }) =>
      Object.entries(dependencies).flatMap(([name, { condition }]) =>
        condition === 'service_completed_successfully' ? [name] : [],
      ),
    ),
  )
  await Promise.all(
    Object.entries(services).flatMap(([name, service]) => {
      if (service.provider || replicasOf(service) === 0) return []
      const isJob = jobs.has(name)
      const awaited = containers.get(name) ?? []
      if (awaited.length === 0)
        return Promise.reject(new ExitError(1, `service "${name}" has no container to wait for`))
      return awaited.map(async (container) => {
        const what = `Container ${container.name}`
        report.show(what, 'Waiting')
        try {
          await withTimeout(context, seconds, `application not healthy after ${seconds ?? 0}s`, (limited) =>
            waitForCondition(limited, container, isJob ? 'service_completed_successfully' : 'running_or_healthy'),
          )
        } catch (thrown) {
          report.show(what, 'Error', { failed: true, details: messageOf(thrown) })
          throw new ExitError(1, messageOf(thrown))
        }
        report.show(what, isJob ? 'Exited' : 'Healthy')
      })
    }),
  )
}

/** Runs `wait` with a context whose signal aborts after `seconds`, and then throws `message`. Zero is no limit. */
async function withTimeout(
  context: Context,
  seconds: number | undefined,
  message: string,
  wait: (limited: Context) => Promise<void>,
): Promise<void> {
  if (!seconds) return wait(context)
  const limit = AbortSignal.timeout(seconds * 1000)
  try {
    await wait(Object.create(context, { signal: { value: anySignal(context.signal, limit) } }) as Context)
  } catch (thrown) {
    throw limit.aborted ? new ExitError(1, message) : thrown
  }
}

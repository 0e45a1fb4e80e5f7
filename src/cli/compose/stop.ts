import { kindOf } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import type { Project } from '#compose/project.js'
import type { Context } from '../context.js'
import { runHooks } from './hooks.js'
import type { LogLines } from './log-lines.js'
import { shortName } from './names.js'
import { servicesOf, type ProjectContainer } from './observed.js'
import { dependenciesOf, inOrder, reverseDependencies } from './order.js'
import type { Report } from './report.js'

export interface StopOptions {
  /** Seconds between the signal and the kill. */
  timeout?: number | undefined
  /** With it, the order is the file's, and the services' `pre_stop` is run. */
  project?: Pick<Project, 'name' | 'services'> | undefined
  /** Shows the output of `pre_stop`. */
  lines?: LogLines | undefined
  /** Also those that do not run: they are reported as stopped. */
  all?: boolean
  /** Called for each container that no longer runs. The containers that it depends on are stopped afterwards. */
  stopped?: (container: ProjectContainer) => Promise<void>
}

/** Stops containers, each before those it depends on. */
export async function stopContainers(
  context: Context,
  containers: readonly ProjectContainer[],
  report: Report,
  { timeout, project, lines, all = false, stopped }: StopOptions = {},
): Promise<void> {
  const byService = groupBy(containers, ({ service }) => service)
  const dependencies = dependenciesOf({ ...servicesOf(containers), ...project?.services })
  const stop = async ({ id, name, running, service }: ProjectContainer): Promise<void> => {
    const what = `Container ${name}`
    report.show(what, 'Stopping')
    try {
      if (running) {
        const target = { container: id, name: shortName(project?.name ?? '', name), service, lines }
        await runHooks(context, target, project?.services[service]?.pre_stop)
      }
      await context.api.containers.stop(id, timeout === undefined ? {} : { seconds: timeout })
    } catch (thrown) {
      // It was removed meanwhile.
      if (kindOf(thrown) !== 'notFound') {
        report.show(what, 'Error', { failed: true, details: 'Error while Stopping' })
        throw thrown
      }
    }
    report.show(what, 'Stopped')
  }
  // The next ones are stopped meanwhile.
  const after: Promise<void>[] = []
  try {
    await inOrder(reverseDependencies(dependencies), async (service) => {
      await Promise.all(
        (byService.get(service) ?? []).map(async (container) => {
          if (all || container.running) await stop(container)
          if (stopped) after.push(stopped(container))
        }),
      )
    })
  } finally {
    // None is left alone with its failure.
    await Promise.allSettled(after)
  }
  await Promise.all(after)
}

/** Stops and removes containers, each before those it depends on. */
export async function removeContainers(
  context: Context,
  containers: readonly ProjectContainer[],
  report: Report,
  { volumes = false, ...options }: StopOptions & { volumes?: boolean } = {},
): Promise<void> {
  const remove = async ({ id, name }: ProjectContainer): Promise<void> => {
    report.show(`Container ${name}`, 'Removing')
    try {
      await context.api.containers.remove(id, { force: true, volumes })
    } catch (thrown) {
      // A container of `run --rm` removes itself.
      if (kindOf(thrown) !== 'notFound' && kindOf(thrown) !== 'conflict') throw thrown
    }
    report.show(`Container ${name}`, 'Removed')
  }
  await stopContainers(context, containers, report, { ...options, stopped: remove })
}

import { flag, type FlagTable, type FlagValues } from '#base/flags.js'
import { groupBy } from '#base/group.js'
import { refuseScheduledJobs } from '#compose/jobs.js'
import type { Service } from '#compose/specification.js'
import type { Verb } from '../../command.js'
import { waitForCondition } from '../../compose/conditions.js'
import { runHooks } from '../../compose/hooks.js'
import { shortName } from '../../compose/names.js'
import { containersOf, servicesOf, type ProjectContainer } from '../../compose/observed.js'
import { dependenciesOf, inOrder, withDependencies } from '../../compose/order.js'
import { endProviders } from '../../compose/provider.js'
import { Report } from '../../compose/report.js'
import { isOn } from '../../compose/root-flags.js'
import { replicasOf, startServices, waitUntilReady } from '../../compose/start.js'
import { removeContainers, stopContainers } from '../../compose/stop.js'
import { targets, type TargetOptions, type Targets } from '../../compose/target.js'
import { composeVerb } from '../../compose/verb.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { confirmWarning } from '../../prune.js'

const timeout = flag.int('Specify a shutdown timeout in seconds', { short: 't' })

interface Action<T extends FlagTable> extends Targets {
  context: Context
  report: Report
  flags: FlagValues<T>
  services: readonly string[]
}

/** A verb that acts on the containers of the named services, or of all. */
function onContainers<const T extends FlagTable>(
  name: string,
  summary: string,
  flags: T,
  act: (action: Action<T>) => Promise<void>,
  options: TargetOptions = {},
): Verb {
  return composeVerb({
    name,
    summary,
    usage: '[SERVICE...]',
    maxArgs: Infinity,
    flags,
    async run({ context, args, flags: values }) {
      const found = await targets(context, args, options)
      await act({ ...found, context, services: args, report: new Report(context, name), flags: values })
    },
  })
}

/** Applies one call to each container, and reports its beginning and end. */
async function each(
  containers: readonly ProjectContainer[],
  report: Report,
  [begins, ends]: readonly [string | undefined, string],
  act: (container: ProjectContainer) => Promise<unknown>,
): Promise<void> {
  await Promise.all(
    containers.map(async (container) => {
      const what = `Container ${container.name}`
      if (begins !== undefined) report.show(what, begins)
      await act(container)
      report.show(what, ends)
    }),
  )
}

const start = onContainers(
  'start',
  'Start services',
  {
    wait: flag.bool('Wait for services to be running|healthy. Implies detached mode.'),
    'wait-timeout': flag.int('Maximum duration in seconds to wait for the project to be running|healthy'),
  },
  async ({ context, report, project, services: named, name, flags }) => {
    if (project) refuseScheduledJobs(project)
    const all = await containersOf(context.api, name)
    const services = project?.services ?? selectedOf(servicesOf(all), named)
    if (all.length === 0) {
      if (!project) throw new ExitError(1, `no container found for project ${JSON.stringify(name)}`)
      const [missing] = Object.entries(services).find(([, one]) => !one.provider && replicasOf(one) > 0) ?? []
      if (missing !== undefined) throw new ExitError(1, `service ${JSON.stringify(missing)} has no container to start`)
    }
    const containers = groupBy(all, ({ service }) => service)
    for (const service of named.filter((one) => !containers.has(one))) {
      if (!project) throw new ExitError(1, `no such service: ${service}`)
      context.stderr.write(`WARNING: service ${JSON.stringify(service)} has no container to start\n`)
    }
    const containerOf = (other: string): string => containers.get(other)?.[0]?.id ?? other
    await startServices(context, report, { name, project, services, containers, containerOf }, flags['wait-timeout'])
    if (flags.wait) await waitUntilReady(context, report, { services, containers }, flags['wait-timeout'])
  },
  { selects: true },
)

/** The named services with their dependencies, also those that have no container. All services if none is named. */
function selectedOf(services: Record<string, Service>, named: readonly string[]): Record<string, Service> {
  const wanted = withDependencies(dependenciesOf(services), named.length > 0 ? named : Object.keys(services))
  return Object.fromEntries([...wanted].map((name) => [name, services[name] ?? {}]))
}

const stop = onContainers(
  'stop',
  'Stop services',
  { timeout },
  async ({ context, containers, report, flags, project, services }) => {
    await stopContainers(context, containers, report, { timeout: flags.timeout, project, all: true })
    await endProviders(context, project, services, 'stop', report)
  },
  { selects: true },
)

/** The dependencies with which a container is restarted. */
function restartsWith({ dependsOn }: ProjectContainer): string[] {
  return Object.keys(dependsOn).filter((other) => dependsOn[other]?.restart)
}

/** The services, with those that ask to be restarted with them. */
function withDependents(services: ReadonlySet<string>, containers: readonly ProjectContainer[]): ReadonlySet<string> {
  const more = new Set([
    ...services,
    ...containers.flatMap((one) => (restartsWith(one).some((other) => services.has(other)) ? one.service : [])),
  ])
  return more.size === services.size ? services : withDependents(more, containers)
}

const restart = onContainers(
  'restart',
  'Restart service containers',
  { timeout, 'no-deps': flag.bool("Don't restart dependent services") },
  async ({ context, containers, report, flags, services, project, name }) => {
    const all = services.length === 0 || flags['no-deps'] ? containers : (await targets(context, [])).containers
    const chosen = withDependents(new Set(containers.map(({ service }) => service)), all)
    const wanted = groupBy(all, ({ service }) => service)
    const dependencies = new Map(
      [...chosen].map((service) => [service, (wanted.get(service) ?? []).flatMap(restartsWith)]),
    )
    await inOrder(dependencies, async (service) => {
      const own = wanted.get(service) ?? []
      const needed = [...chosen].filter((other) =>
        own.some((one) => one.dependsOn[other]?.condition === 'service_healthy'),
      )
      const awaited = needed.flatMap((other) => wanted.get(other) ?? [])
      await each(awaited, report, ['Waiting', 'Healthy'], (one) => waitForCondition(context, one, 'service_healthy'))
      await each(own, report, ['Restarting', 'Started'], async ({ id, name: full, running }) => {
        const { pre_stop: before, post_start: after } = project?.services[service] ?? {}
        const target = { container: id, name: shortName(name, full), service }
        if (running) await runHooks(context, target, before)
        await context.api.containers.restart(id, flags.timeout === undefined ? {} : { seconds: flags.timeout })
        await runHooks(context, target, after)
      })
    })
  },
)

const kill = onContainers(
  'kill',
  'Force stop service containers',
  {
    'remove-orphans': flag.bool('Remove containers for services not defined in the Compose file'),
    signal: flag.string('SIGNAL to send to the container', { short: 's', default: 'SIGKILL' }),
  },
  async ({ context, containers, report, flags, project, services }) => {
    const withOrphans = flags['remove-orphans'] || isOn(context.environment, 'COMPOSE_REMOVE_ORPHANS')
    const running = containers.filter(
      (one) =>
        one.running && (withOrphans || services.length > 0 || !project || Object.hasOwn(project.services, one.service)),
    )
    if (running.length === 0) context.stderr.write('No container to kill\n')
    await each(running, report, ['Killing', 'Killed'], ({ id }) => context.api.containers.kill(id, flags.signal))
  },
  { oneOff: true, undeclared: true },
)

const pause = onContainers('pause', 'Pause services', {}, ({ context, containers, report }) =>
  each(
    containers.filter(({ running }) => running),
    report,
    [undefined, 'Paused'],
    ({ id }) => context.api.containers.pause(id),
  ),
)

const unpause = onContainers('unpause', 'Unpause services', {}, ({ context, containers, report }) =>
  each(
    containers.filter(({ running }) => running),
    report,
    [undefined, 'Unpaused'],
    ({ id }) => context.api.containers.unpause(id),
  ),
)

const rm = onContainers(
  'rm',
  'Removes stopped service containers',
  {
    all: flag.bool('Deprecated - no effect', { short: 'a', hidden: true }),
    force: flag.bool("Don't ask to confirm removal", { short: 'f' }),
    stop: flag.bool('Stop the containers, if required, before removing', { short: 's' }),
    volumes: flag.bool('Remove any anonymous volumes attached to containers', { short: 'v' }),
  },
  async ({ context, containers, report, flags, project }) => {
    if (flags.stop) await stopContainers(context, containers, report, { project })
    const wanted = containers
      .filter(({ running }) => flags.stop || !running)
      .map((container) => ({ ...container, running: false }))
    if (wanted.length === 0) {
      context.stderr.write('No stopped containers\n')
      return
    }
    const question = `Going to remove ${wanted.map(({ name }) => name).join(', ')}`
    if (flags.force) context.stdout.write(`${question}\n`)
    else if (!(await confirmWarning(context, question))) return
    await removeContainers(context, wanted, report, { volumes: flags.volumes })
  },
  { selects: true },
)

export const lifecycleVerbs = [start, stop, restart, kill, pause, unpause, rm]

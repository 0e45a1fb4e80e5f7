import type { Duplex } from 'node:stream'
import type { Timer } from '#base/clock.js'
import { conflict, kindOf } from '#base/errors.js'
import type { NetworkCreate } from '#client/networks.js'
import type { Changes } from '#client/plans.js'
import type { ServiceSpec } from '#model/engine-api/swarm.js'
import { nameOfContainer } from '#model/hosts/docker-contents.js'
import { migrationSilenceMaxMs } from '#model/hosts/migration.js'
import { type ChangePlanJson } from '#model/stacks/change-plan.js'
import { defined } from '../../compose/defined.js'
import { pullOne } from '../../compose/images.js'
import { Report } from '../../compose/report.js'
import { stopContainers } from '../../compose/stop.js'
import type { Context } from '../../context.js'
import { errorText, ExitError } from '../../errors.js'
import { firstCheckMs, healthTimeoutMs, mergeHealthChecks } from '../../migrate/time-limits.js'
import type { WaitFlags } from '../../progress/wait-flags.js'
import { routeLines } from '../../route-urls.js'
import { waitUntil } from '../../wait-until.js'
import { followChanges } from '../../progress/converge.js'
import { followApplied, printChanges } from '../apply.js'
import { applyAgreed } from '../consent.js'
import type { StackFile } from '../load.js'
import type { PreparedStack } from '../prepare.js'
import { showsPlan, type ReviewOptions } from '../review.js'
import { inheritHostnames } from './hostnames.js'
import { planTakeover, withRestarts, type TakeoverPlan } from './plan.js'
import { isOn, proxiesOf, type ReplacedProject } from './project.js'

const proxyTimeoutMs = 10_000
const reportTimeoutMs = 5_000

/** The plan's error for a network whose name a bridge of the host has. */
export const describeTakenName = (name: string): string => `network ${name}: network with name ${name} already exists`

/** Puts a stack in the place of a project. If that fails, or the command ends early, the daemon brings the project back. */
export class Takeover {
  private readonly plan: TakeoverPlan
  private readonly specs: ServiceSpec[]

  /** Adds to the prepared specs what they inherit from the project. */
  constructor(
    private readonly context: Context,
    private readonly project: ReplacedProject,
    prepared: PreparedStack,
    private readonly file: StackFile,
  ) {
    this.plan = planTakeover(project, prepared, file)
    this.specs = prepared.targets.map(({ spec }) => spec)
  }

  /** The changes for a plan, in which the external networks do not exist yet. */
  toPlan(changes: Changes): Changes {
    const own = changes.Networks ?? []
    const external = this.plan.networks.filter(({ Name }) => !own.some((one) => one.Name === Name))
    return { ...changes, FirstTasks: this.plan.firstTasks, Networks: [...own, ...external] }
  }

  /** The managers' plan, with what only the project tells. */
  readonly amend = (plan: ChangePlanJson): ChangePlanJson => {
    const { networks, notes, errors } = this.plan
    const taken = networks.map(({ Name: name = '' }) => describeTakenName(name))
    // The project would be down for as long as a task waits.
    const waits = plan.Changes.flatMap(({ Name, Problem }) => (Problem ? `${Name} could not start: ${Problem}` : []))
    return {
      ...plan,
      Changes: plan.Changes.map((change) => withRestarts(change, this.project, this.plan.firstTasks)),
      Errors: [...plan.Errors.filter((error) => !taken.includes(error)), ...errors, ...waits],
      Notes: [...(plan.Notes ?? []), ...notes],
    }
  }

  /** Always waits for the verdict. Throws an `ExitError` unless the stack has taken the project's place. */
  async run(
    changes: Changes,
    agreed: ChangePlanJson | undefined,
    options: ReviewOptions & Omit<WaitFlags, 'detach'>,
  ): Promise<void> {
    const { context, project, plan, specs } = this
    const { api, stdout, stderr } = context
    const { name } = project
    if (!showsPlan(context, options)) for (const note of plan.notes) stderr.write(`note: ${note}\n`)
    const timeout = options.timeout ?? (await this.findTimeoutMs()) * 1e6
    const report = new Report(context, 'stop')
    await this.pullImages(report)
    const firstTasks = await inheritHostnames(api, project, plan.firstTasks)
    using session = new Session(
      context,
      await api.takeovers.open(name, {
        Containers: project.containers.map(({ id }) => id),
        Networks: plan.networks.map(({ Name = '' }) => Name),
        Proxies: proxiesOf(project).map(({ Id = '' }) => Id),
        Volumes: plan.volumes,
      }),
    )
    let revision: number | undefined
    try {
      await stopContainers(context, project.containers, report, { project: { name, services: this.file.services } })
      report.release()
      for (const network of plan.networks) await session.ifOpen(() => this.replaceNetwork(network))
      const applied = await session.ifOpen(() => applyAgreed(context, { ...changes, FirstTasks: firstTasks }, agreed))
      revision = applied.Revision
      if (!options.brief) printChanges(context, applied)
      await followApplied(
        context,
        { stack: name, specs, applied },
        {
          quiet: options.quiet ?? false,
          timeout,
          isUndone: true,
          acceptsRun: true,
          isBrief: options.brief !== undefined,
        },
      )
      await session.ifOpen(() => this.restartProxies())
    } catch (thrown) {
      throw await this.goBack(thrown)
    }
    await api.takeovers.end(name, { keep: true })
    await this.waitForProxyReport()
    if (options.brief) return void stdout.write(`The stack ${name} has replaced the project.\n`)
    stdout.write(`The stack ${name} has replaced the project. From now on, change it with "skep stack deploy".\n`)
    // The project's site may have failed too, so the stack stays. Its verdict is still the exit code.
    if (revision !== undefined)
      await followChanges(context, [], { quiet: true, revision: { stack: name, number: revision } })
    stdout.write(await routeLines(api, specs, { ...options, detach: false }))
  }

  /** In the worst case each service waits for the one before it to become healthy. */
  private async findTimeoutMs(): Promise<number> {
    const { containers } = this.context.api
    const inspected = await Promise.all(this.project.containers.map(({ id }) => containers.inspect(id)))
    const checks = [
      ...inspected.map(({ Config }) => Config?.Healthcheck),
      ...this.specs.map(({ TaskTemplate }) => TaskTemplate?.ContainerSpec?.Healthcheck),
    ].flatMap((check) => mergeHealthChecks(undefined, check) ?? [])
    return checks.reduce((sum, check) => sum + firstCheckMs(check), healthTimeoutMs(checks, undefined))
  }

  /** A pull would lengthen the pause. */
  private async pullImages(report: Report): Promise<void> {
    for (const image of new Set(this.specs.flatMap(({ TaskTemplate }) => TaskTemplate?.ContainerSpec?.Image ?? [])))
      await this.context.api.images.inspect(image).catch((thrown: unknown) => {
        if (kindOf(thrown) !== 'notFound') throw thrown
        return pullOne(this.context, image, undefined, report)
      })
  }

  /** Stopped containers know their networks by name, so only the running ones have to be moved. */
  private async replaceNetwork(network: NetworkCreate): Promise<void> {
    const { networks, containers } = this.context.api
    const { Name: name = '' } = network
    const moving = this.project.neighbours.filter((one) => isOn(one, name))
    const inspected = await Promise.all(moving.map(({ Id = '' }) => containers.inspect(Id)))
    for (const { Id = '' } of moving) await networks.disconnect(name, Id)
    await networks.remove(name)
    await networks.create(network)
    for (const { Id = '', NetworkSettings: settings } of inspected) {
      const { Aliases, IPAMConfig, GwPriority } = settings?.Networks?.[name] ?? {}
      await networks.connect(
        name,
        Id,
        defined({ Aliases: Aliases ?? undefined, IPAMConfig: IPAMConfig ?? undefined, GwPriority }),
      )
    }
  }

  private async restartProxies(): Promise<void> {
    const { api, stdout } = this.context
    for (const proxy of proxiesOf(this.project)) {
      const [id, name] = [proxy.Id ?? '', nameOfContainer(proxy)]
      stdout.write(`Restarting ${name}\n`)
      await api.containers.restart(id)
      const listObstacles = async (): Promise<string[]> =>
        (await api.containers.inspect(id)).State?.Status === 'running' ? [] : [`the proxy ${name} does not run`]
      // A proxy that cannot resolve a backend ends a moment after its start.
      await waitUntil(this.context, proxyTimeoutMs, listObstacles, { times: 8 })
    }
  }

  /** The host's routes may have waited for a port of the project. The managers hear a moment later that they have it. */
  private async waitForProxyReport(): Promise<void> {
    const listObstacles = async (): Promise<string[]> => {
      const problems = await this.context.api.http.listProxyProblems().catch(() => [])
      return problems.filter(({ NodeID }) => NodeID === this.project.nodeId).map(({ Error: error }) => error)
    }
    // A problem that stays has another cause, and is shown with the addresses.
    await waitUntil(this.context, reportTimeoutMs, listObstacles).catch((thrown: unknown) => {
      if (kindOf(thrown) !== 'deadline') throw thrown
    })
  }

  /** Returns the error that ends the command. */
  private async goBack(cause: unknown): Promise<ExitError> {
    const { api, stderr } = this.context
    const { name } = this.project
    stderr.write(`Going back to the project ${name}\n`)
    const outcome = await api.takeovers.end(name, { keep: false }).then(
      ({ Errors: errors }) =>
        errors.length > 0
          ? [`The stack was removed, but the project ${name} is not whole:`, ...errors]
          : [`The stack was removed, and the project ${name} runs as before.`],
      (thrown: unknown) => [`The project ${name} is not back yet: ${errorText(thrown)}`],
    )
    // These commands would find nothing of the removed stack.
    const reasons = errorText(cause)
      .split('\n')
      .filter((line) => !/`skep (service ps|stack history) /.test(line))
    return new ExitError(cause instanceof ExitError ? cause.code : 1, [...reasons, ...outcome].join('\n'))
  }
}

/** Keeps the daemon from going back to the project. */
class Session implements Disposable {
  private heartbeat: Timer | undefined

  constructor(
    private readonly context: Context,
    private readonly connection: Duplex,
  ) {
    connection.on('error', () => undefined).resume()
    this.sendHeartbeats()
  }

  async ifOpen<T>(step: () => Promise<T>): Promise<T> {
    if (!this.connection.readable) throw conflict('the command has lost its session, as after a restart of skepd')
    return step()
  }

  [Symbol.dispose](): void {
    this.heartbeat?.cancel()
    this.connection.destroy()
  }

  private sendHeartbeats(): void {
    this.connection.write('\n')
    this.heartbeat = this.context.clock.setTimer(migrationSilenceMaxMs / 6, () => this.sendHeartbeats())
  }
}

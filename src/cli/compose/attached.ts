import { messageOf } from '#base/errors.js'
import type { LogsQuery } from '#client/containers.js'
import type { Project } from '#compose/project.js'
import type { EventMessage } from '#model/engine-api/system.js'
import type { Context } from '../context.js'
import type { Wanted } from './converge.js'
import type { LogLines } from './log-lines.js'
import { labelOf, shortName } from './names.js'
import { containersOf } from './observed.js'
import type { Report } from './report.js'
import { stopContainers } from './stop.js'

export interface AttachOptions {
  /** The named services. The others stay when these are stopped. */
  services: readonly string[]
  isShown: (service: string) => boolean
  lines: LogLines
  timestamps: boolean
  /** Whether everything stops when a container has exited with this code. */
  endsWith: (code: number) => boolean
  exitCodeFrom: string | undefined
  timeout: number | undefined
  /** Only watches: this selects the output that is there already. Signals end the command. */
  earlier?: LogsQuery
}

/** Shows the output of a project's containers until all have ended. The first Ctrl-C stops them, a second kills. */
export class AttachedSession {
  /** The output of each container's last run. */
  private readonly outputs = new Map<string, Promise<void>>()
  /** The time of each container's last line. Its next run's output begins there. */
  private readonly written = new Map<string, { until: string }>()
  /** Containers that run, or may still be started. */
  private readonly open = new Set<string>()
  private readonly ended = new AbortController()
  private stopping: Promise<void> | undefined
  private interrupts = 0
  private exitCode: number | undefined
  private holds = 0

  constructor(
    private readonly context: Context,
    private readonly project: Pick<Project, 'name' | 'services'>,
    private readonly report: Report,
    private readonly options: AttachOptions,
  ) {}

  /** Runs `start`, which starts the containers. Returns the exit code of the command. */
  async run(containers: readonly Wanted[], start: () => Promise<void>): Promise<number> {
    const { context, options, project } = this
    const { lines, isShown, services, earlier } = options
    const isWatched = (service: string): boolean =>
      services.length > 0 ? services.includes(service) : isShown(service)
    // Listen first, so that no start is missed.
    const events = await context.api.system.events(
      { filters: { type: ['container'], label: [`${labelOf.project}=${project.name}`, `${labelOf.oneOff}=False`] } },
      this.ended.signal,
    )
    const shown = containers.filter(({ service }) => isShown(service)).map(({ name }) => shortName(project.name, name))
    for (const name of shown) lines.add(name)
    this.report.release()
    if (!earlier) context.stdout.write(`Attaching to ${shown.join(', ')}\n`)
    for (const one of containers) {
      if (isWatched(one.service) && (one.running || !earlier)) this.open.add(one.id)
      if ((one.running || earlier) && isShown(one.service))
        this.follow(one.id, shortName(project.name, one.name), earlier ?? { tail: '0' })
    }
    using _signals = earlier
      ? undefined
      : context.takeSignals((signal) => {
          if (signal === 'SIGINT' || signal === 'SIGTERM') this.interrupt()
        })
    const isOld = new Set(containers.filter(({ isNew }) => !isNew).map(({ id }) => id))
    const watching = this.watch(events, isWatched, isOld)
    try {
      await start()
    } catch (thrown) {
      if (this.interrupts === 0 && !this.stopping) {
        this.ended.abort()
        throw thrown
      }
    }
    this.endIfDone()
    await watching
    await Promise.all(this.outputs.values())
    await this.stopping
    return this.interrupts > 0 ? 130 : (this.exitCode ?? 0)
  }

  /** While `work` runs, the session goes on even if no container is left. */
  async during(work: () => Promise<void>): Promise<void> {
    this.holds++
    try {
      await work()
    } finally {
      this.holds--
    }
  }

  /** Aborted at the end of the session. */
  get signal(): AbortSignal {
    return this.ended.signal
  }

  end(): void {
    this.ended.abort()
  }

  private async watch(
    events: AsyncIterable<EventMessage>,
    isWatched: (service: string) => boolean,
    isOld: ReadonlySet<string>,
  ): Promise<void> {
    const { options, project } = this
    try {
      for await (const { Action: action, Actor: actor = {}, timeNano = 0 } of events) {
        const { ID: id = '', Attributes: attributes = {} } = actor
        const service = attributes[labelOf.service] ?? ''
        const name = shortName(project.name, attributes['name'] ?? '')
        if (!isWatched(service) && !options.isShown(service)) continue
        if (action === 'create' && isWatched(service)) this.open.add(id)
        else if (action === 'start') {
          if (isWatched(service)) this.open.add(id)
          // A container that ran before has old output.
          const since = isOld.has(id) && !this.written.has(id) ? { since: (timeNano / 1e9).toFixed(9) } : {}
          if (options.isShown(service)) this.follow(id, name, since)
          if (this.stopping) this.stop([service]).catch((thrown: unknown) => this.printError(thrown))
        } else if (action === 'die') await this.onDied(id, service, name, Number(attributes['exitCode'] ?? 0))
        else if (action === 'destroy') this.open.delete(id)
        this.endIfDone()
      }
    } catch (thrown) {
      if (!this.ended.signal.aborted) throw thrown
    }
  }

  private async onDied(id: string, service: string, name: string, code: number): Promise<void> {
    const { context, options } = this
    const state = await context.api.containers.inspect(id).then(
      ({ State: found }) => found,
      () => undefined,
    )
    const returns = state?.Restarting === true || state?.Running === true
    await this.outputs.get(id)
    if (options.isShown(service))
      options.lines.writeNotice(name, `exited with code ${code}${returns ? ' (restarting)' : ''}`)
    if (returns) return
    this.open.delete(id)
    if (options.exitCodeFrom === service) this.exitCode ??= code
    if (this.stopping || !options.endsWith(code)) return
    if (options.exitCodeFrom === undefined) this.exitCode = code
    context.stderr.write('Aborting on container exit...\n')
    this.stopAll()
  }

  /** Shows the output of a container's run after the output of the runs before. */
  private follow(id: string, name: string, query: LogsQuery): void {
    const { lines, timestamps } = this.options
    lines.add(name)
    const before = this.outputs.get(id) ?? Promise.resolve()
    const written = this.written.get(id) ?? { until: '' }
    this.written.set(id, written)
    this.outputs.set(
      id,
      before
        .then(() => lines.follow({ id, name }, { follow: true, timestamps, ...query }, undefined, written))
        // A container that is removed has no more output.
        .catch(() => undefined),
    )
  }

  private endIfDone(): void {
    if (this.open.size === 0 && this.holds === 0) this.ended.abort()
  }

  private interrupt(): void {
    const { context, project, options } = this
    if (++this.interrupts === 1) {
      context.stderr.write('Gracefully Stopping... press Ctrl+C again to force\n')
      this.stopAll()
      return
    }
    void containersOf(context.api, project.name, { services: options.services }).then((all) =>
      all
        .filter(({ running }) => running)
        .map(({ id }) => context.api.containers.kill(id).catch((thrown: unknown) => this.printError(thrown))),
    )
  }

  private stopAll(): void {
    const { services } = this.options
    this.stopping ??= this.stop(services.length > 0 ? services : Object.keys(this.project.services)).catch(
      (thrown: unknown) => this.printError(thrown),
    )
  }

  private async stop(services: readonly string[]): Promise<void> {
    const { context, project, report, options } = this
    const containers = await containersOf(context.api, project.name, { services })
    await stopContainers(context, containers, report, {
      timeout: options.timeout,
      project,
      lines: options.lines,
      all: true,
    })
  }

  private printError(thrown: unknown): void {
    this.context.stderr.write(`${messageOf(thrown)}\n`)
  }
}

import { isDeepStrictEqual } from 'node:util'
import { messageOf } from '#base/errors.js'
import { plainLine } from '#base/plain-line.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import { momentIdBefore, restoreCommand } from '#model/backups/stack-moment.js'
import { stackLabel } from '#model/stacks/stack.js'
import { findWorkingTarget } from '#model/stacks/stack-history.js'
import type { Context } from '../context.js'
import type { ProgressLines } from './lines.js'
import { followLines } from './task-log.js'
import { isWanted } from './task-states.js'

/** Shorter starts are ordinary, such as the first one of a database. */
const slowAfterMs = 30_000
/** A user who stops waiting after this long is told how to go back. */
const wayBackAfterMs = 10_000
/** More logs at once could not be read. */
const logsMax = 4
/** A program that repeats its error would flood the output. */
const logLinesMax = 60
const commandHint = 'If its instructions name a command for after an upgrade, run that now in another terminal.'

interface Start {
  taskId: string
  sinceMs: number
  /** Set once its log is shown. */
  log?: AbortController
}

interface Options {
  quiet: boolean
  /** False if the command undoes its changes by itself. */
  mayGoBack: boolean
  /** Returns further lines of advice, which are shown above the log of a slow service. None is shown twice. */
  hints?: (service: string) => string[]
}

/** Shows the log of each service of a stack whose task is slow to start, and finds out how to go back. */
export class SlowStarts {
  /** The sentences for a user who stops waiting. Empty until a task has been starting for a while, and if there is no way back. */
  wayBack: string[] = []
  /** By the name of the service. */
  private readonly starts = new Map<string, Start>()
  private readonly shownHints = new Set<string>()
  private hasAskedForWayBack = false
  private isEnded = false

  constructor(
    private readonly context: Context,
    private readonly lines: ProgressLines,
    private readonly options: Options,
  ) {}

  /** Call it in each round, and without tasks once the service has its verdict. */
  async update(service: SwarmService, tasks: readonly SwarmTask[]): Promise<void> {
    const { Spec: spec, Skep: extensions } = service
    const [name = '', stack] = [spec?.Name, spec?.Labels?.[stackLabel]]
    if (this.isEnded || !extensions?.Defaults || stack === undefined) return
    const starting = tasks.filter((task) => isWanted(task) && task.Status?.State === 'starting')
    const start = this.starts.get(name)
    const task = starting.find(({ ID }) => ID === start?.taskId)
    const nowMs = this.context.clock.monotonicMs()
    if (!start || !task) {
      start?.log?.abort()
      this.starts.delete(name)
      if (starting[0]) this.starts.set(name, { taskId: starting[0].ID ?? '', sinceMs: nowMs })
      return
    }
    const { mayGoBack, quiet } = this.options
    if (mayGoBack && !this.hasAskedForWayBack && nowMs - start.sinceMs >= wayBackAfterMs) {
      this.hasAskedForWayBack = true
      // Without the advice, the deployment is still worth waiting for.
      this.wayBack = await this.findWayBack(stack).catch(() => [])
    }
    if (quiet || this.isEnded || start.log || nowMs - start.sinceMs < slowAfterMs) return
    if ([...this.starts.values()].filter(({ log }) => log).length >= logsMax) return
    start.log = new AbortController()
    this.showHints([
      `${name} is still starting. Its log follows.`,
      ...(this.wayBack.length > 0 && hasNewImage(service) ? [commandHint] : []),
      ...(this.options.hints?.(name) ?? []),
    ])
    void this.showLog(name, task, start.log.signal)
  }

  end(): void {
    this.isEnded = true
    for (const { log } of this.starts.values()) log?.abort()
  }

  private showHints(texts: string[]): void {
    for (const text of texts) {
      if (!this.shownHints.has(text)) this.lines.show({ text, transient: 'hint' })
      this.shownHints.add(text)
    }
  }

  private async showLog(name: string, task: SwarmTask, signal: AbortSignal): Promise<void> {
    try {
      let count = 0
      for await (const line of followLines(this.context, task, signal)) {
        if (signal.aborted) return
        if (++count > logLinesMax) return this.showHints([`The log goes on: see "skep service logs --follow ${name}".`])
        this.lines.show({ text: `${name} | ${plainLine(line)}`, transient: 'log' })
      }
    } catch (thrown) {
      if (!signal.aborted)
        this.lines.show({ text: `Cannot follow the log of ${name}: ${messageOf(thrown)}`, transient: 'log' })
    }
  }

  private async findWayBack(stack: string): Promise<string[]> {
    const details = await this.context.api.stacks.inspect(stack)
    const [newest, target] = [details.Revisions.at(-1), findWorkingTarget(details)]
    if (target === undefined || newest?.Outcome !== 'running' || newest.Cause === 'rollback') return []
    const plain = `To stop it and go back now, run "skep stack rollback --to ${target} ${stack}".`
    if (newest.Snapshot?.State !== 'kept') return [plain]
    const command = restoreCommand(stack, momentIdBefore(newest.Number))
    return [plain, `To take the data back too, which drops all writes since this deployment began, run "${command}".`]
  }
}

/** A changed setting is no upgrade, and neither is a first start. */
function hasNewImage({ Spec: spec, PreviousSpec: previous }: SwarmService): boolean {
  const [before, now] = [previous, spec].map((one) => {
    const container = one?.TaskTemplate?.ContainerSpec
    return container && [container.Image, container.Skep?.FixedImage?.Builds]
  })
  return before !== undefined && !isDeepStrictEqual(before, now)
}

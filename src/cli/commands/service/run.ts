import { delay } from '#base/clock.js'
import { invalid, messageOf, notFound } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { Output } from '#client/streams.js'
import type { ServiceRun, SwarmTask } from '#model/engine-api/extensions.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { ExitError } from '../../errors.js'
import { environmentOf } from '../../options/key-value.js'
import { isWaiting } from '../../progress/task-states.js'
import { writeOutput } from '../../streams/write-all.js'
import { escapeControls } from '../../terminal-text.js'
import { runOneOff } from './one-off.js'
import { startedTasks } from './runs.js'

const pollPeriodMs = 200

export const run = verb({
  name: 'run',
  summary: 'Run a one-off command in a new task, or run a scheduled job now',
  details:
    "Prints the output of COMMAND and exits with its exit code. COMMAND replaces the service's command, but not its entrypoint. The task receives no traffic, and is removed when it ends or is interrupted. With --detach, it goes on by itself: 'skep service runs SERVICE' shows its exit code, and with --logs its output. Without COMMAND, the service must be a scheduled job.",
  usage: 'SERVICE [COMMAND] [ARG...]',
  minArgs: 1,
  maxArgs: Infinity,
  interspersed: 'untilSecondArgument',
  flags: {
    detach: flag.bool('Run in the background, and print the name or number of the run', { short: 'd' }),
    env: flag.list('Pass the variable NAME=VALUE to the command', { short: 'e' }),
    interactive: flag.bool('Send your input to the command', { short: 'i' }),
    'share-volumes': flag.bool('Allow the command to mount volumes that other tasks are writing to'),
    tty: flag.bool('Give the command a terminal', { short: 't' }),
  },
  async run({ context, args: [ref = '', ...command], flags }) {
    const options = { Tty: flags.tty, OpenStdin: flags.interactive, ShareVolumes: flags['share-volumes'] }
    if (command.length > 0) {
      const env = environmentOf([], flags.env, context.environment)
      return runOneOff(context, ref, { Cmd: command, ...options, Env: env, Detach: flags.detach })
    }
    if (Object.values(options).includes(true) || flags.env.length > 0)
      throw invalid('--env, --interactive, --tty and --share-volumes need a command')
    const started = await context.api.services.run(ref)
    if (flags.detach) return void context.stdout.write(`${started.Number}\n`)
    const { State, ExitCode, Error: error = '' } = await followRun(context, ref, started)
    if (State !== 'complete')
      throw new ExitError(ExitCode || 1, `run ${started.Number} of ${ref} ${State}: ${escapeControls(error)}`)
    return 0
  },
})

/** Prints the output of the run's tasks until it has ended. Ctrl-C ends only the following. */
async function followRun(context: Context, ref: string, started: ServiceRun): Promise<ServiceRun> {
  const { api, clock, signal } = context
  const outputs = new Map<string, TaskOutput>()
  let shownReason = ''
  try {
    for (;;) {
      const { ID: id = ref, Skep } = await api.services.inspect(ref)
      const current = Skep?.Schedule?.Runs.find(({ Number: number }) => number === started.Number)
      if (!current) throw notFound(`service ${ref} no longer has run ${started.Number}`)
      const tasks = await api.tasks.list({ service: [id] })
      const waiting = tasks.find((task) => task.JobIteration?.Index === started.Number && isWaiting(task))
      const reason = waiting?.Status?.Err ?? ''
      if (reason !== '' && reason !== shownReason)
        context.stderr.write(`A task is waiting: ${escapeControls(reason)}\n`)
      shownReason = reason
      for (const task of startedTasks(tasks, started)) {
        const output = outputs.get(task.ID ?? '') ?? new TaskOutput(context, task)
        outputs.set(task.ID ?? '', output)
        if (current.State !== 'running' || task.Status?.State === 'complete' || task.Status?.State === 'failed')
          await output.finish()
        else if (task.Status?.State === 'running') output.follow()
      }
      if (current.State !== 'running') return current
      await delay(clock, pollPeriodMs, signal)
    }
  } finally {
    for (const output of outputs.values()) output.cancel()
  }
}

/** The log of one task. A followed log does not end with its task, so the rest is read once more without following. */
class TaskOutput {
  private readonly aborter = new AbortController()
  private readonly printedBytes = new Map<Output['stream'], number>()
  private following: Promise<void> | undefined
  private isFinished = false

  constructor(
    private readonly context: Context,
    private readonly task: SwarmTask,
  ) {}

  follow(): void {
    // `finish` reads what a broken stream has lost, and reports a failure.
    this.following ??= this.print(true, this.aborter.signal).catch(() => undefined)
  }

  async finish(): Promise<void> {
    if (this.isFinished) return
    this.isFinished = true
    this.cancel()
    await this.following
    // The result of the run counts, also if its log driver cannot be read.
    await this.print(false, this.context.signal).catch((thrown: unknown) => {
      this.context.stderr.write(`WARNING: cannot read the log of task ${this.task.ID}: ${messageOf(thrown)}\n`)
    })
  }

  cancel(): void {
    this.aborter.abort()
  }

  private async print(follow: boolean, signal: AbortSignal): Promise<void> {
    const { ID: id = '', Spec: spec } = this.task
    const query = { stdout: true, stderr: true, follow }
    const log = await this.context.api.tasks.logs(id, spec?.ContainerSpec?.TTY ?? false, query, signal)
    await writeOutput(this.context, this.skipPrinted(log))
  }

  private async *skipPrinted(log: AsyncIterable<Output>): AsyncGenerator<Output> {
    const readBytes = new Map<Output['stream'], number>()
    for await (const { stream, data } of log) {
      const before = readBytes.get(stream) ?? 0
      const skipped = Math.max(0, (this.printedBytes.get(stream) ?? 0) - before)
      readBytes.set(stream, before + data.length)
      if (skipped >= data.length) continue
      this.printedBytes.set(stream, before + data.length)
      yield { stream, data: data.subarray(skipped) }
    }
  }
}

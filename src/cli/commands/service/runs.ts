import { invalid, notFound } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { goDuration } from '#base/human-duration.js'
import type { ServiceRun, SwarmTask } from '#model/engine-api/extensions.js'
import { listDetachedRuns, type ListedRun } from './detached-runs.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { listFormatHelp, printListing, type Listing } from '../../formatter.js'
import { printMergedLogs } from '../../service-logs/merged.js'
import { serviceSource } from '../../service-logs/sources.js'
import { ago } from '../../units.js'

export const runs = verb({
  name: 'runs',
  summary: "List the recent runs of a scheduled job, and a service's detached commands",
  usage: 'SERVICE [RUN]',
  minArgs: 1,
  maxArgs: 2,
  flags: {
    format: flag.string(listFormatHelp),
    logs: flag.bool('Show the output of the runs'),
    quiet: flag.bool('Print the numbers or names of the runs and nothing else', { short: 'q' }),
  },
  async run({ context, args: [ref = '', number], flags }) {
    const service = await context.api.services.inspect(ref)
    const [scheduled, detached] = [service.Skep?.Schedule?.Runs, await listDetachedRuns(context, service)]
    if (!scheduled && detached.length === 0)
      throw invalid(`service ${ref} has no schedule and no detached command: "skep service ps ${ref}" lists its tasks`)
    const tasks = scheduled && flags.logs ? await context.api.tasks.list({ service: [service.ID ?? ref] }) : []
    const all = [
      ...(scheduled ?? []).map((run) => ({
        ...run,
        name: String(run.Number),
        service,
        tasks: startedTasks(tasks, run),
      })),
      ...detached,
    ]
    const shown = all.filter(({ name }) => number === undefined || name === number)
    if (number !== undefined && shown.length === 0)
      throw notFound(`service ${ref} has no recent run ${number}: "skep service runs ${ref}" lists them`)
    if (flags.logs) await printLogs(context, shown)
    else printListing(context, shown.toReversed(), runListing(context.clock.nowMs()), flags)
  },
})

function runListing(nowMs: number): Listing<ListedRun> {
  const duration = ({ StartedAt, EndedAt }: ListedRun): string => {
    const ms = Math.max(0, (EndedAt === undefined ? nowMs : Date.parse(EndedAt)) - Date.parse(StartedAt))
    return goDuration(ms < 1_000 ? Math.round(ms) * 1e6 : Math.round(ms / 1_000) * 1e9)
  }
  return {
    columns: {
      Run: { header: 'RUN', value: (run) => run.name },
      Scheduled: { header: 'SCHEDULED', value: (run) => run.ScheduledAt?.replace(/\.\d+/, '') ?? 'on request' },
      Started: { header: 'STARTED', value: (run) => ago(run.StartedAt, nowMs) },
      Duration: { header: 'DURATION', value: duration },
      State: { header: 'STATE', value: (run) => run.State },
      ExitCode: { header: 'EXIT CODE', value: (run) => String(run.ExitCode ?? '') },
      Error: { header: 'ERROR', value: (run) => run.Error ?? '' },
    },
    table: ['Run', 'Scheduled', 'Started', 'Duration', 'State', 'ExitCode', 'Error'],
    quiet: 'Run',
  }
}

/** The tasks of a run that have, or had, a container. */
export function startedTasks(tasks: readonly SwarmTask[], run: ServiceRun): SwarmTask[] {
  return tasks.filter(
    ({ JobIteration, Status }) =>
      JobIteration?.Index === run.Number && Status?.State !== 'ready' && Boolean(Status?.ContainerStatus?.ContainerID),
  )
}

const wholeLog = {
  details: false,
  follow: false,
  grep: undefined,
  since: undefined,
  tail: 'all',
  timestamps: false,
  'no-resolve': false,
  'no-task-ids': false,
  'no-trunc': false,
  raw: false,
}

async function printLogs(context: Context, shown: readonly ListedRun[]): Promise<void> {
  for (const run of shown) {
    const source = serviceSource(run.service)
    const sources = run.tasks.map(({ ID = '' }) => ({ ...source, kind: 'task' as const, id: ID }))
    const code = run.ExitCode === undefined ? '' : `, exit code ${run.ExitCode}`
    const note = sources.length > 0 ? '' : ': no logs, because no container started or its tasks were removed'
    context.stderr.write(`run ${run.name} (${run.State}${code})${note}\n`)
    if (sources.length > 0) await printMergedLogs(context, sources, wholeLog)
  }
}

import { Writable } from 'node:stream'
import { delay } from '#base/clock.js'
import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import type { UsageItemJson, UsageJson, UsageQuery } from '#model/monitoring/usage.js'
import { verb, type Verb } from '../command.js'
import type { Context } from '../context.js'
import { listFormatHelp, printListing } from '../formatter.js'
import { naturalOrder } from '../table.js'
import { escapeControls } from '../terminal-text.js'
import { usageListing } from './usage-listing.js'
import { printWeek } from './week-report.js'

/** The largest comes first, and missing figures last. Equal rows are in the order of their names. */
const sortKeys = new Map<string, (usage: UsageItemJson['Usage']) => number | null>([
  ['cpu', (usage) => usage.CPUs],
  ['memory', (usage) => usage.MemoryBytes],
  [
    'network',
    ({ ReceivedBytesPerSecond: received, SentBytesPerSecond: sent }) =>
      received === null ? null : received + (sent ?? 0),
  ],
  ['name', () => 0],
])

/** More nodes without figures are only counted. */
const warningsMax = 5

/** `service stats` or `node stats`. */
export function usageVerb(kind: 'service' | 'node'): Verb {
  return verb({
    name: 'stats',
    summary: `Watch the CPU, memory and traffic of ${kind}s`,
    usage: kind === 'service' ? '[SERVICE...]' : '[self|NODE...]',
    maxArgs: Infinity,
    flags: {
      format: flag.string(listFormatHelp),
      'no-stream': flag.bool('Print one reading and exit'),
      'no-trunc': flag.bool('Print long values in full'),
      since: flag.string('Show means and peaks since a timestamp or a time ago (e.g. "12h"), up to seven days'),
      sort: flag.string('Sort by "cpu" (default), "memory", "network" or "name"'),
      tasks: flag.bool('Show a line for each task'),
      until: flag.string('Show means and peaks before a timestamp or a time ago'),
    },
    async run({ context, args, flags }) {
      const refs = kind === 'node' ? await Promise.all(args.map((ref) => resolveSelf(context, ref))) : args
      if (flags.since !== undefined || flags.until !== undefined) return printWeek(context, `${kind}s`, refs, flags)
      const sortKey = sortKeys.get(flags.sort ?? 'cpu')
      if (!sortKey) throw invalid(`cannot sort by "${flags.sort}": use cpu, memory, network or name`)
      const query: UsageQuery = {
        scope: flags.tasks ? 'tasks' : `${kind}s`,
        services: kind === 'service' ? refs : [],
        nodes: kind === 'node' ? refs : [],
        history: false,
      }
      let warned: string[] = []
      for (;;) {
        const answer = await context.api.swarm.usage(query, context.signal)
        const rows = answer.Items.sort(
          (a, b) => (sortKey(b.Usage) ?? -1) - (sortKey(a.Usage) ?? -1) || naturalOrder(a.Name, b.Name),
        )
        const hasRoutes = rows.some(({ Requests }) => Requests !== undefined)
        const listing = usageListing(query.scope, flags['no-trunc'], hasRoutes)
        const print = (to: Context): void => printListing(to, rows, listing, flags)
        const warnings = warningsOf(answer)
        if (context.stdout.isTTY && !flags['no-stream']) redraw(context, print, warnings)
        else {
          print(context)
          for (const warning of warnings) if (!warned.includes(warning)) context.stderr.write(`${warning}\n`)
          warned = warnings
        }
        if (flags['no-stream']) return 0
        await delay(context.clock, answer.PeriodSeconds * 500, context.signal)
      }
    },
  })
}

async function resolveSelf({ api }: Context, ref: string): Promise<string> {
  return ref === 'self' ? ((await api.nodes.inspect(ref)).ID ?? ref) : ref
}

function warningsOf({ MissingNodes: nodes }: UsageJson): string[] {
  const warnings = nodes
    .slice(0, warningsMax)
    .map(({ Name, Reason }) => escapeControls(`WARNING: metrics are missing, because node ${Name} ${Reason}`))
  if (nodes.length > warningsMax)
    warnings.push(`WARNING: metrics of ${nodes.length - warningsMax} more nodes are missing`)
  return warnings
}

/** Replaces the screen with as much of the table as fits, so that its first rows never scroll away. */
function redraw(context: Context, print: (to: Context) => void, warnings: readonly string[]): void {
  let table = ''
  const stdout = new Writable({
    write(chunk: Buffer, _encoding, done) {
      table += chunk.toString()
      done()
    },
  })
  print(Object.create(context, { stdout: { value: stdout } }) as Context)
  const lines = table.split('\n').slice(0, -1)
  const heightOf = (line: string): number => Math.ceil(line.length / (context.stdout.columns || Infinity)) || 1
  // The cursor needs the last line.
  let room = (context.stdout.rows || Infinity) - 1 - warnings.reduce((sum, line) => sum + heightOf(line), 0)
  const shown = lines.filter((line) => (room -= heightOf(line)) >= 0)
  if (shown.length < lines.length && shown.length > 1) {
    shown.pop()
    shown.push(`(${lines.length - shown.length} more)`)
  }
  // Move to the upper left corner and clear everything below.
  context.stdout.write(`\x1b[H\x1b[J${[...shown, ...warnings].join('\n')}\n`)
}

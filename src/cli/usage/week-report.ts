import { invalid } from '#base/errors.js'
import type { WeekItemJson, WeekScope } from '#model/monitoring/usage-week.js'
import type { Context } from '../context.js'
import { printListing } from '../formatter.js'
import { timeQuery } from '../options/formats.js'
import { naturalOrder } from '../table.js'
import { escapeControls } from '../terminal-text.js'
import { localMinute } from '../units.js'
import { weekListing } from './week-listing.js'

interface WeekFlags {
  since?: string | undefined
  until?: string | undefined
  sort?: string | undefined
  format?: string | undefined
  tasks: boolean
  'no-trunc': boolean
}

const sortKeys = new Map<string, (item: WeekItemJson) => number | null>([
  ['cpu', ({ PeakCPUs }) => PeakCPUs],
  ['memory', ({ PeakMemoryBytes }) => PeakMemoryBytes],
  ['name', () => 0],
])

/** Prints what services or nodes have used in a period of the last week. Returns the exit code. */
export async function printWeek(
  context: Context,
  scope: WeekScope,
  names: string[],
  flags: WeekFlags,
): Promise<number> {
  if (flags.tasks) throw invalid('the past is kept for services and nodes: leave out --tasks, or --since and --until')
  const sortKey = sortKeys.get(flags.sort ?? 'cpu')
  if (!sortKey) throw invalid(`cannot sort the past by "${flags.sort}": use cpu, memory or name`)
  const readTime = (text: string | undefined): number | undefined =>
    text === undefined ? undefined : Number(timeQuery(text, context.clock.nowMs())) * 1_000
  const query = { scope, names, sinceMs: readTime(flags.since), untilMs: readTime(flags.until), history: false }
  const { Since, Until, Items, IsIncomplete } = await context.api.swarm.usageWeek(query, context.signal)
  const rows = Items.sort((a, b) => (sortKey(b) ?? -1) - (sortKey(a) ?? -1) || naturalOrder(a.Name, b.Name))
  const period = `from ${localMinute(Date.parse(Since))} to ${localMinute(Date.parse(Until))}`
  const say = (line: string): void => void context.stderr.write(`${escapeControls(line)}\n`)

  say(rows.length > 0 || names.length > 0 ? `Usage ${period}` : `Nothing was measured ${period}`)
  printListing(context, rows, weekListing(scope, flags['no-trunc'], rows), flags)
  if (IsIncomplete) say(`WARNING: in some hours, more ${scope} have run than are kept`)
  const unknown = names.filter((name) => !rows.some(({ ID, Name }) => Name === name || ID.startsWith(name)))
  for (const name of unknown) say(`${name} has no figures in that period: check the name, or choose another period`)
  return unknown.length > 0 ? 1 : 0
}

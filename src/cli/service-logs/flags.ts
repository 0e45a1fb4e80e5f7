import { flag, type FlagValues } from '#base/flags.js'

/** The flags of `service logs` and `stack logs`. */
export const logFlags = {
  details: flag.bool('Show extra details provided to logs'),
  follow: flag.bool('Follow log output', { short: 'f' }),
  grep: flag.string('Only show lines that match a regular expression (RE2 syntax; start with "(?i)" to ignore case)'),
  'no-resolve': flag.bool('Do not map IDs to Names in output'),
  'no-task-ids': flag.bool('Do not include task IDs in output'),
  'no-trunc': flag.bool('Do not truncate output'),
  raw: flag.bool('Do not neatly format logs'),
  since: flag.string(
    'Show logs since timestamp (e.g. "2013-01-02T13:23:37Z") or relative (e.g. "42m" for 42 minutes), including those of removed tasks',
  ),
  tail: flag.string('Number of lines to show from the end of the logs', { short: 'n', default: 'all' }),
  timestamps: flag.bool('Show timestamps', { short: 't' }),
} as const

export type LogFlags = FlagValues<typeof logFlags>

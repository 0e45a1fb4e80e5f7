import { flag, type FlagValues } from '#base/flags.js'

/** The flags of `service logs` and `stack logs`. */
export const logFlags = {
  details: flag.bool('Add the labels and variables that were recorded with each line'),
  follow: flag.bool('Keep printing new lines as they arrive', { short: 'f' }),
  grep: flag.string('Only show lines that match a regular expression (RE2 syntax; start with "(?i)" to ignore case)'),
  'no-resolve': flag.bool('Print IDs in place of names'),
  'no-task-ids': flag.bool("Leave the task's ID out of each line's prefix"),
  'no-trunc': flag.bool('Print long values in full'),
  raw: flag.bool('Print the lines without a prefix'),
  since: flag.string('Begin at this time ("2026-05-01T08:00:00Z") or this long ago ("30m"), and include removed tasks'),
  tail: flag.string('Begin with this many of the newest lines', { short: 'n', default: 'all' }),
  timestamps: flag.bool('Put the time before each line', { short: 't' }),
} as const

export type LogFlags = FlagValues<typeof logFlags>

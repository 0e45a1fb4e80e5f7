import { invalid } from '#base/errors.js'
import { momentMs, parseMoment } from '#base/moment.js'

/** The value of a flag such as `--since`, in milliseconds since the epoch. */
export function parseTime(name: string, text: string | undefined, nowMs: number): number | undefined {
  if (text === undefined) return undefined
  const moment = parseMoment(text, nowMs)
  if (!moment) throw invalid(`invalid value for --${name}: "${text}" is neither a time nor a duration such as 42m`)
  return momentMs(moment)
}

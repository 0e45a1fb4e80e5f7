import { humanDuration } from '#base/human-duration.js'

/** Formats times and texts as in Docker's tables. */

/** `3 minutes ago`, for a time in RFC 3339 or milliseconds. */
export function ago(time: string | number | undefined, nowMs: number): string {
  const ms = typeof time === 'string' ? Date.parse(time) : (time ?? Number.NaN)
  if (Number.isNaN(ms) || ms <= 0) return 'N/A'
  return `${humanDuration(nowMs - ms)} ago`
}

/** Cuts a text to `length` characters, with an ellipsis. */
export function ellipsis(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1)}…`
}

/** Formats a time in RFC 3339 like Go: `2024-01-02 15:04:05.678 +0000 UTC`. */
export function goTimeOf(text: string): string {
  const fraction = /\.(\d+)/.exec(text)?.[1]?.replace(/0+$/, '') ?? ''
  const ms = Date.parse(text)
  if (Number.isNaN(ms)) return text
  const [date = '', time = ''] = new Date(ms).toISOString().split('T')
  return `${date} ${time.slice(0, 8)}${fraction === '' ? '' : `.${fraction}`} +0000 UTC`
}

/** Formats milliseconds as Go prints a local time: `2024-01-02 15:04:05 +0000 UTC`. */
export function goTime(ms: number): string {
  const padTwoDigits = (value: number): string => String(value).padStart(2, '0')
  const time = new Date(ms)
  const offset = -time.getTimezoneOffset()
  const zone = `${offset < 0 ? '-' : '+'}${padTwoDigits(Math.floor(Math.abs(offset) / 60))}${padTwoDigits(Math.abs(offset) % 60)}`
  const name = offset === 0 ? 'UTC' : (/\(([A-Z]{2,5})\)$/.exec(time.toString())?.[1] ?? zone.replace(/00$/, ''))
  return `${time.getFullYear()}-${padTwoDigits(time.getMonth() + 1)}-${padTwoDigits(time.getDate())} ${padTwoDigits(time.getHours())}:${padTwoDigits(time.getMinutes())}:${padTwoDigits(time.getSeconds())} ${zone} ${name}`
}

/** A local time within the last days: `Jan 2 15:04`. */
export function localMinute(ms: number): string {
  const [, month, day, , time = ''] = new Date(ms).toString().split(' ')
  return `${month} ${Number(day)} ${time.slice(0, 5)}`
}

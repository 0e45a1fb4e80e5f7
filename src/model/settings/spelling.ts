import { shortDuration } from '#base/human-duration.js'
import { parseDuration } from '#base/values.js'
import { replaceOptionValues } from '../http/http-route-text.js'

/*
 * People type `1d` or `70 %`. Such values are rewritten where they enter, to `24h`
 * and `70%`, so that a value has one stored spelling. Text that a parser reads, or that cannot be understood, stays
 * as it is.
 */

const secondsOfUnits: readonly [RegExp, number][] = [
  // A capital M could be a month.
  [/^m$/, 60],
  [/^(s|secs?|seconds?)$/i, 1],
  [/^(mins?|minutes?)$/i, 60],
  [/^(h|hrs?|hours?)$/i, 3600],
  [/^(d|days?)$/i, 24 * 3600],
  [/^(w|weeks?)$/i, 7 * 24 * 3600],
]
const durationLengthMax = 50
const durationPart = /(\d+(?:\.\d+)?)\s*([a-z]+)\s*/gi

/** `1d12h`, `2 weeks` or `10 min` as a duration of Go. A day has 24 hours. */
export function respellDuration(text: string): string {
  if (text.length > durationLengthMax || parseDuration(text) !== undefined) return text
  let seconds = 0
  const rest = text.replaceAll(durationPart, (_, number: string, unit: string) => {
    seconds += Number(number) * (secondsOfUnits.find(([names]) => names.test(unit))?.[1] ?? NaN)
    return ''
  })
  const respelled = rest.trim() === '' && rest !== text ? shortDuration(Math.round(seconds * 1e9)) : ''
  return parseDuration(respelled) === undefined ? text : respelled
}

/** For a list such as `min=0,idle=1d,cpu=70 %`. `durationKeys` are the keys whose values are durations. */
export function respellPairs(...durationKeys: string[]): (text: string) => string {
  const respellPair = (pair: string): string => {
    const at = pair.indexOf('=') + 1
    const value = pair.slice(at).trim()
    const respelled = durationKeys.includes(pair.slice(0, at - 1).trim())
      ? respellDuration(value)
      : value.replace(/^([\d.]+)\s+%$/, '$1%')
    return respelled === value ? pair : pair.slice(0, at) + respelled
  }
  return (text) => text.split(',').map(respellPair).join(',')
}

/** For HTTP routes, whose durations cannot contain spaces. */
export function respellRoutes(text: string): string {
  return replaceOptionValues(text, ['hsts', 'idle-timeout'], respellDuration)
}

/** For one schedule, or several with `;` between them. */
export function respellSchedules(text: string): string {
  return text.replaceAll(/(?<=@every )[^;]+/g, (period) => {
    const respelled = respellDuration(period.trim())
    return respelled === period.trim() ? period : respelled
  })
}

/** Tools for YAML 1.1 read `off` as a boolean, and write it back as `false` or `no`. */
export function respellBackupSchedule(text: string): string {
  return /^\s*(off|false|no)\s*$/i.test(text) ? 'off' : respellSchedules(text)
}

export const lowerCase = (text: string): string => text.trim().toLowerCase()

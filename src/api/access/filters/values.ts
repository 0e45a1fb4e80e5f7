import { httpLabel, httpRoutesOf } from '#model/http/http-route.js'
import { splitHttpRoutes, splitWords } from '#model/http/http-route-text.js'
import { ownLabels } from '#model/settings/own-labels.js'
import { findSetting } from '#model/settings/settings.js'
import { trafficCheckLabel } from '#model/services/traffic-check.js'
import { publicText } from '#model/monitoring/public-text.js'
import type { FailureJson } from '#model/monitoring/failure-json.js'
import type { Labels, Scope } from '../scope.js'

/** Filters name what they keep, so that a new field is hidden until somebody has decided about it. */
export function pick<T extends object, K extends keyof T>(object: T | undefined, ...keys: K[]): Pick<T, K> {
  const entries = keys.flatMap((key) => (object?.[key] === undefined ? [] : [[key, object[key]]]))
  return Object.fromEntries(entries) as Pick<T, K>
}

/**
 * Errors of tasks quote commands and the output of health checks. A viewer gets the JSON without those. A text that has a
 * failure beside it goes through `failures.ts` first.
 */
export function filterTexts<T>(scope: Scope, json: T): T {
  if (scope.seesValues) return json
  const clean = (key: string, value: unknown) =>
    key === 'Output' ? undefined : typeof value === 'string' ? publicText(value) : value
  return JSON.parse(JSON.stringify(json, clean)) as T
}

const messageKey = /^(err|error|message|reason|remedy|detail|output|alternatives|refusal|warning|obstacle)$/i
/** These keys hold a failure, whose `Name` may be that of a service. */
const failureKey = /^(Failure|UpdateFailure|Cause)$/

/**
 * The message of an own object may name another stack, as in "service blog_web has the same route". Do not pass specs,
 * whose labels can have any key.
 */
export function filterMessages<T>(scope: Scope, json: T): T {
  const clean = (key: string, value: unknown): unknown => {
    if (typeof value === 'string') return messageKey.test(key) ? scope.hideNames(value) : value
    const name = failureKey.test(key) ? (value as FailureJson | undefined)?.Name : undefined
    return name === undefined ? value : { ...(value as FailureJson), Name: scope.hideNames(name) }
  }
  return JSON.parse(JSON.stringify(json, clean)) as T
}

/** A viewer gets the labels of Docker and skep. Routes lose their options, because a header may hold a token. */
export function filterLabels(scope: Scope, labels: Labels): Record<string, string> {
  if (scope.seesValues || !labels) return { ...labels }
  const routes = httpRoutesOf(labels).length === 0 ? [] : splitHttpRoutes(labels[httpLabel] ?? '').map(withoutOptions)
  return {
    ...Object.fromEntries(Object.entries(labels).filter(([key]) => isPublicLabel(key))),
    ...(routes.length > 0 && { [httpLabel]: routes.join(', ') }),
  }
}

/** Clients need `https` for the route's URL. */
function withoutOptions(route: string): string {
  return splitWords(route)
    .filter((word, at) => at === 0 || word.startsWith('https='))
    .join(' ')
}

export function isPublicLabel(key: string): boolean {
  if (key === httpLabel || key === trafficCheckLabel) return false
  return (
    /^com\.docker\.(stack|swarm)\./.test(key) ||
    findSetting(key) !== undefined ||
    ownLabels.some(({ label }) => label === key)
  )
}

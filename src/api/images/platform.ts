import { invalid, messageOf } from '#base/errors.js'
import { readPlatform } from '#model/images/platform.js'
import type { Query } from '../query.js'

/**
 * A platform in the query as `os/architecture[/variant]`. Clients since 1.46 send a JSON object, older ones that text.
 * Undefined if missing. Throws `invalid`, also for an unknown platform.
 */
export function platformParameter(query: Query, name = 'platform'): string | undefined {
  const text = query.text(name)
  return text === undefined ? undefined : platformText(text)
}

/** The platforms in a query parameter that may be repeated. */
export function platformParameters(query: Query, name: string): string[] {
  return query.all(name).map(platformText)
}

/** Platforms of a build as `linux/amd64,linux/arm64`. A single one may have both forms of `platformParameter`. */
export function platformList(query: Query): string | undefined {
  const text = query.text('platform')
  if (text === undefined || text.trimStart().startsWith('{')) return platformParameter(query)
  return text
    .split(',')
    .map((one) => platformText(one.trim()))
    .join(',')
}

/** Checks that `text` is a known platform, so that a wrong one is reported before anything is looked up. */
function platformText(text: string): string {
  const written = text.trimStart().startsWith('{') ? objectText(text) : text
  readPlatform(written)
  return written
}

function objectText(text: string): string {
  let parsed: { os?: unknown; architecture?: unknown; variant?: unknown }
  try {
    parsed = JSON.parse(text) as typeof parsed
  } catch (cause) {
    throw invalid(`failed to parse platform: ${messageOf(cause)}`, cause)
  }
  const parts = [parsed.os, parsed.architecture, parsed.variant].filter((part) => part !== undefined && part !== '')
  if (!parts.every((part) => typeof part === 'string') || parsed.os === undefined || parsed.os === '')
    throw invalid(`failed to parse platform: ${text.slice(0, 200)} names no operating system`)
  return parts.join('/')
}

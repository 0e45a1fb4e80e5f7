/** Derives the time limits of a migration from health checks. The defaults are those of the Dockerfile's HEALTHCHECK. */
import type { HealthConfig } from '#model/engine-api/container.js'

export interface HealthTiming {
  intervalMs: number
  timeoutMs: number
  startPeriodMs: number
  startIntervalMs: number
  retries: number
}

const usualTimeoutMs = 120_000
/** For an engine to create and start a container, before its first check is due. */
const startMarginMs = 30_000

/** A field that a container leaves out or sets to 0 is the image's. Undefined if no check runs. */
export function mergeHealthChecks(
  ofImage: HealthConfig | null | undefined,
  own: HealthConfig | null | undefined,
): HealthTiming | undefined {
  if ((own?.Test?.[0] ?? ofImage?.Test?.[0] ?? 'NONE') === 'NONE') return undefined
  const pick = (field: Exclude<keyof HealthConfig, 'Test'>, usual: number): number =>
    own?.[field] || ofImage?.[field] || usual
  return {
    intervalMs: pick('Interval', 30e9) / 1e6,
    timeoutMs: pick('Timeout', 30e9) / 1e6,
    startPeriodMs: pick('StartPeriod', 0) / 1e6,
    startIntervalMs: pick('StartInterval', 5e9) / 1e6,
    retries: pick('Retries', 3),
  }
}

/** When skep first checks a new container. Docker before 25 always waits for the whole interval. */
export function firstCheckMs({ intervalMs, startPeriodMs, startIntervalMs }: HealthTiming): number {
  return startPeriodMs > 0 ? Math.min(startIntervalMs, intervalMs) : intervalMs
}

/**
 * How long containers with these checks may take to become healthy: until their engine would give up on them. A limit that
 * the user has given counts instead, but never ends before the first check, which would make every move fail.
 */
export function healthTimeoutMs(checks: readonly HealthTiming[], givenMs: number | undefined): number {
  const needed = checks.map(({ intervalMs, timeoutMs, startPeriodMs, retries }) =>
    givenMs === undefined ? startPeriodMs + retries * intervalMs + timeoutMs : intervalMs,
  )
  return Math.max(givenMs ?? usualTimeoutMs, ...needed.map((ms) => ms + startMarginMs))
}

import type { Schedule } from './cron.js'
import type { ScheduleCursor, TimeSpan } from './job-runs.js'

/*
 * The cursor of a schedule. It normally moves forward, so a clock that is set back repeats nothing. But a clock may also
 * be a year ahead for a while, and the schedule must not rest for a year afterwards. So the cursor keeps the spans that it
 * has handled, and returns when the clock is in a gap between them. An hourly schedule:
 *
 *   10:10            next 11:00
 *   jump to 15:10    15:00 runs late; handled: up to 11:00, and 15:00
 *   jump to 10:20    next 11:00, then 12:00, 13:00, 14:00 and 16:00
 */

/** The clocks of two managers may differ by this much without looking like a correction. */
const skewMaxMs = 60_000
const spansMax = 8

export interface CursorStep {
  cursor: ScheduleCursor
  /** The time to run for now. */
  dueMs?: number
  /** The first time that passed without a run, if there is one. */
  missedMs?: number
}

/** A cursor whose first time comes after `nowMs`. */
export function startCursor(schedule: Schedule, nowMs: number): ScheduleCursor {
  return { sinceMs: nowMs, nextMs: schedule.nextAfter(nowMs), handled: [] }
}

/** Whether `advanceCursor` has to be called. */
export function mustAdvance({ sinceMs, nextMs }: ScheduleCursor, nowMs: number): boolean {
  return nowMs >= nextMs || nowMs < sinceMs - skewMaxMs
}

/** Handles the times up to `nowMs`. Of those from `earliestMs` on, the first one is due. */
export function advanceCursor(
  schedule: Schedule,
  cursor: ScheduleCursor,
  nowMs: number,
  earliestMs: number,
): CursorStep {
  const { sinceMs, nextMs } = cursor
  const spans = [...cursor.handled, { fromMs: sinceMs, untilMs: nextMs }]
  const restart = (handled: TimeSpan[]): ScheduleCursor => ({
    sinceMs: nowMs,
    nextMs: findUnhandledTime(schedule, handled, nowMs),
    handled: limitSpans(handled),
  })
  if (nowMs < nextMs) return { cursor: restart(spans) }
  const dueMs = nextMs >= earliestMs ? nextMs : findUnhandledTime(schedule, spans, earliestMs - 1)
  if (dueMs > nowMs) return { cursor: restart(spans), missedMs: nextMs }
  const followingMs = findUnhandledTime(schedule, spans, dueMs)
  if (dueMs === nextMs && followingMs > nowMs) return { cursor: { ...cursor, nextMs: followingMs }, dueMs }
  const missedMs = dueMs === nextMs ? followingMs : nextMs
  return { cursor: restart([...spans, { fromMs: dueMs, untilMs: dueMs + 1 }]), dueMs, missedMs }
}

/** The first time after `afterMs` that is in none of the spans. */
function findUnhandledTime(schedule: Schedule, spans: readonly TimeSpan[], afterMs: number): number {
  const timeMs = schedule.nextAfter(afterMs)
  const span = spans.find(({ fromMs, untilMs }) => fromMs <= timeMs && timeMs < untilMs)
  if (!span) return timeMs
  return span.untilMs === Infinity ? Infinity : findUnhandledTime(schedule, spans, span.untilMs - 1)
}

/** Closes the oldest gaps. Their times then count as handled, which is safer than running one twice. */
function limitSpans(spans: readonly TimeSpan[]): TimeSpan[] {
  const sorted = spans.toSorted((a, b) => a.fromMs - b.fromMs)
  const oldest = sorted.splice(0, Math.max(1, sorted.length - spansMax + 1))
  const fromMs = Math.min(...oldest.map((span) => span.fromMs))
  return [{ fromMs, untilMs: Math.max(...oldest.map((span) => span.untilMs)) }, ...sorted]
}

import { computed, signal } from '@preact/signals'
import type { VNode } from 'preact'
import { useMemo } from 'preact/hooks'
import { formatDuration } from '../format.js'

/** A smaller difference between the clocks may be the answer's time on its way. */
const toleranceMs = 2_000
let offsetMs = 0

/** The daemon's time, renewed every second. The browser's clock may be wrong. */
export const nowMs = signal(readNowMs())
setInterval(() => (nowMs.value = readNowMs()), 1_000)

export function readNowMs(): number {
  return Date.now() + offsetMs
}

export function setDaemonTime(timeMs: number): void {
  const differenceMs = timeMs - Date.now()
  offsetMs = Math.abs(differenceMs) > toleranceMs ? differenceMs : 0
  nowMs.value = readNowMs()
}

/** `5 min ago` or `in 3 h`, with the full time as its tooltip. `at` is RFC 3339 or milliseconds. */
export function Time({ at }: { at: string | number | undefined }): VNode | null {
  const atMs = new Date(at ?? NaN).getTime()
  const text = useMemo(() => computed(() => describeAge(nowMs.value - atMs)), [atMs])
  if (Number.isNaN(atMs)) return null
  const date = new Date(atMs)
  return (
    <time dateTime={date.toISOString()} title={date.toLocaleString()} style={{ whiteSpace: 'nowrap' }}>
      {text}
    </time>
  )
}

/** `checked 5 s ago`. Draws nothing before the first check. */
export function Checked({ at }: { at: string | number | undefined }): VNode | null {
  return at === undefined ? null : (
    <span>
      checked <Time at={at} />
    </span>
  )
}

/** `29 Dec, 03:12`, in the browser's time zone. */
export function formatMinute(at: string | number): string {
  return new Date(at).toLocaleString('en-GB', { day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' })
}

/** `Since 29 Dec, 03:12 (5 h ago)` */
export function Since({ at }: { at: string }): VNode {
  return (
    <span>
      Since {formatMinute(at)} (<Time at={at} />)
    </span>
  )
}

function describeAge(ageMs: number): string {
  if (Math.abs(ageMs) < 2_000) return 'just now'
  return ageMs > 0 ? `${formatDuration(ageMs)} ago` : `in ${formatDuration(-ageMs)}`
}

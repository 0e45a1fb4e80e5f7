const dayMs = 86_400_000

/** Replacing a CA takes people and time, so its end is a warning for half a year, and an alert for two months. */
export const authorityNoticeMs = 180 * dayMs
const authorityUrgentMs = 60 * dayMs

/** How grave it is that a CA ends at this time. Undefined while that is far away. */
export function authorityLevel(notAfterMs: number, nowMs: number): 'warning' | 'problem' | undefined {
  const leftMs = notAfterMs - nowMs
  return leftMs > authorityNoticeMs ? undefined : leftMs > authorityUrgentMs ? 'warning' : 'problem'
}

/** `2026-01-02`, in UTC. */
export const describeDay = (ms: number): string => new Date(ms).toISOString().slice(0, 10)

/** `expires on 2026-01-02`, or `expired on 2026-01-02`. */
export function describeExpiry(notAfterMs: number, nowMs: number): string {
  return `${nowMs < notAfterMs ? 'expires' : 'expired'} on ${describeDay(notAfterMs)}`
}

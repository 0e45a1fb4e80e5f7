import type { ClusterEvent } from '#model/control.js'
import type { Problem } from '#model/monitoring/problem.js'

/** The event of a problem that has started, has got another level, or has ended. A new message alone is no event. */
export function problemEvents(old: Problem | undefined, next: Problem | undefined, timeMs: number): ClusterEvent[] {
  const [before, after] = [old, next].map((row) => (row?.endedMs === undefined ? row : undefined))
  const problem = after ?? before
  if (!problem || before?.level === after?.level) return []
  const { code, subject, level, message, sinceMs } = problem
  const state = !before ? 'started' : after ? 'changed' : 'ended'
  const attributes = { state, code, level, subject: subject.kind, message, since: new Date(sinceMs).toISOString() }
  return [{ table: 'daemon', action: 'problem', id: subject.id, name: subject.name, timeMs, attributes }]
}

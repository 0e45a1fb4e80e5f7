import type { ExpiryClock } from '#base/clock-watch.js'
import { groupBy } from '#base/group.js'

/** The limits on the logs that a node keeps of removed tasks. */
export const logBounds = {
  /** Counted from the end of the task. */
  ageMs: 30 * 86_400_000,
  /** A longer log keeps its end. */
  taskBytes: 16 * 2 ** 20,
  serviceBytes: 128 * 2 ** 20,
  serviceCount: 100,
  nodeBytes: 2 ** 30,
  nodeCount: 5_000,
}
export type LogBounds = typeof logBounds

/** A crash within this time after another crash of the same version repeats it. */
const repeatWithinMs = 10 * 60_000

/** The facts about a log that decide how long it is kept. */
export interface RetainedLog {
  serviceId: string
  specVersion: number
  endedMs: number
  bytes: number
  /**
   * Only for a task that crashed: for how long before it the service had not crashed on this node. It is stored,
   * because the logs of those earlier crashes may be deleted.
   */
  quietMs?: number
}

/** The `quietMs` of a new crash. */
export function measureQuietMs(logs: Iterable<RetainedLog>, serviceId: string, endedMs: number): number {
  let previousMs = 0
  for (const log of logs)
    if (log.serviceId === serviceId && log.quietMs !== undefined && log.endedMs <= endedMs)
      previousMs = Math.max(previousMs, log.endedMs)
  return endedMs - previousMs
}

/** The logs to delete. If the node has too much, the service that has the most gives way, and so no smaller one. */
export function selectExcess<Log extends RetainedLog>(
  logs: readonly Log[],
  bounds: LogBounds,
  expiries: Pick<ExpiryClock, 'hasPassed'>,
): Log[] {
  const isExpired = (log: Log): boolean => expiries.hasPassed(log.endedMs + bounds.ageMs + 1)
  const excess = logs.filter(isExpired)
  const oldestFirst = logs.filter((log) => !isExpired(log)).sort((a, b) => a.endedMs - b.endedMs)
  const services = [...groupBy(oldestFirst, ({ serviceId }) => serviceId).values()]
  const evictFrom = (own: Log[]): void => void excess.push(...own.splice(own.indexOf(findLeastUseful(own)), 1))
  for (const own of services)
    while (own.length > bounds.serviceCount || bytesOf(own) > bounds.serviceBytes) evictFrom(own)
  const limitNode = (sizeOf: (own: Log[]) => number, sizeMax: number): void => {
    for (;;) {
      const sizes = services.map(sizeOf)
      if (sizes.reduce((sum, size) => sum + size, 0) <= sizeMax) return
      evictFrom(services[sizes.indexOf(Math.max(...sizes))] as Log[])
    }
  }
  limitNode(bytesOf, bounds.nodeBytes)
  limitNode((own) => own.length, bounds.nodeCount)
  return excess
}

/**
 * Chooses among one service's logs, which are sorted by their end. Repeated crashes go first, except for the newest
 * log. Then the oldest log goes, but up to half of the room is reserved for the crashes after the longest quiet times.
 * So the first crash stays also if a loop is slow.
 */
function findLeastUseful<Log extends RetainedLog>(logs: readonly Log[]): Log {
  const crashes: { log: Log; quietMs: number }[] = []
  for (const log of logs) {
    if (log.quietMs === undefined) continue
    const previous = crashes.at(-1)?.log
    // Tasks are not always removed in the order in which they ended.
    const quietMs = Math.min(log.quietMs, log.endedMs - (previous?.endedMs ?? 0))
    if (quietMs < repeatWithinMs && previous?.specVersion === log.specVersion && log !== logs.at(-1)) return log
    crashes.push({ log, quietMs })
  }
  const reserved: Log[] = []
  const bytesMax = bytesOf(logs) / 2
  for (const { log } of crashes.sort((a, b) => b.quietMs - a.quietMs)) {
    const fits = reserved.length + 1 <= logs.length / 2 && bytesOf(reserved) + log.bytes <= bytesMax
    if (fits || reserved.length === 0) reserved.push(log)
  }
  return logs.find((log) => !reserved.includes(log)) ?? (logs[0] as Log)
}

function bytesOf(logs: readonly RetainedLog[]): number {
  return logs.reduce((sum, { bytes }) => sum + bytes, 0)
}

import type { Task } from '#model/task.js'
import { statusTimeMs } from '../orchestrator/slots.js'

const failuresKept = 20
/** A failure stays new from one look until the look that writes the verdict. */
const newFailureMs = 1_000

/** The times that a verdict depends on, at one look at a service. */
export interface Watch {
  /** For how long a task is known to have run. */
  lastingMs(task: Task): number
  /** The time since then, by the wall clock. */
  ageMs(timeMs: number): number
  /** Notes that a condition holds now. Returns whether it has at every look for `durationMs`. */
  hasHeld(condition: string, durationMs: number): boolean
  /** How many tasks of a slot have failed, with these, and whether one of these is new. */
  countFailures(slot: string, failed: readonly Task[]): { count: number; hasNew: boolean }
  /** Asks for another look after this time, even if nothing changes. */
  lookAgainIn(delayMs: number): void
}

/** A single look without a memory, for those that give no verdict. */
export function glance(nowMs: number): Watch {
  return {
    lastingMs: (task) => nowMs - statusTimeMs(task),
    ageMs: (timeMs) => nowMs - timeMs,
    hasHeld: () => false,
    countFailures: (_, failed) => ({ count: failed.length, hasNew: false }),
    lookAgainIn: () => undefined,
  }
}

/**
 * What this leader has seen of the services that wait for a verdict together. Losing it only delays the verdict: the next
 * leader watches for the full times again. Times are monotonic, because the wall clock may be set.
 */
export class LeaderWatch {
  /** The last change of one of the services or their tasks. */
  changedAtMs: number
  private heldSinceMs = new Map<string, number>()
  private readonly failed = new Map<string, Set<string>>()
  private readonly lastFailureMs = new Map<string, number>()

  /** `heardSinceMs` tells since when this leader has the reports of a node. */
  constructor(
    beganMs: number,
    private readonly heardSinceMs: (nodeId: string) => number,
  ) {
    this.changedAtMs = beganMs
  }

  /** Begins a look. A condition that it does not note has ended. */
  look(wallMs: number, nowMs: number): Watch & { nextLookInMs: number } {
    const before = this.heldSinceMs
    const held = (this.heldSinceMs = new Map<string, number>())
    const ageMs = (timeMs: number): number => Math.max(wallMs - timeMs, nowMs - this.changedAtMs)
    const look: Watch & { nextLookInMs: number } = {
      nextLookInMs: Infinity,
      ageMs,
      // A task may have ended while there was no leader to hear of it.
      lastingMs: (task) => Math.min(ageMs(statusTimeMs(task)), nowMs - this.heardSinceMs(task.nodeId)),
      hasHeld: (condition, durationMs) => {
        const sinceMs = before.get(condition) ?? nowMs
        held.set(condition, sinceMs)
        const leftMs = sinceMs + durationMs - nowMs
        if (leftMs > 0) look.lookAgainIn(leftMs)
        return leftMs <= 0
      },
      countFailures: (slot, tasks) => {
        // The task history may be shorter than the number that counts.
        const known = this.failed.get(slot) ?? new Set()
        const ids = new Set([...[...known].slice(-failuresKept), ...tasks.map(({ id }) => id)])
        if (ids.size > 0) this.failed.set(slot, ids)
        if (tasks.some(({ id }) => !known.has(id))) this.lastFailureMs.set(slot, nowMs)
        return { count: ids.size, hasNew: nowMs - (this.lastFailureMs.get(slot) ?? -Infinity) < newFailureMs }
      },
      lookAgainIn: (delayMs) => void (look.nextLookInMs = Math.min(look.nextLookInMs, delayMs)),
    }
    return look
  }
}

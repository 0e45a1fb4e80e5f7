import { types } from 'node:util'
import type { Clock } from '#base/clock.js'

/** Long work that yields wherever it can pause, such as reading a million tasks. */
export type Steps<T = void> = Generator<void, T, undefined>

/** Several loops may work in one turn of the event loop, which Raft's heartbeats have to share. */
const sliceMinMs = 8
/**
 * With many tasks, the election timeout is seconds, and the sessions of returning nodes would take most of each turn. No
 * task is placed until the loops have read the store.
 */
const tasksPerSliceMs = 2_000
const sliceMaxMs = 100

/** Does steps for some milliseconds. True if none are left. A new leader gives the number of tasks that it reads. */
export function stepForAWhile(steps: Steps, clock: Clock, taskCount = 0): boolean {
  const untilMs = clock.monotonicMs() + Math.max(sliceMinMs, Math.min(sliceMaxMs, taskCount / tasksPerSliceMs))
  while (!steps.next().done) if (clock.monotonicMs() >= untilMs) return false
  return true
}

/** Does all steps, and awaits `pause` after every few milliseconds. */
export async function runSteps<T>(steps: Steps<T>, clock: Clock, pause: () => Promise<void>): Promise<T> {
  for (let untilMs = clock.monotonicMs() + sliceMinMs; ; ) {
    const step = steps.next()
    if (step.done) return step.value
    if (clock.monotonicMs() < untilMs) continue
    await pause()
    untilMs = clock.monotonicMs() + sliceMinMs
  }
}

export function isSteps<T>(value: T | Steps<T>): value is Steps<T> {
  return types.isGeneratorObject(value)
}

/** Does all steps without a pause. */
export function finishSteps<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
  }
}

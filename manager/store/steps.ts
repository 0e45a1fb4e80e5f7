import type { Clock } from '#base/clock.js'

/** Long work that yields wherever it can pause, such as reading a million tasks. */
export type Steps = Generator<void, void, undefined>

/** Several loops may work in one turn of the event loop, which Raft's heartbeats have to share. */
const sliceMs = 8

/** Does steps for a few milliseconds. True if none are left. */
export function stepForAWhile(steps: Steps, clock: Clock): boolean {
  const untilMs = clock.monotonicMs() + sliceMs
  while (!steps.next().done) if (clock.monotonicMs() >= untilMs) return false
  return true
}

/** Does all steps without a pause. */
export function finishSteps(steps: Steps): void {
  while (!steps.next().done);
}

/** Runs the seeds that its parent process sends. */
import { setMaxListeners } from 'node:events'
import { live } from './life.js'

export interface SeedResult {
  /** The promise that was broken, with the last events. Absent if nothing was. */
  failure?: string
}

setMaxListeners(0)
// Ctrl+C reaches the whole process group, but the parent decides when to end.
process.on('SIGINT', () => undefined)
process.on('message', ({ seed, turns }: { seed: number; turns: number }) => {
  live(seed, { turns }).then(
    () => process.send?.({}),
    (thrown: unknown) => process.send?.({ failure: thrown instanceof Error ? (thrown.stack ?? '') : String(thrown) }),
  )
})

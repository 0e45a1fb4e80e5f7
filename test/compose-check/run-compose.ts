import { checkSeed, startCheckLab } from './check.js'

export interface RunOptions {
  /** The seeds that nobody has begun. An interruption empties it. */
  queue: number[]
  jobs: number
  /** The seeds were named one by one, so their reports are printed even if they pass. */
  isReplay: boolean
}

/** Compares `skep compose`, or the `compose` of another `program`, and prints the results. Returns whether all passed. */
export async function runComposeSeeds({ queue, jobs, isReplay }: RunOptions, program?: string): Promise<boolean> {
  const totals = { seeds: 0, steps: 0, failed: 0 }
  const endedEarly = new Map<string, number>()
  await using lab = await startCheckLab(jobs)
  await Promise.all(
    Array.from({ length: jobs }, async (_, job) => {
      const options = { job, ...(program !== undefined && { skep: program }) }
      for (let seed = queue.shift(); seed !== undefined; seed = queue.shift()) {
        const { steps, endedBy, report } = await checkSeed(lab, seed, options)
        totals.seeds++
        totals.steps += steps
        const hasFailed = report !== undefined && endedBy === undefined
        if (hasFailed) totals.failed++
        if (endedBy !== undefined) endedEarly.set(endedBy, (endedEarly.get(endedBy) ?? 0) + 1)
        if (report !== undefined && (hasFailed || isReplay)) console.log(report)
        if (!hasFailed)
          console.log(`seed ${seed}: ${steps} steps${endedBy === undefined ? '' : `, ended by: ${endedBy}`}`)
      }
    }),
  )
  for (const [name, count] of endedEarly) console.log(`${count} seeds ended early by: ${name}`)
  console.log(`${totals.seeds} seeds, ${totals.steps} steps, ${totals.failed} failed`)
  return totals.failed === 0 && totals.seeds > 0
}

/**
 * Plays seeded commands and edits with docker compose and with `skep compose`, and compares what they do. See
 * `docs/internals/testing.md`.
 *     npm run compose-check -- [--first 1] [--seeds 200] [--seed N]... [--jobs 2] [--skep PROGRAM]
 */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { checkSeed, dockerCompose, startCheckLab } from './check.js'

const { values } = parseArgs({
  options: {
    first: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '200' },
    seed: { type: 'string', multiple: true },
    jobs: { type: 'string', default: '2' },
    skep: { type: 'string' },
  },
})
if (!existsSync(dockerCompose)) throw new Error(`${dockerCompose} is missing: run npm run setup -- --long`)
const jobs = Number(values.jobs)
const queue =
  values.seed?.map(Number) ?? Array.from({ length: Number(values.seeds) }, (_, index) => Number(values.first) + index)
const totals = { seeds: 0, steps: 0, failed: 0 }
const endedEarly = new Map<string, number>()
// The seeds that are under way are finished, so that the lab is removed in order.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => queue.splice(0))

const lab = await startCheckLab(jobs)
try {
  await Promise.all(
    Array.from({ length: jobs }, async (_, job) => {
      const options = { job, ...(values.skep !== undefined && { skep: resolve(values.skep) }) }
      for (let seed = queue.shift(); seed !== undefined; seed = queue.shift()) {
        const { steps, endedBy, report } = await checkSeed(lab, seed, options)
        totals.seeds++
        totals.steps += steps
        const hasFailed = report !== undefined && endedBy === undefined
        if (hasFailed) totals.failed++
        if (endedBy !== undefined) endedEarly.set(endedBy, (endedEarly.get(endedBy) ?? 0) + 1)
        if (report !== undefined && (hasFailed || values.seed)) console.log(report)
        if (!hasFailed)
          console.log(`seed ${seed}: ${steps} steps${endedBy === undefined ? '' : `, ended by: ${endedBy}`}`)
      }
    }),
  )
} finally {
  await lab.close()
}
for (const [name, count] of endedEarly) console.log(`${count} seeds ended early by: ${name}`)
console.log(`${totals.seeds} seeds, ${totals.steps} steps, ${totals.failed} failed`)
process.exitCode = totals.failed === 0 && totals.seeds > 0 ? 0 : 1

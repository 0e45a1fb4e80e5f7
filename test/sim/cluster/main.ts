/**
 * Simulates swarms, and prints what breaks a promise. See `docs/internals/reliability.md`.
 *     npm run sim -- [--seeds 100] [--seed 1] [--turns 16] [--jobs 2]
 *     npm run sim -- --seed 17 --events
 *     npm run sim -- --planted
 */
import { setMaxListeners } from 'node:events'
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { live, turnsDefault } from './life.js'
import { runSeeds } from './seeds.js'

const { values } = parseArgs({
  options: {
    seed: { type: 'string' },
    seeds: { type: 'string', default: '100' },
    turns: { type: 'string', default: String(turnsDefault) },
    jobs: { type: 'string', default: String(availableParallelism()) },
    events: { type: 'boolean', default: false },
    planted: { type: 'boolean', default: false },
  },
})
// Warnings about leaks concern programs that run for long.
setMaxListeners(0)

function count(name: 'seed' | 'seeds' | 'turns' | 'jobs', least: number): number {
  const value = Number(values[name] ?? 1)
  if (Number.isSafeInteger(value) && value >= least) return value
  console.error(`--${name} ${String(values[name])}: a number from ${least} on is expected`)
  process.exit(2)
}

/** Returns whether every promise was kept. */
async function main(): Promise<boolean> {
  const seed = count('seed', 0)
  const turns = count('turns', 0)
  if (values.planted) return (await import('../planted/report.js')).reportPlanted()
  if (values.events) {
    try {
      const { digest, events } = await live(seed, { turns, print: (line) => console.log(line) })
      console.log(`seed ${seed}: ${events} events, digest ${digest}`)
      return true
    } catch (thrown) {
      console.log(thrown instanceof Error ? thrown.message.split('\n', 1)[0] : thrown)
      return false
    }
  }
  return runSeeds({ first: seed, count: count('seeds', 1), turns, jobs: count('jobs', 1) })
}

process.exitCode = (await main()) ? 0 : 1

import { startSwarm } from '../lab/swarm.js'
import { raiseAndLowerLoad, type LoadRates } from '../support/http/rising-load.js'
import type { BenchContext } from './bench.js'
import type { Figure } from './report.js'
import { rounded } from './statistics.js'

/** A little below the targets of 2 and 10 replicas, so that their number does not depend on the last digit. */
const rates: LoadRates = { targetForTask: 10, calm: 19.2, peak: 96 }

/** The time from a fivefold load until its replicas run, on three hosts. */
export async function benchAutoscale(context: BenchContext, daemon: string): Promise<Figure[]> {
  const lab = await startSwarm({
    hosts: 3,
    managers: 1,
    heartbeat: '5s',
    daemon: [daemon],
    flags: ['--log-level', 'info'],
  })
  try {
    const { upMs, failures } = await raiseAndLowerLoad(lab, rates).finally(async () =>
      context.say(
        `autoscale: ${await lab.host(1).skep('service', 'inspect', '-f', '{{json .Skep.Decisions}}', 'elastic')}`,
      ),
    )
    const load = { bench: 'autoscale', subject: 'five times the requests, from 2 to 10 replicas of Node.js' }
    return [
      { ...load, figure: 'until all run', unit: 'ms', skep: rounded(upMs) },
      { ...load, figure: 'lost requests', unit: 'times', skep: failures.length },
    ]
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

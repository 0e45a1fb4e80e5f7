import { startSwarm } from '../lab/swarm.js'
import { sendRequestsThroughChanges } from '../support/http/requests-through-changes.js'
import { repetitions, type BenchContext } from './bench.js'
import type { Figure } from './report.js'
import { rounded } from './statistics.js'

const usualRequests = 100_000
const usualConnectionsPerHost = 16
const usualWebSockets = 500

/** Counts the requests that are lost and the WebSockets that are cut while a swarm changes. */
export async function benchHttpChanges(context: BenchContext, daemon: string): Promise<Figure[]> {
  const lab = await startSwarm({ hosts: 3, managers: 3, daemon: [daemon], flags: ['--log-level', 'info'] })
  try {
    const webSockets = repetitions(context, usualWebSockets, 3)
    const { answered, failures, slowestMs, webSocketsCut } = await sendRequestsThroughChanges(lab, {
      requests: repetitions(context, usualRequests),
      connectionsPerHost: repetitions(context, usualConnectionsPerHost),
      answerMs: 10,
      webSockets,
      say: (line) => context.say(`http-changes: ${line}`),
    })
    for (const failure of new Set(failures)) context.say(`http-changes: lost in ${failure}`)
    const requests = { bench: 'http-changes', subject: `${answered + failures.length} requests, half of them POSTs` }
    return [
      { ...requests, figure: 'lost', unit: 'times', skep: failures.length },
      { ...requests, figure: 'slowest', unit: 'ms', skep: rounded(slowestMs) },
      { ...requests, subject: `${webSockets} WebSockets`, figure: 'cut', unit: 'times', skep: webSocketsCut },
    ]
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

import { setTimeout as wait } from 'node:timers/promises'
import { must } from '#base/assert.js'
import { messageOf } from '#base/errors.js'
import { converged } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import { eventually } from '../eventually.js'
import { KeptConnection } from './http-load.js'
import { createEchoService, waitUntilServed } from './requests-through-changes.js'

const name = 'elastic.internal'
const slowMs = 120_000
const [calmReplicas, peakReplicas] = [2, 10]
const clients = 16
/** A sender that is later than this does not catch up, which would be a peak of its own. */
const catchUpMaxMs = 150

/** Requests a second. */
export interface LoadRates {
  targetForTask: number
  calm: number
  peak: number
}

export interface RisingLoadResult {
  /** From the change of the load until all replicas run, or until the surplus has stopped. */
  upMs: number
  downMs: number
  failures: string[]
}

/** Sends requests at a steady rate to the service `elastic`, then more until it has ten replicas, then as before. */
export async function raiseAndLowerLoad(lab: Lab, rates: LoadRates): Promise<RisingLoadResult> {
  const manager = lab.host(1)
  const autoscale = `min=${calmReplicas},max=${peakReplicas},requests=${rates.targetForTask},down-after=5s`
  await createEchoService(manager, 'elastic', `${name}=3000`, '--autoscale', autoscale)
  await converged(manager, 'elastic', calmReplicas, slowMs)
  await waitUntilServed(lab, name)
  const failures: string[] = []
  let perSecond = rates.calm
  let sent = 0
  let isStopped = false
  const lines = Array.from({ length: clients }, (_, client) => ({
    connection: new KeptConnection(lab.outside, lab.host((client % lab.hosts.length) + 1), name),
    answered: Promise.resolve<unknown>(undefined),
  }))
  // All connections share one pace. With a pace each, they would send in bursts after the peak.
  const sending = (async (): Promise<void> => {
    for (let dueMs = performance.now(); !isStopped; sent++) {
      const line = must(lines[sent % clients], 'each client has a connection')
      await line.answered
      if (dueMs > performance.now()) await wait(Math.max(0, dueMs - performance.now()))
      line.answered = line.connection.send('/').catch((thrown: unknown) => failures.push(messageOf(thrown)))
      dueMs = Math.max(dueMs + 1_000 / perSecond, performance.now() - catchUpMaxMs)
    }
  })()
  const follow = async (rate: number, replicas: number): Promise<number> => {
    const fromMs = performance.now()
    perSecond = rate
    await converged(manager, 'elastic', replicas, slowMs)
    return performance.now() - fromMs
  }
  try {
    await eventually('the calm load has been reported', () => sent > 5 * perSecond, { timeoutMs: slowMs })
    return { upMs: await follow(rates.peak, peakReplicas), downMs: await follow(rates.calm, calmReplicas), failures }
  } finally {
    isStopped = true
    await sending
    for (const { connection, answered } of lines) await answered.finally(() => connection[Symbol.dispose]())
  }
}

import { strict as assert } from 'node:assert'
import { Scope } from '#base/scope.js'
import { allWell, powerCut } from '../lab/faults.js'
import type { Lab } from '../lab/lab.js'
import { Application } from '../support/clusters/application.js'
import { listContainers } from '../support/clusters/containers.js'
import { insertRow, patroni } from '../support/clusters/patroni.js'
import { threeMembers } from '../support/clusters/program.js'
import { settling, startClusters, startThreeHosts, waitUntilFormed } from '../support/clusters/stacks.js'
import { Writer } from '../support/clusters/writer.js'
import { repetitions, type BenchContext } from './bench.js'
import type { Figure } from './report.js'
import { rounded, summarise } from './statistics.js'

interface Failover {
  byNameMs: number
  directMs: number
}

/**
 * The time from the death of the primary's host in `examples/postgres-ha` until a write succeeds: through `db:5432`, and
 * for a client that tries all members at once. Most of both is Patroni's lease.
 */
export async function benchFailover(context: BenchContext, daemon: string): Promise<Figure[]> {
  const scope = new Scope()
  const runs: Failover[] = []
  try {
    const lab = await startThreeHosts(scope, { managers: 3, daemon: [daemon] })
    await startClusters(lab, [patroni])
    while (runs.length < repetitions(context, 3)) {
      const run = await measureFailover(lab)
      runs.push(run)
      context.say(`failover: ${Math.round(run.byNameMs)} ms by db:5432, ${Math.round(run.directMs)} ms directly`)
    }
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await scope[Symbol.asyncDispose]().catch((thrown: unknown) => context.say(String(thrown)))
  }
  const common = { bench: 'failover', subject: "the primary's host dies, until a write succeeds", unit: 'ms' } as const
  const median = (key: keyof Failover): number => rounded(summarise(runs.map((run) => run[key])).median)
  const delaysMs = runs.map(({ byNameMs, directMs }) => byNameMs - directMs)
  return [
    { ...common, figure: 'by db:5432, median', skep: median('byNameMs') },
    { ...common, figure: 'asking all members, median', skep: median('directMs') },
    { ...common, figure: 'largest difference (goal: 2000)', skep: rounded(Math.max(...delaysMs)) },
  ]
}

async function measureFailover(lab: Lab): Promise<Failover> {
  await using scope = new Scope()
  const primary = await patroni.findPrimary(scope.use(new Application(lab, { timeoutMs: 5_000 })))
  const dead = listContainers(lab).find(({ hostname }) => hostname === primary)?.host
  assert.ok(dead, 'the primary runs')
  const hosts = lab.hosts.filter((host) => host !== dead)
  const startWriter = (name: string): Writer => {
    const application = scope.use(new Application(lab, { timeoutMs: 1_000, hosts }))
    return scope.use(new Writer((number) => insertRow(application, name, number), 100))
  }
  const byName = startWriter('db')
  // The dead primary would never answer.
  const direct = threeMembers('db-').flatMap((member) => (member === primary ? [] : [startWriter(member)]))
  await byName.waitForWrites(20)

  const diedAtMs = performance.now()
  dead.cutOff()
  await powerCut(lab, dead)
  const offAtMs = performance.now()
  await byName.waitForWrites(20)
  const resumedAfterMs = (writers: Writer[]): number =>
    Math.min(...writers.flatMap((one) => [...one.acknowledged.values()].find((atMs) => atMs > offAtMs) ?? [])) -
    diedAtMs
  const result = { byNameMs: resumedAfterMs([byName]), directMs: resumedAfterMs(direct) }

  dead.heal()
  await dead.startDaemon()
  await allWell(dead, settling.timeoutMs)
  await waitUntilFormed(lab, patroni)
  return result
}

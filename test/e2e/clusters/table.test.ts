import { strict as assert } from 'node:assert'
import { existsSync } from 'node:fs'
import { Scope } from '#base/scope.js'
import { printLogs } from '../../lab/swarm.js'
import { patroni } from '../../support/clusters/patroni.js'
import { startClusters, startThreeHosts } from '../../support/clusters/stacks.js'
import { RebootingHosts } from '../../support/hosts/rebooting-hosts.js'
import { skipWithout } from '../../support/skip.js'
import { forEachCluster, type ClusterSwarm } from './cluster-swarm.js'
import { etcdAsOneService, etcdAsThreeServices } from './programs/etcd.js'
import { galera } from './programs/galera.js'
import { nats } from './programs/nats.js'
import { redis } from './programs/redis.js'
import { sentinel } from './programs/sentinel.js'
import { watchQuorums } from './quorum-watch.js'
import { allSteps, type Step } from './steps.js'
import { WatchedCluster } from './watched-cluster.js'

/** Without a variable, a part runs that needs little CPU time. The guide's test has Patroni, and the main path Redis Cluster. */
const usual = { rows: 'three services|sentinel', columns: '^an update|never joins|drain of a primary|falls behind' }
const { CLUSTERS: rows, CLUSTER_STEPS: columns = rows === undefined ? usual.columns : 'all' } = process.env

const select = <T extends { name: string }>(all: T[], pattern: string): T[] =>
  all.filter(({ name }) => pattern === 'all' || new RegExp(pattern, 'i').test(name))

const allPrograms = [etcdAsOneService, etcdAsThreeServices, nats, redis, galera, sentinel, patroni]
const programs = select(allPrograms, rows ?? usual.rows)
const steps = select(allSteps, columns)

/**
 * The programs share one swarm, and go through each step together. After each step, a cluster must become whole by
 * itself, on three hosts, with every acknowledged write. Only NATS may lose some, in the power cut. No member may stop
 * while another is away. The step after a failure gets a new swarm. The images are stand-ins made of the machine's files.
 */
describe('clustered software under a writer', function () {
  this.timeout(1_800_000)
  let scope = new Scope()
  let swarm: ClusterSwarm | undefined

  before(function () {
    const missing = programs.flatMap(({ needs }) => needs).find((path) => !existsSync(path))
    if (missing !== undefined) skipWithout(this, missing, 'run scripts/setup.sh --long')
  })
  after(() => scope[Symbol.asyncDispose]())

  for (const step of steps)
    describe(`through ${step.name}`, () => {
      let failures: unknown[]

      before(async function () {
        step.skipIfImpossible?.(this)
        if (!swarm) {
          await scope[Symbol.asyncDispose]()
          scope = new Scope()
          swarm = await startSwarm(scope)
        }
        failures = await runStep(swarm, step, this)
        if (swarm.failures.size > 0) swarm = undefined
      })

      for (const [index, { name }] of programs.entries())
        it(`${name} keeps its quorum and its writes, and is whole afterwards`, () => {
          assert.ifError(failures[index])
        })
    })
})

async function startSwarm(scope: Scope): Promise<ClusterSwarm> {
  const lab = await startThreeHosts(scope, {
    managers: steps.some(({ stopsDaemons }) => stopsDaemons) ? 3 : 1,
    hasOwnDisks: steps.some(({ cutsPower }) => cutsPower),
  })
  const [hosts, power] = [lab.hosts.slice(0, 3), new RebootingHosts(lab)]
  const swarm: ClusterSwarm = { lab, hosts, power, clusters: [], failures: new Map() }
  try {
    await startClusters(lab, programs)
    swarm.clusters = programs.map((program) => scope.use(new WatchedCluster(lab, program)))
    const records = swarm.clusters.flatMap((cluster) => cluster.records)
    scope.use(watchQuorums(lab, records))
    await Promise.all(swarm.clusters.map((cluster) => cluster.judge()))
    return swarm
  } catch (thrown) {
    await printState(swarm)
    throw thrown
  }
}

/** Prints each cluster's figures, and returns its failure, if it has one. */
async function runStep(swarm: ClusterSwarm, step: Step, context: Mocha.Context): Promise<unknown[]> {
  const { clusters, failures } = swarm
  for (const record of clusters.flatMap(({ records }) => records)) record.clear()
  const startMs = performance.now()
  await step.run(swarm, context).catch((thrown: unknown) => forEachCluster(swarm, () => Promise.reject(thrown)))
  await forEachCluster(swarm, (cluster) => cluster.judge())

  console.log(`\n      ${step.name}, ${Math.round((performance.now() - startMs) / 1000)} s`)
  for (const cluster of clusters) {
    const gap = (cluster.writer.longestGapMs(startMs) / 1000).toFixed(1).padStart(5)
    const lost = await cluster.countLostWrites().catch(() => 'unknown')
    const verdict = failures.has(cluster) ? `, FAILED: ${String(failures.get(cluster)).split('\n')[0]}` : ''
    console.log(`        ${cluster.program.name.padEnd(24)} longest gap ${gap} s, writes lost: ${lost}${verdict}`)
  }
  if (failures.size > 0) await printState(swarm)
  return clusters.map((cluster) => failures.get(cluster))
}

async function printState({ lab, hosts, failures }: ClusterSwarm): Promise<void> {
  const failed = failures.size > 0 ? [...failures.keys()].map(({ program }) => program) : programs
  const commands = failed.flatMap(({ stack }) => [`stack ps --no-trunc ${stack}`, `stack logs -t --tail 25 ${stack}`])
  for (const command of ['doctor', ...commands]) {
    const outcome = await hosts.find(({ running }) => running)?.trySkep(...command.split(' '))
    console.log(`---- skep ${command}\n${outcome?.stdout}${outcome?.stderr}`)
  }
  await printLogs(lab, 15)
}

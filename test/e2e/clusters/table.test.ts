import { existsSync } from 'node:fs'
import { Scope } from '#base/scope.js'
import { printLogs } from '../../lab/swarm.js'
import { patroni } from '../../support/clusters/patroni.js'
import { startClusters, startThreeHosts } from '../../support/clusters/stacks.js'
import { RebootingHosts } from '../../support/hosts/rebooting-hosts.js'
import { skipWithout } from '../../support/skip.js'
import { etcdAsOneService, etcdAsThreeServices } from './programs/etcd.js'
import { nats } from './programs/nats.js'
import { redis } from './programs/redis.js'
import { watchQuorums } from './quorum-watch.js'
import { allSteps, type ClusterSwarm } from './steps.js'
import { WatchedCluster } from './watched-cluster.js'

/** Without a variable, a part runs that needs little CPU time. The guide's test has Patroni. */
const { CLUSTERS: rows, CLUSTER_STEPS: columns = rows === undefined ? '^an update|never joins' : 'all' } = process.env

const select = <T extends { name: string }>(all: T[], pattern: string): T[] =>
  all.filter(({ name }) => pattern === 'all' || new RegExp(pattern, 'i').test(name))

const programs = select([etcdAsOneService, etcdAsThreeServices, nats, redis, patroni], rows ?? 'three services|redis')
const steps = select(allSteps, columns)

/**
 * The programs share one swarm, and go through each step together. After each step, a cluster must become whole by
 * itself, on three hosts, with every acknowledged write. Only NATS may lose some, in the power cut. No member may stop
 * while another is away. Debian's image is a stand-in made of the machine's files.
 */
describe('clustered software under a writer', function () {
  this.timeout(1_800_000)
  const scope = new Scope()
  let swarm: ClusterSwarm

  /** Runs `work`, and prints the swarm's state if it fails. */
  async function explainingFailure(work: () => Promise<void>): Promise<void> {
    try {
      await work()
    } catch (thrown) {
      await printState(swarm)
      throw thrown
    }
  }

  before(async function () {
    const missing = programs.flatMap(({ needs }) => needs).find((path) => !existsSync(path))
    if (missing !== undefined) skipWithout(this, missing, 'run scripts/setup.sh --long')
    const lab = await startThreeHosts(scope, {
      managers: steps.some(({ stopsDaemons }) => stopsDaemons) ? 3 : 1,
      hasOwnDisks: steps.some(({ cutsPower }) => cutsPower),
    })
    swarm = { lab, hosts: lab.hosts.slice(0, 3), power: new RebootingHosts(lab), clusters: [] }
    await explainingFailure(() => startClusters(lab, programs))
    swarm.clusters = programs.map((program) => scope.use(new WatchedCluster(lab, program)))
    scope.use(
      watchQuorums(
        lab,
        swarm.clusters.flatMap(({ records }) => records),
      ),
    )
    for (const cluster of swarm.clusters) await explainingFailure(() => cluster.judge())
  })
  after(() => scope[Symbol.asyncDispose]())

  for (const step of steps)
    describe(`through ${step.name}`, () => {
      let startMs: number

      before(async function () {
        for (const record of swarm.clusters.flatMap(({ records }) => records)) record.clear()
        startMs = performance.now()
        await explainingFailure(() => step.run(swarm, this))
      })

      for (const [index, { name }] of programs.entries())
        it(`${name} keeps its quorum and its writes, and is whole afterwards`, async () => {
          const cluster = swarm.clusters[index] as WatchedCluster
          await explainingFailure(() => cluster.judge())
          console.log(`      ${name} took no write for ${(cluster.writer.longestGapMs(startMs) / 1000).toFixed(1)} s`)
        })
    })
})

async function printState({ lab, hosts }: ClusterSwarm): Promise<void> {
  const commands = programs.flatMap(({ stack }) => [`stack ps --no-trunc ${stack}`, `stack logs --tail 5 ${stack}`])
  for (const command of ['doctor', ...commands]) {
    const outcome = await hosts.find(({ running }) => running)?.trySkep(...command.split(' '))
    console.log(`---- skep ${command}\n${outcome?.stdout}${outcome?.stderr}`)
  }
  await printLogs(lab, 15)
}

import { strict as assert } from 'node:assert'
import { existsSync } from 'node:fs'
import { Scope } from '#base/scope.js'
import type { Lab } from '../../lab/lab.js'
import { printLogs } from '../../lab/swarm.js'
import { assertSuccess, deployStack, startClusters, startThreeHosts } from '../../support/clusters/stacks.js'
import { skipWithout } from '../../support/skip.js'
import { redis } from './programs/redis.js'
import { watchQuorums } from './quorum-watch.js'
import { WatchedCluster } from './watched-cluster.js'

describe('the main path of a cluster', function () {
  this.timeout(600_000)
  this.bail(true)
  const scope = new Scope()
  let lab: Lab
  let cluster: WatchedCluster

  before(async function () {
    const missing = redis.needs.find((path) => !existsSync(path))
    if (missing !== undefined) skipWithout(this, missing)
    lab = await startThreeHosts(scope, { managers: 1 })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(() => scope[Symbol.asyncDispose]())

  it('forms a Redis Cluster with a member on each host, which takes writes', async () => {
    await startClusters(lab, [redis])
    cluster = scope.use(new WatchedCluster(lab, redis))
    scope.use(watchQuorums(lab, cluster.records))
    await cluster.judge()
  })

  it('replaces each member once and one at a time, although the update allows all at once, and loses no write', async () => {
    const change = { environment: { VERSION: '2' }, deploy: { update_config: { parallelism: 0 } } }
    assertSuccess(await deployStack(lab, redis, ['--detach=false'], change))
    await cluster.judge()
    assert.deepEqual(
      cluster.records.flatMap(({ ended }) => ended).sort(),
      redis.quorums.flatMap(({ members }) => members),
    )
  })
})

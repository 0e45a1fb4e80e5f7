import { strict as assert } from 'node:assert'
import { existsSync } from 'node:fs'
import { Scope } from '#base/scope.js'
import type { Lab } from '../../lab/lab.js'
import { printLogs } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import {
  assertSuccess,
  deployStack,
  runSkep,
  settling,
  startClusters,
  startThreeHosts,
} from '../../support/clusters/stacks.js'
import { eventually } from '../../support/eventually.js'
import { skipWithout } from '../../support/skip.js'
import { redis } from './programs/redis.js'
import { watchQuorums } from './quorum-watch.js'
import { RoleService } from './role-service.js'
import { WatchedCluster } from './watched-cluster.js'

describe('the main path of a cluster', function () {
  this.timeout(600_000)
  this.bail(true)
  const scope = new Scope()
  const watching = new Scope()
  let lab: Lab
  let cluster: WatchedCluster

  before(async function () {
    const missing = redis.needs.find((path) => !existsSync(path))
    if (missing !== undefined) skipWithout(this, missing)
    lab = await startThreeHosts(scope, { managers: 1 })
    scope.use(watching)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(() => scope[Symbol.asyncDispose]())

  it('forms a Redis Cluster with a member on each host, which takes writes', async () => {
    await startClusters(lab, [redis])
    cluster = watching.use(new WatchedCluster(lab, redis))
    watching.use(watchQuorums(lab, cluster.records))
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

  describe('with a primary', () => {
    let db: RoleService

    before(async () => {
      await watching[Symbol.asyncDispose]()
      await lab.host(1).skep('service', 'rm', 'app', ...redis.services.map((name) => `${redis.stack}_${name}`))
      db = await RoleService.create(lab)
      await db.shows('db.1 (primary)', 'db.2 (replica)', 'db.3 (replica)')
    })

    it('counts a member as away while it lags, fails its health check or does not answer, and kills none', async () => {
      const before = await db.listTaskIds()
      await db.exec(2, 'rm /www/replica')
      await db.exec(3, 'rm /www/alive')
      await db.shows(
        'db.1 (primary)',
        'db.2 (away) "it fails the check for replicas (HTTP status 404)"',
        'db.3 (away) "its health check keeps failing"',
      )
      assert.equal(await db.skep('service', 'ls', '-f', 'name=db', '--format', '{{.Replicas}}'), '3/3 (2 away)')
      // killall fails if a child that answers a check ends first.
      await db.exec(2, 'touch /www/replica; killall httpd || true')
      await db.exec(3, 'touch /www/alive')
      const silent = 'db.2 (away) "its traffic check gets no answer (port 80 refuses connections)"'
      await db.shows('db.1 (primary)', silent, 'db.3 (replica)')
      await db.exec(2, 'httpd -h /www')
      await db.shows('db.1 (primary)', 'db.2 (replica)', 'db.3 (replica)')
      assert.deepEqual(await db.listTaskIds(), before)
    })

    it('leaves the clients with the primary when another member claims the role, until the advised restart', async () => {
      await db.exec(3, 'touch /www/primary')
      const findProblem = async (): Promise<string | false> => {
        assert.equal(await db.askClient(), 'db-1')
        const { stdout } = await lab.host(1).trySkep('doctor')
        return stdout.includes('Only db.1 gets traffic') && stdout
      }
      const text = await eventually('doctor names both', findProblem, { ...settling, everyMs: 2_000 })
      await followAdvice(lab.host(1), text, 'traffic-faults.ts: restart')
      await eventually('the problem has ended', async () => !(await findProblem()), { ...settling, everyMs: 2_000 })
      await db.shows('db.1 (primary)', 'db.2 (replica)', 'db.3 (replica)')
    })

    it('stops no member for a check that the primary fails', async () => {
      const before = await db.listTaskIds()
      const update = ['service', 'update', '--quiet', '--traffic-check', 'http=80/wrong,primary=true', 'db']
      const { code, stderr } = await runSkep(lab.host(1), update)
      assert.match(`${code} ${stderr}`, /^1 .*traffic check for the primary.*HTTP status 404/s)
      assertSuccess(await runSkep(lab.host(1), ['service', 'rollback', '--quiet', 'db']))
      assert.deepEqual([await db.listTaskIds(), await db.askClient()], [before, 'db-1'])
    })
  })
})

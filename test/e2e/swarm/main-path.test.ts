import { strict as assert } from 'node:assert'
import { allWell, leaderOf, powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import { converged, joinSwarm, printLogs, spread, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { waitForPages } from '../../support/http/published-page.js'

describe('the main path of a swarm', function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab

  before(async () => {
    lab = await startLab(3)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('forms of three managers, and spreads the replicas of a service over them', async () => {
    const first = lab.host(1)
    await first.skep('swarm', 'init')
    for (const host of lab.hosts.slice(1)) await joinSwarm(host, first, 'manager')
    await allWell(first)
    await first.skep(
      'service',
      'create',
      '-d',
      '--no-resolve-image',
      '--name=web',
      '--replicas=3',
      '-p=8080:80',
      'web:1',
    )
    assert.deepEqual(await spread(first, await converged(first, 'web', 3)), { h1: 1, h2: 1, h3: 1 })
  })

  it('replaces the task of a leader that has lost its power, and takes changes without it', async () => {
    const leader = await leaderOf(lab, lab.host(1))
    const survivor = lab.host((leader.n % 3) + 1)
    await powerCut(lab, leader)
    await eventually(
      'the others run all replicas',
      async () => !(leader.name in (await spread(survivor, await converged(survivor, 'web', 3)))),
      { timeoutMs: 60_000, everyMs: 250 },
    )
    await waitForPages(lab, survivor, /^version 1 /, 3)
    await survivor.skep('service', 'scale', '-d', 'web=2')
    await converged(survivor, 'web', 2)
  })
})

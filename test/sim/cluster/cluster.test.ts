import { strict as assert } from 'node:assert'
import { SimCluster } from './cluster.js'
import {
  outlivesCut,
  promotesAfterStop,
  reportsAfterCut,
  restartsWithoutManager,
  returnsWithVolume,
  stopsOnDisconnect,
} from './cut-off-node.js'
import { servesAfterFailedChanges } from './failed-changes.js'
import { failsOverInPartition } from './fenced-stack.js'
import { fillsNode } from './full-node.js'
import { everydaySeedCount, lifeTimeoutMs, live, shortLife, shortSeeds } from './life.js'
import {
  arrivesAfterRefusal,
  arrivesInLaterTerm,
  arrivesInSameTerm,
  deploysAfterRemoval,
  repeatsAfterRemoval,
} from './repeated-writes.js'
import { pausesAtTakenPort } from './refused-rollback.js'
import { readsAtReplacedLeader } from './replaced-leader.js'
import { allocatesAtNewLeader, keepsSlotAddresses } from './reused-addresses.js'
import { followsLabel, scalesDownAndUp } from './slow-stops.js'

describe('a simulated swarm', () => {
  for (const seed of shortSeeds.slice(0, everydaySeedCount))
    it(`seed ${seed}: keeps every promise in trouble, and comes to rest after it`, async () => {
      await live(seed, shortLife)
    }).timeout(lifeTimeoutMs)

  it('runs every loop of a leader, except for ACME', async () => {
    const cluster = new SimCluster(1)
    try {
      await cluster.found(1, 0)
      await cluster.run(1_000)
      const idle = cluster.leader?.loopReports().filter(({ figures }) => !figures?.runs)
      assert.deepEqual(
        idle?.map(({ name }) => name),
        ['dispatcher', 'log broker'],
      )
    } finally {
      cluster.end()
    }
  })

  it('serves again after any row of failed changes and a rollback', () => servesAfterFailedChanges()).timeout(
    lifeTimeoutMs,
  )

  it('promotes a copy by itself only after the node that is cut off has stopped its task', () =>
    promotesAfterStop({ 'skep.stop-on-disconnect': '30s' }))

  it('fences a task that has only the label for that promotion', () => promotesAfterStop({}))

  it('shows an acknowledged change on every manager, or fails on a leader that was replaced', readsAtReplacedLeader)

  it('ignores a write that arrives when its leader leads again', arrivesInLaterTerm)

  it('ignores a write that arrives after its repetition was refused', arrivesAfterRefusal)

  it('ignores a write that arrives after its repetition at the same leader', arrivesInSameTerm)

  it('does not repeat a write that somebody has undone meanwhile', repeatsAfterRemoval)

  it('does not repeat a deployment that somebody has undone meanwhile', deploysAfterRemoval)

  it('starts a task that follows a label only after the old one has stopped', followsLabel)

  it('fills a slot again only after its last task has stopped on another node', scalesDownAndUp)

  it('pauses an update whose rollback needs a port that is taken', pausesAtTakenPort)

  it('gives a node no more tasks than it has room for', fillsNode)

  it('lets released addresses rest under the next leader', allocatesAtNewLeader)

  it('keeps the addresses of a cluster through an update, a cut and a power cut', keepsSlotAddresses)

  it('keeps a task that has run all through a cut, and replaces one that has not', outlivesCut)

  it('opens a volume only after its old task has stopped, on a node that returns', returnsWithVolume)

  for (const direction of ['from', 'to', 'both'] as const)
    it(`gives x-failover no second writer in a partition (${direction})`, () => failsOverInPartition(direction))

  it('stops a task with --stop-on-disconnect before it runs elsewhere', stopsOnDisconnect)

  it('repeats a report that was lost with its session', reportsAfterCut)

  it('restarts a container on a node without a manager, by its policy', restartsWithoutManager)

  it('admits a host although the leader is killed before it answers', async () => {
    const cluster = new SimCluster(1)
    try {
      await cluster.found(1, 0)
      cluster.join()
      cluster.hosts[0]?.kill()
      await cluster.until('the admission', 60_000, () => cluster.members.length === 2)
    } finally {
      cluster.end()
    }
  })

  it('has the same events for the same seed', async () => {
    assert.deepEqual(await live(4, shortLife), await live(4, shortLife))
  }).timeout(lifeTimeoutMs)
})

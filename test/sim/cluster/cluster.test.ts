import { strict as assert } from 'node:assert'
import { SimCluster } from './cluster.js'
import { promotesAfterStop, restartsWithoutManager, returnsWithVolume, stopsOnDisconnect } from './cut-off-node.js'
import { servesAfterFailedChanges } from './failed-changes.js'
import { live, shortLife, shortSeeds } from './life.js'
import { arrivesAfterRefusal, arrivesInLaterTerm, arrivesInSameTerm, repeatsAfterRemoval } from './repeated-writes.js'
import { pausesAtTakenPort } from './refused-rollback.js'
import { readsAtReplacedLeader } from './replaced-leader.js'
import { allocatesAtNewLeader } from './reused-addresses.js'
import { followsLabel, scalesDownAndUp } from './slow-stops.js'

describe('a simulated swarm', () => {
  for (const seed of shortSeeds)
    it(`seed ${seed}: keeps every promise in trouble, and comes to rest after it`, async () => {
      await live(seed, shortLife)
    })

  it('keeps every promise with three managers', async () => {
    await live(1002, { turns: 10, managers: 3 })
  })

  it('loses no write while volumes move in trouble', async () => {
    let moved = 0
    const print = (line: string): void => void (moved += Number(/from n\d to n\d: done/.test(line)))
    for (let seed = 1; seed <= 10 && moved < 4; seed++)
      await live(seed, { turns: 20, managers: 1, moves: true, promotions: false, print })
    assert.ok(moved >= 4)
  })

  it('has one writer in reach, and loses only what it has stated, when standby copies are promoted', async () => {
    let promoted = 0
    const print = (line: string): void => void (promoted += Number(/: done \(.*promote\)/.test(line)))
    for (let seed = 1; seed <= 10 && promoted === 0; seed++)
      await live(seed, { turns: 6, managers: 1, promotions: true, print })
    assert.ok(promoted > 0)
  })

  it('runs each time of a schedule once while leaders die', async () => {
    await live(2, { turns: 8, managers: 3, schedules: true })
  })

  it('scales a service by its load, and never down too soon, while leaders die', async () => {
    await live(3, { turns: 8, managers: 3, autoscaling: true })
  })

  it('puts only idle services to sleep, and wakes them, while leaders die', async () => {
    await live(2, { turns: 10, managers: 3, sleeps: true })
  })

  it('moves tasks one at a time, the new one first, while leaders die', async () => {
    let moved = 0
    const print = (line: string): void => void (moved += Number(line.includes('Moved ')))
    await live(4, { turns: 8, managers: 3, balance: true, print })
    assert.ok(moved > 0)
  })

  it('decides once and rightly about each canary, while leaders die', async () => {
    await live(1, { turns: 8, managers: 3, canaries: true })
  })

  it('serves again after any row of failed changes and a rollback', () => servesAfterFailedChanges())

  it('promotes a copy by itself only after the node that is cut off has stopped its task', promotesAfterStop)

  it('shows an acknowledged change on every manager, or fails on a leader that was replaced', readsAtReplacedLeader)

  it('ignores a write that arrives when its leader leads again', arrivesInLaterTerm)

  it('ignores a write that arrives after its repetition was refused', arrivesAfterRefusal)

  it('ignores a write that arrives after its repetition at the same leader', arrivesInSameTerm)

  it('does not repeat a write that somebody has undone meanwhile', repeatsAfterRemoval)

  it('starts a task that follows a label only after the old one has stopped', followsLabel)

  it('fills a slot again only after its last task has stopped on another node', scalesDownAndUp)

  it('pauses an update whose rollback needs a port that is taken', pausesAtTakenPort)

  it('lets released addresses rest under the next leader', allocatesAtNewLeader)

  it('opens a volume only after its old task has stopped, on a node that returns', returnsWithVolume)

  it('stops a task with --stop-on-disconnect before it runs elsewhere', stopsOnDisconnect)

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
  })
})

import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { DeadLocks, lockWatchMs } from '#agent/data/backups/dead-locks.js'
import { LockOwners } from '#agent/data/backups/lock-owners.js'
import { idSource } from '#base/id.js'
import { systemRng } from '#sys/system-rng.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

// The kernel tests have the real restic, whose clock cannot be set.
describe('a lock of restic that is dated long ago', () => {
  let folder: string
  let clock: ManualClock
  let owners: LockOwners
  let deadLocks: DeadLocks
  let locks: Map<string, { time: Date; hostname: string }>
  let unlocks: number
  const addLock = (digit: number, hostname: string): void =>
    void locks.set(String(digit).repeat(64), { time: new Date(clock.nowMs() - 3_600_000), hostname })

  beforeEach(() => {
    folder = mkdtempSync('/tmp/skep-locks-')
    clock = new ManualClock()
    owners = new LockOwners(folder, { ids: idSource(systemRng), clock })
    locks = new Map()
    unlocks = 0
    deadLocks = new DeadLocks({
      owners,
      clock,
      async attempt([command, , id = ''], { onLine }) {
        if (command === 'unlock') unlocks++
        const lines = command === 'cat' ? JSON.stringify(locks.get(id), undefined, 2).split('\n') : locks.keys()
        for (const line of lines) onLine?.(line, () => undefined)
        return { code: 0, messages: '' }
      },
    })
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  it('stays while a host with a wrong clock renews it, and goes once it does not', async () => {
    for (const digit of [1, 2, 3, 4]) {
      locks.clear()
      addLock(digit, 'other')
      assert.deepEqual([await deadLocks.remove(), unlocks], ['watching', 0])
      await clock.advance(lockWatchMs / 2)
    }
    await clock.advance(lockWatchMs / 2)
    assert.deepEqual([await deadLocks.remove(), unlocks], ['removed', 1])
  })

  it("goes at once if it is of this daemon's ended run, unless another would go with it", async () => {
    const name = await owners.begin()
    addLock(1, name)
    assert.equal(await deadLocks.remove(), 'watching')
    await owners.end(name, true)
    assert.equal(await deadLocks.remove(), 'removed')
    addLock(2, 'other')
    assert.deepEqual([await deadLocks.remove(), unlocks], ['watching', 1])
  })
})

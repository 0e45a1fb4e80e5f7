import { strict as assert } from 'node:assert'
import { BackupJobTable } from '#agent/data/backups/backup-job-table.js'
import { createLatch } from '#base/latch.js'
import type { JobCall } from '#model/backups/backup-jobs.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('a backup that nobody asks for', () => {
  const order = { repository: '/backups', credentials: '', stack: 'shop', sources: [], isScheduled: true }
  let clock: ManualClock
  let session: object
  let table: BackupJobTable
  let calls: JobCall[]
  let ended: ReturnType<typeof createLatch>

  async function ask(): Promise<object | undefined> {
    const answer = table.answer({ kind: 'save', order })
    await clock.advance(1_000)
    return (await answer).result
  }

  beforeEach(async () => {
    ;[clock, session, calls, ended] = [new ManualClock(), {}, [], createLatch()]
    table = new BackupJobTable(clock, () => session).set('save', async (_, call) => {
      calls.push(call)
      await ended.promise
      return { sources: [], skipped: [], pauseMs: 0, heldIds: [] }
    })
    await ask()
  })

  it('is given up if its leader is still there', async () => {
    await clock.advance(60_000)
    assert.ok(calls[0]?.signal.aborted)
  })

  it('goes on after the loss of its leader, and the next one joins it', async () => {
    session = {}
    await clock.advance(15 * 60_000)
    assert.equal(calls[0]?.signal.aborted, false)
    ended.release()
    await clock.advance(1)
    assert.deepEqual([(await ask()) !== undefined, calls.length], [true, 1])
  })

  it('is given up once the next leader has stopped asking', async () => {
    session = {}
    await ask()
    await clock.advance(60_000)
    assert.ok(calls[0]?.signal.aborted)
  })

  it('is given up without a leader if it waits for a freeze', async () => {
    session = {}
    calls[0]?.onProgress?.({ phase: 'capturing', awaitsFreeze: true })
    await clock.advance(60_000)
    assert.ok(calls[0]?.signal.aborted)
  })

  it('leaves no timer once it has ended without a leader', async () => {
    session = {}
    ended.release()
    await clock.advance(60_000)
    assert.equal(clock.pendingTimers, 0)
  })
})

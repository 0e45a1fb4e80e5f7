import { strict as assert } from 'node:assert'
import { StatusError } from '#base/errors.js'
import { parseBackupLabels } from '#model/data/backup-settings.js'
import { repositoryError } from '#model/data/repository-faults.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { ScheduledHost } from '#test/support/data/scheduled-backups.js'

const minuteMs = 60_000
const hourMs = 60 * minuteMs
const labels = {
  'skep.backup.schedule': '0 2 * * *',
  'skep.backup.to': '/backups',
  'skep.backup.keep': '7',
  'skep.backup.credentials-file': '/etc/restic.env',
}

describe("the scheduler of a host's backups", () => {
  let clock: ManualClock
  let host: ScheduledHost
  const stateOf = (volume = 'data') => host.scheduler.statusOf(volume)?.State
  const label = async (changes: Record<string, string> = {}, volume = 'data'): Promise<void> => {
    host.labels.set(volume, { ...labels, ...changes })
    await host.scheduler.check()
  }

  beforeEach(async () => {
    clock = new ManualClock(Date.parse('2026-01-01T01:00Z'))
    host = new ScheduledHost(clock)
    await label()
  })
  afterEach(() => host.scheduler[Symbol.asyncDispose]())

  it('backs up at the time, then forgets old backups, and stores no credentials', async () => {
    await clock.advance(hourMs - 1)
    assert.deepEqual([host.calls, stateOf()], [[], 'waiting'])
    await clock.advance(minuteMs)
    assert.deepEqual([host.calls, host.events, stateOf()], [['backup data', 'forget data 7'], ['data done'], 'ok'])
    assert.equal(host.scheduler.statusOf('data')?.NextTime, '2026-01-02T02:00:00.000Z')
    assert.deepEqual([...host.credentials], ['content of /etc/restic.env'])
    assert.doesNotMatch(JSON.stringify(host.db.bucket('schedules').list()), /content of/)
  })

  it('runs once for all times that it missed, and again if a restart cuts that off', async () => {
    await host.restart(() => clock.jump(5 * 24 * hourMs))
    assert.equal(stateOf(), 'overdue')
    await host.restart()
    await clock.advance(30 * minuteMs)
    assert.deepEqual(host.calls, ['backup data', 'backup data', 'forget data 7'])
    assert.deepEqual(host.events, ['data overdue', 'data done'])
  })

  it('tries a failed backup four times, forgets nothing, and tries at once with new settings', async () => {
    host.error = 'no route'
    await clock.advance(6 * hourMs)
    assert.deepEqual([host.calls, stateOf()], [Array.from({ length: 4 }, () => 'backup data'), 'failed'])
    host.error = undefined
    await label({ 'skep.backup.to': '/other' })
    await clock.advance(minuteMs)
    assert.equal(stateOf(), 'ok')
  })

  it("tries again at once after a user's backup has reached the same repository", async () => {
    host.error = 'no route'
    await clock.advance(6 * hourMs)
    host.error = undefined
    for (const [repository, state] of [
      ['/other', 'failed'],
      ['/backups', 'ok'],
    ] as const) {
      await host.scheduler.noteManualBackup('data', { repository, timeMs: clock.nowMs() })
      await clock.advance(minuteMs)
      assert.equal(stateOf(), state)
    }
  })

  it('does not retry a backup whose freeze ran into the limit', async () => {
    host.error = new StatusError('conflict', 'too slow', { errorCode: 'pause-limit' })
    await clock.advance(6 * hourMs)
    assert.deepEqual([host.calls, stateOf()], [['backup data'], 'failed'])
  })

  it('fails and forgets nothing while the repository is damaged', async () => {
    host.checkError = new StatusError('internal', 'pack 1 is bad', { errorCode: 'repository-damaged' })
    await clock.advance(6 * hourMs)
    assert.deepEqual(
      [host.calls, stateOf(), host.scheduler.statusOf('data')?.Damaged],
      [['backup data'], 'failed', true],
    )
    host.checkError = undefined
    await clock.advance(24 * hourMs)
    assert.deepEqual([host.calls.at(-1), stateOf()], ['forget data 7', 'ok'])
  })

  it('runs two at once, never one volume twice, and lets each have its turn', async () => {
    host.backupMs = 10 * minuteMs
    for (const volume of ['data', 'logs', 'mail']) await label({ 'skep.backup.schedule': '* * * * *' }, volume)
    await clock.advance(9 * minuteMs)
    assert.deepEqual(host.calls, ['backup data', 'backup logs'])
    await clock.advance(3 * minuteMs)
    assert.deepEqual([host.calls.includes('backup mail'), host.running], [true, 2])
  })

  it('keeps a turn free of repositories whose backups fail, and gives each repository only one', async () => {
    const often = { 'skep.backup.schedule': '* * * * *' }
    host.error = 'no progress'
    for (const volume of ['a', 'b']) await label({ ...often, 'skep.backup.to': `/${volume}` }, volume)
    await clock.advance(minuteMs + 2_000)
    host.calls.length = 0
    host.backupMs = 30 * minuteMs
    await clock.advance(2 * minuteMs)
    for (const volume of ['a2', 'c', 'd']) await label({ ...often, 'skep.backup.to': `/${volume[0]}` }, volume)
    await clock.advance(5 * minuteMs)
    assert.deepEqual(host.calls, ['backup a', 'backup a2', 'backup c'])
  })

  it('remembers through other failures that the repository is gone or damaged', async () => {
    const errorAfter = async (
      error: string | Error | undefined,
      checkError?: string | Error,
    ): Promise<string | undefined> => {
      Object.assign(host, { error, checkError })
      await clock.advance(2 * minuteMs)
      return host.scheduler.statusOf('data')?.Error
    }
    await label({ 'skep.backup.schedule': '* * * * *' })
    await errorAfter(new StatusError('unavailable', 'it has left', { errorCode: 'repository-gone' }))
    assert.equal(await errorAfter('no route'), 'no route (earlier: the repository /backups is gone)')
    assert.doesNotMatch(
      String(await errorAfter(undefined, repositoryError('repository-damaged', '/backups', ': pack 1'))),
      /gone/,
    )
    assert.match(String(await errorAfter(undefined, 'no route')), /no route \(earlier: the repository is damaged/)
    await errorAfter(repositoryError('repository-gone', '/backups', ''))
    assert.match(String(await errorAfter('no route')), /is gone.*is damaged/)
    assert.equal(await errorAfter(undefined), undefined)
    assert.equal(host.scheduler.statusOf('data')?.Damaged, undefined)
  })

  it('forgets nothing once the schedule is removed during a backup', async () => {
    await clock.advance(hourMs + 1)
    await label({ 'skep.backup.schedule': 'off' })
    await clock.advance(hourMs)
    assert.deepEqual([host.calls, stateOf(), clock.pendingTimers], [['backup data'], undefined, 0])
  })

  it('shows labels that it cannot read as a failure', async () => {
    await label({ 'skep.backup.secret': 'restic' })
    await clock.advance(2 * hourMs)
    assert.deepEqual([host.calls, stateOf()], [[], 'failed'])
  })
})

describe('the labels for backups', () => {
  for (const [change, error] of [
    [{ 'skep.backup.kepp': '3' }, /volume data: unknown label skep\.backup\.kepp: use skep\.backup\.schedule, /],
    [{ 'skep.backups.keep': '3' }, /unknown label/],
    [{ 'skep.backup.keep': '0' }, /must be a number from 1/],
    [{ 'skep.backup.schedule': '' }, /need the label skep\.backup\.schedule/],
    [{ 'skep.backup.schedule': '0 0 31 4 *' }, /no such day/],
    [{ 'skep.backup.to': 'backups' }, /invalid repository/],
    [{ 'skep.backup.credentials-file': 'restic.env' }, /absolute path/],
    [{ 'skep.backup.secret': 'restic' }, /only the mount of a service can name a secret/],
  ] as const)
    it(`are refused with ${JSON.stringify(change)}`, () =>
      assert.throws(() => parseBackupLabels('data', { ...labels, ...change }, 'host'), error))
})

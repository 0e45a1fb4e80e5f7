import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { unavailable } from '#base/errors.js'
import { setScheduleHold } from '#manager/activities/rules/schedule-hold.js'
import { backupRemovalFaults } from '#manager/monitoring/problems/backup-removal-faults.js'
import { listSnapshotsBeforeLosses } from '#manager/stack-copies/rules/held-backups.js'
import { findBackupPlace } from '#manager/stack-copies/rules/place.js'
import { retentionOf } from '#manager/stack-copies/rules/retention.js'
import { forecastBackups } from '#manager/stack-copies/setup/forecast.js'
import { updateStackRow } from '#manager/stacks/rules/stack-row.js'
import type { Actor } from '#model/access/actor.js'
import type { BackupCatalog } from '#model/backups/backup-catalog.js'
import { formatRetention } from '#model/backups/retention-setting.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { ScheduleFixture, volume } from './schedule-fixture.js'

const dayMinutes = 24 * 60

describe("the owner's control over backups", () => {
  let swarm: ScheduleFixture
  let catalog: BackupCatalog
  let [older, newer] = ['', '']
  const listIds = async (): Promise<string[]> => (await catalog.list()).stacks.map(({ id }) => id)
  const readWarnings = (): string => backupRemovalFaults(swarm.view).reduce((all, one) => all + one.message, '')
  const readVolumeBackup = (): string | undefined => swarm.view.list('volumeBackup')[0]?.last?.id
  const protect = (): Promise<unknown> =>
    swarm.manager.store.update((tx) => updateStackRow(tx, 'shop', { isProtected: true }))
  const request = (backupIds: string[], actor?: Actor): Promise<string> =>
    swarm.control.removeBackups({ stack: 'shop', backupIds, isAll: false, isDryRun: false }, actor)
  const remove = async (...backupIds: string[]): Promise<void> => {
    await request(backupIds)
    await swarm.pass(0.2)
  }

  beforeEach(async () => {
    swarm = await ScheduleFixture.start()
    catalog = swarm.catalog.open(must(findBackupPlace(swarm.view), 'it is set up'), new AbortController().signal)
    await swarm.deploy('shop_db', [volume('data')])
    await swarm.backUpNow()
    await swarm.backUpNow()
    ;[older = '', newer = ''] = await listIds()
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  it('makes the backup before a removed one the last, for the stack and its volume, and saves the state', async () => {
    const { swarmCount } = swarm
    await remove(newer)
    assert.deepEqual([await listIds(), swarm.catalog.erasedIds], [[older], ['snapshot2']])
    assert.deepEqual([swarm.recordOf('shop').last?.id, readVolumeBackup()], [older, 'snapshot1'])
    assert.deepEqual([swarm.recordOf(wholeSwarm).removals, swarm.swarmCount], [undefined, swarmCount + 1])
  })

  it('counts no backup once all are removed, and soon makes a new one', async () => {
    await remove(older, newer)
    assert.deepEqual([await listIds(), swarm.recordOf('shop').last, readVolumeBackup()], [[], undefined, undefined])
    await swarm.pass(3)
    assert.equal((await listIds()).length, 1)
  })

  it('waits for a running backup, and removes nothing if the stack is protected by then', async () => {
    swarm.faults.set('data', 'hangs')
    await swarm.backUpNow()
    await remove(older)
    await protect()
    swarm.faults.clear()
    await swarm.pass(1)
    assert.equal((await listIds()).length, 3)
    assert.match(readWarnings(), /stack shop is protected/i)
  })

  it('warns of data that has stayed, which the next leader deletes after the nightly check', async () => {
    swarm.catalog.eraseFailure = unavailable('no route to host')
    await remove(older)
    assert.match(readWarnings(), /No route to host. It is tried again/)
    swarm.catalog.eraseFailure = undefined
    await swarm.replaceLeader()
    await swarm.pass(dayMinutes)
    assert.deepEqual([swarm.catalog.erasedIds, readWarnings()], [['snapshot1'], ''])
  })

  it('ends a removal that has failed once another one has succeeded', async () => {
    swarm.catalog.eraseFailure = unavailable('others lack data')
    await remove(older)
    swarm.catalog.eraseFailure = undefined
    await remove(newer)
    assert.deepEqual([swarm.catalog.erasedIds, readWarnings()], [['snapshot2', 'snapshot1'], ''])
  })

  it("removes the swarm's own backups, but not the newest, nor while a stack is protected", async () => {
    const listStates = async (): Promise<string[]> => (await catalog.list()).swarms.map(({ id }) => id)
    const removeStates = (backupIds: string[]): Promise<string> =>
      swarm.control.removeBackups({ stack: wholeSwarm, backupIds, isAll: false, isDryRun: false })
    const states = await listStates()
    await assert.rejects(removeStates(states), /newest backup of the swarm's state/)
    await removeStates([...states.slice(0, -1), older])
    await swarm.pass(0.2)
    assert.deepEqual([(await listStates())[0], await listIds()], [states.at(-1), [older, newer]])
    await protect()
    await assert.rejects(removeStates([]), /shop is protected/)
  })

  it('knows the last backup from before a loss, also before the next one', async () => {
    assert.deepEqual(listSnapshotsBeforeLosses(swarm.view), [])
    const subject = { kind: 'volume', id: 'data', name: 'data' } as const
    const texts = { id: 'loss', code: 'volume-shrunk', message: '', remedy: '', nodeId: '', causeId: '' }
    const snapshotIds = await swarm.manager.store.update((tx) => {
      tx.create('problem', { ...texts, subject, level: 'problem', sinceMs: swarm.manager.clock.nowMs() })
      return listSnapshotsBeforeLosses(tx)
    })
    assert.deepEqual(await catalog.listBackupsWith(snapshotIds), [newer])
  })

  it('does not carry out later what the repository has refused', async () => {
    swarm.catalog.deleteRight = 'locks'
    await remove(newer)
    assert.equal(swarm.recordOf('shop').last?.id, newer)
    swarm.catalog.deleteRight = 'all'
    await swarm.pass(dayMinutes)
    assert.deepEqual([(await listIds()).includes(newer), readWarnings()], [true, ''])
  })

  it('is refused to deployers, for a protected stack, and in a swarm whose original may live', async () => {
    const { store, clock } = swarm.manager
    await store.update((tx) =>
      tx.create('user', { id: 'ci', role: 'deployer', stacks: ['shop'], keys: [], invitations: [] }),
    )
    await assert.rejects(request([older], { kind: 'user', name: 'ci' }), /only admins/)
    await assert.rejects(swarm.control.setBackupRetention('daily=1', { kind: 'user', name: 'ci' }), /only admins/)
    await store.update((tx) => tx.remove('user', 'ci'))
    await assert.rejects(request([older.slice(0, 12)]), /whole ids/)
    await store.update((tx) => setScheduleHold(tx, true, clock.nowMs()))
    await assert.rejects(request([older]), /swarm resume/)
    await protect()
    await assert.rejects(request([older]), /is protected/)
    await assert.rejects(swarm.control.setBackupRetention('yearly=5,daily=13'), /cannot be shortened/)
    await swarm.control.setBackupRetention('yearly=5')
  })

  it('keeps the counts that a change does not name, also in a new place, and applies them at night', async () => {
    await swarm.control.setBackupRetention('yearly=2')
    await swarm.control.setBackupRetention(' Manual = 1 ')
    await swarm.setUp('/moved', 'first')
    assert.equal(formatRetention(retentionOf(swarm.view)), 'daily=14,weekly=8,monthly=6,yearly=2,manual=1')
    for (const text of ['', '30', 'daily=-1', 'daily=1.5', 'hourly=1', 'manual=0'])
      await assert.rejects(swarm.control.setBackupRetention(text), { kind: 'invalid' })
    await swarm.pass(dayMinutes)
    const ids = await listIds()
    assert.deepEqual([ids.includes(older), ids.includes(newer)], [false, true])
  })

  it('only warns if the credentials may not delete old backups, unless all are to stay', async () => {
    swarm.catalog.deleteRight = 'locks'
    await swarm.control.setBackupRetention('manual=1')
    await swarm.pass(dayMinutes)
    assert.equal(swarm.recordOf(wholeSwarm).schedule.error, '')
    assert.match(readWarnings(), /Old backups do not expire/)
    await swarm.control.setBackupRetention('all')
    assert.equal(readWarnings(), '')
  })

  it("tells a month's downloads by each stack's schedule of tests", async () => {
    await swarm.deploy('wiki_db', [volume('pages')], { labels: { 'skep.backup.test': '@daily' } })
    await swarm.deploy('blog_db', [volume('posts')], { labels: { 'skep.backup.test': 'off' } })
    await swarm.backUpNow('wiki', 'blog')
    const { TestBytes, CheckBytes } = await forecastBackups(swarm.view, catalog, swarm.manager.clock.nowMs())
    assert.deepEqual([TestBytes, CheckBytes], [Math.round((100 * 30) / 7) + 100 * 30, 400 * 30])
  })
})

import { strict as assert } from 'node:assert'
import { StatusError, unavailable } from '#base/errors.js'
import { shortId } from '#base/short-id.js'
import { setScheduleHold } from '#manager/activities/rules/schedule-hold.js'
import { stackBackupFaults } from '#manager/monitoring/problems/stack-backup-faults.js'
import { awaitBackup } from '#manager/stack-copies/rules/backup-instead.js'
import { requestBackups, requestCheck } from '#manager/stack-copies/rules/records.js'
import { storeRecovery } from '#manager/stack-copies/rules/recovery.js'
import { startSnapshot } from '#manager/stack-copies/rules/snapshots.js'
import { IncrementalPace } from '#manager/stack-copies/schedule/incremental-pace.js'
import { foldIncrementals } from '#model/backups/fold-incrementals.js'
import { dayMs } from '#model/backups/retention.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import { recoveryActor, type RecoveredStack } from '#model/backups/swarm-recovery.js'
import { bind, ScheduleFixture, volume } from './schedule-fixture.js'

const minuteMs = 60_000

describe('incremental backups', () => {
  let swarm: ScheduleFixture
  const listIncrementals = (stack = 'shop'): StackDescription[] =>
    swarm.backupsOf(stack).filter((one) => one.isIncremental)
  const listFaults = (): string[] =>
    stackBackupFaults(swarm.view, swarm.manager.clock.nowMs()).map((one) => one.message)
  const listGapsMs = (all: readonly StackDescription[]): number[] =>
    all.slice(1).map(({ timeMs }, at) => timeMs - (all[at]?.timeMs ?? 0))

  async function keepWriting(minutes: number, ...names: string[]): Promise<void> {
    for (let left = minutes; left > 0; left--) {
      for (const name of names) swarm.changed.add(name)
      await swarm.pass(1)
    }
  }

  beforeEach(async () => {
    swarm = await ScheduleFixture.start()
    await swarm.allowIncrements()
    await swarm.deploy('shop_db', [volume('data'), bind('/srv/conf', true)], { node: 'n1' })
    await swarm.backUpNow()
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  it('follow the changes within five minutes, also under a new leader, and leave the whole backup in its place', async () => {
    const [{ last }, ofVolume] = [swarm.recordOf('shop'), swarm.view.get('volumeBackup', 'data/shop_db')]
    await keepWriting(8, 'data')
    await swarm.replaceLeader()
    await keepWriting(8, 'data')
    assert.equal(listIncrementals().length, 3)
    assert.ok(Math.max(...listGapsMs(swarm.backupsOf('shop'))) <= 5 * minuteMs + 2_000)
    assert.deepEqual([swarm.recordOf('shop').last, swarm.view.get('volumeBackup', 'data/shop_db')], [last, ofVolume])
    assert.equal(swarm.recordOf('shop').incremental?.timeMs, swarm.lastOf('shop').timeMs)
    assert.deepEqual(swarm.lastOf('shop').readOnlyData, last?.readOnlyData)
    await swarm.backUpNow()
    assert.equal(swarm.recordOf('shop').incremental, undefined)
  })

  describe('in the place of a snapshot that has no room', () => {
    async function waitForBackup(isAlsoRequested = false): Promise<string> {
      const { store, clock } = swarm.manager
      swarm.orders.length = 0
      await store.update((tx) => {
        const order = {
          id: 'full',
          stack: 'shop',
          cause: 'deployment',
          actor: recoveryActor,
          beforeRevision: 2,
        } as const
        awaitBackup(tx, startSnapshot(tx, order, clock.nowMs()), clock.nowMs())
        if (isAlsoRequested) requestBackups(tx, ['shop'], () => true, clock.nowMs())
      })
      await swarm.pass(0.5)
      return swarm.view.get('stackSnapshot', 'full')?.backup?.id ?? ''
    }
    const listOrders = (): string[] =>
      swarm.orders.flatMap(({ sources, isIncremental }) =>
        sources[0]?.name === 'data' ? (isIncremental ? 'changes' : 'whole') : [],
      )

    it('save only the changes, even if there are none, and stay as long as a backup on request', async () => {
      const { last, schedule } = swarm.recordOf('shop')
      const id = await waitForBackup()
      const record = swarm.recordOf('shop')
      assert.deepEqual([listOrders(), swarm.lastOf('shop').isScheduled], [['changes'], false])
      assert.deepEqual([id, record.last, record.schedule], [shortId(record.incremental?.id ?? 'none'), last, schedule])
    })

    it('give way to a whole backup that a user has asked for', async () => {
      const id = await waitForBackup(true)
      assert.deepEqual([listOrders(), id], [['whole'], shortId(swarm.recordOf('shop').last?.id ?? 'none')])
    })

    it('are followed by a whole backup if they fail, without which the change does not go on', async () => {
      swarm.faults.set('data', new StatusError('exhausted', 'the disk of the repository is nearly full'))
      assert.equal(await waitForBackup(), '')
      assert.deepEqual([listOrders().at(0), listOrders().at(-1)], ['changes', 'whole'])
      assert.equal(swarm.view.get('stackSnapshot', 'full')?.state, 'failed')
    })
  })

  it('are in the repository five minutes after a whole backup, although saving takes time', async () => {
    swarm.savingMs = 45_000
    await keepWriting(4, 'data')
    await swarm.pass(0.75)
    assert.equal(listIncrementals().length, 1)
  })

  it('ask nothing of the repository, and write nothing, while nothing changes', async () => {
    await swarm.pass(3)
    const [{ index }, orders] = [swarm.view, swarm.orders.length]
    swarm.catalog.failure = unavailable('nobody may ask')
    await swarm.pass(60)
    assert.deepEqual([swarm.view.index, swarm.orders.length], [index, orders])
  })

  it('have a new revision and its image, even if no data has changed', async () => {
    await swarm.deploy('shop_web', [], { container: { image: 'web:2' } })
    await swarm.pass(5)
    assert.deepEqual(
      listIncrementals().map(({ images }) => images.map(({ name }) => name).sort()),
      [['db:1', 'web:2']],
    )
  })

  it('wait while a node cannot read them, and while the schedules are held', async () => {
    await swarm.manager.setNode('n3', (node) => ({
      ...node,
      description: node.description && { ...node.description, savesIncrements: false },
    }))
    await keepWriting(6, 'data')
    await swarm.manager.store.update((tx) => setScheduleHold(tx, true, swarm.manager.clock.nowMs()))
    await swarm.allowIncrements()
    await keepWriting(6, 'data')
    assert.deepEqual(listIncrementals(), [])
  })

  it('are not made where nothing may be deleted', async () => {
    await swarm.control.setBackupRetention('all')
    await keepWriting(6, 'data')
    assert.deepEqual(listIncrementals(), [])
  })

  it('become one problem with the true time after three failures, try less often, and recover', async () => {
    swarm.faults.set('data', unavailable('the repository does not answer'))
    await keepWriting(12, 'data')
    assert.deepEqual(listFaults(), [])
    await swarm.pass(5)
    assert.match(
      listFaults().join('\n'),
      /^The changes of stack shop since .* 04:00.* are in no backup.*does not answer\.$/,
    )
    await swarm.pass(120)
    assert.ok((swarm.recordOf('shop').incrementalFailure?.count ?? 0) <= 8)
    swarm.faults.clear()
    await swarm.pass(31)
    assert.deepEqual([listFaults(), listIncrementals().length], [[], 1])
  })

  it('stand in for the data of a dead host in the next backup', async () => {
    await swarm.deploy('shop_web', [volume('files')], { node: 'n2' })
    await swarm.backUpNow()
    await keepWriting(6, 'data')
    const findData = (): string | undefined =>
      swarm.lastOf('shop').data.find(({ nodeId }) => nodeId === 'n1')?.snapshotId
    const newest = findData()
    assert.ok(swarm.lastOf('shop').isIncremental)
    await swarm.setState('n1', 'down')
    await swarm.backUpNow('shop')
    assert.deepEqual(
      [swarm.lastOf('shop').isPartial, swarm.lastOf('shop').isIncremental, findData()],
      [true, undefined, newest],
    )
  })

  it("keep their pace for the stack's other data while a host is down", async () => {
    await swarm.deploy('shop_web', [volume('files')], { node: 'n2' })
    await swarm.backUpNow()
    await swarm.setState('n2', 'down')
    await keepWriting(31, 'data')
    assert.equal(listIncrementals().length, 6)
  })

  it('follow at once if a backup has older data of a volume with its own schedule', async () => {
    await swarm.deploy('shop_web', [volume('files', { 'skep.backup.schedule': '30 * * * *' })], { node: 'n2' })
    await swarm.backUpNow()
    await keepWriting(29, 'data')
    await swarm.pass(1)
    const [hourly, next] = swarm.backupsOf('shop').slice(-2)
    assert.deepEqual([hourly?.isIncremental, next?.isIncremental], [undefined, true])
    assert.ok((next?.timeMs ?? 0) - (hourly?.timeMs ?? 0) < 5_000)
  })

  it('spend a twentieth of the time on data that has to be read whole', async () => {
    swarm.unwatched.add('data')
    swarm.savingMs = 30_000
    await keepWriting(27, 'data')
    assert.deepEqual(
      listGapsMs(listIncrementals()).map((ms) => Math.round(ms / minuteMs)),
      [10, 10],
    )
  })

  it('become one steady problem while they are far apart, also under a new leader, which ends when one is in time', async () => {
    swarm.unwatched.add('data')
    swarm.savingMs = 60_000
    await keepWriting(18, 'data')
    assert.deepEqual(listFaults(), [])
    const fault = /^The changes of stack shop since .* 04:\d\d.* are in no backup\. Its data has to be read whole/
    await keepWriting(3, 'data')
    assert.match(listFaults().join(), fault)
    await keepWriting(6, 'data')
    assert.equal(listIncrementals().length, 2)
    await swarm.replaceLeader()
    await swarm.pass(0.5)
    assert.match(listFaults().join(), fault)
    swarm.unwatched.clear()
    await keepWriting(6, 'data')
    assert.deepEqual(listFaults(), [])
  })

  it('become a problem while a slow repository holds one up', async () => {
    swarm.faults.set('data', 'hangs')
    swarm.changed.add('data')
    await swarm.pass(16)
    assert.match(listFaults().join(), /since .* 04:00.* takes the changes too slowly/)
  })

  it('follow a whole backup as soon as a recovered swarm has the data, and nothing is removed', async () => {
    const { store, clock } = swarm.manager
    await swarm.pass(3)
    const [startedAtMs, before] = [clock.nowMs(), swarm.backupsOf('shop').length]
    const setPhase = (phase: RecoveredStack['phase']): Promise<void> =>
      store.update((tx) => {
        const lists = { keptSources: [], newerData: [], foundData: [], confirmedSources: [], returnedIds: [] }
        const stack = { ...lists, name: 'shop', backupId: 'b', backupTimeMs: 0, phase, error: '', notes: [] }
        storeRecovery(tx, { nodeId: 'n1', startedAtMs, stateTimeMs: 0, stacks: [stack], lostData: [] })
        setScheduleHold(tx, true, startedAtMs)
        requestCheck(tx)
      })
    await setPhase('restoring')
    await keepWriting(17, 'data')
    assert.deepEqual([swarm.backupsOf('shop').length, swarm.recordOf('shop').schedule.error], [before, ''])
    await setPhase('back')
    await swarm.pass(0.1)
    const whole = swarm.lastOf('shop')
    assert.ok(!whole.isIncremental && whole.data.every(({ timeMs }) => timeMs > startedAtMs))
    await keepWriting(6, 'data')
    assert.deepEqual([listIncrementals().length, swarm.catalog.expiries, listFaults()], [1, [], []])
  })

  it('give each of many stacks its turn, and let the nightly check through', async () => {
    const names = Array.from({ length: 8 }, (_, at) => `app${at}`)
    for (const name of names) await swarm.deploy(`${name}_db`, [volume(name)])
    await swarm.backUpNow()
    swarm.savingMs = 150_000
    await keepWriting(20, ...names)
    assert.ok(names.every((name) => listIncrementals(name).length >= 2))
    await swarm.manager.store.update((tx) => tx.update('stackBackup', { ...swarm.recordOf('.swarm'), checkedMs: 0 }))
    await keepWriting(6, ...names)
    assert.equal(swarm.catalog.expiries.length, 1)
  })
})

describe('the pace of incremental backups', () => {
  const countRunsInDay = (doBackupsExpire: boolean): number => {
    const pace = new IncrementalPace()
    let count = 0
    for (let nowMs = 0; nowMs < dayMs; nowMs = Math.max(nowMs + 1_000, pace.resumesAtMs), count++) {
      const end = { startedMs: nowMs, endedMs: nowMs, failures: 0, isOvertaken: false, unwatchedPauseMs: undefined }
      pace.noteRun(`app${count % 40}`, { ...end, snapshotCount: 3 }, doBackupsExpire)
    }
    return count
  }

  it('lets forty busy stacks add no more snapshots than restic can bear', () => {
    assert.deepEqual([countRunsInDay(true), countRunsInDay(false)], [2_007, 168])
  })
})

describe('a table of backups', () => {
  it('shows the newest of the incremental ones that follow each other', () => {
    const rows = ['i4', 'i3', 'i2', 'night', 'i1'].map((id) => ({ id, Incremental: id !== 'night' }))
    assert.deepEqual(
      foldIncrementals(rows).map(({ id, folded }) => `${id} ${folded}`),
      ['i4 2', 'night 0', 'i1 0'],
    )
  })
})

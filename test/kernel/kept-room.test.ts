import { strict as assert } from 'node:assert'
import { statfsSync } from 'node:fs'
import { nullLogger } from '#base/log.js'
import { borrowRoom } from '#engine/volume/borrowed-room.js'
import { waitForFreedRoom } from '#engine/volume/kept/freed-room.js'
import type { KeptRecord } from '#engine/volume/kept/kept-record.js'
import { KeptRoom } from '#engine/volume/kept/kept-room.js'
import { checkRoom, countSpareAsFree, makeRoom, statLastingUse } from '#engine/volume/room.js'
import { systemClock } from '#sys/system-clock.js'
import { ManualClock } from '../support/clocks/manual-clock.js'
import { call, KeepingHost } from '../support/data/keeping-host.js'
import { runShell } from '../support/data/tree-facts.js'

const mebibyte = 2 ** 20

describe('the room of kept data', function () {
  this.timeout(120_000)
  let host: KeepingHost
  const noRoom = { errorCode: 'no-room' }
  const sweep = () => host.backups.kept.sweeper.sweep()
  afterEach(() => host.end())

  /** Fills the disk until this share of it is free. */
  function leaveFree(share: number): void {
    runShell(host.top, 'sync -f disk')
    const { bavail, blocks, bsize } = statfsSync(host.folder)
    runShell(host.top, `fallocate -l ${Math.floor(bavail - blocks * share) * bsize} $(mktemp -p disk); sync -f disk`)
  }

  /** Makes the sets `replaced`, `first` and `second` in this order, each with blocks of its own. */
  async function keepThree(bytes: number, clock?: ManualClock): Promise<void> {
    await host.start(clock)
    await host.writeBoth('')
    await host.keep('empty')
    for (const id of ['replaced', 'first', 'second']) {
      await host.write('data', Buffer.alloc(bytes, id))
      await (id === 'replaced' ? host.rollBack('empty', id, true) : host.keep(id))
      await clock?.advance(1)
    }
    await host.write('data', Buffer.alloc(bytes, 'live'))
    await host.volumes.kept.measure('replaced', call.signal)
  }

  for (const fileSystem of ['ext4', 'xfs', 'btrfs'] as const)
    it(`deletes only the oldest snapshot if that relieves a full ${fileSystem}`, async () => {
      host = new KeepingHost(fileSystem)
      await keepThree((fileSystem === 'ext4' ? 5 : 24) * mebibyte)
      leaveFree(0.07)
      await sweep()
      assert.deepEqual(host.listHidden(), ['replaced', 'second'])
    })

  it('does not count shared blocks as free, and deletes their snapshot before the disk is reported as filling', async () => {
    host = new KeepingHost('xfs')
    await keepThree(5 * mebibyte)
    await host.volumes.kept.drop('replaced')
    await waitForFreedRoom(host.folder, systemClock)
    host.backups.kept.sweeper.start()
    assert.equal((await countSpareAsFree(host.folder, Object.assign(statfsSync(host.folder), { bavail: 0 }))).bavail, 0)
    leaveFree(0.102)
    await sweep()
    assert.deepEqual(host.listIds(), ['second'])
  })

  describe('with three sets', () => {
    let clock: ManualClock
    beforeEach(async () => {
      host = new KeepingHost('ext4')
      // A watch reads its events by the clock's timers, which the last test counts.
      host.isWatched = false
      clock = new ManualClock()
      await keepThree(5 * mebibyte, clock)
      host.backups.kept.sweeper.start()
      await sweep()
    })

    it('notices a full disk within a tenth of a second, and spares a set that is in use', async () => {
      await host.stage('first', { consumes: true })
      leaveFree(0.002)
      await clock.advance(100)
      await host.backups.kept.sweeper[Symbol.asyncDispose]()
      assert.deepEqual(host.listIds(), ['first'])
    })

    it('passes over a set that cannot be deleted, and tries it again after a minute', async () => {
      const chattr = (change: string) => runShell(host.volumes.root, `chattr -R ${change} .kept/first*/data`)
      chattr('+i')
      leaveFree(0.07)
      await sweep()
      chattr('-i')
      leaveFree(0.002)
      await sweep()
      assert.deepEqual(host.listHidden(), ['first.deleted'])
      clock.jump(60_000)
      await sweep()
      assert.deepEqual(host.listHidden(), [])
    })

    it('gives a new snapshot only the room of the snapshots that the leader names', async () => {
      leaveFree(0.16)
      const check = (...expendableIds: string[]) =>
        host.backups.kept.check({ sources: [{ name: 'data' }], expendableIds }, call)
      await assert.rejects(check('replaced'), /the snapshot needs 5.2\d*MB, and the disk can spare/)
      await assert.rejects(host.keep('refused'), noRoom)
      await check('second')
      assert.deepEqual(host.listHidden(), ['first', 'replaced', 'second'])
      await host.keep('third', { expendableIds: ['replaced', 'second'] })
      await sweep()
      assert.deepEqual(host.listHidden(), ['first', 'replaced', 'third'])
    })

    it('deletes no set for the copy of a rollback, which can consume its snapshot instead', async () => {
      leaveFree(0.16)
      await assert.rejects(host.stage('second'), noRoom)
      await host.rollBack('second', 'undone', true)
      assert.deepEqual([host.read('data').slice(0, 6), host.listHidden()], ['second', ['first', 'replaced', 'undone']])
    })

    it('gives a snapshot and a rollback the room of removed volumes that were used briefly', async () => {
      for (const name of ['test1', 'test2']) {
        await host.write(name, Buffer.alloc(6 * mebibyte, name))
        await host.volumes.remove(name, false)
      }
      for (const { id } of host.volumes.kept.list()) await host.volumes.kept.measure(id, call.signal)
      leaveFree(0.16)
      await host.keep('third')
      await host.rollBack('second', 'undone')
      assert.deepEqual(host.listIds(), ['first', 'replaced', 'second', 'third', 'undone'])
    })

    it('gives up a snapshot in the making before it deletes a set', async () => {
      await host.prepare('third')
      leaveFree(0.07)
      await sweep()
      await assert.rejects(host.backups.kept.finish({ keptId: 'third' }, call), noRoom)
      assert.deepEqual(host.listHidden(), ['first', 'replaced', 'second'])
    })

    it('counts as free, and gives way only to live data that then fits', async () => {
      leaveFree(0.05)
      const { bavail, blocks } = await countSpareAsFree(host.folder, statfsSync(host.folder))
      assert.ok(bavail / blocks > 0.25)
      {
        using _ofBackup = borrowRoom(host.folder, { bytes: 50 * mebibyte, inodes: 1 })
        const stats = await statLastingUse(host.folder)
        assert.ok(stats.bavail * stats.bsize > 50 * mebibyte, "a backup's patch is no reason to report the disk")
      }
      const size = { bytes: 10 * mebibyte, inodes: 1 }
      await checkRoom(host.folder, size)
      await assert.rejects(makeRoom(host.folder, { bytes: 30 * mebibyte, inodes: 1 }, 'live'), noRoom)
      assert.equal(host.listIds().length, 3)
      await makeRoom(host.folder, size, 'live')
      assert.deepEqual(host.listIds(), ['replaced'])
    })

    it('gives a copy neither the newest snapshot nor replaced data', async () => {
      leaveFree(0.12)
      await assert.rejects(makeRoom(host.folder, { bytes: 8 * mebibyte, inodes: 1 }), noRoom)
      assert.equal(host.listIds().length, 3)
      await makeRoom(host.folder, { bytes: 4 * mebibyte, inodes: 1 })
      assert.deepEqual(host.listIds(), ['replaced', 'second'])
    })

    it('admits no copy that would leave the disk so full that the newest snapshot has to go', async () => {
      await host.volumes.kept.drop('first')
      leaveFree(0.2)
      const size = { bytes: 8 * mebibyte, inodes: 1 }
      await assert.rejects(makeRoom(host.folder, size), noRoom)
      await makeRoom(host.folder, size, 'live')
    })

    it("spares the last deployment's snapshot behind newer ones, and deletes the others first", async () => {
      for (const id of ['hour1', 'hour2']) {
        await host.write('data', Buffer.alloc(2 * mebibyte, id))
        await host.keep(id, { cause: 'schedule' })
        await clock.advance(1)
      }
      const room = new KeptRoom(host.volumes.kept, { clock, log: nullLogger })
      const list = async (mayGo?: (set: KeptRecord) => boolean) =>
        (await room.listDeletable(host.volumes.root, mayGo)).map(({ id }) => id).join(' ')
      assert.equal(await list(), 'hour1 first hour2 second replaced')
      assert.equal(await list(room.createCopyFilter()), 'hour1 first')
    })

    it('expires in its time and not by a jump of the clock, and then needs no timer', async () => {
      for (const days of [30, -30]) {
        clock.setWall(days * 24 * 3600_000)
        await sweep()
      }
      assert.equal(host.listIds().length, 3)
      clock.jump(3600_000)
      await sweep()
      assert.deepEqual([host.listHidden(), clock.pendingTimers], [[], 0])
    })
  })
})

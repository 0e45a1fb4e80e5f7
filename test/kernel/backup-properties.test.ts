import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import type { OrderOf } from '#model/backups/backup-jobs.js'
import { isIncrementId } from '#model/backups/increment-id.js'
import { backupToolOrSkip } from '../support/data/backup-tools.js'
import { HostileWriter } from '../support/data/hostile-writer.js'
import { call, KeepingHost } from '../support/data/keeping-host.js'
import { describeArchivable, describeRestorable, SavedBackups } from '../support/data/saved-backups.js'
import { hastyClock } from '../support/data/settled-files.js'
import { runShell } from '../support/data/tree-facts.js'

const firstSeed = Number(process.env['BACKUP_SEED'] ?? 1)
const seedCount = Number(process.env['BACKUP_SEEDS'] ?? 2)
/** Each round is a backup whose parent is that of the round before. Few edits leave most files to the base. */
const editCounts = [100_000, 12, 60, 0]

for (const version of ["the machine's", 'a current'])
  describe(`backups under hostile writes, with ${version} restic`, function () {
    this.timeout(300_000)
    let folder: string
    let host: KeepingHost | undefined
    let saved: SavedBackups

    beforeEach(async function () {
      const restic = version === 'a current' ? backupToolOrSkip(this, 'restic') : undefined
      folder = mkdtempSync('/var/tmp/skep-saved-')
      saved = await new SavedBackups(folder, restic).create()
      host = await new KeepingHost('ext4', 128 * 2 ** 20, saved.environment).start(hastyClock)
    })
    afterEach(async () => {
      if (!host) return
      await host.end()
      host = undefined
      rmSync(folder, { recursive: true })
    })

    /** Leaves a plain copy of the frozen source in `expected`. */
    async function saveUnder(
      writer: HostileWriter,
      own: KeepingHost,
      editCount: number,
      more: Partial<OrderOf<'save'>> = {},
    ): Promise<string> {
      let editing: Promise<unknown> = Promise.resolve()
      let stop = (): void => undefined
      const startEditing = (): void => {
        editing = writer.editDuring(editCount, () => new Promise<void>((resolve) => (stop = resolve)))
      }
      const stopEditing = async (): Promise<void> => {
        stop()
        await editing
      }
      own.pauseWriter = async (work) => {
        await stopEditing()
        await writer.settle()
        try {
          return await work()
        } finally {
          runShell(folder, `rm -rf expected; cp -a ${own.volumes.folder('data')} expected`)
          startEditing()
        }
      }
      startEditing()
      const order = { ...saved.access, stack: 'shop', sources: [{ name: 'data' }], isScheduled: true, mayPatch: true }
      const { backup } = await own.backups.save({ ...order, ...more }, call).finally(stopEditing)
      return backup?.ID ?? ''
    }

    async function assertSingleFiles(id: string, expected: string): Promise<void> {
      const files = await saved.openFiles(id)
      const names = readdirSync(expected).sort()
      const [, ...listed] = await files.list('/data', 100)
      const describe = (name: string): unknown[] => {
        const stat = lstatSync(join(expected, name))
        return [name, stat.mode & 0o7777, stat.uid, stat.isFile() ? stat.size : 0]
      }
      assert.deepEqual(listed.map(({ Name, Mode, UID, Bytes }) => [Name, Mode, UID, Bytes]).sort(), names.map(describe))
      for (const { Name } of listed.filter(({ Type, Name }) => Type === 'file' && Name !== 'cold').slice(0, 2))
        assert.ok((await buffer(files.read(`/data/${Name}`))).equals(readFileSync(join(expected, Name))), Name)
    }

    for (let seed = firstSeed; seed < firstSeed + seedCount; seed++)
      it(`equal a plain copy of the frozen source for every reader, with seed ${seed}`, async () => {
        const own = host ?? assert.fail()
        await own.volumes.ensure({ name: 'data' })
        await using writer = new HostileWriter()
        await writer.begin(own.volumes.folder('data'), seed)
        // With it, a backup rather leaves the files of the last round out of its base than read all.
        writeFileSync(join(own.volumes.folder('data'), 'cold'), randomBytes(1000))
        runShell(own.volumes.folder('data'), 'truncate -s 15M cold')
        const expected = join(folder, 'expected')
        for (const editCount of editCounts) {
          const id = await saveUnder(writer, own, editCount)
          assert.equal(describeRestorable(join(await saved.restore(id), 'data')), describeRestorable(expected))
          assert.equal(describeRestorable(join(saved.restoreByManual(id), 'data')), describeRestorable(expected))
          assert.equal(describeArchivable(await saved.unpack(id, '/data')), describeArchivable(expected))
          await assertSingleFiles(id, expected)
        }
        assert.match(saved.run('restic snapshots --json'), /\.skep-patch/)
      })

    // Half of the seeds go to each version.
    for (let seed = firstSeed + Number(version === 'a current'); seed < firstSeed + seedCount; seed += 2)
      it(`equal such a copy after each increment, with seed ${seed}`, async () => {
        const own = host ?? assert.fail()
        await own.volumes.ensure({ name: 'data' })
        await using writer = new HostileWriter()
        await writer.begin(own.volumes.folder('data'), seed)
        const expected = join(folder, 'expected')
        let id = ''
        for (const editCount of [12, 100_000, 12, 30]) {
          await writer.edit(editCount === 30 ? 30 : 8)
          id = await saveUnder(writer, own, editCount, { isFollowed: true, isIncremental: true })
          if (!isIncrementId(id)) continue
          assert.equal(describeRestorable(join(await saved.restore(id), 'data')), describeRestorable(expected))
          assert.equal(describeArchivable(await saved.unpack(id, '/data')), describeArchivable(expected))
        }
        assert.ok(isIncrementId(id))
        await assertSingleFiles(id, expected)
      })
  })

import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { WriteRefusedError } from '#base/key-value.js'
import { nextTurn } from '#base/time-slice.js'
import { DiskWatch } from '#daemon/doctor/disk-watch.js'
import { Container } from '#engine/containers/container.js'
import type { ContainerRecord } from '#engine/containers/container-record.js'
import { userFilesHere } from '#engine/containers/files/user-files.js'
import { StateDb } from '#engine/containers/state-db.js'
import { systemClock } from '#sys/system-clock.js'
import { mountDisk } from '../lab/lab-disk.js'

/** `EXT4_IOC_SHUTDOWN` with `EXT4_GOING_FLAGS_NOLOGFLUSH`, as when the device has gone. */
const shutDown = 'import fcntl, os, struct, sys; fcntl.ioctl(os.open(sys.argv[1], 0), 0x8004587d, struct.pack("I", 2))'

const abort = (path: string): unknown => execFileSync('mount', ['-o', 'remount,abort', path])

const failures: Record<string, (path: string) => unknown> = {
  'after an I/O error': abort,
  'after its device has gone': (path) => execFileSync('python3', ['-c', shutDown, path]),
}

describe('an ext4 file system that has failed', function () {
  this.timeout(60_000)
  let folder: string
  let disk: string

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-failed-disk-'))
    disk = join(folder, 'disk')
    mountDisk(join(folder, 'image'), disk, { fileSystem: 'ext4', bytes: 32 * 2 ** 20 })
  })
  afterEach(() => {
    execFileSync('umount', ['-l', disk])
    rmSync(folder, { recursive: true })
  })

  it('makes the state database refuse every write, also one that would grow it, and still answer reads', async () => {
    const db = StateDb.open(join(disk, 'state.db'))
    const rows = db.bucket<string>('rows')
    await rows.put('kept', 'old')
    abort(disk)
    const refusals: Promise<void>[] = []
    for (const bytes of [2 ** 20, ...Array.from({ length: 20 }, () => 100)]) {
      refusals.push(assert.rejects(rows.put('kept', 'x'.repeat(bytes)), WriteRefusedError))
      await nextTurn()
    }
    await Promise.all(refusals)
    assert.equal(rows.get('kept'), 'old')
    await db.close()
  })

  for (const [when, fail] of Object.entries(failures))
    it(`is a problem with a container's data ${when}`, async () => {
      const container = new Container({
        name: 'db',
        config: {},
        mounts: [{ type: 'bind', source: disk, readWrite: true }],
        state: { status: 'running', startedMs: 1 },
      } as unknown as ContainerRecord)
      const own = { dataRoot: import.meta.dirname, execRoot: import.meta.dirname }
      const watch = new DiskWatch({
        ...own,
        listContainers: () => [container],
        files: userFilesHere,
        clock: systemClock,
      })
      const listFailed = async (): Promise<string[]> =>
        (await watch.listFindings()).flatMap(({ Code, Message }) => (Code === 'data-disk-failed' ? Message : []))
      assert.deepEqual(await listFailed(), [])
      fail(disk)
      assert.deepEqual(await listFailed(), [`${disk} is read-only. It contains data of db.`])
    })
})

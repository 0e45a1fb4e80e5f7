import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { BoundDirectoryGuard } from '#agent/data/bound-directory-guard.js'
import { UsedDirectories } from '#agent/data/used-directories.js'
import { userFilesHere } from '#engine/containers/files/user-files.js'
import { isMounted, mountsBelow, unmountAll } from '#engine/kernel/mount.js'
import { directoryNameOf } from '#model/backups/directory-name.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import { volumeUserOf } from '#model/data/local-volumes.js'
import type { ServiceId } from '#model/ids.js'
import { failureMessage } from '#model/monitoring/failure-message.js'
import { systemClock } from '#sys/system-clock.js'
import { containerSpec, serviceSpec, taskSpec } from '../support/cluster/objects.js'
import { BackupHost } from '../support/data/backup-host.js'
import { createCheapRepository } from '../support/data/backup-tools.js'
import { runShell } from '../support/data/tree-facts.js'

describe('a task whose bound directory was on a disk that is no longer mounted', function () {
  this.timeout(120_000)
  let root: string
  let path: string
  let host: BackupHost
  let guard: BoundDirectoryGuard

  async function findObstacle(): Promise<string> {
    const bind: MountSpec = { type: 'bind', source: path, target: '/data', readOnly: false, consistency: '' }
    const task = taskSpec({ container: containerSpec({ mounts: [bind] }) })
    const user = volumeUserOf({ id: 'db' as ServiceId, spec: serviceSpec('db', { task }) }, 1)
    const failure = await guard.findObstacle(user, 'host1')
    return failure ? failureMessage(failure) : ''
  }
  const mountDisk = (): unknown => runShell(root, 'mount --bind disk mnt')
  const unmountDisk = (): unknown => runShell(root, 'umount mnt')

  beforeEach(async () => {
    root = mkdtempSync('/var/tmp/skep-missing-disk-')
    path = join(root, 'mnt/db')
    host = await new BackupHost(join(root, 'host'), { engineId: 'e1', hostname: 'host1' }, process.env).start()
    const used = new UsedDirectories(host.store)
    guard = new BoundDirectoryGuard({
      files: userFilesHere,
      isMounted,
      boundPathOf: () => undefined,
      used,
      clock: systemClock,
    })
    runShell(root, 'mkdir -p mnt disk/db; echo new >disk/db/rows')
    mountDisk()
    assert.equal(await findObstacle(), '')
  })
  afterEach(() => {
    host.backups.staged[Symbol.dispose]()
    for (const { target } of mountsBelow(root)) unmountAll(target)
    rmSync(root, { recursive: true })
  })

  const remains = {
    nothing: ':',
    'a new, empty directory': 'mkdir mnt/db',
    'the data from before the disk': 'mkdir mnt/db; echo old >mnt/db/rows',
  }
  for (const [what, script] of Object.entries(remains))
    it(`waits for it if there is ${what} in its place`, async () => {
      unmountDisk()
      runShell(root, script)
      assert.match(await findObstacle(), /mnt\/db has vanished, because \S+\/mnt is not mounted/)
      mountDisk()
      assert.equal(await findObstacle(), '')
    })

  it('goes on without it once a user confirms that, which counts only while the disk is missing', async () => {
    assert.equal(await guard.confirm(path), false)
    unmountDisk()
    assert.match(await findObstacle(), /create the directory, and run "skep volume confirm/)
    runShell(root, 'mkdir mnt/db')
    assert.ok((await findObstacle()).includes(`"skep volume confirm host1:${path}"`))
    assert.equal(await guard.confirm(path), true)
    assert.equal(await findObstacle(), '')
  })

  it('goes on with a backup that was restored in its place', async () => {
    const access = { repository: join(root, 'repository'), credentials: 'RESTIC_PASSWORD=correct horse' }
    await createCheapRepository(access.repository)
    const [source, call] = [{ name: directoryNameOf(path), path }, { signal: new AbortController().signal }]
    const { backup } = await host.backups.save({ ...access, stack: 'shop', sources: [source], isScheduled: true }, call)
    unmountDisk()
    const targets = [{ from: source.name, to: source }]
    await host.backups.staged.stage({ ...access, restoreId: 'one', snapshotId: backup?.ID ?? '', targets }, call)
    assert.notEqual(await findObstacle(), '')
    await host.backups.staged.swap({ restoreId: 'one' }, call)
    assert.equal(await findObstacle(), '')
  })

  it('starts on another directory of that disk', async () => {
    runShell(root, 'mv mnt/db mnt/old; mkdir mnt/db; echo copied >mnt/db/rows')
    assert.equal(await findObstacle(), '')
  })
})

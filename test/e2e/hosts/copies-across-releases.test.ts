import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isSubvolume } from '#engine/kernel/btrfs.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { eventually } from '../../support/eventually.js'
import { skipBecause } from '../../support/skip.js'
import { runShell } from '../../support/data/tree-facts.js'
import { allWell } from '../../lab/faults.js'

describe('copies of a volume on btrfs, while its nodes are upgraded from 0.5.0', function () {
  this.timeout(300_000)
  let lab: Lab
  let writes = 0

  before(async function () {
    if (!isInHistory('0.5.0')) skipBecause(this, 'the upgrade from 0.5.0 needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    const disk = { fileSystem: 'btrfs' } as const
    lab = await startSwarm({ hosts: 2, managers: 1, disks: [disk, disk], daemon: await earlierDaemon('0.5.0') })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const folderOn = (host: LabHost): string => join(host.dataRoot, 'volumes/data/_data')
  const write = (host: LabHost): void => writeFileSync(join(folderOn(host), 'file'), `write ${++writes}\n`)

  async function assertCopies(primary: LabHost, standby: LabHost): Promise<void> {
    const hasArrived = (): boolean =>
      runShell(standby.dataRoot, `cat volumes/.standby/*/received/data/*/file 2>&1`).includes(`write ${writes}\n`)
    for (let round = 0; round < 2; round++) {
      write(primary)
      await eventually(`${standby.name} has write ${writes}`, hasArrived, { timeoutMs: 90_000 })
    }
  }

  function assertHasData(host: LabHost): void {
    assert.equal(readFileSync(join(folderOn(host), 'file'), 'utf8'), `write ${writes}\n`)
  }

  it('use snapshots both ways with the older node, and after its upgrade and a restore', async () => {
    const [manager, worker] = [lab.host(1), lab.host(2)]
    const moveTo = async (host: LabHost): Promise<void> => {
      await manager.skep('volume', 'move', 'data', host.name)
      assertHasData(host)
    }
    await manager.upgrade()
    await allWell(manager, 60_000)
    await manager.skep('volume', 'create', '--copies', '2', '--copy-every', '1s', 'data')
    await assertCopies(manager, worker)
    await moveTo(worker)
    await assertCopies(worker, manager)
    await moveTo(manager)
    await assertCopies(manager, worker)

    await worker.upgrade()
    await allWell(manager, 60_000)
    await assertCopies(manager, worker)
    const large = randomBytes(32 * 2 ** 20)
    writeFileSync(join(folderOn(manager), 'large'), large)
    const countRead = (): number => Number(/\d+/.exec(readFileSync(`/proc/${manager.daemon?.pid}/io`, 'utf8'))?.[0])
    const areRoundsCheap = async (): Promise<boolean> => {
      const before = countRead()
      await assertCopies(manager, worker)
      return countRead() - before < large.length
    }
    await eventually('rounds read less than the volume has', areRoundsCheap, { timeoutMs: 90_000 })
    const [credentials, repository] = [join(lab.folder, 'restic.env'), join(manager.dataRoot, 'repository')]
    writeFileSync(credentials, 'RESTIC_PASSWORD=password\n', { mode: 0o600 })
    await manager.skep('volume', 'update', '--copies', '1', 'data')
    await moveTo(worker)
    await worker.skep('volume', 'backup', 'data', '--to', repository, '--credentials-file', credentials)
    await worker.skep('volume', 'rm', 'data')
    await worker.skep('volume', 'restore', 'data', '--from', repository, '--credentials-file', credentials)
    assertHasData(worker)
    assert.ok(isSubvolume(folderOn(worker)))
    for (const host of lab.hosts) assert.doesNotMatch(readFileSync(host.logPath, 'utf8'), /comparing all of it/)
  })
})

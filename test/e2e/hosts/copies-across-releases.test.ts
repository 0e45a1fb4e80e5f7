import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isSubvolume } from '#engine/kernel/btrfs.js'
import { currentRelease } from '#model/release.js'
import { converged, printLogs, spread, startSwarm } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { eventually } from '../../support/eventually.js'
import { runEarlier } from '../../support/releases/run-earlier.js'
import { skipBecause } from '../../support/skip.js'
import { runShell } from '../../support/data/tree-facts.js'
import { allWell } from '../../lab/faults.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { quickService } from '../../support/sources/lab-forge.js'

/** Each test goes on with the swarm of the one before. */
describe('volumes on btrfs, while a manager and a worker are upgraded from 0.6.0', function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost
  let writes = 0

  before(async function () {
    if (!isInHistory('0.6.0')) skipBecause(this, 'the upgrade from 0.6.0 needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    const disk = { fileSystem: 'btrfs' } as const
    lab = await startSwarm({ hosts: 2, managers: 1, disks: [disk, disk], daemon: await earlierDaemon('0.6.0') })
    ;[manager, worker] = [lab.host(1), lab.host(2)]
    await manager.skep('volume', 'create', '--copies', '2', '--copy-every', '1s', 'data')
    mkdirSync(pathOf('shop'))
    const db = quickService({ volumes: ['rows:/rows'] })
    writeFileSync(pathOf('shop/compose.yml'), JSON.stringify({ services: { db }, volumes: { rows: {} } }))
    await runEarlier('0.6.0', manager, 'deploy', '--yes', '-f', pathOf('shop/compose.yml'))
    await createCheapRepository(pathOf('backups'))
    writeFileSync(pathOf('credentials'), 'RESTIC_PASSWORD=correct horse\n', { mode: 0o600 })
    const files = ['--recovery-file', pathOf('recovery'), '--credentials-file', pathOf('credentials')]
    await runEarlier('0.6.0', manager, 'backup', 'setup', pathOf('backups'), ...files)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const pathOf = (name: string): string => join(lab.folder, name)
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

  async function moveTo(host: LabHost): Promise<void> {
    await manager.skep('volume', 'move', 'data', host.name)
    assertHasData(host)
  }

  async function waitForRelease(host: LabHost, release: string): Promise<void> {
    const isKnown = async (): Promise<boolean> =>
      (await manager.skep('node', 'inspect', '-f', '{{.Description.Engine.EngineVersion}}', host.name)) === release
    await eventually(`${host.name} reports ${release}`, isKnown, { timeoutMs: 60_000 })
    await allWell(manager, 60_000)
  }

  async function upgrade(host: LabHost): Promise<void> {
    await host.upgrade()
    await waitForRelease(host, currentRelease)
  }

  function itKeepsItsData(): void {
    it('are copied and moved both ways', async () => {
      await assertCopies(manager, worker)
      await moveTo(worker)
      await assertCopies(worker, manager)
      await moveTo(manager)
      await assertCopies(manager, worker)
    })

    it("leave each node that is drained, and are in their stack's backup on each", async () => {
      const inDb = (line: string): Promise<string> => manager.skep('service', 'exec', 'shop_db', 'sh', '-c', line)
      const findHome = async (): Promise<LabHost> =>
        worker.name in (await spread(manager, await converged(manager, 'shop_db', 1, 60_000))) ? worker : manager
      for (let round = 0; round < 2; round++) {
        const [home, row] = [await findHome(), randomBytes(8).toString('hex')]
        await inDb(`echo ${row} >/rows/last`)
        assert.match(await manager.skep('backup', 'now', 'shop'), /^Backed up shop/m)
        await manager.skep('backup', 'cp', 'shop', 'db:/rows/last', pathOf(row))
        assert.equal(readFileSync(pathOf(row), 'utf8'), `${row}\n`)
        await manager.skep('node', 'update', '--availability', 'drain', home.name)
        assert.notEqual((await findHome()).name, home.name)
        assert.equal(await inDb('cat /rows/last'), row)
        await manager.skep('node', 'update', '--availability', 'active', home.name)
      }
      if (!existsSync(folderOn(manager))) await moveTo(manager)
    })
  }

  describe('with an upgraded worker under the previous leader', () => {
    before(() => upgrade(worker))
    itKeepsItsData()
  })

  describe('with a previous worker under an upgraded leader', () => {
    before(async () => {
      await worker.downgrade(await earlierDaemon('0.6.0'))
      await waitForRelease(worker, '0.6.0')
      await upgrade(manager)
    })
    itKeepsItsData()
  })

  describe('after the last upgrade', () => {
    it('are still copied by snapshots, and restored as subvolumes', async () => {
      await upgrade(worker)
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
      const [credentials, repository] = [pathOf('credentials'), join(manager.dataRoot, 'repository')]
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
})

import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { comparePacksEveryMs } from '#agent/data/backups/lost-packs.js'
import type { Clock } from '#base/clock.js'
import type { BackupCatalog } from '#model/backups/backup-catalog.js'
import type { ResultOf } from '#model/backups/backup-jobs.js'
import { mountDisk } from '../../lab/lab-disk.js'
import { sampleDescription, samplePlace } from '../../support/data/catalog-contract.js'
import { call, KeepingHost } from '../../support/data/keeping-host.js'
import { SavedBackups } from '../../support/data/saved-backups.js'
import { hastyClock, settleFiles } from '../../support/data/settled-files.js'
import { runShell } from '../../support/data/tree-facts.js'

const fileBytes = 300_000

describe('increments in a repository with faults', function () {
  this.timeout(300_000)
  let host: KeepingHost
  let saved: SavedBackups
  let catalog: BackupCatalog
  let skippedMs: number
  const clock: Clock = {
    ...hastyClock,
    nowMs: () => hastyClock.nowMs() + skippedMs,
    monotonicMs: () => hastyClock.monotonicMs() + skippedMs,
  }
  const pathOf = (name: string): string => join(host.volumes.folder('data'), name)
  const listIds = async (): Promise<string[]> => (await catalog.list()).stacks.map(({ id }) => id)
  const listPacks = (): string[] =>
    readdirSync(join(saved.access.repository, 'data'), { recursive: true, encoding: 'utf8' })
      .map((name) => join(saved.access.repository, 'data', name))
      .filter((path) => statSync(path).isFile())

  async function save(isIncremental = true): Promise<ResultOf<'save'>> {
    await settleFiles()
    const part = { sources: [{ name: 'data' }], isFollowed: true }
    const order = { ...saved.access, ...part, stack: 'shop', isScheduled: true, mayPatch: true, isIncremental }
    return host.backups.save(order, call)
  }

  /** Overwrites a file, and backs the stack up. Returns the packs with the new data, and with the record. */
  async function backUp(name: string, isIncremental = true) {
    writeFileSync(pathOf(name), randomBytes(fileBytes))
    const atFirst = listPacks()
    const { backup, sources, inChain } = await save(isIncremental)
    const [snapshotId, withData] = [backup?.ID ?? '', listPacks()]
    const data = [{ snapshotId, timeMs: 0, nodeId: '', nodeName: '', sources, users: [] }]
    const description = { ...sampleDescription({ stack: 'shop', timeMs: Date.now() }), data, images: [] }
    const { id } = await catalog.saveStack({ ...description, ...(isIncremental && { isIncremental }) })
    const dataPack = withData.find((path) => !atFirst.includes(path) && statSync(path).size > fileBytes)
    const recordPacks = listPacks().filter((path) => !withData.includes(path))
    return { id, snapshotId, inChain, dataPack: dataPack ?? assert.fail('no pack is new'), recordPacks }
  }

  async function assertRestores({ snapshotId }: { snapshotId: string }): Promise<void> {
    const folder = join(await saved.restore(snapshotId), 'data')
    for (const name of readdirSync(pathOf('')))
      assert.ok(readFileSync(join(folder, name)).equals(readFileSync(pathOf(name))), name)
  }

  beforeEach(async () => {
    skippedMs = 0
    host = await new KeepingHost('ext4', 512 * 2 ** 20).start(clock)
    host.identity.swarm = { id: samplePlace.clusterId, nodeId: 'n1' }
    mountDisk(join(host.top, 'share.image'), join(host.top, 'share'), { fileSystem: 'ext4', bytes: 128 * 2 ** 20 })
    saved = await new SavedBackups(join(host.top, 'share')).create()
    catalog = host.openCatalog({ ...saved.access, ...call })
    await host.write('data', 'base')
  })
  afterEach(() => host.end())

  it('get a new base within an hour of the loss of a pack, and only then', async () => {
    await backUp('table', false)
    skippedMs += comparePacksEveryMs
    const { inChain, dataPack } = await backUp('upload')
    assert.equal(inChain, 'increment')
    rmSync(dataPack)
    skippedMs += comparePacksEveryMs
    const next = await backUp('table')
    await assertRestores(next)
    assert.deepEqual([next.inChain, (await backUp('table')).inChain], ['base', 'increment'])
  })

  it('get a new base if another host has taken the lost pack out of the index', async () => {
    await backUp('table', false)
    rmSync((await backUp('upload')).dataPack)
    saved.run('restic rebuild-index')
    skippedMs += comparePacksEveryMs
    await assertRestores(await backUp('table'))
  })

  it('go if they lack data and a later backup is sound, so that the check passes again', async () => {
    const [night, before, unreadable] = [await backUp('table', false), await backUp('table'), await backUp('table')]
    const [atGap, behind] = [await backUp('table'), await backUp('table')]
    for (const path of [atGap.dataPack, ...unreadable.recordPacks]) rmSync(path)
    await assert.rejects(catalog.checkAndExpire([]), /is damaged/)
    assert.equal((await listIds()).at(-1), behind.id)
    const next = await backUp('table', false)
    await assert.rejects(catalog.checkAndExpire([], { retention: 'all' }), /is damaged/)
    await catalog.checkAndExpire([])
    assert.deepEqual(await listIds(), [night.id, before.id, next.id])
    await saved.restore(before.snapshotId)
    await assertRestores(next)
  })

  it('leave a damaged nightly backup to the owner, whose pack may come back', async () => {
    const night = await backUp('table', false)
    await backUp('table')
    renameSync(night.dataPack, join(host.top, 'share/pack'))
    await catalog.repairIndex()
    const next = await backUp('table', false)
    await assert.rejects(catalog.checkAndExpire([]), /is damaged/)
    assert.deepEqual(await listIds(), [night.id, next.id])
    await assert.rejects(catalog.eraseParts([]), new RegExp(`rm shop ${night.id.slice(0, 12)}"`))
    renameSync(join(host.top, 'share/pack'), night.dataPack)
    await catalog.checkAndExpire([])
    await saved.restore(night.snapshotId)
  })

  it("leave the rest of a directory's disk to the nightly backup, and freeze nothing meanwhile", async () => {
    await backUp('table', false)
    runShell(host.top, 'fallocate -l $(($(df -B1 --output=avail share | tail -1) - 8000000)) share/filler')
    host.onFreeze = () => assert.fail('it has frozen the writers')
    await assert.rejects(backUp('table'), /is nearly full/)
    host.onFreeze = () => undefined
    await backUp('table', false)
    rmSync(join(host.top, 'share/filler'))
    const next = await backUp('table')
    assert.equal(next.inChain, 'increment')
    await assertRestores(next)
  })
})

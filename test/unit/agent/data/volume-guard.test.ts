import { strict as assert } from 'node:assert'
import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { VolumeGuard } from '#agent/data/volume-guard.js'
import { StatusError } from '#base/errors.js'
import { idSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import { lossFindings } from '#daemon/doctor/loss-findings.js'
import { VolumeStore } from '#engine/volume/volume-store.js'
import { volumeUserOf } from '#model/data/local-volumes.js'
import { backupSeriesLabel } from '#model/data/volume-backup.js'
import type { VolumeData } from '#model/data/volume-location.js'
import { lossesMax } from '#model/data/volume-loss.js'
import type { ServiceId } from '#model/ids.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { asRoot } from '#test/support/skip.js'
import { failureMessage } from '#model/monitoring/failure-message.js'

describe("the guard of a task's volumes", () => {
  const name = 'pg-wal'
  let root: string
  let db: MemoryKeyValue
  let volumes: VolumeStore
  let guard: VolumeGuard
  let recorded: VolumeData | undefined
  let managerError: Error | undefined
  let shareNode: string | undefined

  function boot(): void {
    volumes = new VolumeStore(join(root, 'volumes'), db, idSource(seededRng(1)), new ManualClock(), {
      users: () => new Map(),
    })
    guard = new VolumeGuard({
      volumes,
      async reportMissing() {
        if (managerError) throw managerError
        return { ...(recorded && { data: recorded }), ...(shareNode && { shareNode }), copies: '. Or take the backup' }
      },
    })
  }

  async function write(bytes: number, file = 'rows'): Promise<void> {
    writeFileSync(join(volumes.folder(name), file), Buffer.alloc(bytes))
    recorded = (await guard.report([{ name, createdMs: 0 }]))[0]?.data
  }

  async function findObstacle(labels: Record<string, string> = {}): Promise<string> {
    const container = containerSpec({
      mounts: [{ type: 'volume', source: name, target: '/data', readOnly: false, consistency: '' }],
    })
    const spec = serviceSpec('db', { labels, task: taskSpec({ container }) })
    const failure = await guard.findObstacle(volumeUserOf({ id: 'db' as ServiceId, spec }, 1))
    return failure ? failureMessage(failure) : ''
  }

  const listProblems = async (): Promise<unknown[]> => (await lossFindings(volumes)).map(({ Code }) => Code)
  const takeAway = (path = 'volumes'): void => renameSync(join(root, path), join(root, 'disk'))

  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'skep-guard-'))
    db = new MemoryKeyValue()
    managerError = undefined
    shareNode = undefined
    boot()
    await volumes.ensure({ name, labels: { own: 'x', [backupSeriesLabel]: 's1' } })
    await write(2e6)
  })
  afterEach(() => rmSync(root, { recursive: true }))

  it('gives a task no empty volume in the place of a share that was created on other nodes only', async () => {
    await volumes.remove(name, false)
    ;[recorded, shareNode] = [undefined, 'host2']
    assert.match(await findObstacle(), /volume pg-wal is a share on host2, and this node lacks it.*volume create/)
    assert.equal(volumes.has(name), false)
    await volumes.ensure({ name, options: { type: 'nfs', o: 'addr=192.0.2.1', device: ':/wal' } })
    assert.equal(await findObstacle(), '')
  })

  it('creates no volume that the file calls external, unless it is a cache', async () => {
    await volumes.remove(name, false)
    recorded = undefined
    const labels = { 'skep.external-volumes': `other,${name}` }
    assert.match(await findObstacle(labels), /volume pg-wal is external, and this node lacks it.*volume create/)
    assert.equal(await findObstacle({ ...labels, 'skep.volume-policy': 'fresh' }), '')
    assert.equal(await findObstacle({ 'skep.external-volumes': 'other' }), '')
    await volumes.ensure({ name })
    assert.equal(await findObstacle(labels), '')
  })

  for (const path of ['volumes', `volumes/${name}`, `volumes/${name}/_data`])
    it(`holds tasks and copies back, but no other container, while the disk at ${path} is not mounted`, async () => {
      takeAway(path)
      mkdirSync(join(root, path, 'lost+found'), { recursive: true })
      boot()
      assert.match(await findObstacle(), /last seen with 2MB, has vanished .* Or take the backup\. .*volume confirm/)
      assert.match((await volumes.absent.warnOfEmptyStart(name)).join(), /has vanished/)
      writeFileSync(join((await volumes.acquire(name, 'c1')).root, 'new-database'), Buffer.alloc(2e6))
      boot()
      assert.match(await findObstacle(), /has vanished/)
      await assert.rejects(
        volumes.use(name, 'backup', async () => undefined),
        /has vanished/,
      )
      assert.deepEqual(await listProblems(), ['volume-vanished'])
      rmSync(join(root, path), { recursive: true })
      renameSync(join(root, 'disk'), join(root, path))
      assert.deepEqual([await listProblems(), await findObstacle()], [[], ''])
    })

  it('accepts volumes that were copied to another disk', async () => {
    takeAway()
    cpSync(join(root, 'disk'), volumes.root, { recursive: true })
    assert.deepEqual([await findObstacle(), await listProblems()], ['', []])
  })

  it('learns from the managers of a volume whose record is lost too, and waits for them', async () => {
    takeAway()
    db = new MemoryKeyValue()
    boot()
    managerError = new StatusError('unavailable', 'no leader')
    assert.match(await findObstacle(), /waiting for the managers/)
    managerError = undefined
    assert.match(await findObstacle(), /last seen with 2MB, has vanished/)
  })

  asRoot(it)('lets a task start without a volume that a user has removed', async () => {
    await volumes.remove(name, false)
    boot()
    assert.deepEqual([await findObstacle(), volumes.has(name)], ['', false])
  })

  it('takes the policy fresh of one service for no consent to the loss of the data of another', async () => {
    takeAway()
    assert.equal(await findObstacle({ 'skep.volume-policy': 'fresh' }), '')
    assert.match(await findObstacle(), /has vanished/)
  })

  asRoot(it)('lets a cache start empty', async () => {
    await volumes.remove(name, false)
    await volumes.ensure({ name })
    takeAway()
    assert.deepEqual([await findObstacle({ 'skep.volume-policy': 'fresh' }), await listProblems()], ['', []])
    await volumes.acquire(name, 'c1')
  })

  it('goes on with an empty volume of another identity and series once that is confirmed', async () => {
    takeAway()
    assert.deepEqual(await volumes.confirmLoss(name, true), { Vanished: true, Losses: [] })
    assert.match(await findObstacle(), /has vanished/)
    await volumes.confirmLoss(name, false)
    assert.deepEqual([await findObstacle(), await listProblems(), volumes.labelsOf(name)], ['', [], { own: 'x' }])
    assert.notEqual(volumes.createdMsOf(name), recorded?.createdMs)
  })

  it('warns a container that would get an empty volume in place of one that has moved away', async () => {
    for (const one of [name, 'new']) assert.deepEqual(await volumes.absent.warnOfEmptyStart(one), [])
    await volumes.setAside(name, 'old')
    assert.match((await volumes.absent.warnOfEmptyStart(name)).join(), /starts empty/)
  })

  asRoot(it)('notices the loss of a volume with backups that has only just arrived', async () => {
    cpSync(join(volumes.root, name), join(volumes.root, '.new'), { recursive: true })
    await volumes.remove(name, false)
    await volumes.adopt(name, '.new', { [backupSeriesLabel]: 's1' })
    await write(1)
    assert.deepEqual(await listProblems(), ['volume-shrunk'])
  })

  it('forgets the loss of a rebuilt member, unless there was another since the leader has looked', async () => {
    const createdMs = volumes.createdMsOf(name)
    rmSync(join(volumes.folder(name), 'rows'))
    await findObstacle()
    await volumes.contents.endLosses({ name, createdMs })
    assert.deepEqual(await listProblems(), ['volume-shrunk'])
    await volumes.contents.endLosses({ name, createdMs: volumes.createdMsOf(name) })
    assert.deepEqual(await listProblems(), [])
  })

  it('only warns of a volume that shrinks, until it is empty', async () => {
    const listLevels = async (): Promise<unknown[]> => (await lossFindings(volumes)).map(({ Level }) => Level)
    await write(4e5)
    assert.deepEqual(await listLevels(), ['warning'])
    await write(2e6)
    rmSync(join(volumes.folder(name), 'rows'))
    await findObstacle()
    assert.deepEqual(await listLevels(), ['problem'])
  })

  it('makes no old copy of a volume that has vanished', async () => {
    takeAway(`volumes/${name}/_data`)
    await volumes.setAside(name, 'old')
    assert.deepEqual([await volumes.list({ usage: false }), await listProblems()], [[], []])
  })

  it('notices an emptied volume before its task fills it again, and reports that until it is confirmed', async () => {
    rmSync(join(volumes.folder(name), 'rows'))
    assert.equal(await findObstacle(), '')
    await write(2e6)
    boot()
    assert.deepEqual(await listProblems(), ['volume-shrunk'])
    assert.match((await volumes.confirmLoss(name, false)).Losses.join(), /^it had 2MB at \S+, and 0B at/)
    assert.deepEqual(await listProblems(), [])
  })

  it('has only a few copies kept of a volume that fills and drains', async () => {
    const createdMs = volumes.createdMsOf(name)
    for (let round = 0; round < lossesMax + 2; round++) for (const bytes of [1, 2e6]) await write(bytes)
    assert.equal(volumes.createdMsOf(name), createdMs + lossesMax)
  })

  it("takes the end of SQLite's write-ahead log for no loss", async () => {
    for (const bytes of [4e6, 0]) await write(bytes, 'rows-wal')
    assert.deepEqual(await listProblems(), [])
  })
})

import { strict as assert } from 'node:assert'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Restorer, type RestorerDeps } from '#agent/data/backups/restorer.js'
import { HostCopies } from '#agent/data/copies/host-copies.js'
import { conflict } from '#base/errors.js'
import { idSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import { VolumeStore } from '#engine/volume/volume-store.js'
import { backupSeriesLabel } from '#model/data/volume-backup.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'

const names = ['data', 'log']
const order = { id: 'abcdef123456', volumes: names.map((name) => ({ name, labels: {} })) }
const answer = names.map((name) => ({ Name: name, KeptAs: `${name}.old-abcdef123456` }))

describe('volumes that are restored empty', () => {
  let root: string
  let db: MemoryKeyValue
  let volumes: VolumeStore
  const ids = idSource(seededRng(1))
  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'skep-empty-'))
    db = new MemoryKeyValue()
    await startDaemon()
    for (const name of names) {
      await volumes.create({ Name: name, Labels: { [backupSeriesLabel]: 'first', own: 'yes' } })
      writeFileSync(join(volumes.folder(name), 'rows'), name)
    }
  })
  afterEach(() => rmSync(root, { recursive: true, force: true }))

  async function startDaemon(hooks: Pick<RestorerDeps, 'stopMembers' | 'onRestored'> = {}): Promise<HostCopies> {
    const clock = new ManualClock()
    volumes = new VolumeStore(join(root, 'volumes'), db, ids, clock, { users: () => new Map([['data', ['task']]]) })
    const restorer = new Restorer({ volumes, restores: db.bucket('restores'), clock, runningUsers: () => [], ...hooks })
    await restorer.recover()
    return new HostCopies({
      volumes,
      standbys: db.bucket('standbys'),
      moves: db.bucket('moves'),
      backups: {
        list: () => Promise.resolve([]),
        restoreKept: (kept, id = ids.hexId()) => restorer.restoreKept(id, kept),
      },
      findAccess: () => Promise.resolve(undefined),
      environment: process.env,
      clock,
    })
  }
  const filesOf = (name: string): string[] => readdirSync(volumes.folder(name))

  /** Each begins the restore, which never gets past its call of `die`. */
  const crashes: Record<string, (die: () => Promise<never>) => Promise<HostCopies>> = {
    'while the task stops': (die) => startDaemon({ stopMembers: die }),
    'between the two renames of a volume': async (die) => {
      const copies = await startDaemon()
      volumes.adopt = die
      return copies
    },
    'before it has answered': (die) => startDaemon({ onRestored: die }),
  }
  for (const [when, prepare] of Object.entries(crashes))
    it(`keep their data in the copies that the answer names, if the daemon dies ${when}`, async () => {
      await new Promise<void>((resolve, reject) => {
        prepare(() => new Promise(() => resolve()))
          .then((copies) => copies.restoreEmpty(order))
          .catch(reject)
      })
      const copies = await startDaemon()
      assert.deepEqual(filesOf('data'), filesOf('log'), 'all volumes are replaced, or none')
      assert.deepEqual(await copies.restoreEmpty(order), answer)
      for (const { Name, KeptAs } of answer) assert.deepEqual([filesOf(Name), filesOf(KeptAs)], [[], ['rows']])
      assert.deepEqual(volumes.labelsOf('data'), { own: 'yes' }, 'its backups begin a new series')
    })

  it('are replaced although the container of a member is just starting', async () => {
    const copies = await startDaemon({
      async stopMembers({ isDryRun }) {
        if (!isDryRun) await volumes.release('data', 'starting')
        return ['task']
      },
    })
    await volumes.acquire('data', 'starting')
    assert.deepEqual(await copies.restoreEmpty(order), answer)
  })

  it("do not take a service's schedule from a leader of the previous release", async () => {
    const labels = { 'skep.backup.schedule': '@daily', 'skep.backup.to': '/backups', 'skep.backup.secret': 'restic' }
    await (await startDaemon()).restoreEmpty({ ...order, volumes: [{ name: 'data', labels }] })
    assert.deepEqual(volumes.labelsOf('data'), { own: 'yes' })
  })

  it("keep a user's own schedule whole, whatever a service's has", async () => {
    const own = { 'skep.backup.schedule': '@hourly', 'skep.backup.to': '/own', 'skep.backup.credentials-file': '/key' }
    await volumes.changeLabels('data', () => own)
    const labels = { 'skep.backup.schedule': '@daily', 'skep.backup.keep': '1', 'skep.backup.secret': 'restic' }
    await (await startDaemon()).restoreEmpty({ ...order, volumes: [{ name: 'data', labels }] })
    assert.deepEqual(volumes.labelsOf('data'), own)
  })

  it('stay as they are if the leader refuses to stop their task', async () => {
    const copies = await startDaemon({ stopMembers: () => Promise.reject(conflict('waits for db.3')) })
    await assert.rejects(copies.restoreEmpty(order), /waits for db\.3/)
    await assert.rejects(copies.restoreEmpty({ ...order, id: '../data' }), /hexadecimal/)
    assert.deepEqual(names.map(filesOf), [['rows'], ['rows']])
  })

  it('can come back on a node without the live volumes, each with the labels of the order', async () => {
    const copies = await startDaemon()
    for (const name of names) await volumes.setAside(name, `${name}.old-abcdef123456`)
    const labels = { labels: { of: 'data' }, besideLabels: { log: { of: 'log' } } }
    await copies.restore({ volume: 'data', id: 'data.old-abcdef123456', beside: names, ...labels, isDryRun: false })
    assert.deepEqual(
      names.map((name) => volumes.labelsOf(name)['of']),
      names,
    )
  })
})

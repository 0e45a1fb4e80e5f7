import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import { toResticId } from '#model/backups/increment-id.js'
import { dayMs } from '#model/backups/retention.js'
import { sampleDescription, samplePlace } from '../support/data/catalog-contract.js'
import { call, KeepingHost } from '../support/data/keeping-host.js'
import { describeRestorable, SavedBackups } from '../support/data/saved-backups.js'
import { hastyClock, settleFiles } from '../support/data/settled-files.js'
import { runShell } from '../support/data/tree-facts.js'

describe('the increments of a backup', function () {
  this.timeout(120_000)
  let host: KeepingHost
  let saved: SavedBackups
  let folder: string
  const part = { sources: [{ name: 'data' }], isFollowed: true }
  const idOf = ({ backup }: ResultOf<'save'>): string => backup?.ID ?? ''
  const countSnapshots = (): number => readdirSync(join(saved.access.repository, 'snapshots')).length

  async function save(more: Partial<OrderOf<'save'>> = {}): Promise<ResultOf<'save'>> {
    await settleFiles()
    const order = { ...saved.access, ...part, stack: 'shop', isScheduled: true, mayPatch: true, isIncremental: true }
    return host.backups.save({ ...order, ...more }, call)
  }

  function write(content: string): Promise<ResultOf<'save'>> {
    writeFileSync(join(folder, 'file'), content)
    return save()
  }

  async function hasChanged(since: ResultOf<'save'>): Promise<boolean> {
    const order = { repository: saved.access.repository, stack: 'shop', parts: [part], savedIds: [idOf(since)] }
    return (await host.backups.saver.compare(order, call)).hasChanged
  }

  const restoreFile = async (result: ResultOf<'save'>): Promise<string> =>
    readFileSync(join(await saved.restore(idOf(result)), 'data/file'), 'utf8')

  beforeEach(async () => {
    host = await new KeepingHost('ext4').start(hastyClock)
    host.identity.swarm = { id: samplePlace.clusterId, nodeId: 'n1' }
    saved = await new SavedBackups(host.top).create()
    await host.write('data', 'base')
    folder = host.volumes.folder('data')
    // This disk is smaller than restic's temporary files.
    runShell(host.top, 'mkdir -p cache; rm -rf disk/host/cache; ln -s ../../cache disk/host/cache')
  })
  afterEach(() => host.end())

  it('store only the changed blocks, and nothing without a change', async () => {
    writeFileSync(join(folder, 'table'), randomBytes(6 * 2 ** 20))
    const base = await save({ isIncremental: false })
    assert.deepEqual([base.inChain, await hasChanged(base)], ['base', false])
    runShell(folder, 'dd if=/dev/urandom of=table bs=8k seek=100 count=1 conv=notrunc,fsync oflag=direct status=none')
    assert.equal(await hasChanged(base), true)
    const next = await save()
    const bytes = Number(saved.run(`restic dump ${toResticId(idOf(next))} /.skep-patch/data/blocks | wc -c`))
    assert.deepEqual([next.inChain, bytes], ['increment', 8192])
    assert.equal(describeRestorable(join(await saved.restore(idOf(next)), 'data')), describeRestorable(folder))
    await host.backups.readThrough({ ...saved.access, snapshotId: idOf(next) }, call)
    // The blocks of a direct write are read once more.
    const [last, count] = [await save(), countSnapshots()]
    assert.deepEqual([await hasChanged(last), await hasChanged(base)], [false, true])
    assert.deepEqual([idOf(await save()), countSnapshots()], [idOf(last), count])
    assert.deepEqual(
      (await host.backups.list({ ...saved.access, ...call, volume: 'data' })).map(({ ID }) => ID),
      [idOf(base)],
    )
  })

  it('freeze nothing while the repository is away, and go on afterwards', async () => {
    await save()
    const { repository } = saved.access
    renameSync(repository, `${repository}-away`)
    host.onFreeze = () => assert.fail('it has frozen the writers')
    await assert.rejects(write('meanwhile'), /there is no repository/)
    host.onFreeze = () => undefined
    renameSync(`${repository}-away`, repository)
    const next = await save()
    assert.deepEqual([next.inChain, await restoreFile(next)], ['increment', 'meanwhile'])
  })

  it('begin anew after an upload has failed, and after a restart', async () => {
    await save()
    const { repository } = saved.access
    host.onFreeze = () => renameSync(repository, `${repository}-away`)
    await assert.rejects(write('lost'))
    host.onFreeze = () => undefined
    renameSync(`${repository}-away`, repository)
    const again = await save()
    assert.deepEqual([again.inChain, await restoreFile(again)], ['base', 'lost'])
    await host.start(hastyClock)
    assert.deepEqual([await hasChanged(again), (await save()).inChain], [true, 'base'])
  })

  it('keep all that they rest on, and a gap costs only the moments behind it', async () => {
    const catalog = host.openCatalog({ ...saved.access, ...call })
    const listIds = async (): Promise<string[]> => (await catalog.list()).stacks.map(({ id }) => id)
    const results = [await write('0'), await write('1'), await write('2'), await write('3')]
    const ids: string[] = []
    for (const [at, result] of results.entries()) {
      const group = {
        snapshotId: idOf(result),
        timeMs: 0,
        nodeId: '',
        nodeName: '',
        sources: result.sources,
        users: [],
      }
      const timeMs = Date.now() - (at < 2 ? 3 * dayMs : 1_000) + at
      const description = {
        ...sampleDescription({ stack: 'shop', timeMs }),
        data: [group],
        images: [],
        isIncremental: true,
      }
      ids.push((await catalog.saveStack(description)).id)
    }
    await catalog.checkAndExpire([])
    assert.deepEqual(await listIds(), ids.slice(2))
    const removal = {
      id: '',
      stack: 'shop',
      backupIds: ids.slice(2, 3),
      isAll: false,
      requestedMs: 0,
      partIds: [],
      error: '',
      isGivenUp: false,
    }
    assert.deepEqual(await catalog.findRemovedParts(removal), [])
    const [, , third = '', fourth = ''] = results.map(idOf)
    assert.equal(await text(catalog.readFiles(fourth, '/data/file')), '3')
    saved.run(`rm repository/snapshots/${toResticId(fourth)}*`)
    assert.deepEqual([await listIds(), await text(catalog.readFiles(third, '/data/file'))], [ids.slice(2, 3), '2'])
    const next = await write('4')
    assert.deepEqual([next.inChain, await restoreFile(next)], ['base', '4'])
  })

  it('are whole backups where the kernel does not watch, and still need a change', async () => {
    await host.watches?.turnOff('a test')
    const first = await save()
    assert.deepEqual([first.inChain, await hasChanged(first)], [undefined, false])
    writeFileSync(join(folder, 'file'), 'later')
    assert.equal(await hasChanged(first), true)
  })
})

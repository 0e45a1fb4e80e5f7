import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nullLogger as log } from '#base/log.js'
import type { Stopped } from '#manager/raft/node-types.js'
import { ManagerTooOldError } from '#manager/store/release-guard.js'
import { endWayBack } from '#manager/store/releases.js'
import { readSnapshot } from '#manager/store/snapshot.js'
import { storeChangeCodec, wireChangeCodec } from '#manager/store/wire-codec.js'
import { MemoryStore } from '#manager/store/memory-store.js'
import type { Cluster } from '#model/cluster.js'
import { currentRelease, oldestRelease } from '#model/release.js'
import { checkRecordedRelease, followReleaseMin } from '#node/release-record.js'
import { systemClock } from '#sys/system-clock.js'
import { cluster } from '#test/support/cluster/objects.js'
import { eventually } from '#test/support/eventually.js'

const later = { managerReleaseMin: '0.99.0' }
const refusal = /runs skep \S+ but the swarm needs 0\.99\.0 .*Install skep 0\.99\.0 or later$/

/** A store that commits at once, and its log. */
async function storeWith(record: Partial<Cluster>): Promise<{ store: MemoryStore; entries: Uint8Array[] }> {
  const entries: Uint8Array[] = []
  const propose = async (data: Uint8Array): Promise<number> => {
    store.apply(entries.push(data), data)
    return entries.length
  }
  const store: MemoryStore = new MemoryStore({ propose }, wireChangeCodec, systemClock)
  await store.update((tx) => tx.create('cluster', cluster('cluster', record)))
  return { store, entries }
}

describe('a manager that is too old for its swarm', () => {
  let disk: { raftFolder: string }
  beforeEach(() => (disk = { raftFolder: mkdtempSync(join(tmpdir(), 'release-record-')) }))
  afterEach(() => rmSync(disk.raftFolder, { recursive: true }))

  it('refuses the log and the snapshot, and does not call them damaged', async () => {
    const { store, entries } = await storeWith(later)
    assert.throws(() => wireChangeCodec.decode(entries[0]!), refusal)
    await assert.rejects(readSnapshot(store.snapshot(), wireChangeCodec), ManagerTooOldError)
  })

  it('names the release also if the change has a table that it does not know', async () => {
    const change = storeChangeCodec.decode((await storeWith(later)).entries[0]!)
    change.actions.unshift({ action: 'remove', table: 'timeMachine' as never, id: 'a' })
    assert.throws(() => wireChangeCodec.decode(storeChangeCodec.encode(change)), refusal)
  })

  it('reads past the guard with which earlier releases end a change of the cluster', async () => {
    const change = storeChangeCodec.decode((await storeWith({})).entries[0]!)
    change.actions.push({ action: 'remove', table: 'that needs skep 0.5.0 or later' as never, id: '' })
    assert.deepEqual(
      wireChangeCodec.decode(storeChangeCodec.encode(change)).actions.map(({ table }) => table),
      ['cluster'],
    )
  })

  it('is not started again once it has met such an entry', async () => {
    const { store } = await storeWith({})
    await checkRecordedRelease(disk)
    const failure = new ManagerTooOldError('0.99.0')
    const stopped = Promise.resolve<Stopped>({ reason: 'failed', failure })
    await followReleaseMin({ store, raft: { stopped } }, { disk, log }, AbortSignal.abort())
    await assert.rejects(checkRecordedRelease(disk), refusal)
  })

  it("is known to the host's package, by a file that follows the store", async () => {
    const { store } = await storeWith({})
    const ended = new AbortController()
    const raft = { stopped: Promise.resolve<Stopped>({ reason: 'stopped' }) }
    const recording = followReleaseMin({ store, raft }, { disk, log }, ended.signal)
    const waitFor = (text: string): Promise<boolean> =>
      eventually(text, () => readFileSync(join(disk.raftFolder, 'release-min'), 'utf8') === text)
    await waitFor(`${oldestRelease}\n\n`)
    await store.update(endWayBack)
    await waitFor(`${currentRelease}\n\n`)
    ended.abort()
    await recording
    await checkRecordedRelease(disk)
  })
})

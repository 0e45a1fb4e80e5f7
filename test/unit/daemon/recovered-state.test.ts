import { strict as assert } from 'node:assert'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { findIntactState, sortOutTwins } from '#daemon/swarm-backups/recover.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import { writeBackup } from '#manager/swarm-backup/backup-file.js'
import { currentRelease } from '#model/release.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { cluster } from '#test/support/cluster/objects.js'

describe('the state from which a swarm is recovered', () => {
  const place = { repository: '/backups', credentials: '', clusterId: 'swarm', key: 'key' }

  async function saveState(release = currentRelease, key = place.key): Promise<Buffer> {
    const { store } = createTestStore({ codec: wireChangeCodec })
    await store.update((tx) => tx.create('cluster', cluster()))
    const header = { release, clusterId: 'swarm', timeMs: 0, index: 1, isConfirmed: true }
    return buffer(writeBackup(header, store.snapshot(), key, 2))
  }

  function chooseFrom(...files: Buffer[]): ReturnType<typeof findIntactState> {
    const swarms = files.map((_, at) => ({ id: String(at), timeMs: at * 1_000 }))
    return findIntactState(
      { readSwarm: (id) => Readable.from([files[Number(id)]]) },
      swarms,
      place,
      new AbortController().signal,
    )
  }

  it('is the newest intact one, with a warning about a damaged one after it', async () => {
    const good = await saveState()
    const { id, warnings } = await chooseFrom(good, good, good.subarray(0, -5))
    assert.equal(id, '1')
    assert.match(warnings.join(), /^WARNING: The swarm's state of 1970-01-01T00:00:02\S* cannot be read/)
  })

  it('does not come with the backups of a rehearsal', () => {
    const own = { id: 'own', stack: 'shop', clusterId: 'swarm', timeMs: 1, revision: 1, bytes: 0, isScheduled: true }
    const rehearsed = { ...own, id: 'twin', recoveredAtMs: 2, timeMs: 3 }
    const { backups, warnings } = sortOutTwins([own, rehearsed], { id: 'state', timeMs: 4 })
    assert.deepEqual(backups, [own])
    assert.match(warnings.join(), /Two swarms have written/)
  })

  it('is not an earlier one if the newest needs an upgrade', async () => {
    await assert.rejects(chooseFrom(await saveState(), await saveState('99.0.0')), /upgrade skep/)
  })

  it("is missing in another swarm's repository, and closed to another key", async () => {
    await assert.rejects(chooseFrom(), /has no backup of the recovery file's swarm/)
    await assert.rejects(chooseFrom(await saveState(currentRelease, 'other')), /key does not open/)
  })
})

import { strict as assert } from 'node:assert'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { idSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import { volumeFilesHere, type VolumeFiles } from '#engine/volume/volume-files.js'
import { VolumeStore } from '#engine/volume/volume-store.js'
import { removeTree } from '#sys/remove-tree.js'
import { ManualClock } from '../../../../support/clocks/manual-clock.js'
import { MemoryKeyValue } from '../../../../support/cluster/memory-key-value.js'

describe('the measurement of a volume whose directory goes just before the walk', () => {
  let root: string
  let volumes: VolumeStore
  let beforeWalk: (() => Promise<void>) | undefined
  let onTreeRemoved: () => void

  const files: VolumeFiles = {
    ...volumeFilesHere,
    async inspectFolder(path) {
      const [state, act] = [await volumeFilesHere.inspectFolder(path), beforeWalk]
      beforeWalk = undefined
      await act?.()
      return state
    },
    async removeTree(folder) {
      await removeTree(folder)
      onTreeRemoved()
      // A slow disk: the record outlasts the directory.
      await sleep(200)
    },
  }
  const measure = (): Promise<void> => volumes.contents.measure('data', new AbortController().signal)

  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'skep-contents-'))
    const [ids, users] = [idSource(seededRng(1)), { users: () => new Map() }]
    volumes = new VolumeStore(root, new MemoryKeyValue(), ids, new ManualClock(), users, undefined, files)
    await volumes.ensure({ name: 'data' })
    writeFileSync(join(volumes.folder('data'), 'rows'), 'one')
  })
  afterEach(() => removeTree(root))

  it('finds no fault if a user removes the volume', async () => {
    let removed: Promise<void> | undefined
    beforeWalk = () =>
      new Promise((resolve) => {
        onTreeRemoved = resolve
        removed = volumes.remove('data', false)
      })
    await measure()
    await removed
    assert.equal(volumes.has('data'), false)
    assert.deepEqual(await volumes.contents.listVanished(), [])
  })

  it('says that the volume has vanished otherwise', async () => {
    beforeWalk = () => removeTree(volumes.folder('data'))
    await assert.rejects(measure(), /volume data has vanished/)
  })
})

import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { VolumeStore } from '#engine/volume/volume-store.js'
import { copySettingsMax, mergeCopySettings, type CopySettings } from '#model/data/copy-settings.js'
import { NodeCopySettings } from '#node/copy-settings.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'

describe("the settings for a volume's copies, on its node and in the store", () => {
  const copies = { 'skep.copies': '2', 'skep.max-pause-seconds': '90' }
  const backups = { 'skep.backup.schedule': '@daily', 'skep.backup.to': '/b', 'skep.backup.credentials-file': '/key' }
  const clock = new ManualClock(1_000_000)
  let root: string
  let volumes: VolumeStore
  let settings: NodeCopySettings

  const stored = (labels: Record<string, string>, aheadMs: number): CopySettings[] => [
    { name: 'data', labels, changedMs: clock.nowMs() + aheadMs },
  ]

  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'skep-copy-settings-'))
    const db = new MemoryKeyValue()
    volumes = new VolumeStore(root, db, idSource(seededRng(1)), clock, { users: () => new Map() })
    settings = new NodeCopySettings({ volumes, db, events: { publish: () => undefined } } as never, clock, nullLogger)
    await volumes.create({ Name: 'data', Labels: { team: 'shop' } })
  })
  afterEach(() => rmSync(root, { recursive: true, force: true }))

  it('come back to a disk from before they were set', async () => {
    await settings.restore(mergeCopySettings(stored({ ...copies, ...backups }, -1), settings.refresh()))
    assert.deepEqual(volumes.labelsOf('data'), { team: 'shop', ...copies, ...backups })
  })

  it('stay ended once the user has ended them, also if the clock has gone back', async () => {
    await settings.restore(stored(copies, 60_000))
    await volumes.changeLabels('data', () => ({}))
    const merged = mergeCopySettings(stored(copies, 60_000), settings.refresh())
    await settings.restore(stored(copies, 60_000))
    assert.deepEqual([merged[0]?.labels, volumes.labelsOf('data')], [{}, {}])
  })

  it('are not taken from a store that is older than the disk', async () => {
    await volumes.changeLabels('data', () => copies)
    await settings.restore(stored({}, -1))
    assert.deepEqual(volumes.labelsOf('data'), copies)
  })

  it('do not pass to a new volume with the name of a removed one', async () => {
    await settings.restore(stored(copies, -1))
    await volumes.remove('data', false)
    settings.refresh()
    await volumes.create({ Name: 'data' })
    await settings.restore(stored(copies, -1))
    assert.deepEqual(volumes.labelsOf('data'), {})
  })

  it('outlast any number of ended ones', () => {
    const ended = Array.from({ length: 1_000 }, (_, n) => ({ name: `v${n}`, labels: {}, changedMs: clock.nowMs() }))
    const merged = mergeCopySettings(stored(copies, -1), ended)
    assert.deepEqual([merged.length, merged.at(-1)?.name], [copySettingsMax, 'data'])
  })
})

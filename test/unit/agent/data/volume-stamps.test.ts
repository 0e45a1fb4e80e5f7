import { strict as assert } from 'node:assert'
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { idSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import { lossFindings } from '#daemon/doctor/loss-findings.js'
import { VolumeStore } from '#engine/volume/volume-store.js'
import { isFromSetback, setbackOf } from '#model/data/volume-stamp.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MortalStore } from '#test/support/data/move-node.js'

const hourMs = 3_600_000

describe("a volume's stamps", () => {
  const name = 'orders'
  let root: string
  let db: MortalStore
  let clock: ManualClock
  let aheadMs: number
  let volumes: VolumeStore

  function boot(): void {
    const skewed = Object.create(clock, { nowMs: { value: () => clock.nowMs() + aheadMs } }) as ManualClock
    volumes = new VolumeStore(join(root, 'volumes'), db, idSource(seededRng(1)), skewed, { users: () => new Map() })
  }

  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'skep-stamps-'))
    db = new MortalStore()
    clock = new ManualClock()
    aheadMs = 0
    boot()
    await volumes.ensure({ name })
  })
  afterEach(() => rmSync(root, { recursive: true }))

  async function stamp(): Promise<string> {
    await clock.advance(hourMs)
    return must(await volumes.stamps.issue([name]), 'the disk takes it')
  }

  /** Returns a function that puts the snapshot back, and boots. */
  async function takeSnapshot(): Promise<(parts?: { records?: boolean; files?: boolean }) => Promise<void>> {
    const saved = new MortalStore()
    await db.copyTo(saved)
    cpSync(volumes.root, join(root, 'snapshot'), { recursive: true })
    return async ({ records = true, files = true } = {}) => {
      if (records) await saved.copyTo((db = new MortalStore()))
      if (files) rmSync(volumes.root, { recursive: true })
      if (files) cpSync(join(root, 'snapshot'), volumes.root, { recursive: true })
      await clock.advance(hourMs)
      boot()
    }
  }

  async function hasGoneBack(stamps: string[], ofSeries: string[] = []): Promise<boolean> {
    await volumes.stamps.check(name, stamps, ofSeries)
    return (await lossFindings(volumes)).some(({ Code }) => Code === 'volume-went-back')
  }

  it('show an older disk also after it has been stamped again, and name the copies of the lost time', async () => {
    const before = await stamp()
    const goBack = await takeSnapshot()
    const lost = [await stamp(), await stamp()]
    await goBack()
    for (let round = 0; round < 3; round++) await stamp()
    assert.equal(await hasGoneBack([before]), false)
    assert.equal(await hasGoneBack(lost.slice(1)), true)
    const setback = must(setbackOf(volumes.labelsOf(name)), 'it is labelled')
    assert.deepEqual(
      [before, ...lost, await stamp()].map((Stamp) => isFromSetback({ Stamp, Time: '' }, setback)),
      [false, true, true, false],
    )
    assert.match((await volumes.confirmLoss(name, false)).WentBack ?? '', /lacks writes from between/)
    assert.equal(await hasGoneBack(lost), false)
  })

  it('give the volume another identity each time that it returns from the same snapshot', async () => {
    const goBack = await takeSnapshot()
    const identities = new Set([volumes.createdMsOf(name)])
    for (let turn = 0; turn < 2; turn++) {
      const lost = await stamp()
      await goBack()
      assert.equal(await hasGoneBack([lost]), true)
      identities.add(volumes.createdMsOf(name))
    }
    assert.equal(identities.size, 3)
  })

  it("show that only the volume's disk is older, without any copy", async () => {
    await stamp()
    const goBack = await takeSnapshot()
    await stamp()
    await goBack({ records: false })
    assert.equal(await hasGoneBack([]), true)
  })

  it('show a move that the host has forgotten', async () => {
    await stamp()
    const later = `${'0'.repeat(12)}-${clock.nowMs()}`
    assert.equal(await hasGoneBack([later]), false)
    assert.equal(await hasGoneBack([later], [later]), true)
  })

  it('show that the volume has arrived on another host later than here', async () => {
    const ids = idSource(seededRng(2))
    const other = new VolumeStore(join(root, 'other'), new MortalStore(), ids, clock, { users: () => new Map() })
    await clock.advance(hourMs)
    mkdirSync(join(other.root, '.incoming', '_data'), { recursive: true })
    await other.adopt(name, '.incoming', {}, volumes.createdMsOf(name))
    const arrival = must(other.stamps.findArrival(name), 'it has come in a move')
    assert.equal(volumes.stamps.findArrival(name), undefined)
    await volumes.stamps.compare({ ...arrival, createdMs: 1 })
    assert.equal(await hasGoneBack([]), false, 'that is another volume of this name')
    await volumes.stamps.compare(arrival)
    assert.equal(await hasGoneBack([]), true)
  })

  it('raise no alarm when two copies stamp the same volumes at once after a restart', async () => {
    await volumes.ensure({ name: 'wal' })
    await stamp()
    boot()
    const stamps = await Promise.all([volumes.stamps.issue(['wal', name]), volumes.stamps.issue([name, 'wal'])])
    assert.equal(await hasGoneBack(stamps.map((one) => must(one, 'the disk takes it'))), false)
  })

  it('raise no alarm after restarts, a wrong clock, lost records, a new volume or an arrival', async () => {
    const stamps = [await stamp()]
    const goBack = await takeSnapshot()
    stamps.push(await stamp())
    await goBack({ files: false })
    assert.equal(await hasGoneBack(stamps), false, 'only the records are older')
    for (let restarts = 0; restarts < 105; restarts++) {
      aheadMs = restarts === 3 ? 1_000 * hourMs : 0
      boot()
      stamps.push(await stamp())
    }
    assert.equal(await hasGoneBack(stamps), false)
    rmSync(join(volumes.root, name, 'stamps'))
    assert.equal(await hasGoneBack(stamps), false, 'the data was copied to a new disk')
    await volumes.remove(name, false)
    await volumes.ensure({ name })
    assert.equal(await hasGoneBack(stamps), false, 'it was made anew')
    await volumes.remove(name, false)
    mkdirSync(join(volumes.root, '.incoming', '_data'), { recursive: true })
    await volumes.adopt(name, '.incoming', {}, 1)
    const ofFormerHost = `${'0'.repeat(12)}-${clock.nowMs() + 2_000 * hourMs}`
    assert.equal(await hasGoneBack([...stamps, ofFormerHost]), false, 'it has come back in a move')
    await clock.advance(3_000 * hourMs)
    assert.equal(await hasGoneBack([ofFormerHost], [ofFormerHost]), false)
  })
})

import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { DaemonBackupSchedules } from '#daemon/backends/backup-schedules.js'
import { VolumeStore } from '#engine/volume/volume-store.js'
import { stackLabel } from '#model/stacks/stack.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'

describe("the labels of a service's schedule that an older release has left on a stack's volume", () => {
  let root: string
  before(() => void (root = mkdtempSync(join(tmpdir(), 'skep-schedules-'))))
  after(() => rmSync(root, { recursive: true, force: true }))

  it("are ignored, but a user's schedule on such a volume runs or is reported", async () => {
    const [db, clock] = [new MemoryKeyValue(), new ManualClock()]
    const volumes = new VolumeStore(root, db, idSource(seededRng(1)), clock, { users: () => new Map() })
    const common = { 'skep.backup.schedule': '@daily', 'skep.backup.to': '/backups' }
    const own = { ...common, 'skep.backup.credentials-file': '/key' }
    const outside = { ...common, 'skep.backup.secret': 'restic' }
    const left = { ...outside, [stackLabel]: 'shop' }
    for (const [Name, labels] of Object.entries({ left, changed: left, mixed: { ...left, ...own }, outside })) {
      await volumes.create({ Name })
      await volumes.changeLabels(Name, () => labels)
    }
    const events = { subscribe: () => ({ takeAll: () => Promise.resolve(undefined), close: () => undefined }) }
    const swarm = { isInSwarm: () => Promise.resolve(true) }
    const deps = { parts: { volumes, db, events }, swarm, clock, log: nullLogger }
    await using schedules = new DaemonBackupSchedules(deps as never)
    await schedules.applyLabels('changed', own)
    const hasFailed = schedules.listHere().map(({ volume, status }) => [volume, status.State === 'failed'])
    assert.deepEqual(Object.fromEntries(hasFailed), { changed: false, mixed: true, outside: true })
  })
})

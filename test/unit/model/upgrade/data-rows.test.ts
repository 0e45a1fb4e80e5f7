import { strict as assert } from 'node:assert'
import { lossMsOf } from '#model/data/copy-pace.js'
import type { PathGap } from '#model/data/path-gap.js'
import { standbyStatusOf } from '#model/data/standby-status.js'
import type { VolumeStandby } from '#model/data/volume-standby.js'
import { upgradeRow } from '#model/upgrade/upgrade-row.js'
import { withoutServiceSchedule } from '#model/upgrade/volume-labels.js'
import { node } from '#test/support/cluster/objects.js'

const meta = { version: 7, createdAtMs: 1_000, updatedAtMs: 2_000 }

describe('a stored standby record', () => {
  const first = {
    id: 's1',
    meta,
    volumes: ['data'],
    primaryId: 'n1',
    primaryName: 'h1',
    everyMs: 60_000,
    targetId: 'n2',
    targetName: 'h2',
    holderIds: ['n2'],
    error: '',
    notice: '',
    isOverdue: false,
  }
  const last = { nodeId: 'n2', nodeName: 'h2', volumes: ['data'], momentMs: 2_000 }
  const freezes = { recent: [{ momentMs: 2_000, pauseMs: 40 }] }
  const unmeasured = { roundMs: 0, lagMs: 0, costsMs: [] }
  const upgrade = (row: object): VolumeStandby => upgradeRow('volumeStandby', row) as VolumeStandby

  it('of 0.2.0 keeps its copy and its period', () => {
    const row = upgrade({ ...first, last })
    assert.deepEqual(row, { ...first, last: { ...last, freezes: { recent: [] }, pace: unmeasured } })
    assert.deepEqual([standbyStatusOf(row, false, 3_000).status.State, lossMsOf(row)], ['ok', 60_000])
  })

  it('of 0.5.0 keeps its freezes, and the stamp that protects its copy', () => {
    const stamped = { ...last, stamp: '0123456789ab-2000', isBeforeRestore: true, freezes }
    assert.deepEqual(upgrade({ ...first, last: stamped }).last, { ...stamped, pace: unmeasured })
  })

  it('of today, or without a copy, stays the same object', () => {
    for (const row of [first, { ...first, last: { ...last, freezes, pace: { roundMs: 5, lagMs: 2, costsMs: [0] } } }])
      assert.equal(upgrade(row), row)
  })
})

describe('a path that 0.5.0 could not ask a node about', () => {
  it('is one about which the node has said nothing', () => {
    const missing = { path: '/srv/a', cause: 'missing', slots: [] }
    const gaps = [missing, { path: '/srv/b', cause: 'old', slots: [2] }]
    const row = upgradeRow('node', { ...node('n1'), paths: { findings: [{ serviceId: 'web', gaps }] } })
    const silent: PathGap = { path: '/srv/b', cause: 'silent', slots: [2] }
    assert.deepEqual(row.paths.findings, [{ serviceId: 'web', gaps: [missing, silent] }])
    assert.equal(upgradeRow('node', row), row)
  })
})

describe('the labels of a volume that 0.4.0 has restored empty', () => {
  it("lose the schedule of the service, but not a host's own", () => {
    const schedule = { 'skep.backup.schedule': '@daily', 'skep.backup.to': '/backups', team: 'shop' }
    assert.deepEqual(withoutServiceSchedule({ ...schedule, 'skep.backup.secret': 'restic' }), { team: 'shop' })
    const own = { ...schedule, 'skep.backup.credentials-file': '/etc/restic' }
    assert.deepEqual(withoutServiceSchedule(own), own)
  })
})

import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nullLogger } from '#base/log.js'
import { UnitGroup } from '#engine/runtime/cgroup/unit-group.js'

describe('the cgroup of the daemon under systemd', () => {
  let root: string
  beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'unit-group-'))))
  afterEach(() => rmSync(root, { recursive: true }))

  const unit = '/system.slice/skepd.service'
  const open = (groups: string, isService = true): UnitGroup =>
    UnitGroup.open('/skep-1', nullLogger, { groups, isService, root })
  /** The process that was moved last below a directory. */
  const moved = (mounted: string): string | undefined => {
    const path = join(root, mounted, 'skep-1-supervisors/cgroup.procs')
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined
  }

  it('loses a supervisor in each hierarchy that systemd uses', async () => {
    await open(`0::${unit}\n`).release(7)
    assert.equal(moved(''), '7')
    await open(`5:memory:${unit}\n1:name=systemd:${unit}\n0::${unit}\n`).release(8)
    assert.deepEqual([moved('systemd'), moved('unified'), moved('memory'), moved('')], ['8', '8', undefined, '7'])
  })

  it('loses all processes but the daemon', async () => {
    mkdirSync(join(root, unit), { recursive: true })
    writeFileSync(join(root, unit, 'cgroup.procs'), `${process.pid}\n9\n`)
    await open(`0::${unit}\n`).releaseAll()
    assert.equal(moved(''), '9')
  })

  it('gives the supervisors a share of their own, also those that it takes over from another group', async () => {
    mkdirSync(join(root, 'skep-1/supervisors'), { recursive: true })
    writeFileSync(join(root, 'skep-1/supervisors/cgroup.procs'), '9\n')
    await open(`0::${unit}\n`).takeOver('/skep-1/supervisors')
    const read = (file: string): string => readFileSync(join(root, 'skep-1-supervisors', file), 'utf8')
    assert.deepEqual([moved(''), read('cpu.weight'), read('memory.low')], ['9', '200', '64M'])
  })

  it('stays as it is in a login session, below a script, and without systemd', async () => {
    for (const group of [
      open('0::/user.slice/user-0.slice/session-3.scope\n'),
      open(`0::${unit}\n`, false),
      open('1:name=systemd:/\n0::/\n'),
    ]) {
      await group.release(7)
      await group.releaseAll()
    }
    assert.equal(moved(''), undefined)
  })
})

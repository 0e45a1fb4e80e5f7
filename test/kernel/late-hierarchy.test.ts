import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync } from 'node:fs'
import { Cgroups } from '#engine/runtime/cgroup/cgroup.js'
import { prepareCgroups } from '#engine/runtime/cgroup/mode.js'
import { systemClock } from '#sys/system-clock.js'
import { skipBecause } from '../support/skip.js'

describe('a cgroup hierarchy that was mounted after the start of the daemon', () => {
  const parent = `/skep-late-${process.pid}`
  const group = `${parent}/container`
  const allHierarchies = (): Cgroups => new Cgroups(prepareCgroups(), systemClock)
  afterEach(() => allHierarchies().remove(parent))

  it('keeps no group of a removed container', async function () {
    const host = allHierarchies()
    if (host.mode.version === 2) return skipBecause(this, 'cgroup v2 has only one hierarchy')
    const hierarchies = new Map([...host.mode.hierarchies].filter(([name]) => name !== 'freezer'))
    const daemon = new Cgroups({ ...host.mode, hierarchies }, systemClock)
    const late = host.folders(group).filter((folder) => !daemon.folders(group).includes(folder))
    for (const folder of late) mkdirSync(folder, { recursive: true })

    assert.deepEqual(daemon.children(parent), ['container'])
    await daemon.remove(group)
    assert.deepEqual(host.children(parent), [])
    daemon.removeIfEmpty(parent)
    assert.deepEqual(host.folders(parent).filter(existsSync), [])
  })
})

import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { BuildGroup } from '#engine/runtime/cgroup/build-group.js'
import { memoryLimitOf, readHeldBytes, readTogether } from '#engine/runtime/cgroup/build-limits.js'
import { Cgroups } from '#engine/runtime/cgroup/cgroup.js'

const mib = 1024 ** 2

describe('the limits of builds', () => {
  const clock = new ManualClock()
  const deps = { hasTasks: () => true, clock, ids: idSource(seededRng(1)), log: nullLogger }

  it('leave a reserve of memory on each size of host, and half of the rest on a crowded one', () => {
    const limit = (held: number, ...supplies: [number, number][]): number =>
      memoryLimitOf(
        held * mib,
        supplies.map(([capacity, free]) => ({ capacity: capacity * mib, free: free * mib })),
      ) / mib
    assert.equal(limit(100, [1000, 400]), 400)
    assert.equal(limit(0, [64_000, 9024]), 8000)
    assert.equal(limit(20, [4000, 100]), 60)
    assert.equal(limit(0, [64_000, 9024], [500, 300]), 250)
    // The supply was read before the build had grown.
    assert.equal(limit(400, [500, 450]), 450)
  })

  it('do not count against a build what it takes while they are worked out', () => {
    let held = 100
    const readSupplies = (): [{ capacity: number; free: number }] => {
      held = 300
      return [{ capacity: 1000, free: 500 - held }]
    }
    assert.equal(memoryLimitOf(...readTogether(() => held, readSupplies, 0)), 400)
  })

  it('do not believe statistics that have more than the cgroup uses', () => {
    const folder = mkdtempSync(join(tmpdir(), 'skep-cgroups-'))
    using _folder = { [Symbol.dispose]: () => rmSync(folder, { recursive: true }) }
    writeFileSync(join(folder, 'memory.stat'), 'active_anon 900\ninactive_anon 100\n')
    assert.equal(readHeldBytes(2, folder), 1000)
    writeFileSync(join(folder, 'memory.current'), '50\n')
    assert.equal(readHeldBytes(2, folder), 50)
  })

  it('are left out on a host without cgroups, where the OOM killer still picks builds', async () => {
    using group = new BuildGroup(new Cgroups({ version: 2, controllers: [], isForbidden: true }, clock), '/skep', deps)
    await using member = await group.join()
    assert.equal(member.prepareShell(), '{ echo 800 >/proc/self/oom_score_adj; } 2>/dev/null || :\n')
    assert.deepEqual([group.limits, member.findShortage(false)], [{ memory: Infinity, pids: Infinity }, undefined])
  })

  it('use the files of cgroup v2, which the hosts of the kernel tests may lack', async () => {
    const root = mkdtempSync(join(tmpdir(), 'skep-cgroups-'))
    using _root = { [Symbol.dispose]: () => rmSync(root, { recursive: true }) }
    const cgroups = new Cgroups({ version: 2, controllers: ['cpu', 'memory', 'pids', 'io'] }, clock)
    Object.assign(cgroups, { folderOf: (_: string, path: string) => join(root, path), removeIfEmpty: () => undefined })
    using group = new BuildGroup(cgroups, '/skep', deps)
    const member = await group.join()
    const read = (file: string): number => Number(readFileSync(join(root, group.path, file), 'utf8'))
    assert.deepEqual(['cpu.weight', 'io.weight', 'memory.max', 'pids.max'].map(read), [
      10,
      10,
      group.limits.memory,
      group.limits.pids,
    ])
    assert.equal(member.prepareShell().split('cgroup.procs').length, 2)
    writeFileSync(join(root, member.path, 'memory.events'), 'max 3\noom 0\noom_kill 1\n')
    assert.equal(member.findShortage(false)?.isFatal, true)
  })
})

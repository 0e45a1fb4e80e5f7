import { strict as assert } from 'node:assert'
import { spawn } from 'node:child_process'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cgroupPath } from '#engine/containers/life/set-up.js'
import {
  endEngine,
  engineForSuite,
  makeEngineFolder,
  openEngine,
  type EngineHost,
} from '../support/engine/engine-host.js'
import { eventually } from '../support/eventually.js'

describe('the cgroups of containers that end on a host with many', function () {
  this.timeout(60_000)
  let host: EngineHost
  engineForSuite((opened) => ({ host } = opened))
  beforeEach(() => (host.engine.context.settings.manyContainers = 0))

  async function start(
    settings: Parameters<EngineHost['engine']['create']>[1] = {},
  ): Promise<{ id: string; path: string }> {
    const { engine } = host
    const { Id: id = '' } = await engine.create(undefined, { Image: 'busybox', Cmd: ['sleep', '1000'], ...settings })
    await engine.start(id)
    return { id, path: cgroupPath(engine.context, engine.find(id)) }
  }
  const exists = (path: string): boolean => host.engine.context.cgroups.folders(path).some((one) => existsSync(one))

  it('are removed after the containers', async () => {
    const { id, path } = await start()
    await host.engine.kill(id, 'KILL')
    assert(exists(path))
    await eventually('the group is gone', () => !exists(path))
  })

  it('are not removed later from under a container that has started again', async () => {
    const { id, path } = await start()
    const { endedGroups, cgroups } = host.engine.context
    await host.engine.kill(id, 'KILL')
    await host.engine.start(id)
    assert.deepEqual([endedGroups.count, cgroups.processes(path).length], [0, 1])
  })

  it('are removed at once if processes are left in them, which are killed', async () => {
    const { id, path } = await start({ Cmd: ['sh', '-c', 'sleep 1000 & sleep 1001'], HostConfig: { PidMode: 'host' } })
    await eventually('both run', () => host.engine.context.cgroups.processes(path).length >= 2)
    await host.engine.kill(id, 'KILL')
    assert(!exists(path))
  })

  it('are removed after a crash also below a configured parent, where groups with processes are left alone', async () => {
    const { cgroups, paths } = host.engine.context
    const cgroupParent = `${paths.cgroupParent}-shared`
    const [empty, foreign] = ['a', 'b'].map((digit) => `${cgroupParent}/${digit.repeat(64)}`) as [string, string]
    const folder = makeEngineFolder()
    const other = spawn('sleep', ['60'])
    let next: EngineHost | undefined
    try {
      for (const path of [empty, foreign]) for (const one of cgroups.folders(path)) mkdirSync(one, { recursive: true })
      // A new group of this controller takes no processes before it is given processors.
      for (const one of cgroups.folders(foreign).filter((path) => !path.includes('/cpuset/')))
        writeFileSync(join(one, 'cgroup.procs'), String(other.pid))
      next = await openEngine(folder, {}, {}, { cgroupParent })
      assert.deepEqual([exists(empty), cgroups.processes(foreign)], [false, [other.pid]])
    } finally {
      other.kill('SIGKILL')
      await endEngine(folder, next)
      await cgroups.remove(cgroupParent)
    }
  })
})

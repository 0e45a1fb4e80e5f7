import { strict as assert } from 'node:assert'
import { existsSync } from 'node:fs'
import { cgroupPath } from '#engine/containers/life/set-up.js'
import { engineForSuite, type EngineHost } from '../support/engine-host.js'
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
    const { Id: id = '' } = await engine.create(undefined, { Image: 'busybox', Cmd: ['sleep', '60'], ...settings })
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

  it('are made anew for a container that starts again at once', async () => {
    const { id, path } = await start()
    const { endedGroups, cgroups } = host.engine.context
    await host.engine.kill(id, 'KILL')
    await host.engine.start(id)
    assert.deepEqual([endedGroups.count, cgroups.processes(path).length], [0, 1])
  })

  it('are removed at once if processes are left in them, which are killed', async () => {
    const { id, path } = await start({ Cmd: ['sh', '-c', 'sleep 60 & sleep 61'], HostConfig: { PidMode: 'host' } })
    await eventually('both run', () => host.engine.context.cgroups.processes(path).length >= 2)
    await host.engine.kill(id, 'KILL')
    assert(!exists(path))
  })
})

import { serveManager } from '../../../../support/api/manager-daemon.js'
import { ManualClock } from '../../../../support/clocks/manual-clock.js'
import { runLine, type LineOptions } from '../../../cli/support/run-line.js'
import { controlFixture } from '../../control/fixture.js'
import type { World } from './world.js'

export async function runCommand(world: World, line: string, options: LineOptions = {}): ReturnType<typeof runLine> {
  const { store, raft: cluster, ids } = world.manager
  const { control } = controlFixture({ store, cluster, clock: world.manager.clock, ids }, { restores: world.control })
  await using daemon = await serveManager(world.manager, control)
  const clock = new ManualClock()
  // The swarm's time passes between two polls, and no timeout ever comes.
  clock.setTimer = (delayMs, callback) => {
    if (delayMs < 1_000) void world.manager.pass(2_500, 2_500).then(callback)
    return { cancel: () => undefined }
  }
  return await runLine(line, { ...options, clock, host: daemon.host })
}

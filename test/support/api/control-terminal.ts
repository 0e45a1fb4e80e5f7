import { currentRelease } from '#model/release.js'
import { controlFixture } from '../../unit/manager/control/fixture.js'
import type { TestStore } from '../cluster/memory-cluster.js'
import { runLine } from '../../unit/cli/support/run-line.js'
import type { Terminal } from '../advice.js'
import { FakeDaemon, fakeDeps } from './fake-backends.js'

/** The real command line and API in front of a store, for the tests of a loop that follow its advice. */
export function terminalOf(test: TestStore): Terminal {
  const { control } = controlFixture(test)
  return async (words) => {
    const deps = fakeDeps()
    const version = { ...(await deps.system.version()), Version: currentRelease }
    deps.system.version = () => Promise.resolve(version)
    Object.assign(deps.swarm, { state: 'manager', control: () => control })
    await using daemon = await FakeDaemon.start(deps)
    return await runLine(words, { host: daemon.host })
  }
}

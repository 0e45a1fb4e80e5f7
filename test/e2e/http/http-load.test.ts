import { strict as assert } from 'node:assert'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { sendRequestsThroughChanges } from '../../support/http/requests-through-changes.js'

describe('requests through the HTTP proxies', function () {
  this.timeout(900_000)

  it('are all answered through updates, scaling, a reload, a new certificate, a drain and restarts of daemons', async () => {
    await using lab = await startSwarm({ hosts: 3, managers: 3 })
    try {
      // Each connection always has a request under way. Quicker answers would only cost more CPU time.
      const options = { requests: 2_000, connectionsPerHost: 2, answerMs: 120, webSockets: 30 }
      const { failures, webSocketsCut } = await sendRequestsThroughChanges(lab, options)
      assert.deepEqual({ failures, webSocketsCut }, { failures: [], webSocketsCut: 0 })
    } catch (thrown) {
      await printLogs(lab)
      throw thrown
    }
  })
})

import { strict as assert } from 'node:assert'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

describe('swarm init --force-new-cluster', () => {
  it('names the managers that it drops, asks on a terminal, and warns a script', async () => {
    const others = [{ NodeID: 'n2', Hostname: 'h2', Addr: '192.0.2.2:2377' }]
    for (const [options, isForced] of [
      [{ terminal: true, stdin: '\n' }, false],
      [{ terminal: true, stdin: 'y\n' }, true],
      [{}, true],
    ] as const) {
      await using daemon = await FakeDaemon.start({
        'GET /info': { Swarm: { NodeID: 'n1', Skep: { OtherManagers: others } } },
        'POST /swarm/init': 'n1',
      })
      const { stderr } = await runLine('swarm init --force-new-cluster', { host: daemon.host, ...options })
      assert.match(stderr, /drops the manager h2 \(192\.0\.2\.2:2377\)/)
      assert.equal(stderr.includes('no new swarm was forced'), !isForced)
      assert.equal(
        daemon.calls.some(({ method }) => method === 'POST'),
        isForced,
      )
    }
  })
})

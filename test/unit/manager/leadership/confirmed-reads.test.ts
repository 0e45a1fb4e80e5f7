import { strict as assert } from 'node:assert'
import { unavailable } from '#base/errors.js'
import { seededRng } from '#base/rng.js'
import { confirmReads } from '#manager/leadership/confirmed-reads.js'
import type { Control } from '#model/control.js'
import type { Node } from '#model/node.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { node } from '#test/support/cluster/objects.js'
import { LeaderRouter } from '#wire/forwarding/leader-proxy.js'
import { controlClient } from '#wire/services/control-client.js'
import { controlHandlers, controlService } from '#wire/services/control-service.js'

describe('reads from a leader', () => {
  const known = { ...node('n1'), meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 } } as Node

  /** The control API of a leader whose reads `barrier` confirms. */
  function controlWith(barrier: () => Promise<unknown>, clock: ManualClock, more = {}): Control {
    const served = { listNodes: async () => [known], getNode: async () => known, removeNode: async () => undefined }
    const handlers = confirmReads(controlService, controlHandlers({ ...served, ...more } as never), barrier, clock)
    const leadership = { current: () => ({ self: true }) as const, term: () => 1, onChange: () => () => undefined }
    const connections = { to: () => assert.fail('this manager leads') }
    const router = new LeaderRouter({ leadership, connections, clock, rng: seededRng(1), leaderTimeoutMs: 5_000 })
    return controlClient(
      router.client(controlService, handlers, () => ({ nodeId: 'n1', role: 'manager', clusterId: '' })),
    )
  }

  it('ask for logs again if the leader shuts down before its first answer', async () => {
    for (const method of ['serviceLogs', 'mergedLogs'] as const) {
      const clock = new ManualClock()
      let calls = 0
      const batch = method === 'serviceLogs' ? [] : { messages: [], warnings: [] }
      const control = controlWith(async () => undefined, clock, {
        async *[method]() {
          if (++calls === 1) throw unavailable('this manager is shutting down')
          yield batch
        },
      })
      const logs = control[method]({} as never, {} as never, new AbortController().signal)
      const [first] = await Promise.all([logs[Symbol.asyncIterator]().next(), clock.advance(1_000)])
      assert.deepEqual([first.value, calls], [batch, 2])
    }
  })

  it('wait until a majority confirms that it leads', async () => {
    let confirm = (): void => undefined
    const control = controlWith(() => new Promise<void>((resolve) => (confirm = resolve)), new ManualClock())
    const answers: string[] = []
    const list = control.listNodes().then(() => answers.push('list'))
    await new Promise((resolve) => setTimeout(resolve, 20))
    assert.deepEqual(answers, [])
    await control.removeNode('n1', false)
    confirm()
    await list
    const one = control.getNode('n1')
    await new Promise((resolve) => setImmediate(resolve))
    confirm()
    assert.equal((await one).id, 'n1')
  })

  it('fail if it is cut off, instead of returning old data', async () => {
    const clock = new ManualClock()
    const control = controlWith(() => new Promise(() => undefined), clock)
    const refused = assert.rejects(control.listNodes(), /cannot reach a majority of the managers/)
    await clock.advance(20_000)
    await refused
  })
})

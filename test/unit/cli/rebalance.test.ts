import { strict as assert } from 'node:assert'
import type { Availability } from '#model/node.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { JumpingClock, runLine } from './support/run-line.js'

describe('swarm rebalance', () => {
  let daemon: ManagerDaemon
  const run = (line: string) => runLine(line, { host: daemon.host, clock: new JumpingClock() })
  const setAvailability = (availability: Availability): Promise<void> =>
    daemon.manager.setNode('n2', (node) => ({ ...node, spec: { ...node.spec, availability } }))
  const reason = 'web.2 from n1 to n2: n1 runs 2 tasks of web and n2 runs 0.'
  const stays = 'api stays: it has the label skep.rebalance=off.'

  beforeEach(async () => {
    // The leader's time passes whenever the command asks how far it is.
    daemon = await startManagerDaemon(2, (control) => ({
      ...control,
      getCluster: () => daemon.manager.pass(2_000, 1_000).then(() => control.getCluster()),
    }))
    await setAvailability('drain')
    for (const flags of ['--name web', '--name api --rebalance off']) {
      assert.equal((await run(`service create -d --no-resolve-image --replicas 2 ${flags} x:1`)).code, 0)
      await daemon.manager.quiet()
    }
    await setAvailability('active')
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  it('shows its plan, and then prints each step once', async () => {
    assert.equal((await run('swarm rebalance --plan')).stdout, `Move ${reason}\n${stays}\n`)
    const { code, stdout } = await run('swarm rebalance')
    assert.deepEqual([code, stdout], [0, `Moving ${reason}\nMoved web.2 to n2.\n${stays}\nMoved 1 task.\n`])
    assert.equal((await run('swarm rebalance')).stdout, `${stays}\nMoved 0 tasks.\n`)
  })

  it('ends with 1 if a move fails', async () => {
    daemon.manager.agent.behave = () => 'fail'
    const { code, stdout } = await run('swarm rebalance')
    assert.equal(code, 1)
    assert.match(stdout, /^Could not move web.2 to n2: .*\nMoved 0 tasks.\n$/ms)
  })
})

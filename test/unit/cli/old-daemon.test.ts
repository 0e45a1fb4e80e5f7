import { strict as assert } from 'node:assert'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from './support/run-line.js'

describe('a daemon of 0.1.0', () => {
  let daemon: ManagerDaemon
  const run = (line: string) => runLine(line, { host: daemon.host })
  const create = 'service create -d --no-resolve-image'

  before(async () => {
    daemon = await startManagerDaemon(1)
    const { system } = daemon.backends
    const answer = { ...(await system.version()), Version: '0.1.0' }
    system.version = () => Promise.resolve(answer)
    assert.equal((await run(`${create} --name web --rebalance off x:1`)).code, 0)
    await daemon.manager.quiet()
  })
  after(() => daemon[Symbol.asyncDispose]())

  for (const [feature, line] of Object.entries({
    '--schedule': `${create} --mode replicated-job --schedule @daily x:1`,
    'a standby copy': `${create} --mount src=data,dst=/data,copies=2 x:1`,
    'an HTTP route': `${create} --http web.test=80 x:1`,
    '--stop-on-disconnect': `${create} --stop-on-disconnect 1m x:1`,
    '--autoscale': 'service update -d --reserve-cpu 1 --autoscale max=2,cpu=50% web',
    '--update-canary': 'service update -d --update-canary 1 web',
    '--rebalance auto': 'swarm update --rebalance auto',
    "the settings for swarm-cronjob's labels": 'swarm init --cronjob-labels',
  }))
    it(`is not sent ${feature}, which it would ignore`, async () => {
      const { index } = daemon.manager.store.view()
      const { code, stderr } = await run(line)
      assert.deepEqual([code, daemon.manager.store.view().index], [1, index])
      assert.ok(stderr.includes(`runs skep 0.1.0 and would ignore ${feature}: upgrade`), stderr)
    })
})

import { strict as assert } from 'node:assert'
import { Faults } from '#cli/hosts/faults.js'
import { ServiceCheck } from '#cli/hosts/service-check.js'
import type { Context } from '#cli/context.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { systemClock } from '#sys/system-clock.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { JumpingClock, runLine } from './support/run-line.js'

describe('the drain of a node with a member of a cluster', () => {
  let daemon: ManagerDaemon
  /** Makes minutes pass in a few requests. */
  const clock = new (class extends JumpingClock {
    override setTimer(delayMs: number, callback: () => void): { cancel(): void } {
      return super.setTimer(delayMs * 30, callback)
    }
  })()
  const run = (line: string) => runLine(line, { host: daemon.host, clock })

  before(async () => {
    daemon = await startManagerDaemon(3, (control) => ({
      ...control,
      getNode: (ref) => daemon.manager.quiet().then(() => control.getNode(ref)),
    }))
    assert.equal((await run('service create -d --no-resolve-image --replicas 3 --cluster true --name db x:1')).code, 0)
    await daemon.manager.quiet()
  })
  after(() => daemon[Symbol.asyncDispose]())

  it('says that the member will be away, in its plan too, and succeeds', async () => {
    const away = /^WARNING: db.\d will be away until n1 is active again/m
    const plan = await run('node update --plan --availability drain n1')
    assert.match(plan.stdout, away)
    const drain = await run('node update --availability drain n1')
    assert.match(drain.stderr, away)
    assert.deepEqual([plan.code, drain.code, drain.stdout], [0, 0, 'n1\n'])
  })

  it('holds back the upgrade and the reboot of another host, and --allow-degraded lifts only the first', async () => {
    const [api, check] = [new EngineApi(new Client({ host: daemon.host })), new ServiceCheck()]
    assert.match(
      String(await check.listUpgradeWaits(api, 'n2')),
      /^db.\d waits for db.\d.* --allow-degraded db overrides that$/,
    )
    const context = { api, clock: systemClock, signal: new AbortController().signal } as unknown as Context
    await check.begin(context, ['db'], 60_000, new Faults())
    assert.deepEqual(await check.listUpgradeWaits(api, 'n2'), [])
    assert.equal((await check.listRebootWaits(api, 'n2')).length, 1)
  })

  it('ends with 1 if the member still runs, and says for whom it waits', async () => {
    const { code, stderr } = await run('node update --availability drain n2')
    assert.match(stderr, /^WARNING: the drain waits for db.\d/)
    assert.match(stderr, /^db.\d still runs on n2. It waits for db.\d.*\n.*skep service proceed/m)
    assert.equal(code, 1)
  })
})

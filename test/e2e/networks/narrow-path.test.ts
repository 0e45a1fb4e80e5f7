import { strict as assert } from 'node:assert'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, initSwarm, joinSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { askProxy, waitForRoute } from '../../support/http/http-lab.js'
import { followAdvice } from '../../support/advice.js'

describe('a path between hosts that loses large packets', function () {
  this.bail(true)
  this.timeout(180_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost

  before(async () => {
    lab = await startLab(2)
    ;[manager, worker] = [lab.host(1), lab.host(2)]
    await initSwarm(manager, '--data-path-mtu', '1480')
    await joinSwarm(worker, manager)
    await manager.skep(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'web', '--stop-signal', 'KILL'],
      ...['--label', 'skep.http=web.internal=80 https=off', '--constraint', 'node.role==worker', 'busybox'],
      ...['sh', '-c', 'cd /tmp; echo small >index.html; seq 50000 >big; exec httpd -f'],
    )
    await converged(manager, 'web', 1)
    await waitForRoute(lab, manager, 'http://web.internal/')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  /** Its first interface leads to the default bridge. */
  const taskMtu = async (): Promise<number> =>
    Number(await manager.skep('service', 'exec', 'web', 'cat', '/sys/class/net/eth1/mtu'))
  const dropOnWorker = (rule: string): Promise<unknown> =>
    worker.runOk('nft', [`table inet path { chain in { type filter hook input priority 0; ${rule} drop; }; }`])
  const doctorSays = (wanted: RegExp): Promise<string> =>
    eventually(
      `doctor says ${wanted}`,
      async () => {
        const { stdout } = await manager.trySkep('doctor')
        return wanted.test(stdout) ? stdout : undefined
      },
      { timeoutMs: 60_000 },
    )

  it("is a problem, and doctor's command mends the route of a running task", async () => {
    assert.equal(await taskMtu(), 1350)
    await doctorSays(/ok +mtu +1480 on all hosts/)
    await dropOnWorker('meta l4proto udp meta length > 1400')
    // Both ends report it, and the first is the problem.
    const report = await doctorSays(/Large packets are lost between h1 and h2, .* only 1400 bytes pass/)
    assert.equal(report.match(/PROBLEM +mtu +Large packets are lost .* only 1400 bytes pass/g)?.length, 1, report)
    assert.doesNotMatch(report, /ok +mtu/)
    await followAdvice(manager, report, 'path-mtu.ts: swarm update --data-path-mtu')
    await eventually('the task follows', async () => (await taskMtu()) === 1258)
    await doctorSays(/ok +mtu +1400 on all hosts/)
    await waitForRoute(lab, manager, 'http://web.internal/')
    assert.match((await askProxy(lab, manager, 'http://web.internal/big')).body, /\n50000\s*$/)
  })

  it("keeps the setting through Docker's client and a wrong value, until it is set to 0", async () => {
    await manager.docker('swarm', 'update', '--task-history-limit', '3')
    for (const wrong of ['575', '9217', '-1']) {
      const { stderr } = await manager.trySkep('swarm', 'update', `--data-path-mtu=${wrong}`)
      assert.match(stderr, /invalid data path MTU .*: use 576 to 9216, or 0/)
    }
    assert.match(await manager.skep('info'), /Data Path MTU: 1400\n/)
    await manager.skep('swarm', 'update', '--data-path-mtu', '0')
    assert.doesNotMatch(await manager.skep('info'), /Data Path MTU/)
    await eventually('the task follows', async () => (await taskMtu()) === 1370)
  })
})

import { strict as assert } from 'node:assert'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { converged, joinSwarm, nodes, printLogs, spread, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { rebootingDaemon, RebootingHosts } from '../../support/hosts/rebooting-hosts.js'
import { waitForPages } from '../../support/http/published-page.js'

describe('the main path of the maintenance of hosts', function () {
  this.timeout(300_000)
  let lab: Lab

  before(async () => {
    lab = await startLab(2, [], { daemon: rebootingDaemon })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('reboots a worker after its task has left, and takes it back into service', async () => {
    const [manager, worker] = [lab.host(1), lab.host(2)]
    const hosts = new RebootingHosts(lab)
    await manager.skep('swarm', 'init')
    await joinSwarm(worker, manager)
    await manager.skep(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'web', '--replicas', '2'],
      ...['--update-monitor', '100ms', '-p', '8080:80', 'web:1'],
    )
    const placement = async (): Promise<object> => spread(manager, await converged(manager, 'web', 2))
    assert.deepEqual(await placement(), { h1: 1, h2: 1 })

    const command = lab.outside.runOk(process.execPath, [join(programsFolder, 'skep'), 'node', 'reboot', worker.name], {
      env: { PATH: hosts.path, SKEP_HOST: `unix://${manager.socketPath}` },
      timeoutMs: 240_000,
    })
    const reboot = async (): Promise<void> => {
      await eventually('the worker is told to reboot', () => hosts.ordered.includes(worker), { timeoutMs: 60_000 })
      assert.deepEqual(await placement(), { h1: 2 })
      await hosts.turnOff(worker)
      await waitForPages(lab, manager, /^version 1 /, 2)
      await hosts.boot(worker)
    }
    await Promise.all([command, reboot()])

    const { status, availability } = (await nodes(manager)).find(({ hostname }) => hostname === worker.name) ?? {}
    assert.deepEqual([status, availability], ['Ready', 'Active'])
    await waitForPages(lab, worker, /^version 1 /, 2)
  })
})

import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { allWell } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { waitForRoute } from '../../support/http/http-lab.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { eventually } from '../../support/eventually.js'
import { skipBecause } from '../../support/skip.js'

describe("a route to a service on its host's network, beside a worker with 0.5.0", function () {
  this.timeout(240_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost

  const releaseOf = ({ name }: LabHost): Promise<string> =>
    manager.skep('node', 'inspect', '--format', '{{.Description.Engine.EngineVersion}}', name)

  before(async function () {
    if (!isInHistory('0.5.0')) skipBecause(this, 'the upgrade from 0.5.0 needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    lab = await startSwarm({ hosts: 2, managers: 1, daemon: await earlierDaemon('0.5.0') })
    ;[manager, worker] = [lab.host(1), lab.host(2)]
    await manager.upgrade()
    await allWell(manager, 60_000)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(() => lab?.close())

  it('is refused until the worker is upgraded, and then answers there', async () => {
    const file = join(lab.folder, 'compose.json')
    const app = {
      image: 'web:1',
      init: true,
      command: ['sh', '-c', 'mkdir /page; echo one >/page/index.html; exec httpd -f -p 8384 -h /page'],
      network_mode: 'host',
      'x-http': 'sync.internal=8384 https=optional',
      deploy: { placement: { constraints: ['node.hostname==h1'] } },
    }
    writeFileSync(file, JSON.stringify({ name: 'sync', services: { app } }))
    const { code, stdout, stderr } = await manager.trySkep('deploy', '-f', file)
    assert.equal(code, 1, stdout + stderr)
    assert.match(stdout + stderr, /needs skep 0\.6\.0 on all nodes: first upgrade h2/)
    await worker.upgrade()
    await eventually('the manager knows the release', async () => (await releaseOf(worker)) !== '0.5.0')
    await manager.skep('deploy', '-f', file)
    assert.equal((await waitForRoute(lab, worker, 'http://sync.internal/')).body.trim(), 'one')
  })
})

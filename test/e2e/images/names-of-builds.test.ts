import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { powerCut } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import type { Outcome } from '../../lab/run-program.js'
import { initSwarm, joinSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'

/** The manager builds the image and runs it. The worker has only a service that starts containers by the image's name. */
describe("the name of a stack's build", function () {
  this.bail(true)
  this.timeout(240_000)
  let lab: Lab
  let manager: LabHost
  let isSpread = true
  const pathOf = (...names: string[]): string => join(lab.folder, ...names)

  function tryDeploy(version: string, stack = 'shop', more: object = {}): Promise<Outcome> {
    const on = (role: string): object => ({
      update_config: { monitor: '2s' },
      ...(isSpread && { placement: { constraints: [`node.labels.role==${role}`] } }),
    })
    const command = ['sh', '-c', 'grep -qv broken /version && exec sleep 1000']
    const services = {
      code: quickService({ build: '.', image: 'my_code', command, deploy: on('code'), ...more }),
      launcher: quickService({ volumes: ['/var/run/docker.sock:/var/run/docker.sock'], deploy: on('launcher') }),
    }
    writeFileSync(pathOf('app', 'version'), version)
    writeFileSync(pathOf('app', 'compose.yml'), JSON.stringify({ services }))
    return manager.trySkep('deploy', '--yes', '-f', pathOf('app', 'compose.yml'), stack)
  }
  async function deploy(version: string, stack?: string): Promise<void> {
    const { code, stdout, stderr } = await tryDeploy(version, stack)
    assert.equal(code, 0, stdout + stderr)
  }
  const readVersion = (host: LabHost): Promise<string> =>
    host.docker('run', '--rm', '--pull=never', '--network=none', 'my_code', 'cat', '/version')
  async function waitForVersion(version: string, hosts = [manager, lab.host(2)]): Promise<void> {
    for (const host of hosts)
      await eventually(`the name means ${version} on ${host.name}`, async () => (await readVersion(host)) === version, {
        timeoutMs: 30_000,
        everyMs: 500,
      })
  }

  before(async () => {
    lab = await startLab(3)
    manager = lab.host(1)
    await initSwarm(manager, '--advertise-addr', manager.address)
    await joinSwarm(lab.host(2), manager, 'worker')
    await manager.skep('node', 'update', '--label-add', 'role=code', manager.name)
    await manager.skep('node', 'update', '--label-add', 'role=launcher', lab.host(2).name)
    mkdirSync(pathOf('app'))
    writeFileSync(pathOf('app', 'Dockerfile'), 'FROM busybox\nCOPY version /\n')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('goes back with an automatic rollback', async () => {
    await deploy('one')
    assert.equal(await readVersion(manager), 'one')
    assert.match((await tryDeploy('broken')).stderr, /was rolled back/)
    await waitForVersion('one')
  })

  it('follows a deployment, a rollback and a restore', async () => {
    await deploy('two')
    assert.equal(await readVersion(manager), 'two')
    await waitForVersion('two')
    await manager.skep('service', 'exec', 'shop_code', 'touch', '/written')
    await manager.skep('stack', 'snapshot', 'shop')
    const { Moments } = await manager.getJson<{ Moments: { ID: string }[] }>('/skep/v1/stacks/shop/moments')
    await manager.skep('stack', 'rollback', '--detach=false', 'shop')
    await waitForVersion('one')
    await manager.skep('restore', 'shop', '--at', Moments[0]?.ID ?? '', '--yes')
    await waitForVersion('two')
  })

  it('is taken neither by a refused deployment, nor by a fork, nor by a later stack', async () => {
    await manager.skep('service', 'create', '-d', '--name', 'other', '--replicas', '0', '-p', '8099:80', 'busybox')
    assert.match((await tryDeploy('refused', 'shop', { ports: ['8099:80'] })).stderr, /8099.* in use/)
    assert.equal(await readVersion(manager), 'two')
    await manager.skep('stack', 'fork', 'shop', 'trial')
    await deploy('of the fork', 'trial')
    await deploy('staged', 'staging')
    for (const host of [manager, lab.host(2)]) assert.equal(await readVersion(host), 'two')
    await manager.skep('stack', 'rm', '--purge', '--volumes', 'trial', 'staging')
  })

  it('stays with what a person has built since, until the next deployment', async () => {
    writeFileSync(pathOf('app', 'version'), 'by hand')
    await manager.skep('build', '-q', '-t', 'my_code', pathOf('app'))
    await manager.skep('stack', 'rollback', '--detach=false', 'shop')
    await waitForVersion('one', [lab.host(2)])
    assert.equal(await readVersion(manager), 'by hand')
    await deploy('three')
    await waitForVersion('three')
  })

  it('comes back on a bare host', async () => {
    const bare = lab.host(3)
    isSpread = false
    await deploy('four')
    await createCheapRepository(pathOf('repository'))
    writeFileSync(pathOf('credentials'), 'RESTIC_PASSWORD=correct horse\n')
    const files = ['--recovery-file', pathOf('recovery'), '--credentials-file', pathOf('credentials')]
    await manager.skep('backup', 'setup', pathOf('repository'), ...files)
    for (const lost of [manager, lab.host(2)]) await powerCut(lab, lost)
    await bare.skep('swarm', 'init', '--from', pathOf('recovery'))
    await waitForVersion('four', [bare])
  })
})

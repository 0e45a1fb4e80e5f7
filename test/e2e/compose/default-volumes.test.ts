import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { earlierDaemon, isInHistory, type EarlierRelease } from '../../support/releases/earlier-release.js'
import { runEarlier } from '../../support/releases/run-earlier.js'
import { skipBecause } from '../../support/skip.js'
import { quickService } from '../../support/sources/lab-forge.js'

describe('the default volumes of a project', function () {
  this.timeout(240_000)
  let lab: Lab
  let host: LabHost
  let folder: string

  const file = (): string => join(folder, 'compose.yml')
  const deploy = (): Promise<string> => host.skep('deploy', '-f', file(), 'shop')
  const inApp = (line: string): Promise<string> => host.skep('exec', 'shop_app.1', 'sh', '-c', line)
  const taskOf = async (): Promise<string> => (await converged(host, 'shop_app', 1))[0]?.ID ?? ''
  const listVolumes = async (): Promise<string[]> => (await host.skep('volume', 'ls', '-q')).split('\n').sort()
  const read = (): Promise<string> => inApp('cat /data/rows /app/node_modules/cache /app/node_modules/lib/*')
  function writeCompose(mark: string): void {
    const app = quickService({ image: 'app', restart: 'on-failure', volumes: ['/app/node_modules'] })
    const changed = quickService({ image: 'app', environment: { MARK: mark } })
    writeFileSync(file(), JSON.stringify({ services: { app, changed } }))
  }
  async function build(version: string, release?: EarlierRelease): Promise<void> {
    const code = `mkdir -p /app/node_modules/lib && printf ${version} >/app/node_modules/lib/${version}`
    writeFileSync(join(folder, 'Dockerfile'), `FROM busybox\nRUN ${code}\nVOLUME /data\n`)
    const words = ['build', '-t', 'app', folder]
    await (release ? runEarlier(release, host, ...words) : host.skep(...words))
  }

  async function start(release?: EarlierRelease): Promise<void> {
    lab = await startSwarm({ hosts: 1, managers: 1, ...(release && { daemon: await earlierDaemon(release) }) })
    host = lab.host(1)
    folder = join(lab.folder, 'project')
    mkdirSync(folder)
    writeCompose('first')
    await build('v1', release)
  }

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })

  describe('that begins with stack deploy', () => {
    before(() => start())
    after(() => lab?.close())

    it('are the anonymous volumes that running tasks have already, also if those are replaced at once', async () => {
      await host.skep('stack', 'deploy', '--detach=false', '-c', file(), 'shop')
      const before = await taskOf()
      await inApp('printf rows, >/data/rows; printf cache, >/app/node_modules/cache')
      await host.skep('exec', 'shop_changed.1', 'sh', '-c', 'printf kept >/data/rows')
      writeCompose('second')
      await deploy()
      const named = ['shop_app.app-node_modules.1', 'shop_app.data.1', 'shop_changed.data.1']
      await eventually('the volumes have names', async () => (await listVolumes()).join() === named.join())
      assert.equal(await host.skep('exec', 'shop_changed.1', 'sh', '-c', 'cat /data/rows; printf $MARK'), 'keptsecond')
      await host.restart()
      assert.match(await deploy(), /Nothing has changed/)
      assert.deepEqual([await taskOf(), await read()], [before, 'rows,cache,v1'])
    })

    it('keep their data and get the new code after a build', async () => {
      await build('v2')
      await deploy()
      assert.equal(await read(), 'rows,cache,v2')
      assert.equal(await host.skep('service', 'run', 'shop_app', 'sh', '-c', 'cat /app/node_modules/lib/*'), 'v2')
      const { stderr } = await host.trySkep('service', 'run', 'shop_app', 'true')
      assert.match(stderr, /what the command writes to \/app\/node_modules is not kept, .* pass --share-volumes/)
      await host.skep('service', 'run', '--share-volumes', 'shop_app', 'ls', '/app/node_modules/lib')
    })

    it('are in a fork, and in the snapshot of a deployment', async () => {
      await host.skep('stack', 'fork', 'shop', 'trial')
      assert.equal(await host.skep('exec', 'trial_app.1', 'cat', '/data/rows'), 'rows,')
      assert.ok((await listVolumes()).includes('trial_app.data.1'))
      await inApp('printf later, >/data/rows')
      await host.skep('stack', 'rollback', '--data', '--yes', 'shop')
      assert.equal(await read(), 'rows,cache,v1')
    })
  })

  describe('that 0.5.0 has deployed', () => {
    before(async function () {
      if (!isInHistory('0.5.0')) skipBecause(this, 'a node of 0.5.0 needs the git history: git fetch --unshallow')
      this.timeout(600_000)
      await start('0.5.0')
    })
    after(() => lab?.close())

    it('keep their data if the upgrade comes with a reboot, and then follow a build', async () => {
      await runEarlier('0.5.0', host, 'deploy', '-f', file(), 'shop')
      const before = await taskOf()
      await inApp('printf rows, >/data/rows; printf cache, >/app/node_modules/cache')
      await powerCut(lab, host)
      await host.upgrade()
      await eventually('the next task runs', async () => (await taskOf()) !== before, { timeoutMs: 60_000 })
      assert.equal(await read(), 'rows,cache,v1')
      await build('v2')
      await deploy()
      assert.equal(await read(), 'rows,cache,v2')
    })
  })
})

import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, initSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'

describe('the default volumes of a project', function () {
  this.timeout(240_000)
  let lab: Lab
  let host: LabHost
  let folder: string

  const file = (): string => join(folder, 'compose.yml')
  const deploy = (...flags: string[]): Promise<string> => host.skep('deploy', '-f', file(), ...flags, 'shop')
  const inApp = (line: string): Promise<string> => host.skep('exec', 'shop_app.1', 'sh', '-c', line)
  const taskOf = async (): Promise<string> => (await converged(host, 'shop_app', 1))[0]?.ID ?? ''
  const listVolumes = async (): Promise<string[]> => (await host.skep('volume', 'ls', '-q')).split('\n').sort()
  const read = (): Promise<string> => inApp('cat /data/rows /app/node_modules/cache /app/node_modules/lib/*')
  async function build(version: string): Promise<void> {
    const code = `mkdir -p /app/node_modules/lib && printf ${version} >/app/node_modules/lib/${version}`
    writeFileSync(join(folder, 'Dockerfile'), `FROM busybox\nRUN ${code}\nVOLUME /data\n`)
    await host.skep('build', '-t', 'app', folder)
  }

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
    await initSwarm(host)
    folder = join(lab.folder, 'project')
    mkdirSync(folder)
    const app = quickService({ image: 'app', volumes: ['/app/node_modules'] })
    writeFileSync(file(), JSON.stringify({ services: { app } }))
    await build('v1')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(() => lab?.close())

  it('are the anonymous volumes that a running task has already', async () => {
    await host.skep('stack', 'deploy', '--detach=false', '-c', file(), 'shop')
    const before = await taskOf()
    await inApp('printf rows, >/data/rows; printf cache, >/app/node_modules/cache')
    await deploy()
    const named = ['shop_app.app-node_modules.1', 'shop_app.data.1']
    await eventually('the volumes have names', async () => (await listVolumes()).join() === named.join())
    await host.restart()
    assert.match(await deploy(), /Nothing has changed/)
    assert.deepEqual([await taskOf(), await read()], [before, 'rows,cache,v1'])
  })

  it('keep their data and get the new code after a build', async () => {
    await build('v2')
    await deploy()
    assert.equal(await read(), 'rows,cache,v2')
    assert.equal(await host.skep('service', 'run', 'shop_app', 'sh', '-c', 'cat /app/node_modules/lib/*'), 'v2')
  })

  it('are in the snapshot of a deployment', async () => {
    await inApp('printf later, >/data/rows')
    await host.skep('stack', 'rollback', '--data', '--yes', 'shop')
    assert.equal(await read(), 'rows,cache,v1')
  })
})

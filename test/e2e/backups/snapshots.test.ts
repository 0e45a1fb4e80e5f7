import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'

describe('the snapshot before a migration, with data on two nodes', function () {
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost

  const runOn = (node: string, ...volumes: string[]) => ({
    image: 'busybox',
    command: 'sleep 1d',
    stop_signal: 'SIGKILL',
    volumes: volumes.map((name) => `${name}:/${name}`),
    deploy: { placement: { constraints: [`node.hostname==${node}`] }, update_config: { monitor: '1s' } },
  })
  const exec = (service: string, script: string) => host.skep('service', 'exec', `shop_${service}`, 'sh', '-c', script)

  async function deploy(code: number, migration: string): Promise<string> {
    const services = {
      migrate: { ...runOn('h1', 'db'), command: ['sh', '-c', migration], restart: 'no' },
      app: { ...runOn('h1', 'db'), depends_on: { migrate: { condition: 'service_completed_successfully' } } },
      files: runOn('h2', 'uploads', 'media'),
    }
    const path = join(host.folder, 'compose.yml')
    writeFileSync(path, JSON.stringify({ services, volumes: { db: {}, uploads: {}, media: { 'x-snapshot': 'off' } } }))
    const { stdout, stderr, ...outcome } = await host.trySkep('deploy', '--yes', '-f', path, 'shop')
    assert.equal(outcome.code, code, stdout + stderr)
    return stdout + stderr
  }

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    host = lab.host(1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('brings back all data that has not opted out, by the command that the failure names', async () => {
    await deploy(0, 'touch /db/rows')
    assert.doesNotMatch(await host.skep('stack', 'history', 'shop'), / kept /)
    await exec('app', 'echo before > /db/rows')
    await exec('files', 'echo before | tee /uploads/file /media/file')
    const report = await deploy(1, 'rm /db/rows; exit 3')
    assert.match(report, /returns the code and shop_db, shop_uploads to /)
    assert.match(await host.skep('stack', 'history', 'shop'), /SNAPSHOT[^]*^2 .* failed +kept /m)
    await exec('files', 'echo after | tee /uploads/file /media/file')
    await followAdvice(host, report, 'stack-moment.ts: restore --at', { add: ['--yes'] })
    assert.equal(await exec('app', 'cat /db/rows'), 'before')
    assert.equal(await exec('files', 'cat /uploads/file /media/file'), 'before\nafter')
  })
})

import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import { builtDaemon, type LabHost } from '../../lab/lab-host.js'
import { converged, initSwarm, joinSwarm, printLogs, spread, startLab, tasks } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'

/** Lab hosts share the machine's files. This gives the second its own directory in place of the project. */
const hideProject = `[ "\${PWD##*/}" != h1 ] || exec "$@"
mkdir -p project ../project
exec unshare --mount sh -ec 'mount --bind project ../project; exec "$@"' sh "$@"`

describe('a stack that binds paths of one host', function () {
  this.bail(true)
  this.timeout(300_000)
  let lab: Lab
  let first: LabHost
  let project: string

  before(async () => {
    lab = await startLab(2, [], { daemon: ['sh', '-c', hideProject, 'sh', ...builtDaemon] })
    first = lab.host(1)
    project = join(lab.folder, 'project')
    mkdirSync(join(project, 'db/dumps'), { recursive: true })
    writeFileSync(join(project, 'db/rows'), 'one\n')
    writeFileSync(join(project, 'db/dumps/last'), 'dump\n')
    writeFileSync(join(project, 'db.ini'), '')
    const common = { image: 'busybox:latest', command: ['sleep', '1d'], stop_signal: 'SIGKILL' }
    const services = {
      db: { ...common, volumes: [`${project}/db:/data`, `${project}/db.ini:/db.ini:ro`, '/etc/passwd:/users:ro'] },
      export: { ...common, volumes: [`${project}/db/dumps/last:/last:ro`] },
    }
    writeFileSync(join(lab.folder, 'shop.yml'), JSON.stringify({ services }))
    await initSwarm(first)
    await joinSwarm(lab.host(2), first)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const deploy = (): Promise<string> =>
    first.skep('stack', 'deploy', '--resolve-image', 'never', '-c', join(lab.folder, 'shop.yml'), 'shop')
  const inService = (name: string, script: string): Promise<string> =>
    first.skep('service', 'exec', name, 'sh', '-c', script)
  const drain = (...flags: string[]): ReturnType<LabHost['trySkep']> =>
    first.trySkep('node', 'update', '--availability', 'drain', ...flags, 'h1')
  async function assertRunsOn(host: string): Promise<void> {
    for (const name of ['shop_db', 'shop_export'])
      assert.deepEqual(await spread(first, await converged(first, name, 1)), { [host]: 1 })
  }

  let advice: string

  it('starts there, and keeps running through a drain, which fails and names the paths', async () => {
    await deploy()
    await assertRunsOn('h1')
    assert.equal((await drain('--plan')).code, 1)
    const { code, stderr } = await drain()
    assert.equal(code, 1)
    assert.match(stderr, /shop_export.1 keeps running on h1: shop_export binds \S+\/dumps\/last, which h2 lacks/)
    advice = stderr
    const doctor = await first.trySkep('doctor')
    assert.match(doctor.stdout, /shop_db.1 still runs on the drained node h1/)
    assert.equal(doctor.code, 1)
    assert.equal((await tasks(first, 'shop_db')).length, 1)
    await first.skep('node', 'update', '--availability', 'active', 'h1')
  })

  it('gets a volume for its directory by the advised command', async () => {
    await inService('shop_db', 'echo two >> /data/rows')
    const said = await followAdvice(first, advice, 'path-gap.ts: volume move', { fill: { VOLUME: 'shop_rows' } })
    assert.match(said, /shop_db, shop_export paused for .*\nThe directory \S+ on h1 is untouched/)
    await inService('shop_db', 'echo three >> /data/rows')
    assert.equal(await inService('shop_export', 'cat /last'), 'dump')
    assert.equal(readFileSync(join(project, 'db/rows'), 'utf8'), 'one\ntwo\n')
  })

  it('keeps the volume and its tasks when the unchanged file is deployed, and in a rollback', async () => {
    const { length } = await tasks(first, 'shop_db')
    await deploy()
    await first.skep('service', 'update', '--detach', '--label-add', 'step=2', 'shop_db')
    await first.skep('stack', 'rollback', '--to', '1', 'shop')
    assert.equal(await inService('shop_db', 'cat /data/rows'), 'one\ntwo\nthree')
    assert.equal((await tasks(first, 'shop_db')).length, length)
  })

  it('moves with that volume once the other host has its file', async () => {
    const move = ['volume', 'move', '--quiet', 'shop_rows', 'h2']
    assert.match((await first.trySkep(...move)).stderr, /shop_db binds \S+\/db.ini, which h2 lacks. Copy it to h2/)
    writeFileSync(join(lab.host(2).folder, 'project/db.ini'), '')
    assert.match((await drain('--plan')).stdout, /shop_rows: moves .* to h2/)
    await first.skep(...move)
    await assertRunsOn('h2')
    assert.equal(await inService('shop_db', 'cat /data/rows'), 'one\ntwo\nthree')
  })
})

import { strict as assert } from 'node:assert'
import { mkdirSync, readdirSync, readFileSync, statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import { powerCut } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { converged, joinSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'

/** Each test goes on with the swarm of the one before. The data is on h2, and its copy on h1. */
describe('the standby copy of stacks that set nothing, on two hosts', function () {
  this.timeout(400_000)
  this.bail(true)
  let lab: Lab
  let manager: LabHost
  let folder: string

  before(async () => {
    lab = await startLab(2, [], { disks: [1, 2].map(() => ({ fileSystem: 'ext4', bytes: 2 ** 30 })) })
    manager = lab.host(1)
    await manager.skep('swarm', 'init', '--availability', 'pause')
    await joinSwarm(lab.host(2), manager)
    folder = join(lab.folder, 'project')
    mkdirSync(folder)
    const services = { db: quickService({ volumes: ['rows:/data'] }), web: quickService({ volumes: ['files:/data'] }) }
    writeFileSync(join(folder, 'compose.yml'), JSON.stringify({ services, volumes: { rows: {}, files: {} } }))
    for (const stack of ['shop', 'blog']) await deploy(stack)
    await manager.skep('node', 'update', '--availability', 'active', 'self')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(() => lab?.close())

  const deploy = (stack: string): Promise<string> =>
    manager.skep('deploy', '--file', join(folder, 'compose.yml'), stack)
  const inService = (name: string, line: string) => manager.skep('service', 'exec', name, 'sh', '-c', line)
  const listCopies = (): string[] => readdirSync(join(manager.dataRoot, 'volumes/.standby'))
  const freeMegabytes = (): number => Math.floor((statfsSync(manager.dataRoot).bavail * 4096) / 2 ** 20)

  async function waitForCopies(...stacks: string[]): Promise<void> {
    const sinceMs = Date.now()
    const hasThem = async (): Promise<boolean> => {
      const statuses = await manager.getJson<VolumeStatusJson[]>('/skep/v1/volume-statuses')
      const fresh = statuses.filter(({ Standby }) => Date.parse(Standby?.LastTime ?? '') > sinceMs)
      return stacks.every((stack) => fresh.filter(({ Name }) => Name.startsWith(stack)).length === 2)
    }
    await eventually('the volumes are copied', hasThem, { timeoutMs: 120_000, everyMs: 1_000 })
  }

  it('comes by itself, and the status names it', async () => {
    for (const name of ['shop_db', 'shop_web', 'blog_db']) await inService(name, `echo ${name} >/data/row`)
    await inService('shop_db', 'head -c 60000000 /dev/urandom >/data/table')
    await waitForCopies('shop', 'blog')
    assert.match(await manager.skep('status', 'shop'), /standby copy on h1/)
  })

  it('goes with a stack that is removed with its data', async () => {
    await manager.skep('stack', 'rm', '--volumes', '--purge', 'blog')
    await eventually('one copy is left', () => listCopies().length === 1)
    assert.doesNotMatch(await manager.skep('volume', 'ls', '--all-nodes'), /blog/)
  })

  it('gives its room to a program of its host, and comes back', async () => {
    const file = join(manager.dataRoot, 'live')
    await manager.runOk('fallocate', ['-l', `${freeMegabytes() - 60}M`, file])
    await eventually('the room is back', () => freeMegabytes() > 110)
    const warns = async (): Promise<boolean> => /WARNING.*standby/.test((await manager.trySkep('doctor')).stdout)
    await eventually('its lack is a warning', warns, { timeoutMs: 120_000, everyMs: 1_000 })
    await manager.runOk('rm', [file])
    await manager.skep('service', 'update', '--label-add=tried=again', 'shop_web')
    await waitForCopies('shop')
  })

  const readDoctor = async (): Promise<string> => (await manager.trySkep('doctor')).stdout.replace(/\s+/g, ' ')
  const polling = { timeoutMs: 90_000, everyMs: 1_000 }
  const findMoment = async (): Promise<string> =>
    /^standby-\w+/m.exec(await manager.skep('restore', 'shop'))?.[0] ?? assert.fail('no standby copy is listed')

  it('is a moment that opens beside the stack', async () => {
    const id = await findMoment()
    await manager.skep('backup', 'cp', '--at', id, 'shop', 'db:/data/row', folder)
    assert.equal(readFileSync(join(folder, 'row'), 'utf8'), 'shop_db\n')
    await manager.skep('restore', 'shop', '--at', id, '--as', 'old')
    assert.equal(await inService('old_db', 'cat /data/row'), 'shop_db')
    await manager.skep('stack', 'rm', '--volumes', '--purge', 'old')
  })

  it('brings the stack back after the loss of its host, by one command', async () => {
    await powerCut(lab, lab.host(2))
    const findAdvice = async () => /"skep restore shop --at standby-\w+"/.exec(await readDoctor())?.[0]
    const advice = await eventually('the doctor names the command', findAdvice, polling)
    await followAdvice(manager, advice, 'stack-moment.ts: restore --at', { add: ['--yes'] })
    for (const name of ['shop_db', 'shop_web']) {
      await converged(manager, name, 1, 90_000)
      assert.equal(await inService(name, 'cat /data/row'), name)
    }
  })

  it('goes to that host when it returns, which keeps the dropped writes under an id that works', async () => {
    await lab.host(2).restart()
    // The host sets its two volumes aside one after the other.
    const findWarning = async () =>
      /A failover of shop.*?in the volumes .*?ends this warning/.exec(await readDoctor())?.[0]
    const warning = await eventually('the dropped writes are named', findWarning, polling)
    await followAdvice(manager, warning, 'move-findings.ts: restore --at --as')
    await manager.skep('stack', 'rm', '--volumes', '--purge', 'shop-dropped')
    await followAdvice(manager, warning, 'move-findings.ts: volume rm')
    await waitForCopies('shop')
  })

  it('takes back a mistake while its host works, which is no failover', async () => {
    await inService('shop_db', 'echo mistake >/data/row')
    const output = await manager.skep('restore', 'shop', '--at', await findMoment(), '--yes')
    assert.equal(await inService('shop_db', 'cat /data/row'), 'shop_db')
    await waitForCopies('shop')
    assert.doesNotMatch(await readDoctor(), /A failover of shop|former standby copy/)
    await followAdvice(manager, output, 'stack-moment.ts: restore --at', { add: ['--yes'] })
    assert.equal(await inService('shop_db', 'cat /data/row'), 'mistake')
  })
})

import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import { powerCut } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { converged, joinSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'

/** Each test goes on with the stack of the one before. It begins on h2, and h3 joins later. */
describe('x-failover: manual, in a stack of "stack deploy"', function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let manager: LabHost
  let folder: string
  const volumes = ['shop_db.data.1', 'shop_uploads']
  const blogKeys = ['photos', 'posts']

  before(async () => {
    lab = await startLab(3)
    manager = lab.host(1)
    await manager.skep('swarm', 'init', '--availability', 'pause')
    await joinSwarm(lab.host(2), manager)
    folder = join(lab.folder, 'project')
    mkdirSync(folder)
    writeFileSync(join(folder, 'Dockerfile'), 'FROM busybox\nVOLUME /data\n')
    await manager.skep('build', '-t', 'db', folder)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(() => lab?.close())

  async function deploy(top: object, ...flags: string[]): Promise<string> {
    const services = {
      db: quickService({ image: 'db' }),
      web: quickService({ volumes: ['uploads:/data'] }),
      cache: quickService({ volumes: ['cache:/data'] }),
    }
    const file = join(folder, 'compose.yml')
    writeFileSync(file, JSON.stringify({ ...top, services, volumes: { uploads: {}, cache: { 'x-failover': false } } }))
    const { code, stdout, stderr } = await manager.trySkep('stack', 'deploy', '-c', file, ...flags, 'shop')
    assert.equal(code, flags.includes('--plan') ? 2 : 0, stdout + stderr)
    return stdout
  }

  /** Its volumes have labels in place of the key, so each has a standby copy of its own. */
  async function deployBlog(): Promise<void> {
    const file = join(folder, 'blog.yml')
    const services = Object.fromEntries(blogKeys.map((key) => [key, quickService({ volumes: [`${key}:/data`] })]))
    const labels = { 'skep.copies': '2', 'skep.copy-every': '5s' }
    writeFileSync(file, JSON.stringify({ services, volumes: { posts: { labels }, photos: { labels } } }))
    await manager.skep('stack', 'deploy', '-c', file, 'blog')
    for (const key of blogKeys) {
      await converged(manager, `blog_${key}`, 1)
      await manager.skep('service', 'exec', `blog_${key}`, 'sh', '-c', `echo ${key} >/data/row`)
    }
  }

  const inService = (key: string, line: string) => manager.skep('service', 'exec', `shop_${key}`, 'sh', '-c', line)
  const listTasks = (): Promise<(string | undefined)[]> =>
    Promise.all(['db', 'web'].map(async (key) => (await converged(manager, `shop_${key}`, 1, 90_000))[0]?.ID))

  async function waitForCopies(names: readonly string[], stack = 'shop'): Promise<void> {
    const sinceMs = Date.now()
    const hasThem = async (): Promise<true> => {
      const statuses = await manager.getJson<VolumeStatusJson[]>('/skep/v1/volume-statuses')
      const copied = statuses.filter(({ Name, Standby }) => Standby && Name.startsWith(`${stack}_`))
      assert.deepEqual(copied.map(({ Name }) => Name).sort(), names)
      assert.ok(
        copied.every(({ Standby }) => Date.parse(Standby?.LastTime ?? '') > sinceMs),
        JSON.stringify(copied),
      )
      return true
    }
    await eventually('the copies are as wanted', hasThem, { timeoutMs: 90_000, everyMs: 500 })
  }

  it("is turned on without a restart, also for an image's volume", async () => {
    await deploy({})
    const before = await listTasks()
    for (const key of ['db', 'web']) await inService(key, `echo ${key} >/data/row`)
    await deployBlog()
    await joinSwarm(lab.host(3), manager)
    const stdout = await deploy({ 'x-failover': 'manual' }, '--plan')
    assert.match(stdout, /web: .* \(no restart\)\n[^]*"skep volume promote shop"[^]*leaves out shop_cache/)
    await deploy({ 'x-failover': 'manual' })
    await waitForCopies(volumes)
    assert.deepEqual(await listTasks(), before)
  })

  it('goes on copying when one volume has been emptied', async () => {
    await inService('web', 'rm /data/row')
    await waitForCopies(volumes)
    await inService('web', 'echo web >/data/row')
    await waitForCopies(volumes)
  })

  it('is turned off without a restart, and on again by a rollback', async () => {
    const before = await listTasks()
    await deploy({ 'x-failover': false })
    await waitForCopies([])
    await manager.skep('stack', 'rollback', '--yes', 'shop')
    await waitForCopies(volumes)
    assert.deepEqual(await listTasks(), before)
  })

  it('fails over with the one command that status and doctor print', async () => {
    await manager.skep('service', 'rm', 'shop_cache')
    await waitForCopies(['blog_photos', 'blog_posts'], 'blog')
    await inService('db', 'echo late >/data/late; sync')
    await powerCut(lab, lab.host(2))
    for (const command of ['status', 'doctor']) {
      const advises = async (): Promise<true> => {
        assert.match((await manager.trySkep(command)).stdout.replaceAll(/\s+/g, ' '), /"skep volume promote shop"/)
        return true
      }
      await eventually(`${command} advises the command`, advises, { timeoutMs: 90_000, everyMs: 1_000 })
    }
    const output = await manager.skep('volume', 'promote', '--force', 'shop')
    assert.match(output, /Promoted shop_db\.data\.1, shop_uploads on h3/)
    for (const key of ['db', 'web']) assert.equal(await inService(key, 'cat /data/row'), key)
  })

  it('promotes all copies of a stack that has several, with one command', async () => {
    const output = await manager.skep('volume', 'promote', '--force', 'blog')
    for (const key of blogKeys) {
      assert.match(output, new RegExp(`Promoted blog_${key} on h3`))
      assert.equal(await manager.skep('service', 'exec', `blog_${key}`, 'cat', '/data/row'), key)
    }
    assert.doesNotMatch(output, /waits/)
  })

  it('advises the data of the first host if the second dies before it has a copy', async () => {
    const readDoctor = async (): Promise<string> => (await manager.trySkep('doctor')).stdout.replaceAll(/\s+/g, ' ')
    const polling = { timeoutMs: 90_000, everyMs: 1_000 }
    // A node that is paused gets no first copy.
    await manager.skep('node', 'update', '--availability', 'pause', 'h2')
    await lab.host(2).restart()
    await eventually('its data is kept aside', async () => /A failover of shop/.test(await readDoctor()), polling)
    await powerCut(lab, lab.host(3))
    const findAdvice = async () =>
      /"skep node update [^"]+" and then "skep restore shop --at old-\w+" to use the data that h2/.exec(
        await readDoctor(),
      )?.[0]
    const advice = await eventually('the old copy is advised', findAdvice, polling)
    await followAdvice(manager, advice, 'promotion-hint.ts: node update --availability')
    await followAdvice(manager, advice, 'stack-moment.ts: restore --at', { add: ['--yes'] })
    assert.equal(await inService('db', 'cat /data/late'), 'late')
    await eventually('no writes count as dropped', async () => !/A failover of shop/.test(await readDoctor()), polling)
  })
})
